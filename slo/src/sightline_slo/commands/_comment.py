"""The comment on a pull request that changes specs: planned changes, findings and backtest results."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

from sightline_core.diagnostics import Diagnostic, split_lines
from sightline_core.outputs.markdown import code
from sightline_core.plan.changes import Action
from sightline_core.plan.diff import Differ
from sightline_datadog.documents import Document, Kind
from sightline_datadog.reports.comment import comment as planned
from sightline_datadog.reports.titles import ReportHeader
from sightline_datadog.reports.truncation import GITHUB, UNLIMITED, Block, Group, Size
from sightline_datadog.sync.plan import Change, Plan
from sightline_slo.backends.output import plain
from sightline_slo.backends.prometheus.rules import traffic_alert
from sightline_slo.backends.support import datadog_windows
from sightline_slo.model import Backend, Events, Monitors, Ratio, Severity, Sli, Slo
from sightline_slo.windows.notation import format_window

if TYPE_CHECKING:
    from sightline_slo.compiler import Compiled

MARK = "<!-- sightline-slo-plan -->"
"""The workflow finds its previous comment by this text, and updates it."""
_COMMAND = "sightline slo comment"
_MAX_LINE = 300

PROJECT = "pull-request"
ALERT = cast("Kind", "alert")
"""What Prometheus has in place of Datadog's monitors."""


def comment(
    plan: Plan | None,
    findings: Sequence[Diagnostic],
    against: str,
    backtest: Sequence[str] = (),
    limit: int = 0,
    *,
    effects: Sequence[Block] = (),
) -> str:
    """Return the comment as Markdown.

    Args:
        plan: the changes that merging would make; None if the specs have errors.
        findings: the findings in the specs.
        against: the Git revision that the specs are compared with.
        backtest: lines about changed pages and tickets, from `report.difference_lines`.
        limit: the maximum number of characters, within GitHub's limit in bytes; 0 for no limit.
        effects: the result of `list_effects`.
    """
    about = ReportHeader(_COMMAND, "SLOs", MARK, code(against), f"the output of {code(f'{_COMMAND} --limit 0')}")
    lines = tuple(Block(f"{'  ' if line.startswith(' ') else ''}- {code(line, _MAX_LINE)}\n") for line in backtest)
    more = [Group("\n### Backtest\n\n", lines)] if lines else []
    return planned(
        plan, about, findings, more, limit=Size(limit, GITHUB.octets) if limit else UNLIMITED, effects=effects
    )


def list_effects(after: Sequence[Slo], before: Sequence[Slo]) -> list[Block]:
    """Return a Markdown list item for each SLO of both revisions that promises or alerts differently."""
    previous = {slo.key: slo for slo in before}
    blocks = []
    for slo in after:
        old, new = _describe(previous.get(slo.key, slo)), _describe(slo)
        lines = [
            f"  - {name}: {old.get(name, 'none')} → **{new.get(name, 'none')}**\n"
            for name in old | new
            if old.get(name) != new.get(name)
        ]
        if lines:
            blocks.append(Block(f"- {code(slo.key)}\n{''.join(lines)}"))
    return blocks


def _describe(slo: Slo) -> dict[str, str]:
    """Return the facts of an SLO by name, in Markdown; the windows are Datadog's if it measures the SLO."""
    facts = {"objective": f"{slo.objective:g} % in {slo.period}"}
    windows = datadog_windows(slo) if Backend.DATADOG in slo.sli else slo.alerting_windows
    for window in windows:
        errors = f"{100 * window.burn_rate * slo.budget:.6g} % errors"
        facts[f"{window.severity} {code(window.name)}"] = (
            f"{errors} over {format_window(window.long_s)}/{format_window(window.short_s)}"
        )
    if slo.budget_alert is not None:
        facts["budget alert"] = f"{slo.budget_alert.severity} at {slo.budget_alert.used_percent:g} % used"
    if slo.traffic_alert is not None:
        facts["missing traffic"] = f"{slo.traffic_alert.severity} after {slo.traffic_alert.within}"
    for name, minimum in (("events", slo.guard.min_events), ("failures", slo.guard.min_failures)):
        if minimum:
            facts[f"minimum of {name} for an alert"] = str(minimum)
    for severity in Severity:
        if any(alert and alert.severity is severity for alert in (*windows, slo.budget_alert, slo.traffic_alert)):
            handles = sorted(slo.alerts[severity].notify)
            facts |= {f"a {severity} notifies": ", ".join(map(code, handles))} if handles else {}
    return facts


def find_changes(after: Compiled, before: Compiled) -> Plan:
    """Return the changes that merging would make to the objects in Datadog and the rules for Prometheus."""
    plan = _datadog(after.documents, before.documents)
    only_prometheus = {key for revision in (before, after) for key in _without_documents(revision)}
    old, new = ({} if revision.broken else dict(_objects(revision, only_prometheus)) for revision in (before, after))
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
            {
                "start": window.start,
                "duration": format_window(window.duration_s),
                "rrule": window.rrule,
                "timezone": window.timezone,
            }
            for window in slo.maintenance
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
    return {**value, "slice": format_window(sli.slice_s)}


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
                pair = {"long": format_window(window.long_s), "short": format_window(window.short_s)}
                guard = {"min_events": slo.guard.min_events, "min_failures": slo.guard.min_failures}
                yield f"{severity}-{window.name}", {**common, **pair, "burn_rate": plain(window.burn_rate), **guard}
        if slo.budget_alert is not None and slo.budget_alert.severity is severity:
            yield "budget", {**common, "used": plain(slo.budget_alert.used_percent)}
    yield from (("traffic", rule) for rule in traffic_alert(slo))
