"""A test's traffic, continued after its baseline, and what the monitors do in that time."""

import math
import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_core.durations import Form, format_duration, parse_seconds
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.search_alert import rollup_of
from sightline_datadog.evaluate.state_machine import worst_group
from sightline_datadog.evaluate.states import GroupState, State
from sightline_datadog.evaluate.thresholds import passes
from sightline_datadog.query import read_monitor_query, tree
from sightline_datadog.query.alert_nodes import SearchAlert
from sightline_local.config.database import Database
from sightline_local.config.objects import Objects
from sightline_local.evaluator.loop import DATADOG_INTERVAL_S
from sightline_local.simulation.monitors import Simulation
from sightline_local.simulation.sample import Sample, read_sample
from sightline_local.simulation.timeline import Phase, Timeline
from sightline_local.store import Store
from sightline_local.store.metric_buffer import COUNTER_EXPIRY_S
from sightline_testing.results import MonitorResult
from sightline_testing.server.store import CURRENT

if TYPE_CHECKING:
    from sightline_testing.server.monitors import Monitor

START = 1_736_942_400
"""Noon in UTC on 15 January 2025. A fixed time gives a window such as `current_1d` the same length in each run."""
MAX_DURATION_S = 7 * 86_400
_WARM_UP_S = 92 * 86_400
"""Monitors have been evaluated for longer than an SLO's longest window, so no group of the baseline is new."""
_DURATION = Form("smhdw", "[0-9]{1,6}", several=True)
_ID = re.compile(r"\d+")
_RATE = re.compile(r"([0-9]{1,9}(?:\.[0-9]+)?)/(s|m|h|d)")


@dataclass(frozen=True, slots=True)
class Traffic:
    """The telemetry of some requests, and their rate as it was given.

    Without requests, it names its `gauges`, and those of them whose value the test has changed.
    """

    sample: Sample
    per_second: float
    description: str
    has_requests: bool = False
    gauges: frozenset[str] = frozenset()
    changed_gauges: frozenset[str] = frozenset()


def read_traffic(store: Store, rate: str, requests: int | None, left_gauges: Mapping[int, float]) -> Traffic:
    """Return the current telemetry, to be repeated at a rate of requests.

    `left_gauges` has the values that were there before the test, by series.

    Raises:
        SightlineError: an argument is invalid, or the number of requests is not known.
    """
    match = _RATE.fullmatch(rate) if isinstance(rate, str) else None
    if match is None or not float(match[1]):
        raise SightlineError(f"invalid rate {rate!r}", help='use requests per s, m, h or d, such as rate="200/m"')
    if requests is not None and not (isinstance(requests, int) and requests > 0):
        raise SightlineError(f"invalid number of requests {requests!r}", help="use a whole number from 1")
    sample = read_sample(store, *CURRENT)
    if sample == Sample([], [], [], [], [], []):
        return Traffic(sample, 0, "no traffic")
    if not (sample.counts or sample.samples or sample.logs or sample.spans):
        names = {row.id: name for name in store.index.names() for row in store.index.find(name)}
        gauges = frozenset(names[series] for series, _ in sample.gauges)
        changed = frozenset(names[series] for series, last in sample.gauges if last != left_gauges.get(series))
        return Traffic(sample, 1, "no traffic but gauges", gauges=gauges, changed_gauges=changed)
    count = requests or count_requests(store)
    if not count:
        fix = "say how many requests or jobs the test has made, such as `requests=20`"
        raise SightlineError("cannot count the test's requests", why="the test sent no spans", help=fix)
    per_second = float(match[1]) / (parse_seconds(f"1{match[2]}") or 1) / count
    description = f"the telemetry of {count_of(count, 'request')}, repeated at {rate}"
    return Traffic(sample, per_second, description, has_requests=True)


def count_requests(store: Store) -> int:
    """Return the requests and messages that came from outside the application; if there are none, the traces."""
    spans = store.rows(
        "SELECT trace_lo, span_id, parent_id, kind IN ('server', 'consumer') OR (entry AND type IN ('web', 'worker')) "
        "FROM spans WHERE start_ns >= ?",
        (CURRENT[0] * 10**9,),
    )
    parents = {(trace, span): parent for trace, span, parent, _ in spans}
    served = {(trace, span) for trace, span, _, is_served in spans if is_served}
    count = 0
    for trace, span in served:
        ancestors = []
        while (span := parents.get((trace, span))) and (trace, span) not in ancestors:
            ancestors.append((trace, span))
        count += served.isdisjoint(ancestors)
    return count or len({trace for trace, _ in parents})


