"""The endpoints of Datadog's API for each kind of object: paths, envelopes, paging, and what updates may change.

They follow Datadog's specifications (release 2.62.0 of its client).
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

from sightline_datadog.documents import Kind
from sightline_datadog.normalise import downtime, simple_kinds

Query = tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class Call:
    """A request that can be sent."""

    method: str
    path: str
    query: Query = ()
    body: Any = None


@dataclass(frozen=True, slots=True)
class Page:
    """The objects in one answer for a list. `cursor` is that of the next page, if the list has cursors."""

    entries: list[dict[str, Any]]
    is_last: bool
    cursor: str = ""


@dataclass(frozen=True, slots=True)
class Paging:
    """How to read a list page by page.

    Args:
        size_name: the parameter for the size of a page.
        size: that size.
        offset_name: the parameter for the offset, or for the cursor.
        counts_pages: whether the offset counts pages instead of objects.
        cursor: whether each answer has the cursor of the next page.
    """

    size_name: str
    size: int
    offset_name: str
    counts_pages: bool = False
    cursor: bool = False


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The endpoint of a kind. It takes and returns flat bodies: the object's own fields and `id`.

    Args:
        path: the path of the list; `{gate_id}` is replaced by that field of the body.
        title: the field with the title, or several fields that together are the name.
        paging: how the list is paged; None if it is not.
        type: the JSON:API type, if bodies have an envelope.
        results: where an answer has the list, such as `data.attributes.rules`.
        identity: the field with the ID.
        method: the method of updates.
        fixed: fields that updates cannot change. If one differs, the object must be replaced.
        locked: whether an object, by its body, cannot be updated to another body and must be replaced, too.
        family: a field whose value is part of the path of an object, but not of the list.
        bulk_delete: the field for the IDs, if objects are deleted by `POST …/delete`.
        named: whether unmanaged objects can be recognised by `title`; not if many objects may share it.
        cleared: the defaults that an update must send for missing fields, which it would otherwise not change.
        partial: whether an entry of the list lacks parts, so that the object must be read alone.
        dead: whether an entry of the list was deleted or has ended.
        required: fields without which an entry shows that an answer is not Datadog's.
        merges: whether an update is known to keep the top-level fields that it leaves out.
    """

    path: str
    title: str
    paging: Paging | None
    type: str = ""
    results: str = ""
    identity: str = "id"
    method: str = "PUT"
    fixed: tuple[str, ...] = ()
    locked: Callable[[Mapping[str, Any], Mapping[str, Any]], bool] = lambda _there, _wanted: False
    family: str = ""
    bulk_delete: str = ""
    named: bool = True
    cleared: Mapping[str, Any] = field(default_factory=dict)
    partial: Callable[[Mapping[str, Any]], bool] = lambda _body: False
    dead: Callable[[Mapping[str, Any]], bool] = lambda _body: False
    required: tuple[str, ...] = ()
    merges: bool = False

    def titled(self, body: Mapping[str, Any]) -> str:
        """Return the title of a body, including a mark in it."""
        return "/".join(str(body.get(name) or "") for name in self.title.split())

    def create(self, body: Mapping[str, Any]) -> Call:
        """Return the request that creates an object."""
        return Call("POST", self._at(body, self._family(body)), body=self._wrapped(body))

    def update(self, identity: str, body: Mapping[str, Any]) -> Call:
        """Return the request that updates an object to `body`."""
        kept = {**self.cleared, **body}
        if self.type:
            kept = {key: value for key, value in kept.items() if key not in self.fixed}
        return Call(self.method, self._at(body, self._family(body), identity), body=self._wrapped(kept, identity))

    def delete(self, identity: str, body: Mapping[str, Any] | None = None) -> Call:
        """Return the request that deletes an object; `body` has the fields that its path requires."""
        if self.bulk_delete:
            return Call("POST", f"{self.path}/delete", body={self.bulk_delete: [identity]})
        return Call("DELETE", self._at(body or {}, identity))

    def read(self, identity: str, body: Mapping[str, Any] | None = None) -> Call:
        """Return the request that reads an object; `body` is its entry in the list."""
        return Call("GET", self._at(body or {}, self._family(body or {}), identity))

    def page(self, number: int, *, cursor: str = "", parent: str = "") -> Call:
        """Return the request for a page of the list; the first one is 0."""
        path = self._at({"gate_id": parent})
        if self.paging is None:
            return Call("GET", path)
        size = (self.paging.size_name, str(self.paging.size))
        if self.paging.cursor:
            return Call("GET", path, (size, *([(self.paging.offset_name, cursor)] if cursor else [])))
        offset = number if self.paging.counts_pages else number * self.paging.size
        return Call("GET", path, (size, (self.paging.offset_name, str(offset))))

    def listed(self, answer: Any) -> list[dict[str, Any]]:
        """Return the objects of a page, including deleted ones, because the size of a page counts them."""
        if not self.results and not isinstance(answer, list):
            # Taking a proxy's `{}` for an empty list would create every object again, and end every incident.
            raise TypeError("not a list")
        entries = answer
        for step in self.results.split(".") if self.results else ():
            entries = entries[step]
        return [self._flat(entry) for entry in entries or []]

    def parse_page(self, answer: Any) -> Page:
        """Return the objects of a page, and whether another one follows."""
        entries = self.listed(answer)
        if any(name not in entry for entry in entries for name in self.required):
            raise TypeError("an entry lacks a field")
        if self.paging and self.paging.cursor:
            cursor = str(answer.get("meta", {}).get("page", {}).get("next_cursor") or "")
            return Page(entries, not cursor, cursor)
        return Page(entries, self.paging is None or len(entries) < self.paging.size)

    def unwrap(self, answer: Any) -> dict[str, Any]:
        """Return the object from the answer to a create, an update or a read."""
        data = answer.get("data", answer)
        return self._flat(data[0] if isinstance(data, list) else data)

    def _family(self, body: Mapping[str, Any]) -> str:
        return str(body.get(self.family) or "") if self.family else ""

    def _at(self, body: Mapping[str, Any], *steps: str) -> str:
        path = self.path.replace("{gate_id}", quote(str(body.get("gate_id") or ""), safe=""))
        return "/".join([path, *(quote(step, safe="") for step in steps if step)])

    def _wrapped(self, body: Mapping[str, Any], identity: str = "") -> dict[str, Any]:
        own = {key: value for key, value in body.items() if f"{{{key}}}" not in self.path}
        if not self.type:
            return own
        return {"data": {**({"id": identity} if identity else {}), "type": self.type, "attributes": own}}

    def _flat(self, body: Mapping[str, Any]) -> dict[str, Any]:
        inside = body.get("attributes")
        if self.type and isinstance(inside, dict):
            return {**inside, "id": str(body["id"])}
        return {**body, "id": str(body[self.identity])} if self.identity in body else dict(body)


