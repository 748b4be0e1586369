"""Reads monitors, their downtimes and metrics from Datadog's API or the local backend. Nothing is changed there."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.installation import require_extra
from sightline_core.typed_values import pick, pick_list

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sightline_compliance.project.operations_spec import Datadog
    from sightline_datadog.transport_protocol import Answer, Transport


_FILTER = re.compile(r'(?<=[{,\s"])[\w./][\w./-]*:[\w./:-]+(?=[},\s"])')
_ALTERNATIVES = re.compile(r"\b(?:OR|NOT)\b", re.IGNORECASE)
_EXCLUDED_KEY = re.compile(r"(?:(?<![^\s,])-|\bNOT )([\w./-]+):")


@dataclass(frozen=True, slots=True)
class _Recording:
    """A transport that records each response as an input."""

    project: Project
    transport: Transport

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        answer = self.transport.request(method, path, query=query, body=body)
        asked = "?" + "&".join(f"{key}={value}" for key, value in query) if query else ""
        self.project.record(f"{method} {answer.where}{asked}", json.dumps(answer.body, sort_keys=True).encode())
        return answer


@dataclass(frozen=True, slots=True)
class _WithDowntimes:
    """A transport that asks for the monitors' downtimes. Their own list needs the permission to change them."""

    transport: Transport

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        return self.transport.request(method, path, query=(*query, ("with_downtimes", "true")), body=body)


def find_settings(project: Project) -> Datadog:
    """Return the section `operations.datadog`, or raise `NotConfiguredError`."""
    return require(project.operations.datadog, "operations.datadog")


def connect(project: Project) -> Transport:
    """Return a transport to the address of the project.

    Raises:
        SightlineError: It is not named, or the keys are missing.
    """
    return _Recording(project, project.once(_open_transport))


def is_in_scope(project: Project, tags: Iterable[object]) -> bool:
    """Whether an object has the tag of the assessed environment, or of none."""
    named = {str(tag).lower() for tag in tags if str(tag).startswith("env:")}
    return not named or f"env:{find_settings(project).env.lower()}" in named


def list_monitors(project: Project) -> list[Mapping[str, Any]]:
    """Return the published monitors of the environment, with their active downtimes.

    Raises:
        SightlineError: They cannot be read, or there is none.
    """
    return project.once(_collect_monitors)


def query_metric(project: Project, query: str, seconds: int) -> dict[str, list[float]]:
    """Return the values of the last seconds, oldest first, by the scope of their series. Empty series are left out.

    Raises:
        SightlineError: The query is refused.
    """
    from sightline_datadog.sync.responses import extract

    end = int(project.now.timestamp())
    asked = (("query", query), ("from", str(end - seconds)), ("to", str(end)))
    answer = connect(project).request("GET", "/api/v1/query", query=asked)
    # Datadog answers some invalid queries with status 200.
    if isinstance(answer.body, dict) and answer.body.get("status") == "error":
        raise SightlineError(f"cannot query {query}", where=answer.where, why=str(answer.body.get("error")))
    return extract(answer, _read_series, f"query {query}")


def _read_series(body: Any) -> dict[str, list[float]]:
    by_scope: dict[str, list[float]] = {}
    for series in body["series"]:
        if values := [point[1] for point in series["pointlist"] if point[1] is not None and math.isfinite(point[1])]:
            by_scope.setdefault(str(series["scope"]), []).extend(values)
    return by_scope


def _open_transport(project: Project) -> Transport:
    address = find_settings(project).address
    require_extra("datadog", "datadog_api_client", what="a check of Datadog")

    from sightline_datadog.settings import resolve
    from sightline_datadog.transport import ClientTransport

    return ClientTransport(resolve({**project.environ, "DD_HOST": address}))


def _collect_monitors(project: Project) -> list[Mapping[str, Any]]:
    transport = _WithDowntimes(connect(project))

    from sightline_datadog.documents import Kind
    from sightline_datadog.sync.remote import list_entries

    monitors: list[Mapping[str, Any]] = [
        entry
        for entry in list_entries(transport, Kind.MONITOR)
        if entry.get("draft_status") != "draft" and is_in_scope(project, entry.get("tags") or ())
    ]
    if not monitors:
        settings = find_settings(project)
        raise SightlineError(f"no monitor found for env:{settings.env}", where=settings.address)
    return monitors


@dataclass(frozen=True, slots=True)
class Mute:
    """An active downtime, or an entry of the option `silenced`."""

    scope: str
    ends: bool


def list_mutes(monitor: Mapping[str, Any]) -> list[Mute]:
    """Return the mutes of a monitor that was read `with_downtimes`. `silenced` alone shows only downtimes of API v1."""
    silenced = pick(monitor, "options", "silenced")
    mutes = [Mute(scope, bool(end)) for scope, end in silenced.items()] if isinstance(silenced, dict) else []
    return mutes + [
        Mute(",".join(map(str, pick_list(downtime, "scope"))), bool(pick(downtime, "end")))
        for downtime in pick_list(monitor, "matching_downtimes")
    ]


def is_muted_indefinitely(monitor: Mapping[str, Any], env: str) -> bool:
    """Whether a scope without an end matches all its alerts in an environment, by the tags of its query."""
    from sightline_datadog.evaluate.downtimes import covers

    query = str(monitor.get("query"))
    tags = (f"env:{env.lower()}", *(() if _ALTERNATIVES.search(query) else _FILTER.findall(query)))
    keys = {tag.partition(":")[0] for tag in tags}
    # `-host:a` leaves that host's alerts, unless the query has chosen another host.
    return any(
        not mute.ends and keys.issuperset(_EXCLUDED_KEY.findall(mute.scope)) and covers(mute.scope, tags)
        for mute in list_mutes(monitor)
    )
