"""Explains the state of a monitor: what was measured, its message, and which requests it is about."""

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.formula_alert import FormulaWatch
from sightline_datadog.evaluate.group_state import Muting
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.message import message
from sightline_datadog.evaluate.metric_alert import MetricWatch
from sightline_datadog.evaluate.search_alert import SearchWatch
from sightline_datadog.evaluate.slo_alert import SloWatch
from sightline_datadog.evaluate.slos import read_slo
from sightline_datadog.evaluate.states import GroupState, Notification, Occasion, State
from sightline_datadog.evaluate.tag_filters import by_key
from sightline_datadog.evaluate.thresholds import read_thresholds
from sightline_datadog.monitor_roles import ParsedMonitor
from sightline_datadog.query import tree
from sightline_local.evaluator.parts import FindMonitor, name_parts
from sightline_local.metric_metadata import Metadata, Unit, read_fixed_tags
from sightline_local.web import slo_figures
from sightline_local.web.mutes import describe_muting

if TYPE_CHECKING:
    from sightline_datadog.evaluate.monitor import Monitor

FIRING = frozenset({"ALERT", "WARN"})
_ThresholdWatch = MetricWatch | SearchWatch | FormulaWatch
_DEFAULT_WINDOW_S = 3600
_MILLISECONDS = {"second": 1000, "millisecond": 1, "microsecond": 1e-3, "nanosecond": 1e-6}
_MAX_REQUEST_MS = 86_400_000
_DECIDED_PARTS = re.compile(r"\d+ is (OK|ALERT)(, \d+ is (OK|ALERT))+")


