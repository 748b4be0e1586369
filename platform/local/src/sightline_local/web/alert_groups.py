"""Groups firing alerts into incidents: alerts with the same cause belong together."""

import re
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Generator, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from itertools import islice
from typing import TYPE_CHECKING, Any

import duckdb

from sightline_datadog.query import canonical
from sightline_datadog.query.tree import MetricQuery
from sightline_investigation import alert_groups
from sightline_investigation.alert_groups import (
    Group,
    Symptom,
    ask_about,
    explain_alerts,
    group_by_cause,
    group_by_episode,
    list_kpis,
    place_groups,
)
from sightline_investigation.journeys.questions import add_failed_run, name_journeys, reorder_causes
from sightline_investigation.model import FailedRun, Question, Report
from sightline_investigation.spans.analysis import compare, write_report
from sightline_investigation.spans.comparison import Comparison
from sightline_investigation.spans.explanation import explain
from sightline_local.api.responses import ApiError
from sightline_local.reads.failed_runs import find_failed_run
from sightline_local.reads.investigation import add_links, describe_cause, read_stored
from sightline_local.store import Store
from sightline_local.web.kpis import add_stored_losses
from sightline_local.web.reported_changes import find_reported_changes
from sightline_slo.kpi_tags import find_kpis

if TYPE_CHECKING:
    from sightline_local.backend import Backend
    from sightline_local.web.monitor_explanation import Explanation

MAX_ENVIRONMENTS = 5
"""The alerts of further ones stay with their own services, until they are investigated one by one."""
_MAX_EPISODES = 4
"""Each takes its own comparison. The alerts of older ones stay with their own services."""
_PERCENTILE = re.compile(r"p\d\d?(\.\d+)?")
_DURATION = re.compile(r"^trace\.|\.duration\b")
"""The metrics that are known to be in seconds."""
_REUSE_FACTOR = 5
"""An answer is reused for this many times as long as it took, so that open pages leave time for the intake."""
_MAX_REUSE_S = 20
"""An older answer may give an action for a fault that has ended."""


def build_symptom(evidence: Mapping[str, Any], queries: Sequence[MetricQuery] = ()) -> Symptom:
    """Return the requests of a filter for traces, given the queries that it was made of."""
    journey = evidence.get("traffic") == "synthetic"
    service = "" if journey else evidence.get("service", "")
    timed = [query for query in queries if evidence.get("min_ms") or _DURATION.search(query.metric)]
    percentiles = [float(query.aggregator[1:]) / 100 for query in timed if _PERCENTILE.fullmatch(query.aggregator)]
    limits = [query.condition.threshold * 1000 for query in timed if query.condition]
    return Symptom(
        evidence.get("env", ""),
        service,
        evidence.get("route", ""),
        "latency" if evidence.get("min_ms") or percentiles or limits else "errors",
        journey or bool(service),
        max(percentiles, default=None),
        min(limits, default=None),
    )


@dataclass(frozen=True, slots=True)
class Alert(alert_groups.Alert):
    """A firing group of a monitor, with its row in the format of the API."""

    row: dict[str, Any]

    @property
    def key(self) -> Hashable:
        """What identifies it while it fires."""
        return self.monitor, self.group, self.since, self.row["state"], self.symptom


@dataclass(frozen=True, slots=True)
class Incident:
    """Alerts, and the answer if it has a cause."""

    id: str
    env: str
    service: str | None
    alerts: Sequence[Alert]
    cause: dict[str, Any] | None = None
    report: Report | None = None

    def describe(self) -> dict[str, Any]:
        """Return it in the format of the API."""
        rows = sorted((alert.row for alert in self.alerts), key=lambda row: (row["since"], row["name"]))
        slos: dict[str, dict[str, Any]] = {}
        for row in rows:
            if row["slo_name"]:
                slos.setdefault(row["slo_id"], {"id": row["slo_id"], "name": row["slo_name"], "since": row["since"]})
        return {
            "id": self.id,
            "env": self.env,
            "service": self.service,
            "state": "ALERT" if any(row["state"] == "ALERT" for row in rows) else "WARN",
            "since": rows[0]["since"],
            "slos": list(slos.values()),
            "cause": self.cause,
            "alerts": rows,
        }


