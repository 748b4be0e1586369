"""The record of a monitor that the backend shows, which the audit takes for evidence."""

import pytest

from sightline_datadog.evaluate.interface import MonitorResult
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.state_machine import advance
from sightline_datadog.evaluate.states import Evaluation, State
from sightline_local.api.json_api import iso
from sightline_local.api.monitor_groups import add_overall_state, shown_groups

HOUR = 3600
OK = Evaluation(State.OK, "")
ALERT = Evaluation(State.ALERT, "")


def evaluate(kind, timeline):
    states = {}
    for hour, groups in timeline.items():
        result = MonitorResult({(name,): evaluation for name, evaluation in groups.items()}, hour * HOUR)
        states = advance(states, result, read_options({"type": kind})).group_states
    return add_overall_state({}, states) | shown_groups(states, is_multi=True)


@pytest.mark.parametrize(("kind", "hours"), [("query alert", 24), ("service check", 48)])
def test_a_silent_group_ages_out_and_leaves_no_data_without_groups(kind, hours):
    before = {0: {"host:a": OK}, 1: {}, hours: {}}
    assert list(evaluate(kind, before)["groups"]) == ["host:a"]
    after = evaluate(kind, before | {hours + 1: {}, 999: {}})
    assert after == {"overall_state": "No Data", "overall_state_modified": iso((hours + 1) * HOUR), "groups": {}}


def test_a_monitor_has_alerted_since_its_first_group_did():
    record = evaluate("query alert", {1: {"host:a": ALERT, "host:b": OK}, 5: {"host:a": ALERT, "host:b": ALERT}})
    assert record["overall_state_modified"] == iso(HOUR)