class Scenario:
    """The traffic from `START` on, after a baseline that has always gone on, or after nothing. Close it after use.

    Attributes:
        assumption: the same in words.
        traffics: the traffic, and the baseline if there is one.
    """

    def __init__(self, store: Store, traffic: Traffic, baseline: Traffic | None, after: str) -> None:
        """Raise a `SightlineError` if `after` is invalid, or there is nothing to simulate."""
        duration_s = parse_seconds(after, _DURATION) if isinstance(after, str) else None
        if duration_s is None or not DATADOG_INTERVAL_S <= duration_s <= MAX_DURATION_S:
            raise SightlineError(f"invalid duration {after!r}", help='use 1m to 7d, such as after="15m"')
        if baseline is None and not traffic.per_second:
            fix = "make requests first; to test that silence alerts, make requests and then call `baseline()`"
            raise SightlineError("the test has sent no telemetry", help=fix)
        self.traffics = [traffic] if baseline is None else [traffic, baseline]
        self._end = START + duration_s
        self._has_baseline = baseline is not None
        phases = [Phase(traffic.sample, traffic.per_second, START)]
        earlier = "no traffic, as for a new service (`sightline.baseline()` gives it a past)"
        if baseline is not None:
            earlier = f"{baseline.description}, for as long as any monitor looks back"
            # The Agent sends zeros for a while after the last value of a DogStatsD count.
            counters = {series for (series,) in store.rows("SELECT id FROM series WHERE interval_s > 0")}
            zeros = Sample(counts=[(series, 0.0) for series, _ in baseline.sample.counts if series in counters])
            phases.append(Phase(baseline.sample, baseline.per_second, START - 5 * _WARM_UP_S, START))
            phases.append(Phase(zeros, 0, START, START + COUNTER_EXPIRY_S))
        self.assumption = (
            f"alerts: {format_duration(duration_s, several=True)} of {traffic.description}; before it: {earlier}"
        )
        self._timeline = Timeline(store, phases)

    def close(self) -> None:
        """Release its tables."""
        self._timeline.close()

    def evaluate(self, monitors: Sequence[Monitor]) -> list[MonitorResult]:
        """Evaluate monitors for each simulated minute."""
        results = {one.id: MonitorResult(one.names[0], State.NOT_EVALUATED, one.obstacle) for one in monitors}
        wanted = [monitor for monitor in monitors if not monitor.obstacle]
        keys = {body["id"]: body["key"] for monitor in wanted for _, body in monitor.objects}

        def name_part(match: re.Match[str]) -> str:
            return str(keys.get(match[0], match[0]))

        # A new group's history begins with its second evaluation, and an SLO of monitors needs a history.
        warm_up = [START - 2 * _WARM_UP_S, START - _WARM_UP_S, START] if self._has_baseline else [START - 1]
        with closing(Database(None)) as scratch:
            objects = Objects(scratch, lambda: 0)
            for kind, body in {body["id"]: (kind, body) for one in wanted for kind, body in one.objects}.values():
                objects.put(kind, body["id"], body)
            simulation = Simulation(self._timeline, objects, scratch, START)
            for now in (*warm_up, *range(START + DATADOG_INTERVAL_S, self._end + 1, DATADOG_INTERVAL_S)):
                simulation.advance(now)
                states = simulation.states.every()
                for monitor in wanted if now >= START else ():
                    results[monitor.id] = self._update(results[monitor.id], states[monitor.id], now - START)
        for monitor in wanted:
            result = results[monitor.id]
            if result.after_s is None and (doubt := _find_doubt(monitor, states[monitor.id].values())):
                results[monitor.id] = replace(result, state=State.NOT_EVALUATED, reason=doubt)
        # The reason of a composite names its parts by their IDs.
        return [replace(result, reason=_ID.sub(name_part, result.reason)) for result in results.values()]

    def _update(self, before: MonitorResult, groups: Mapping[Group, GroupState], elapsed_s: int) -> MonitorResult:
        worst = worst_group(groups)
        if worst is None or (before.state == State.NOT_EVALUATED and before.reason):
            return before  # it may have alerted while it was not evaluated
        firing = {",".join(group) or "*" for group, current in groups.items() if _is_firing(current)}
        result = replace(before, state=worst.state, reason=worst.reason)
        # An alert that has recovered has still paged. But without a baseline, it may be due to the empty past.
        if self._has_baseline and before.after_s:
            return replace(result, groups=sorted({*before.groups, *firing}))
        if not firing:
            return replace(result, after_s=None, groups=())
        return replace(result, after_s=elapsed_s if before.after_s is None else before.after_s, groups=sorted(firing))


def _find_doubt(monitor: Monitor, groups: Iterable[GroupState]) -> str:
    """Real events are whole: if a window holds 0.5 on average, some windows reach the threshold `>= 1`."""
    _, body = monitor.objects[0]
    query, _ = read_monitor_query(body["type"], body["query"])
    if not isinstance(query, SearchAlert | tree.MetricAlert) or not _is_count(query):
        return ""
    for group in groups:
        value = group.values.get("value") or 0
        if passes(value, query.comparator, query.threshold):
            continue  # it is quiet for another reason, such as a delay
        for whole in (math.floor(value), math.ceil(value)):
            if passes(whole, query.comparator, query.threshold):
                return f"a window holds {value:.3g} on average, so some hold {whole}, which alerts; use another rate"
    return ""


def _is_count(query: SearchAlert | tree.MetricAlert) -> bool:
    if isinstance(query, SearchAlert):
        return rollup_of(query.calls)[0] == "count"
    return isinstance(query.expression, tree.MetricQuery) and query.expression.has("as_count")


def _is_firing(current: GroupState) -> bool:
    """Whether a group is in Alert, or in No Data and has notified of that."""
    return current.state is State.ALERT or (current.state is State.NO_DATA and current.told is State.NO_DATA)
