"""The evaluations that a replay skips change nothing."""

from collections.abc import Mapping
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.memory_source import Column, MemorySource
from sightline_datadog.evaluate.monitor import prepare
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.replay import replay_monitor
from sightline_datadog.evaluate.state_machine import advance
from sightline_datadog.evaluate.states import GroupState, Notification, Occasion, State, Transition

START = 1_700_006_400

VALUES = st.lists(
    st.tuples(st.sampled_from([0.0, 4.0, 9.0, None, None]), st.integers(1, 30)), min_size=1, max_size=8
).map(lambda runs: [value for value, times in runs for _ in range(times)])
OPTIONS = st.fixed_dictionaries(
    {
        "on_missing_data": st.sampled_from([None, "show_no_data", "show_and_notify_no_data", "resolve"]),
        "renotify_interval": st.sampled_from([None, 7, 20]),
        "renotify_occurrences": st.sampled_from([None, 2]),
        "timeout_h": st.sampled_from([None, 1]),
        "new_group_delay": st.sampled_from([None, 200]),
        "group_retention_duration": st.sampled_from([None, "60m"]),
        "thresholds": st.sampled_from([{"critical": 5.0}, {"critical": 5.0, "warning": 3.0, "critical_recovery": 2.0}]),
    }
)


def evaluate_every_minute(
    body: dict[str, Any], sources: Sources, end: int
) -> tuple[list[Transition], list[Notification]]:
    """Evaluate the monitor every minute."""
    monitor, rules = prepare(body), read_options(body)
    group_states: Mapping[Group, GroupState] = {}
    transitions: list[Transition] = []
    notifications: list[Notification] = []
    for now in range(START, end, 60):
        moved = advance(group_states, monitor.evaluate(sources, now), rules)
        group_states = moved.group_states
        transitions += moved.transitions
        notifications += moved.notifications
    return transitions, notifications


@pytest.mark.costly
@pytest.mark.slow
@settings(max_examples=60)
@given(VALUES, VALUES, OPTIONS)
def test_a_replay_equals_evaluating_every_minute(
    first: list[float | None], second: list[float | None], options: dict[str, Any]
) -> None:
    """Same transitions and notifications at the same seconds with the same numbers, gaps and timers included."""
    columns = [
        Column("load", (f"host:{name}",), "gauge", START, 60, values) for name, values in (("a", first), ("b", second))
    ]
    body = {"type": "query alert", "query": "avg(last_5m):avg:load{*} by {host} > 5", "options": options}
    sources = Sources(MemorySource(columns), lambda _: None)
    end = START + 60 * (max(len(first), len(second)) + 150)
    transitions, notifications = evaluate_every_minute(body, sources, end)
    moved = [each for _, each in replay_monitor(body, sources, START, end)]
    assert [transition for one in moved for transition in one.transitions] == transitions
    quick = [notification for one in moved for notification in one.notifications]
    assert [(each.at, each.group, each.before, each.after, each.occasion) for each in quick] == [
        (each.at, each.group, each.before, each.after, each.occasion) for each in notifications
    ]
    assert [each.group_state.values for each in quick] == [each.group_state.values for each in notifications]


def test_a_new_group_notifies_with_current_values() -> None:
    """Its delay ends while nothing changes but the number."""
    columns = [Column("load", ("host:b",), "gauge", START, 60, [0.0, 4.0])]
    body = {
        "type": "query alert",
        "query": "avg(last_5m):avg:load{*} by {host} > 5",
        "options": {"new_group_delay": 200},
    }
    sources, end = Sources(MemorySource(columns), lambda _: None), START + 3600
    moved = [transition for _, one in replay_monitor(body, sources, START, end) for transition in one.transitions]
    assert moved == evaluate_every_minute(body, sources, end)[0]
    assert [each.values["value"] for each in moved if each.after is State.OK] == [2.0]


def test_a_renotification_has_current_values() -> None:
    """The values change while the state stays."""
    values: list[float | None] = [*[0.0] * 10, *map(float, range(10, 40))]
    body = {"type": "query alert", "query": "max(last_5m):avg:load{*} > 5", "options": {"renotify_interval": 10}}
    sources = Sources(MemorySource([Column("load", (), "gauge", START, 60, values)]), lambda _: None)
    found = [each for _, one in replay_monitor(body, sources, START, START + 2400) for each in one.notifications]
    assert [(each.occasion, each.group_state.values["value"]) for each in found] == [
        (Occasion.TRANSITION, 10.0),
        (Occasion.RENOTIFY, 20.0),
        (Occasion.RENOTIFY, 30.0),
    ]
