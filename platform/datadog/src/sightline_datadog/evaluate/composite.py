"""Evaluates composite monitors, such as `1 && !2`, from the states of other monitors.

https://docs.datadoghq.com/monitors/types/composite/#how-composite-monitors-work
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, MonitorResult, Sources
from sightline_datadog.evaluate.series_arithmetic import pair_nested
from sightline_datadog.evaluate.states import Evaluation, State
from sightline_datadog.query import alert_nodes, read_monitor_query, tree
from sightline_datadog.query.alert_nodes import Composite

SEVERITY: dict[State | None, int] = {State.OK: 1, State.NO_DATA: 2, State.WARN: 3, State.ALERT: 4}
"""The order of states in `&&` and `||`."""


@dataclass(frozen=True, slots=True)
class CompositeWatch:
    """A composite monitor."""

    query: Composite
    options: Mapping[str, Any]

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate it, for each group that its monitors have in common.

        Raises:
            NotEvaluatedError: one of its monitors does not exist, or states are not available.
        """
        if sources.find_standing is None:
            raise NotEvaluatedError("the states of other monitors are not available")
        parts = {}
        for part in dict.fromkeys(monitors_of(self.query.condition)):
            if sources.find_monitor is not None and sources.find_monitor(part) is None:
                raise NotEvaluatedError(f"monitor {part} not found")
            parts[part] = sources.find_standing(part) or {(): State.NO_DATA}
        return MonitorResult(
            {group: self._evaluate_group(states) for group, states in match_states(parts).items()}, now
        )

    def _evaluate_group(self, states: Mapping[str, State]) -> Evaluation:
        state = combine_states(self.query.condition, states)
        reason = ", ".join(f"{part} is {state}" for part, state in states.items())
        values = {"states": {part: str(state) for part, state in states.items()}}
        if state is State.NO_DATA and not self.options.get("notify_no_data"):
            return Evaluation(None, f"{reason}: no data, state unchanged", values, missing=True)
        return Evaluation(state, reason, values, missing=state is State.NO_DATA)


def list_part_ids(monitor: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the IDs of the monitors that a body combines; none unless it is a valid composite monitor."""
    if monitor.get("type") != "composite":
        return ()
    query, _ = read_monitor_query("composite", str(monitor.get("query")))
    return monitors_of(query.condition) if isinstance(query, alert_nodes.Composite) else ()


def monitors_of(condition: tree.Filter) -> tuple[str, ...]:
    """Return the monitor IDs of a condition, left to right."""
    match condition:
        case tree.Term(text=text):
            return (text,)
        case tree.All(parts=parts) | tree.Any(parts=parts):
            return tuple(monitor_id for part in parts for monitor_id in monitors_of(part))
        case tree.Not(part=part):
            return monitors_of(part)
        case _:
            return ()


def combine_states(condition: tree.Filter, states: Mapping[str, State]) -> State:
    """Return the state of a condition: the least severe state for `&&`, the most severe for `||`.

    If a part is NOT EVALUATED, so is the condition, unless the other parts already decide the result.
    """
    match condition:
        case tree.Term(text=text, negated=negated):
            return _opposite(states[text]) if negated else states[text]
        case tree.Not(part=part):
            return _opposite(combine_states(part, states))
        case tree.All(parts=parts) | tree.Any(parts=parts):
            part_states = [combine_states(part, states) for part in parts]
            known = [state for state in part_states if state is not State.NOT_EVALUATED]
            extreme, decides = (min, State.OK) if isinstance(condition, tree.All) else (max, State.ALERT)
            if len(known) < len(part_states) and decides not in known:
                return State.NOT_EVALUATED
            return extreme(known, key=SEVERITY.__getitem__)
        case _:
            return State.NOT_EVALUATED


def _opposite(state: State) -> State:
    if state in {State.NO_DATA, State.NOT_EVALUATED}:
        return state
    return State.ALERT if state is State.OK else State.OK


def match_states(parts: Mapping[str, Mapping[Group, State]]) -> dict[Group, dict[str, State]]:
    """Return the states of all parts for each group that they have in common.

    Groups match if the tag values of one contain those of the other; keys do not matter. A monitor without groups
    matches every group.
    """
    matched: list[tuple[Group, dict[str, State]]] = [((), {})]
    for part, states in parts.items():
        groups = list(states)
        positions = pair_nested([_values(tags) for tags, _ in matched], list(map(_values, groups)))
        pairs = [(matched[one], groups[other]) for one, other in positions]
        matched = [(max(tags, group, key=len), {**known, part: states[group]}) for (tags, known), group in pairs]
    return dict(matched)


def _values(group: Group) -> set[str]:
    return {tag.partition(":")[2] for tag in group}