@dataclass(frozen=True, slots=True)
class Explanation:
    """One group of a monitor. `state` is None before the first evaluation, `slo` unless it alerts on an SLO."""

    body: Mapping[str, Any]
    monitor: Monitor
    group: Group
    state: GroupState | None
    slo: Mapping[str, Any] | None
    metadata: Metadata
    muting: Muting | None
    find_monitor: FindMonitor

    @property
    def windows_s(self) -> tuple[int, int]:
        """The shortest and the longest time that an evaluation looks back."""
        watch = self.monitor.watch
        if isinstance(watch, SloWatch) and isinstance(watch.query, tree.BurnRate):
            return watch.query.short_window_s, watch.query.long_window_s
        length = watch.window.length_s if isinstance(watch, _ThresholdWatch) else _DEFAULT_WINDOW_S
        return length, length

    @property
    def is_firing(self) -> bool:
        """Whether the group is in ALERT or WARN."""
        return self.state is not None and self.state.state in FIRING

    @property
    def is_notifying(self) -> bool:
        """Whether the group is in a state for which it notifies, which may be NO DATA, and is not muted."""
        return self.state is not None and self.state.told is self.state.state and self.muting is None

    def describe_state(self) -> dict[str, Any]:
        """Return the state of the group in the format of the API."""
        state = self.state
        return {
            "group": self.group,
            "state": state.state if state else "NO DATA",
            "since": state.since * 1000 if state else None,
            "reason": self._describe_reason(),
            "measurement": self._describe_measurement(),
            "muted": describe_muting(self.muting),
        }

    def _describe_reason(self) -> str:
        if self.state is None:
            return "not evaluated yet"
        reason = self.state.reason
        if _DECIDED_PARTS.fullmatch(reason):
            return f"Parts that alert: {reason.count('ALERT')} of {reason.count(' is ')}"
        return name_parts(self.body, reason, self.find_monitor)

    def render_message(self, part_values: Mapping[str, Any], now: int) -> dict[str, Any]:
        """Return the message with the current values: that of its state if it notifies for it, else that of ALERT."""
        state = self.state or GroupState(State.NO_DATA, now, now)
        is_current = state.told is state.state
        after = state.state if is_current else State.ALERT
        notification = Notification(state.at, self.group, State.OK, after, Occasion.TRANSITION, state)
        return {"text": message(self.body, notification, part_values).text, "is_current": is_current}

    def describe_scale(self) -> dict[str, Any] | None:
        """Return the thresholds, unit and window of its chart; None if it compares no value."""
        watch = self.monitor.watch
        if isinstance(watch, _ThresholdWatch):
            thresholds = watch.thresholds
        elif isinstance(watch, SloWatch):
            try:
                thresholds = read_thresholds(watch.query.comparator, watch.query.threshold, watch.options)
            except NotEvaluatedError:
                return None
        else:
            return None
        return {**asdict(thresholds), "unit": asdict(self._find_unit()), "window_s": self.windows_s[0]}

    def describe_row(self) -> dict[str, Any]:
        """Return the monitor with the state of the group, as a row of a list."""
        return {
            **{key: self.body[key] for key in ("id", "name", "type", "query", "tags", "message")},
            **self.describe_state(),
            "at": self.state.at * 1000 if self.state else None,
            "slo_id": self.slo["id"] if self.slo else ParsedMonitor(self.body).slo_id,
            "is_part": ParsedMonitor(self.body).is_part,
            "slo_name": self.slo["name"] if self.slo else None,
            "service": self._find_tag("service") or None,
        }

    def find_trace_filter(self, end: int) -> dict[str, Any]:
        """Return the filter for the failed or slow requests behind the state, up to a Unix second."""
        shortest, longest = self.windows_s
        start = end - longest
        if self.state and self.is_firing:
            start = min(start, self.state.since - shortest)
        start = max(start, 0)
        tags = {name: value for key, name in slo_figures.TRACE_FILTERS.items() if (value := self._find_tag(key))}
        if self.slo:
            with suppress(NotEvaluatedError):
                return tags | slo_figures.find_trace_filter(read_slo(self.slo), start, end)
        min_ms = self._find_slow_ms()
        selected = {"min_ms": min_ms} if min_ms else {"error": True}
        if not min_ms and self._is_on_spans and "error" not in self.body["query"]:
            selected = {}
        return {"from": start * 1000, "to": end * 1000, **tags, **selected}

    @property
    def _is_on_spans(self) -> bool:
        return bool(self.body["type"] == "trace-analytics alert")

    def list_queries(self) -> Sequence[tree.MetricQuery]:
        """Return the metric queries of the monitor's SLO, else its own."""
        if self.slo:
            with suppress(NotEvaluatedError):
                return slo_figures.list_queries(self.slo)
        watch = self.monitor.watch
        return tree.queries(watch.expression) if isinstance(watch, MetricWatch) else ()

    def _describe_measurement(self) -> dict[str, Any] | None:
        """Return the value, unit, window and thresholds; None if the monitor does not compare one value.

        `value` is None without data. `counted_as_zero` says that the evaluation took 0 for it, as Datadog's does.
        """
        watch = self.monitor.watch
        if not isinstance(watch, _ThresholdWatch) or self.state is None or self.state.state == "NOT EVALUATED":
            return None
        value, missing = self.state.values.get("value"), self.state.missing is not None
        aggregator = watch.method if isinstance(watch, SearchWatch) else watch.window.aggregator
        if isinstance(watch, MetricWatch) and aggregator == "percentile":
            aggregator = ", ".join(dict.fromkeys(query.aggregator for query in tree.queries(watch.expression)))
        return {
            **asdict(watch.thresholds),
            "window": asdict(watch.window),
            "aggregator": aggregator,
            "value": None if missing else value,
            "counted_as_zero": missing and value == 0,
            "unit": asdict(self._find_unit()),
        }

    def _find_unit(self) -> Unit:
        watch = self.monitor.watch
        if isinstance(watch, MetricWatch):
            return self.metadata.find_unit(watch.expression, self.group)
        if isinstance(watch, SearchWatch) and watch.method == "count":
            return Unit("span" if self._is_on_spans else "log line" if watch.query.source == "logs" else "event")
        if isinstance(watch, SearchWatch) and watch.measure == "@duration" and watch.method != "cardinality":
            return Unit("nanosecond")
        if isinstance(watch, SloWatch) and isinstance(watch.query, tree.ErrorBudget):
            return Unit("percent")
        return Unit()

    def _find_slow_ms(self) -> float | None:
        """Return the lowest threshold of a monitor that alerts on long durations; None for other monitors."""
        watch, unit = self.monitor.watch, self._find_unit()
        if not isinstance(watch, MetricWatch | SearchWatch) or unit.name not in _MILLISECONDS or unit.per:
            return None
        thresholds = watch.thresholds
        aggregator = watch.method if isinstance(watch, SearchWatch) else watch.window.aggregator
        if aggregator == "sum" or watch.window.shift_s or thresholds.comparator not in {">", ">="}:
            return None
        lowest = round((thresholds.warning or thresholds.critical) * _MILLISECONDS[unit.name], 3)
        return lowest if 0 < lowest < _MAX_REQUEST_MS else None

    def _find_tag(self, key: str) -> str:
        """Return the value of a tag by the group, the query, its data, or the tags of the monitor or its SLO."""
        watch = self.monitor.watch
        values = [*by_key(self.group).get(key, ())]
        if isinstance(watch, MetricWatch):
            values += [self.metadata.find_tag(query, key) for query in tree.queries(watch.expression)]
        elif isinstance(watch, SearchWatch):
            values.append(read_fixed_tags(watch.query.where).get(key, ""))
        values += by_key([*self.body["tags"], *(self.slo["tags"] if self.slo else ())]).get(key, ())
        return next(filter(None, values), "")
