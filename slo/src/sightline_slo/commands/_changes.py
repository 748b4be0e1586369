"""The changes between two revisions of specs: of Datadog's objects, and of the SLOs and alerts of Prometheus."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

from sightline_core.diagnostics import split_lines
from sightline_core.plan.changes import Action
from sightline_core.plan.diff import Differ
from sightline_datadog.documents import Kind
from sightline_datadog.sync.plan import Change, Plan
from sightline_slo.backends.output import plain
from sightline_slo.backends.prometheus.rules import traffic_alert
from sightline_slo.model import Backend, Events, Monitors, Ratio
from sightline_slo.windows.notation import prometheus as spell

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_datadog.documents import Document
    from sightline_slo.compiler import Compiled
    from sightline_slo.model import Sli, Slo

PROJECT = "pull-request"
ALERT = cast("Kind", "alert")
"""What Prometheus has in place of Datadog's monitors."""


def find_changes(after: Compiled, before: Compiled) -> Plan:
    """Return the changes that merging would make to the objects in Datadog and the rules for Prometheus."""
    plan = _datadog(after.documents, before.documents)
    only_prometheus = {key for each in (before, after) for key in _without_documents(each)}
    old, new = ({} if each.broken else dict(_objects(each, only_prometheus)) for each in (before, after))
    return replace(plan, changes=(*plan.changes, *_prometheus(new, old)))


def _without_documents(compiled: Compiled) -> set[str]:
    """Return the keys of the SLOs that Datadog does not measure."""
    return {slo.key for slo in compiled.slos} - {document.key for document in compiled.documents}


def _datadog(after: tuple[Document, ...], before: tuple[Document, ...]) -> Plan:
    """Return the plan that a push of `after` would have if the target contained exactly `before`."""
    from sightline_datadog.ownership import Mark, marked
    from sightline_datadog.references import Address, resolve
    from sightline_datadog.sync.endpoints import ENDPOINTS
    from sightline_datadog.sync.plan import plan
    from sightline_datadog.sync.remote import RemoteObject

    ids: dict[Address, str] = {(document.kind, document.key): f"{document.kind}:{document.key}" for document in before}
    remote = []
    for document in before:
        body = resolve(marked(document, PROJECT), ids)
        is_metric = document.kind is Kind.METRIC
        title = document.key if is_metric else ENDPOINTS[document.kind].titled(body)
        mark = None if is_metric else Mark(PROJECT, document.kind, document.key)
        remote.append(RemoteObject(document.kind, ids[document.kind, document.key], title, body, mark))
    return plan(after, remote, project=PROJECT, kinds=(Kind.SLO, Kind.SLO_CORRECTION, Kind.MONITOR))


Objects = dict[tuple[Kind, str], tuple[str, dict[str, Any]]]
"""The title and the fields of each object, by kind and key."""


def _prometheus(new: Objects, old: Objects) -> Iterator[Change]:
    for (kind, key), (title, body) in new.items():
        if (kind, key) not in old:
            yield Change(Action.CREATE, kind, key, title, body=body)
            continue
        fields = tuple(Differ().diff(old[kind, key][1], body))
        yield Change(Action.UPDATE if fields else Action.KEEP, kind, key, title, body=body, fields=fields)
    for (kind, key), (title, _) in old.items():
        if (kind, key) not in new:
            yield Change(Action.DELETE, kind, key, title)


def _objects(
    compiled: Compiled, only_prometheus: set[str]
) -> Iterator[tuple[tuple[Kind, str], tuple[str, dict[str, Any]]]]:
    """Yield the SLOs that Prometheus measures, and their alerts."""
    for slo in compiled.slos:
        sli, title = slo.sli.get(Backend.PROMETHEUS), f"{slo.service}: {slo.name} (Prometheus)"
        if sli is None and slo.sli:
            continue
        # The queries of other plugins and languages are not known, but their text is.
        queries = {"text": _text(slo, compiled.sources)} if sli is None else _queries(sli)
        if slo.key not in only_prometheus:
            # The rest is in Datadog's objects.
            yield (Kind.SLO, slo.key), (title, {"queries": queries})
            continue
        yield (Kind.SLO, slo.key), (title, _slo(slo, queries))
        for name, alert in _alerts(slo):
            yield (ALERT, f"{slo.key}-{name}"), (f"{slo.alert_name} (Prometheus)", alert)


def _slo(slo: Slo, queries: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "objective": plain(slo.objective),
        "period": slo.period,
        "queries": queries,
        "description": slo.description,
        "labels": {**slo.labels, **({"owner": slo.owner} if slo.owner else {})},
        "by": list(slo.by),
        "budget": "averaged" if slo.averaged else "events",
        "maintenance": [
            {"start": each.start, "duration": spell(each.duration_s), "rrule": each.rrule, "timezone": each.timezone}
            for each in slo.maintenance
        ],
    }


def _queries(sli: Sli) -> dict[str, Any]:
    match sli:
        case Events():
            parts = {"error_query": sli.bad, "good_query": sli.good, "total_query": sli.total}
            return {name: query.text.strip() for name, query in parts.items() if query is not None}
        case Ratio():
            return {"error_ratio_query": sli.error.text.strip()}
        case Monitors():
            return {"monitors": list(sli.ids)}
    value = {"query": sli.query.text.strip(), "comparator": sli.comparator, "threshold": plain(sli.threshold)}
    return {**value, "slice": spell(sli.slice_s)}


def _text(slo: Slo, sources: Mapping[str, str]) -> str:
    """Return the text of an SLO in its file."""
    span = slo.places.slo
    return "\n".join(split_lines(sources.get(span.file, ""))[span.line - 1 : span.end_line]).removesuffix("\n")


def _alerts(slo: Slo) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the name and the fields of each alert."""
    runbook = {"runbook": slo.runbook} if slo.runbook else {}
    for severity, alert in slo.alerts.items():
        common = {
            "alert": slo.alert_name,
            "labels": {"severity": str(severity), **alert.labels},
            "annotations": {**runbook, **alert.annotations},
        }
        for window in slo.alerting_windows:
            if window.severity is severity:
                pair = {"long": spell(window.long_s), "short": spell(window.short_s)}
                guard = {"min_events": slo.guard.min_events, "min_failures": slo.guard.min_failures}
                yield f"{severity}-{window.name}", {**common, **pair, "burn_rate": plain(window.burn_rate), **guard}
        if slo.budget_alert is not None and slo.budget_alert.severity is severity:
            yield "budget", {**common, "used": plain(slo.budget_alert.used_percent)}
    yield from (("traffic", rule) for rule in traffic_alert(slo))
