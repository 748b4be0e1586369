"""The monitors of a project by their keys, as objects of the backend."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.quantities import join_names
from sightline_core.suggestions import suggestion
from sightline_datadog.documents import Document, Kind
from sightline_datadog.external_documents import ExternalDocument
from sightline_datadog.query import tree
from sightline_datadog.references import Address, references, resolve
from sightline_datadog.sync.metric_tags import is_trace_metric
from sightline_local.api.monitor_body import complete_options
from sightline_testing.server.coverage_queries import Query, Search, list_uses
from sightline_testing.server.envs import excludes_env, list_envs

if TYPE_CHECKING:
    from sightline_local.config.objects import Body
    from sightline_testing.server.project import Declared

_EVALUATED = frozenset({Kind.MONITOR, Kind.SLO})


@dataclass(frozen=True, slots=True)
class Monitor:
    """A declared monitor.

    Attributes:
        names: its key, then its key after its scope, and Terraform's address if it has one.
        id: that of its body in `objects`.
        objects: the kind and body of it and of all that it depends on.
        documents: the same as they are declared.
        obstacle: why it cannot be evaluated; empty if nothing is known against it.
        is_left_out: whether it is a draft, or its queries are for another `env`.
    """

    names: tuple[str, ...]
    id: str
    objects: tuple[tuple[str, Body], ...]
    documents: Sequence[Document]
    obstacle: str
    is_left_out: bool


def list_monitors(declared: Declared, env: str) -> list[Monitor]:
    """Return the monitors of all scopes, with IDs that are unique among them; also those that have no document."""
    monitors = []
    first_id = 10**12  # above any ID of Datadog's that a query may name
    for scope, documents in declared.scopes.items():
        known = {document.address: document for document in documents if document.kind in _EVALUATED}
        ids = {address: str(number) for number, address in enumerate(known, first_id)}
        first_id += len(ids)
        for document in known.values():
            if document.kind is not Kind.MONITOR:
                continue
            needed = _list_needed(document, known)
            names = [document.key, f"{scope}:{document.key}"]
            if isinstance(document, ExternalDocument):
                names.append(document.resource)
            obstacle = next(filter(None, map(_find_obstacle, needed)), "")
            left_out = _explain_left_out(needed, env)
            objects = tuple((str(part.kind), _build_body(part, ids)) for part in needed)
            monitors.append(
                Monitor(tuple(names), ids[document.address], objects, needed, left_out or obstacle, bool(left_out))
            )
    for skipped in declared.skipped:
        finding = skipped.finding
        if not skipped.is_resource or "monitor" in skipped.subject.lower():
            name = skipped.subject if skipped.is_resource else str(finding.span and finding.span.file)
            monitors.append(Monitor((name, name), name, (), (), finding.message, is_left_out=False))
    return monitors


def find_monitor(monitors: Sequence[Monitor], name: str) -> Monitor:
    """Return the monitor of a name. Of several, one that is left out does not count.

    Raises:
        SightlineError: there is none, or there are several.
    """
    named = [monitor for monitor in monitors if name in monitor.names]
    named = [monitor for monitor in named if not monitor.is_left_out] or named[:1]
    if not named:
        keys = [monitor.names[0] for monitor in monitors]
        otherwise = f"the project has {join_names(keys, 20)}" if keys else "the project has no monitors"
        raise SightlineError(f"unknown monitor `{name}`", help=suggestion(name, keys, otherwise))
    if len(named) > 1:
        choices = " or ".join(f"`{monitor.names[1]}`" for monitor in named)
        raise SightlineError(f"several monitors have the key `{name}`", help=f"use {choices}")
    return named[0]


def select_monitors(monitors: Sequence[Monitor], select: Sequence[str], ignore: Sequence[str]) -> list[Monitor]:
    """Return the monitors of this `env` that match a pattern of `select`, and none of `ignore`.

    Raises:
        SightlineError: a pattern matches no monitor, or none is left.
    """

    def match(patterns: Sequence[str]) -> set[str]:
        ids = set()
        for pattern in patterns:
            ids |= _match(monitors, pattern) or {find_monitor(monitors, pattern).id}
        return ids

    chosen = match(select) - match(ignore) if monitors else set()
    if left := [monitor for monitor in monitors if monitor.id in chosen and not monitor.is_left_out]:
        return left
    raise SightlineError("no monitor is selected", help="check `select`, `ignore`, and `sightline.env`")


def _match(monitors: Sequence[Monitor], pattern: str) -> set[str]:
    """Return the IDs that match. `pay-*` means the keys that begin so, if there are any, not the project `pay-prod`."""
    matching = [(monitor, name) for monitor in monitors for name in monitor.names if fnmatchcase(name, pattern)]
    by_key = {monitor.id for monitor, name in matching if name in {monitor.names[0], *monitor.names[2:]}}
    return by_key or {monitor.id for monitor, _ in matching}


def list_sources(monitor: Monitor) -> list[tuple[str, str]]:
    """Return the result of `find_source` for each query that a monitor depends on."""
    return [find_source(use.query) for use in list_uses(monitor.documents) if not isinstance(use.query, str)]


def find_source(query: Query) -> tuple[str, str]:
    """Return the signal that feeds a query, and the name of its metric if it has one.

    Events and service checks count as metrics, since the same clients send them.
    """
    if isinstance(query, tree.MetricQuery):
        return ("spans", "") if is_trace_metric(query.metric) else ("metrics", query.metric)
    if isinstance(query, Search) and query.source != "events":
        return query.source, ""
    return "metrics", ""


def _list_needed(monitor: Document, known: Mapping[Address, Document]) -> list[Document]:
    needed = [monitor]
    for document in needed:
        # A message may link to anything.
        for address in references([document.body.get("query"), document.body.get("monitor_ids")]):
            if address in known and known[address] not in needed:
                needed.append(known[address])
    return needed


def _explain_left_out(needed: Sequence[Document], env: str) -> str:
    if needed[0].body.get("draft_status") == "draft":
        return "it is a draft, which notifies nobody"
    if excludes_env(needed, env):
        wanted = next((f"env:{value}" for value in list_envs(needed)), "another env")
        return f"it is for {wanted}, but the tests have env:{env or 'none'}; use --sightline-env"
    return ""


def _find_obstacle(document: Document) -> str:
    if isinstance(document, ExternalDocument) and document.lacks:
        return f"{document.name} has unknown or sensitive values: {document.lacks}"
    options = document.body.get("options") or {}
    if (options.get("scheduling_options") or {}).get("custom_schedule"):
        return f"{document.name} has a custom schedule, and the simulation has no date"
    return ""


def _build_body(document: Document, ids: Mapping[Address, str]) -> Body:
    body = {"name": document.key, "tags": [], **resolve(dict(document.body), ids), "id": ids[document.address]}
    body["key"] = document.key
    if document.kind is Kind.MONITOR:
        body["options"] = complete_options(body.get("options") or {}, body["type"])
        body["tags"] = body["tags"] or []
    return body
