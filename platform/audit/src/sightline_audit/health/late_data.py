"""Finds the monitors whose points arrive later than they wait, so that their shortest window is empty.

The newest point of a rare event is old without being late. So a query is left alone if it has few points, if its age
is at most twice its longest recent pause, or if the interval at which it is sent explains the age.
"""

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

from sightline_audit.health.findings import Finding, Health
from sightline_audit.health.queries import list_metric_queries
from sightline_audit.health.rarity import counts_rare_events
from sightline_audit.health.reader import DAY, HOUR_S, History, Reader
from sightline_audit.health.record import Record
from sightline_audit.health.silence import is_in_rhythm, to_probe
from sightline_core.outputs.times import format_elapsed
from sightline_datadog.document_fields import find_referenced, monitor_query, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.metric_alert import MAX_EMPTY_BUCKETS
from sightline_datadog.evaluate.pointwise_formulas import fills
from sightline_datadog.evaluate.windows import read_delay_s, read_window
from sightline_datadog.late_metrics import RECOMMENDED_DELAY_S, get_lateness_s
from sightline_datadog.query import canonical, tree
from sightline_datadog.rhythm import is_overdue
from sightline_datadog.series import Data, Line

LATE_OR_STOPPED = "late or stopped"
"""The check of a finding that a second reading may settle."""
_MIN_PAUSES = 5
_MAX_DELAY_S = 3600
"""Datadog refuses points that are older, so a metric of this age has stopped."""


@dataclass(frozen=True, slots=True)
class Wait:
    """How old a monitor's newest point may be. `slo_queries` are those of the SLOs that count what it reads."""

    monitor: Document
    seconds: int
    queries: frozenset[str]
    slo_queries: frozenset[str]
    needs_full_window: bool = False
    """Whether that option makes it shorter than the window."""


def list_waits(documents: Sequence[Document]) -> Iterator[Wait]:
    """Yield the wait of each metric and burn-rate monitor among the documents of one project name."""
    slos = {(Kind.SLO, slo.key): slo for slo in documents if slo.kind is Kind.SLO}
    together: dict[str, frozenset[str]] = {}
    for counted in map(_list_texts, slos.values()):
        together |= {text: counted | together.get(text, frozenset()) for text in counted}
    for monitor in documents:
        alert = monitor_query(monitor)
        if isinstance(alert, tree.BurnRate) and (slo := find_referenced(Kind.SLO, alert.slo_id, slos)):
            window_s = alert.short_window_s
            queries = _list_texts(slo)
            is_shortened = False
        elif isinstance(alert, tree.MetricAlert) and alert.window_s:
            window_s = alert.window_s
            if options(monitor).get("require_full_window") is True and not fills(alert.expression):
                window_s = min(window_s, (MAX_EMPTY_BUCKETS + 2) * read_window(alert).bucket_s)
            queries = _list_texts(monitor)
            is_shortened = window_s < alert.window_s
        else:
            continue
        slo_queries = frozenset(other for text in queries for other in together.get(text, ()))
        yield Wait(monitor, window_s + read_delay_s(options(monitor)), queries, slo_queries, is_shortened)


