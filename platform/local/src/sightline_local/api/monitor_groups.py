"""A monitor's groups as Datadog's API shows them: `state.groups` of a monitor."""

from collections.abc import Mapping
from typing import Any

from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.state_machine import worst_group
from sightline_datadog.evaluate.states import GroupState, State
from sightline_local.api.json_api import iso

_STATUS_NAMES = {
    State.OK: "OK",
    State.ALERT: "Alert",
    State.WARN: "Warn",
    State.NO_DATA: "No Data",
    State.NOT_EVALUATED: "Unknown",
}


def shown_groups(group_states: Mapping[Group, GroupState], *, is_multi: bool = False) -> dict[str, Any]:
    """Return Datadog's `state`: one entry for each group that was seen with data, `*` for a simple monitor.

    A multi alert whose groups have all aged out has none. A group that is NOT EVALUATED here is `Unknown` there.
    """
    seen = {
        group: state for group, state in group_states.items() if state.reported is not None or not (group or is_multi)
    }
    return {
        "groups": {",".join(group) or "*": _format_group(",".join(group) or "*", own) for group, own in seen.items()}
    }


def add_overall_state(body: dict[str, Any], groups: Mapping[Group, GroupState]) -> dict[str, Any]:
    """Return a monitor with its state, which is that of its worst group."""
    worst = worst_group(groups)
    if worst is None:
        return {**body, "overall_state": "No Data", "overall_state_modified": None}
    since = worst.since
    # A monitor alerts from its first group on, but only recovers with its last.
    if worst.state is not State.OK:
        since = min(group.since for group in groups.values() if group.state is worst.state)
    return {**body, "overall_state": _STATUS_NAMES[worst.state], "overall_state_modified": iso(since)}


def _format_group(name: str, group_state: GroupState) -> dict[str, Any]:
    return {
        "last_nodata_ts": group_state.last_no_data,
        "last_notified_ts": group_state.last_notified,
        "last_resolved_ts": group_state.last_resolved,
        "last_triggered_ts": group_state.last_triggered,
        "name": name,
        "status": _STATUS_NAMES[group_state.state],
    }