def list_alerts(groups: Iterable[Explanation], now: int) -> list[Alert]:
    """Return the groups that fire."""
    alerts = []
    for group in groups:
        if group.is_firing:
            row = group.describe_row()
            name = ",".join(group.group) or "*"
            alerts.append(Alert(row["id"], name, row["name"], row["since"], read_symptom(group, now), row))
    return alerts


def read_symptom(group: Explanation, now: int) -> Symptom:
    """Return what a group of a monitor is about, whether or not it fires."""
    kpis = find_kpis([*group.body["tags"], *(group.slo["tags"] if group.slo else ())])
    symptom = replace(build_symptom(group.find_trace_filter(now), group.list_queries()), kpis=kpis)
    return add_journeys(symptom, group.body["tags"], group.list_queries())


def add_journeys(symptom: Symptom, tags: Sequence[str], queries: Sequence[MetricQuery]) -> Symptom:
    """Return a symptom with the journeys whose failures it is about. They fail in whichever service they use."""
    journeys = name_journeys(tags, map(canonical, queries))
    return replace(symptom, service="", has_requests=True, journeys=journeys) if journeys else symptom


@dataclass(frozen=True, slots=True)
class _SpanAnalysis:
    store: Store
    comparison: Comparison

    def find_first_cause(self, question: Question) -> str | None:
        causes = explain(self.comparison, question).ranking.causes if self.comparison.evidence else ()
        return next((cause.service for cause in reorder_causes(causes, self._find_run(question), question)), None)

    def write_report(self, question: Question) -> Report:
        report = add_failed_run(write_report(self.comparison, question), self._find_run(question), question)
        return add_links(report, question.services)

    def _find_run(self, question: Question) -> FailedRun | None:
        return find_failed_run(self.store, question, self.comparison.env, self.comparison.periods.window.end)