class DelayCheck:
    """Checks monitors in `Reader.run`. It remembers old points, so that a second reading shows if newer ones came."""

    def __init__(self, reader: Reader, documents: Sequence[Document], *, has_specs: bool) -> None:
        self._reader = reader
        self._has_specs = has_specs
        self._waits = {wait.monitor.address: wait for wait in list_waits(documents)}
        self._slo_queries = _index_queries([slo for slo in documents if slo.kind is Kind.SLO])
        self._first_seen: dict[str, int] = {}

    def run(self, monitor: Document) -> Iterator[Finding]:
        """Yield the findings on the age of a monitor's points."""
        wait = self._waits.get(monitor.address)
        if wait is None:
            return
        queries = {text: self._slo_queries[text] for text in sorted(wait.slo_queries)} | _index_queries([monitor])
        histories = dict(zip(queries, self._reader.read_all(map(to_probe, queries.values()), DAY), strict=True))
        recent = {
            text: Data((Line("", {}, history.points),), history.age_s)
            for text, history in histories.items()
            if history.points and history.age_s <= _MAX_DELAY_S
        }
        is_polled = any(get_lateness_s(queries[text].metric) >= wait.seconds for text in wait.queries)
        late = list(find_late(wait, recent))
        for text in late:
            yield self._explain_age(wait, text, histories[text], is_polled=is_polled)
        is_rare = counts_rare_events(monitor)
        if is_polled and not late and all(data.age_s > wait.seconds for data in recent.values()):
            reason = "its cloud metric is usually later than it looks back, and has too few points to measure that"
            yield Finding(Health.NOT_CHECKED, "delay", reason, f"set `evaluation_delay` to {RECOMMENDED_DELAY_S}")
        elif not is_rare and not wait.slo_queries:
            for text in sorted(wait.queries - recent.keys()):
                yield from _check_slow_metric(wait, text, self._reader.read_past(to_probe(queries[text])))

    def _explain_age(self, wait: Wait, text: str, history: History, *, is_polled: bool) -> Finding:
        """Tell points that are always late from points that have just stopped."""
        newest = max(history.points)
        has_advanced = newest > self._first_seen.setdefault(history.title, newest)
        is_late = is_polled or has_advanced or Record.of(wait.monitor, history.end).ignores_points(newest)
        evidence = _describe_age(wait, text, history.age_s)
        condition = "its points are always late, so" if is_late else "if its points are always late,"
        minutes = 5 * math.ceil(history.age_s / 300)
        fix = f"{condition} set `options.evaluation_delay` to {minutes * 60} seconds"
        if self._has_specs and wait.slo_queries:
            fix = f"{condition} set `alerting.evaluation_delay: {minutes}m` in the SLO's spec"
        if is_late:
            return Finding(Health.CANNOT_FIRE, "delay", evidence, fix, history.draw(2 * HOUR_S))
        return Finding(Health.NOT_CHECKED, LATE_OR_STOPPED, f"{evidence}; it is late, or has just stopped", fix)


def _check_slow_metric(wait: Wait, text: str, past: History) -> Iterator[Finding]:
    """Yield a doubt if a metric with few points, such as one a day, is further behind than the monitor waits."""
    pauses = [later - earlier for earlier, later in pairwise(sorted(past.points))]
    if len(pauses) >= _MIN_PAUSES and is_in_rhythm(past) and past.age_s > max(pauses) + past.step_s + wait.seconds:
        evidence = f"{_describe_age(wait, text, past.age_s)}; it is late, or has missed a turn"
        fix = "check that the metric is still sent; if its points are always late, lengthen the window"
        yield Finding(Health.NOT_CHECKED, "delay", evidence, fix)


def find_late(wait: Wait, found: Mapping[str, Data]) -> Iterator[str]:
    """Yield the queries whose points are late for a monitor. Those of rare events, such as failures, never are."""
    if all(found[text].age_s <= wait.seconds for text in wait.queries if text in found):
        return
    times = {text: sorted(found[text].sum_groups()) for text in wait.queries | wait.slo_queries if text in found}
    most = max(map(len, times.values()), default=0)
    for text in sorted(wait.queries & times.keys()):
        seconds = times[text]
        age_s = found[text].age_s
        was_burst = not wait.slo_queries and age_s > max(seconds[-1] - seconds[0], _MAX_DELAY_S)
        # The newest point of an hourly job is up to an hour old without being late.
        interval_s = min((later - earlier for earlier, later in pairwise(seconds)), default=DAY.step_s)
        if not was_burst and age_s - interval_s + DAY.step_s > wait.seconds and is_overdue(seconds, age_s, most):
            yield text


def _describe_age(wait: Wait, text: str, age_s: int) -> str:
    waited = format_elapsed(wait.seconds)
    evidence = f"the newest point of {text} is {format_elapsed(age_s)} old, but the monitor only looks back {waited}"
    if read_delay_s(options(wait.monitor)):
        evidence += ", including its delay"
    if wait.needs_full_window:
        evidence += ", because `require_full_window` allows no longer gap at the end of its window"
    return evidence


def _index_queries(documents: Sequence[Document]) -> dict[str, tree.MetricQuery]:
    return {canonical(replace(query, by=())): query for query in list_metric_queries(documents)}


def _list_texts(document: Document) -> frozenset[str]:
    return frozenset(_index_queries([document]))