def _pages(size: int) -> Paging:
    return Paging("page[limit]", size, "page[offset]")


ENDPOINTS = {
    Kind.SLO: Endpoint(
        "/api/v1/slo", "name", Paging("limit", 1000, "offset"), results="data", fixed=("type",), required=("id",)
    ),
    Kind.SLO_CORRECTION: Endpoint(
        "/api/v1/slo/correction", "description", Paging("limit", 1000, "offset"),
        type="correction", results="data", method="PATCH", fixed=("slo_id",), named=False,
        cleared=simple_kinds.CORRECTION_DEFAULTS, locked=simple_kinds.must_replace_correction, merges=True,
    ),
    Kind.MONITOR: Endpoint(
        "/api/v1/monitor", "name", Paging("page_size", 1000, "page", counts_pages=True),
        fixed=("type",), cleared={"priority": None}, required=("id", "name"), merges=True,
    ),
    Kind.SYNTHETICS: Endpoint(
        "/api/v1/synthetics/tests", "name", Paging("page_size", 100, "page_number", counts_pages=True),
        results="tests", identity="public_id", family="type", fixed=("type", "subtype"), bulk_delete="public_ids",
        partial=lambda body: body.get("type") in {"browser", "mobile"},
    ),
    Kind.DOWNTIME: Endpoint(
        "/api/v2/downtime", "message", _pages(100), type="downtime", results="data", method="PATCH", named=False,
        cleared=downtime.DEFAULTS, locked=downtime.is_begun, merges=True,
        dead=lambda body: body.get("status") in {"canceled", "ended"},
    ),
    Kind.NOTIFICATION_RULE: Endpoint(
        "/api/v2/monitor/notification_rule", "name", Paging("per_page", 1000, "page", counts_pages=True),
        type="monitor-notification-rule", results="data", method="PATCH",
    ),
    Kind.POWERPACK: Endpoint(
        "/api/v2/powerpacks", "name", _pages(1000), type="powerpack", results="data", method="PATCH",
        cleared={"template_variables": []},
    ),
    Kind.DASHBOARD: Endpoint(
        "/api/v1/dashboard", "title", Paging("count", 100, "start"), results="dashboards", fixed=("layout_type",),
        partial=lambda _body: True,
    ),
    Kind.GATE: Endpoint(
        "/api/v2/deployment_gates", "service env identifier", Paging("page[size]", 1000, "page[cursor]", cursor=True),
        type="deployment_gate", results="data", fixed=("service", "env", "identifier"),
        cleared=simple_kinds.GATE_DEFAULTS,
    ),
    Kind.GATE_RULE: Endpoint(
        "/api/v2/deployment_gates/{gate_id}/rules", "name", None,
        type="deployment_rule", results="data.attributes.rules", fixed=("type", "gate_id"),
        cleared=simple_kinds.GATE_DEFAULTS,
    ),
}  # fmt: skip
"""The kinds that Datadog lists. Metric configurations are read and written by name (`metric_path`)."""


def metric_path(name: str) -> str:
    """Return the path of a metric's configuration."""
    return f"/api/v2/metrics/{name}/tags"
