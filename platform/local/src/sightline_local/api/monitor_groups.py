"""A monitor's groups as Datadog's API shows them: `state.groups` of a monitor."""

from __future__ import annotations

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


def shown_groups(group_states: Mapping[Group, GroupState]) -> dict[str, Any]:
    """Return Datadog's `state`: one entry for each group that was seen with data, `*` for a simple monitor.

    A group that is NOT EVALUATED here is `Unknown` there.
    """
    seen = {group: state for group, state in group_states.items() if state.reported is not None or not group}
    return {
        "groups": {",".join(group) or "*": _format_group(",".join(group) or "*", own) for group, own in seen.items()}
    }


def add_overall_state(body: dict[str, Any], groups: Mapping[Group, GroupState]) -> dict[str, Any]:
    """Return a monitor with its state, which is that of its worst group."""
    group_state = worst_group(groups)
    state = _STATUS_NAMES[group_state.state] if group_state else "No Data"
    return {**body, "overall_state": state, "overall_state_modified": iso(group_state.since) if group_state else None}


def _format_group(name: str, group_state: GroupState) -> dict[str, Any]:
    return {
        "last_nodata_ts": group_state.last_no_data,
        "last_notified_ts": group_state.last_notified,
        "last_resolved_ts": group_state.last_resolved,
        "last_triggered_ts": group_state.last_triggered,
        "name": name,
        "status": _STATUS_NAMES[group_state.state],
    }
