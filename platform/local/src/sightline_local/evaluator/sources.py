"""The data that one run of the evaluator uses: pushed objects, states of monitors, and telemetry."""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.state_machine import worst_group
from sightline_local.corrections import find_corrections

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_datadog.evaluate.interface import CheckSource, EventSource, Group
    from sightline_datadog.evaluate.source import MetricSource
    from sightline_datadog.evaluate.states import GroupState, State
    from sightline_local.config.group_states import GroupStates
    from sightline_local.config.objects import Objects


class Snapshot:
    """Objects and states at the start of a run; the run updates `group_states`."""

    def __init__(
        self,
        objects: Objects,
        group_states: GroupStates,
        source: MetricSource,
        checks: CheckSource | None = None,
        events: EventSource | None = None,
    ) -> None:
        self.monitors: dict[str, dict[str, Any]] = {str(each["id"]): each for each in objects.all("monitor")}
        self.group_states: dict[str, dict[Group, GroupState]] = group_states.every()
        slos = {str(each["id"]): each for each in objects.all("slo")}
        self.sources = Sources(
            source,
            slos.get,
            checks,
            events,
            find_monitor=self.monitors.get,
            find_standing=self.states,
            find_corrections=cache(partial(find_corrections, objects)),
            find_history=group_states.history,
        )

    def states(self, monitor_id: str) -> Mapping[Group, State]:
        """Return the state of each group of a monitor."""
        return {group: each.state for group, each in self.group_states.get(monitor_id, {}).items()}


def sort_by_dependency(monitors: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the monitors, composite monitors last, since they depend on the others."""
    return sorted(monitors, key=lambda monitor: monitor["type"] == "composite")


def read_part_values(monitor: Mapping[str, Any], snapshot: Snapshot) -> dict[str, Any]:
    """Return the values of a composite monitor's parts by letter, in the order of its query."""
    found = {}
    for letter, monitor_id in zip("abcdefghij", dict.fromkeys(list_part_ids(monitor)), strict=False):
        group_state = worst_group(snapshot.group_states.get(monitor_id, {}))
        if group_state is not None:
            found[letter] = group_state.values.get("value")
    return found
