"""Evaluates a metric monitor on its history, and compares the result with the times at which Datadog triggered it."""

import math
from bisect import bisect_left
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from sightline_audit.health.reader import DAY, DAY_S, HOUR_S, MONTH, Reader
from sightline_audit.health.record import list_last_triggers, read_time
from sightline_audit.health.triggers import Change, Triggers
from sightline_core.outputs.times import format_elapsed, format_time
from sightline_core.quantities import count_of
from sightline_core.typed_values import mapping, pick
from sightline_datadog.evaluate.cadence import cadence_of, evaluation_times
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.metric_alert import MetricWatch
from sightline_datadog.evaluate.monitor import prepare
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.pointwise_formulas import rollup_s
from sightline_datadog.evaluate.series_arithmetic import split_shift
from sightline_datadog.evaluate.source import Series, SumRequest
from sightline_datadog.evaluate.state_machine import StateUpdate, advance
from sightline_datadog.evaluate.states import State, Transition
from sightline_datadog.evaluate.thresholds import describe_comparator
from sightline_datadog.evaluate.windows import read_delay_s
from sightline_datadog.query import canonical, tree

MAX_GROUPS = 50
TOLERANCE_S = 300
"""How far two times of one trigger may be apart, beyond the time between two evaluations."""
_WARM_UP_S = 900


class Agreement(StrEnum):
    """How a replay compares with Datadog."""

    AGREED = "agreed"
    QUIET = "both quiet"
    DISAGREED = "disagreed"
    NOT_COMPARED = "not compared"
    NOT_REPLAYED = "not replayed"


@dataclass(frozen=True, slots=True)
class Replay:
    """The result in words. `nearest` is the value that went furthest towards the threshold, unless it is in doubt."""

    agreement: Agreement
    text: str
    nearest: float | None = None


def replay(reader: Reader, monitor: Mapping[str, Any], triggers: Triggers, length_s: int) -> Replay:
    """Replay the last seconds, and the hour of an earlier last trigger. Call it in `Reader.run`.

    Raises:
        UnreadError: a query failed.
    """
    try:
        return _replay(reader, monitor, triggers, length_s)
    except NotEvaluatedError as error:
        return Replay(Agreement.NOT_REPLAYED, str(error))


def _replay(reader: Reader, monitor: Mapping[str, Any], triggers: Triggers, length_s: int) -> Replay:
    watch = _parse(monitor)
    tolerance_s = TOLERANCE_S + cadence_of(monitor)
    start = reader.now - length_s
    # Before its last change it was another monitor, and a new one triggers at once for what began earlier.
    changed = read_time(monitor.get("modified")) + tolerance_s
    periods = [(start - tolerance_s, reader.now)]
    recorded = [change.at for change in triggers.by_monitor.get(str(monitor["id"]), ()) if change.state == "Alert"]
    reported = [change.at for change in triggers.by_monitor.get(str(monitor["id"]), ()) if _is_sure(change)]
    reported += list_last_triggers(monitor)
    last = max(reported, default=0)
    expected = [at for at in reported if at > max(start, changed)]
    if max(changed, reader.now - MONTH.length_s) < last <= start:
        periods.append((last - HOUR_S, last + tolerance_s))
        expected.append(last)
    source = _FetchedSource(reader, watch, periods)
    runs = [_evaluate(monitor, watch, source, period) for period in periods]
    values, transitions = runs[0]
    if not values:
        raise NotEvaluatedError(f"no data in the last {format_elapsed(length_s)}")
    own = [transition.at for _, found in runs for transition in found]
    if missed := find_unmatched(expected, own, tolerance_s):
        return Replay(Agreement.DISAGREED, f"Datadog triggered at {format_time(missed[0])}, and the replay did not")
    alerts = [transition.at for transition in transitions if transition.after is State.ALERT]
    # Without events, only the last trigger of each group is known. The newest ones may not have been read.
    known_since = max(changed, triggers.since if recorded else last)
    comparable = [at for at in alerts if known_since < at < triggers.until - tolerance_s]
    if extra := find_unmatched(comparable, [*recorded, *reported], tolerance_s):
        return Replay(Agreement.DISAGREED, f"the replay triggered at {format_time(extra[0])}, and Datadog did not")
    agreement = Agreement.AGREED if expected else Agreement.QUIET
    if not expected and (
        changed > start or any(watch.thresholds.find_state(value) is not State.OK for value in values)
    ):
        agreement = Agreement.NOT_COMPARED
    return _summarize(agreement, watch, values, len(alerts), length_s)


def _is_sure(change: Change) -> bool:
    """The first event of a group may repeat an older alert, and a warning may be one of missing data."""
    return change.state == "Alert" and bool(change.before)


def find_unmatched(times: Sequence[int], others: Sequence[int], tolerance_s: int) -> list[int]:
    """Return the times that none of the others is near to."""
    return [at for at in times if not any(abs(at - other) <= tolerance_s for other in others)]