class Investigator:
    """Runs one analysis at a time, and keeps the answers for a moment."""

    def __init__(self, backend: Backend, clock: Callable[[], float] = time.monotonic) -> None:
        self._backend = backend
        self._clock = clock
        self._lock = threading.Lock()
        self._answers: dict[Hashable, tuple[float, Any]] = {}

    def find_incidents(self, alerts: Sequence[Alert], *, wants_cause: bool = True) -> list[Incident]:
        """Return the incidents, first those with a cause and the most alerts.

        An alert without a cause belongs to the incident of its own service. Without a service, too, its SLO or monitor
        is an incident of its own.
        """
        if not alerts or not wants_cause:
            return self._group(alerts, max_environments=0)
        try:
            return list(self._reuse(frozenset(alert.key for alert in alerts), lambda: self._group(alerts)))
        except ApiError:
            return self._group(alerts, max_environments=0)  # the alerts must be shown all the same

    def investigate(self, question: Question) -> Report:
        """Return the answer, with links."""

        def run() -> Report:
            asked = self._complete(question)
            with read_stored(self._backend.store, asked) as past, compare(past, asked, live=True) as comparison:
                return _SpanAnalysis(self._backend.store, comparison).write_report(asked)

        report: Report = self._reuse(question, run)
        return report

    def explain(self, alerts: Sequence[alert_groups.Alert], env: str) -> list[Group]:
        """Return the groups of alerts that the caller has chosen, which need not fire any more."""

        def run() -> list[Group]:
            found = []
            for own, onset, analysis in self._compare_by_episode(alerts, env, still_fire=False):
                found += place_groups(explain_alerts(own, env, onset, analysis), own, alerts)
            return found

        groups: list[Group] = self._reuse((env, *alerts), run)
        return groups

    def _compare_by_episode[A: alert_groups.Alert](
        self, alerts: Sequence[A], env: str, *, still_fire: bool
    ) -> Generator[tuple[list[A], int | None, _SpanAnalysis]]:
        """Yield the alerts of each episode with their analysis. Without an episode, that has searched for an onset."""
        store = self._backend.store
        question = self._complete(ask_about(alerts, env))
        with read_stored(store, question) as past:
            for own, episodes in group_by_episode(alerts, env, past.history, still_fire=still_fire):
                asked = replace(ask_about(own, env), end=question.end, reported_changes=question.reported_changes)
                with compare(past, asked, episodes, live=True) as comparison:
                    yield own, None if episodes else comparison.periods.onset, _SpanAnalysis(store, comparison)

    def _reuse(self, key: Hashable, compute: Callable[[], Any]) -> Any:
        now = self._find_end_of_data()
        # A change that is reported meanwhile may have undone the trigger.
        key = key, find_reported_changes(self._backend, now, now)
        if (kept := self._answers.get(key)) and kept[0] > self._clock():
            return kept[1]  # without waiting for another question's analysis
        with self._lock:
            start = self._clock()
            self._answers = {known: answer for known, answer in self._answers.items() if answer[0] > start}
            if key not in self._answers:
                try:
                    result = compute()
                except (duckdb.OutOfMemoryException, duckdb.IOException, OSError) as error:
                    raise ApiError(
                        503, "The analysis needs more memory or disk space; choose a shorter range"
                    ) from error
                end = self._clock()
                self._answers[key] = (end + min(_REUSE_FACTOR * (end - start), _MAX_REUSE_S), result)
            return self._answers[key][1]

    def _find_end_of_data(self) -> int:
        """Return the end of the current second, in Unix milliseconds."""
        return self._backend.now_s() * 1000 + 1000

    def _complete(self, question: Question) -> Question:
        """Return the question with its end and the reported changes."""
        now = self._find_end_of_data()
        end = min(question.end or now, now)
        alerted = min((event.at for event in question.events), default=end)
        # A later change may have undone the trigger.
        changes = find_reported_changes(self._backend, question.start or min(alerted, end), now)
        return replace(question, end=end, reported_changes=changes)

    def _group(self, alerts: Sequence[Alert], max_environments: int = MAX_ENVIRONMENTS) -> list[Incident]:
        envs = {alert.symptom.env for alert in alerts} - {""}
        default = envs.pop() if len(envs) == 1 else ""
        by_env = defaultdict(list)
        for alert in alerts:
            by_env[alert.symptom.env or default].append(alert)
        incidents = []
        for number, (env, own) in enumerate(sorted(by_env.items(), key=lambda pair: (-len(pair[1]), pair[0]))):
            traced = [alert for alert in own if alert.symptom.has_requests and number < max_environments]
            explained = list(self._explain(traced, env)) if traced else []
            by_name = {incident.id: incident for incident in reversed(explained)}
            names = {alert.key: incident.id for incident in explained for alert in incident.alerts}
            groups = defaultdict(list)
            for alert in own:
                row = alert.row
                service = alert.symptom.service or row["service"]
                name = names.get(alert.key, f"service:{service}" if service else f"alert:{row['slo_id'] or row['id']}")
                groups[name].append(alert)
                by_name.setdefault(name, Incident(name, env, service, ()))
            suffix = f"@{env}" if len(by_env) > 1 else ""
            incidents += [replace(by_name[name], id=name + suffix, alerts=groups[name]) for name in groups]
        return sorted(
            incidents,
            key=lambda incident: (incident.describe()["state"] != "ALERT", not incident.cause, -len(incident.alerts)),
        )

    def _explain(self, alerts: Sequence[Alert], env: str) -> Iterator[Incident]:
        """Yield an incident for each episode and service that is the best cause of an alert, the newest first."""
        with closing(self._compare_by_episode(alerts, env, still_fire=True)) as compared:
            for listed, onset, analysis in islice(compared, _MAX_EPISODES):
                for own, question in group_by_cause(listed, env, onset, analysis.find_first_cause):
                    report = analysis.write_report(question)
                    service = report.causes[0].service
                    with_losses = add_stored_losses(self._backend, report, list_kpis(alert.symptom for alert in own))
                    cause = describe_cause(self._backend.store, analysis.comparison, with_losses)
                    yield Incident(f"service:{service}", analysis.comparison.env, service, own, cause, report)
