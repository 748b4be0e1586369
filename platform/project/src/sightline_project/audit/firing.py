"""Runs the checks of a monitor's or an SLO's own queries, and weighs them against what Datadog says happened."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from sightline_core.outputs.times import format_date, format_elapsed
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.late_metrics import RECOMMENDED_DELAY_S, get_lateness_s
from sightline_datadog.monitor_groups import list_states
from sightline_datadog.query import canonical, tree
from sightline_datadog.series import Data, Line
from sightline_project.audit.organisation import Organisation, list_parts
from sightline_project.doctor import inspection
from sightline_project.doctor.findings import ALERTING, Chart, Finding, Health
from sightline_project.doctor.late_data import Wait, describe_delay, find_late, list_waits
from sightline_project.doctor.missing_data import list_queries
from sightline_project.doctor.reader import DAY, DAY_S, HOUR_S, History, Reader, UnreadError
from sightline_project.doctor.silence import to_probe
from sightline_project.doctor.triggers import WEEK_S, list_last_triggers

LATE_OR_STOPPED = "late or stopped"
"""The check of a finding that a second reading may settle."""


class FiringCheck:
    """Checks documents in `Reader.run`. It remembers old points, so that a second reading shows if newer ones came."""

    def __init__(self, reader: Reader, organisation: Organisation) -> None:
        self._reader = reader
        self._organisation = organisation
        self._first_seen: dict[str, int] = {}

    def run(self, document: Document) -> list[Finding]:
        """Return the findings on a document's own queries."""
        reader = self._reader
        if document.kind is Kind.SLO:
            return inspection.collect(inspection.check_slo(reader, document))
        if unsupported := list(_check_type(document)):
            return unsupported
        findings = inspection.collect(inspection.check_metrics(reader, document))
        if not any(finding.health.is_fault for finding in findings):
            settings = inspection.check_settings(reader, document)
            logs = inspection.check_logs(reader, document)
            findings = inspection.collect(findings, settings, logs, self._check_delay(document))
        return findings or inspection.collect(self._check_state(document))

    def draw(self, document: Document) -> Chart | None:
        """Return the last day of a document's first metric query, if it has one with data."""
        with suppress(UnreadError):
            for query in self._list_queries(document)[:1]:
                history = self._reader.read(to_probe(query), DAY)
                return history.draw(DAY_S) if history.points else None
        return None

    def _list_queries(self, document: Document) -> list[tree.MetricQuery]:
        return list_metric_queries(self._organisation.add_parts([document]))

    def _check_state(self, monitor: Document) -> Iterator[Finding]:
        """Yield a doubt if Datadog has seen no data although each query had some, for a reason that no check knows."""
        histories = self._reader.read_all(map(to_probe, list_metric_queries([monitor])), DAY)
        newest = min((max(history.points, default=0) for history in histories), default=0)
        if _has_seen_nothing(monitor, newest):
            reason = "its queries have points, but Datadog has kept it in No Data"
            yield Finding(Health.NOT_CHECKED, "state", reason, "check that its queries have groups in common")

    def _check_delay(self, monitor: Document) -> Iterator[Finding]:
        slos = [part for part in self._organisation.add_parts([monitor]) if part.kind is Kind.SLO]
        for wait in list_waits([monitor, *slos]):
            queries = {canonical(replace(query, by=())): query for query in self._list_queries(monitor)}
            histories = dict(zip(queries, self._reader.read_all(map(to_probe, queries.values()), DAY), strict=True))
            recent = {
                text: Data((Line("", {}, history.points),), history.age_s)
                for text, history in histories.items()
                if history.points and history.age_s <= HOUR_S
            }
            is_polled = any(get_lateness_s(query.metric) >= wait.seconds for query in queries.values())
            late = list(find_late(wait, recent))
            for text in late:
                yield self._explain_age(wait, text, histories[text], is_polled=is_polled)
            if is_polled and not late and all(data.age_s > wait.seconds for data in recent.values()):
                reason = "its cloud metric is usually later than it looks back, and has too few points to measure that"
                yield Finding(Health.NOT_CHECKED, "delay", reason, f"set `evaluation_delay` to {RECOMMENDED_DELAY_S}")

    def _explain_age(self, wait: Wait, text: str, history: History, *, is_polled: bool) -> Finding:
        """Tell points that are always late from points that have just stopped."""
        newest = max(history.points)
        has_advanced = newest > self._first_seen.setdefault(history.title, newest)
        is_late = is_polled or has_advanced or _has_seen_nothing(wait.monitor, newest)
        verdict = describe_delay(text, history.age_s, [replace(wait, slo_queries=frozenset())], is_always_late=is_late)
        if is_late:
            return Finding(Health.CANNOT_FIRE, "delay", verdict.message, verdict.help, history.draw(2 * HOUR_S))
        reason = f"{verdict.message}; it is late, or has just stopped"
        return Finding(Health.NOT_CHECKED, LATE_OR_STOPPED, reason, verdict.help)


def _has_seen_nothing(monitor: Document, point_at: int) -> bool:
    """Whether it has been in No Data, unchanged, since an hour before a point's Unix second."""
    body = monitor.body
    unchanged_since = max(inspection.read_time(body.get(key)) for key in ("overall_state_modified", "modified"))
    states = {state.status for state in list_states(body)}
    return states == {"No Data"} and 0 < unchanged_since < point_at - HOUR_S


def list_metric_queries(documents: Iterable[Document]) -> list[tree.MetricQuery]:
    """Return the plain metric queries of documents."""
    return [query for document in documents for query in list_queries(document) if not isinstance(query, str)]


def _check_type(monitor: Document) -> Iterator[Finding]:
    alert = monitor_query(monitor)
    kind = monitor.body.get("type")
    if alert is None:
        yield Finding(Health.NOT_CHECKED, "query", "its query cannot be parsed", "try `sightline datadog query check`")
    elif kind == "cost alert" or not (kind == "log alert" or list_parts(monitor) or list_metric_queries([monitor])):
        yield Finding(Health.NOT_CHECKED, "type", f"the data of the type `{kind}` is not read")


def weigh_alerting(finding: Finding, monitor: Document, now: int) -> Finding:
    """Withdraw "cannot fire" while a group alerts, warns or notifies of missing data. It may report just this fault."""
    if finding.health is not Health.CANNOT_FIRE or monitor.kind is not Kind.MONITOR:
        return finding
    changed_at = inspection.read_time(monitor.body.get("overall_state_modified"))
    states = [state for state in list_states(monitor.body) if state.firing or state.status == "Warn"]
    if not states:
        return finding
    evidence = f"it is alerting now; {finding.evidence}"
    if since := min(state.fired_at or changed_at for state in states):
        evidence = f"it has alerted for {format_elapsed(max(now - since, 0))}; {finding.evidence}"
    return replace(finding, health=Health.NOT_CHECKED, check=ALERTING, evidence=evidence, chart=None)


def weigh(finding: Finding, monitor: Document, now: int) -> Finding:
    """Withdraw "cannot fire" if Datadog says that the monitor, as it is now, has fired despite its settings."""
    is_setting = finding.check in {"threshold", "full window", "delay"}
    if not is_setting or finding.health is not Health.CANNOT_FIRE or monitor.kind is not Kind.MONITOR:
        return finding
    fired_at = max(list_last_triggers(monitor.body), default=0)
    if fired_at <= max(now - WEEK_S, inspection.read_time(monitor.body.get("modified"))):
        return finding
    evidence = f"{finding.evidence}; but Datadog says that it triggered on {format_date(fired_at)}"
    return replace(finding, health=Health.NOT_CHECKED, evidence=evidence, chart=None)