def _summarize(agreement: Agreement, watch: MetricWatch, values: set[float], alerts: int, length_s: int) -> Replay:
    comparator = watch.thresholds.comparator
    threshold = watch.thresholds.critical
    word, nearest = ("lowest", min(values)) if comparator.startswith("<") else ("highest", max(values))
    if comparator == "==":
        word, nearest = "nearest", min(values, key=lambda value: abs(value - threshold))
    text = f"its {word} value in {format_elapsed(length_s)} was {nearest:g}"
    text += f", and it alerts {describe_comparator(comparator)} {threshold:g}"
    return Replay(agreement, f"{text}; it would have triggered {count_of(alerts, 'time')}" if alerts else text, nearest)


def _parse(monitor: Mapping[str, Any]) -> MetricWatch:
    watch = prepare(monitor).watch
    if not isinstance(watch, MetricWatch):
        raise NotEvaluatedError(watch if isinstance(watch, str) else "it is not a metric monitor")
    if watch.window.aggregator == "percentile":
        raise NotEvaluatedError("the percentile of a window does not follow from those of its minutes")
    if watch.window.length_s > DAY_S:
        raise NotEvaluatedError("its window is longer than a day")
    if any(0 < rollup_s(query) < DAY.step_s for query in tree.queries(watch.expression)):
        raise NotEvaluatedError("its rollup is shorter than a minute")
    _limit_groups(len(mapping(pick(monitor, "state", "groups"))))
    return watch


def _limit_groups(count: int) -> None:
    if count > MAX_GROUPS:
        raise NotEvaluatedError(f"it has more than {MAX_GROUPS} groups")


def _evaluate(
    monitor: Mapping[str, Any], watch: MetricWatch, source: _FetchedSource, period: tuple[int, int]
) -> tuple[set[float], list[Transition]]:
    """Return the values of all evaluations, and the changes into Alert or Warn after the states have settled."""
    sources = Sources(source, lambda _id: None)
    # The groups were known to Datadog before the replay begins.
    rules = replace(read_options(monitor), new_group_delay_s=0)
    update = StateUpdate({})
    values: set[float] = set()
    transitions: list[Transition] = []
    for moment in evaluation_times(monitor, period[0] - _WARM_UP_S, period[1]):
        result = watch.evaluate(sources, moment)
        update = advance(update.group_states, result, rules, touch=False)
        if moment >= period[0]:
            values.update(group.values["value"] for group in result.groups.values() if "value" in group.values)
            transitions += [change for change in update.transitions if change.after in {State.ALERT, State.WARN}]
    return set(filter(math.isfinite, values)), transitions


class _FetchedSource:
    """A `MetricSource` of the points by the minute that Datadog has computed for each query of a monitor."""

    def __init__(self, reader: Reader, watch: MetricWatch, periods: Sequence[tuple[int, int]]) -> None:
        lead_s = watch.window.length_s + read_delay_s(watch.options) + 2 * _WARM_UP_S
        # Whole days in Unix time, so that monitors share requests and no point is cut in two.
        requests = {
            (query, day): (_by_minute(query, watch), day * DAY_S, min((day + 1) * DAY_S - 1, reader.now + 1))
            for query, shift_s in map(split_shift, tree.queries(watch.expression))
            for start, end in periods
            for day in range((start - shift_s - lead_s) // DAY_S, (end - shift_s) // DAY_S + 1)
        }
        groups: dict[tree.MetricQuery, dict[tuple[str, ...], dict[int, float]]] = {query: {} for query, _ in requests}
        for (query, _), data in zip(requests, reader.query(list(requests.values())), strict=True):
            for line in data.lines if data else ():
                if "N/A" not in line.tags.values():
                    groups[query].setdefault(tuple(map(":".join, line.tags.items())), {}).update(line.points)
            _limit_groups(len(groups[query]))
        self._lines = {
            query: {tags: tuple(sorted(points.items())) for tags, points in lines.items()}
            for query, lines in groups.items()
        }

    def series(self, query: tree.MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        """Return the groups that have points between two Unix seconds."""
        del interval
        step_s = rollup_s(query) or DAY.step_s
        return [
            Series(tags, inside, step=step_s)
            for tags, points in self._lines[query].items()
            if (inside := points[bisect_left(points, (start,)) : bisect_left(points, (end,))])
        ]

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        """Return the sum of each request; None without points."""
        found = [self.series(request.query, request.start, request.end, 0) for request in requests]
        return [math.fsum(value for line in lines for _, value in line.points) if lines else None for lines in found]


def _by_minute(query: tree.MetricQuery, watch: MetricWatch) -> str:
    """Return a query with a point for each minute, aggregated as the monitor aggregates its window."""
    if rollup_s(query):
        return canonical(query)
    method = tree.call_arguments(query.calls, "rollup")
    has_method = query.aggregator in {"sum", "avg", "min", "max"} and not query.has("as_rate")
    if not method and has_method:
        is_whole_formula = watch.counts or len(tree.queries(watch.expression)) == 1
        method = [watch.window.aggregator if is_whole_formula else "avg"]
    calls = [call for call in query.calls if call.name != "rollup"]
    return canonical(replace(query, calls=(*calls, tree.Call("rollup", (*method, str(DAY.step_s))))))
