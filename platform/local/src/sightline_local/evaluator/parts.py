"""The parts of a composite monitor: their values and their names."""

import re
from collections.abc import Callable, Mapping
from typing import Any

from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.state_machine import worst_group
from sightline_datadog.evaluate.states import GroupState

type FindMonitor = Callable[[str], Mapping[str, Any] | None]

_PART = re.compile(r"\d+(?= is [A-Z])")
"""In a reason such as `17 is ALERT, 18 is NO DATA`."""


def read_part_values(monitor: Mapping[str, Any], states: Mapping[str, Mapping[Group, GroupState]]) -> dict[str, Any]:
    """Return the values of a composite monitor's parts by letter, in the order of its query."""
    result = {}
    for letter, monitor_id in zip("abcdefghij", dict.fromkeys(list_part_ids(monitor)), strict=False):
        group_state = worst_group(states.get(monitor_id, {}))
        if group_state is not None:
            result[letter] = group_state.values.get("value")
    return result


def name_parts(monitor: Mapping[str, Any], reason: str, find: FindMonitor) -> str:
    """Return the reason of a monitor's state with the names of its parts. One that was deleted keeps its ID."""

    def name(match: re.Match[str]) -> str:
        part = find(match[0])
        return f"“{part['name']}”" if part else f"monitor {match[0]}"

    return _PART.sub(name, reason) if monitor["type"] == "composite" else reason
