"""From the bodies of monitors to the result of a drill."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.errors import SightlineError
from sightline_drills.monitors import list_states, select_monitors
from sightline_drills.spec import Drill, Expectation, Selector
from sightline_drills.verdicts import DrillResult

FIRES, QUIET = Expectation(name="errors", within=60), Selector(name="disk")
DRILL = Drill("a", fires=(FIRES,), quiet=(QUIET,))


def monitor(status="OK", group="*", triggered=None, **fields):
    state = {"groups": {group: {"status": status, "last_triggered_ts": triggered}}}
    return {"id": 1, "name": "errors", "tags": [], "overall_state": status, "state": state, **fields}


def watch(*polls, drill=DRILL, allow_muted=False):
    result = DrillResult(drill, allow_muted)
    for after_s, expected, other in [(0, monitor(), monitor()), *polls]:
        result = result.observe({FIRES: [*list_states(expected, ())], QUIET: [*list_states(other, ())]}, after_s)
    return result


@pytest.mark.parametrize(
    ("body", "status"),
    [
        (monitor("Alert"), "passed"),
        (monitor("Alert", state=None), "passed"),
        (monitor("Warn", triggered=5), "failed"),
        (monitor("OK", triggered=5), "failed"),
        (monitor("No Data"), "failed"),
        (monitor("No Data", options={"notify_no_data": True}), "passed"),
        (monitor("No Data", options={"on_missing_data": "show_no_data"}), "failed"),
        (monitor("No Data", options={"on_missing_data": "show_and_notify_no_data"}), "passed"),
        (monitor("Alert", draft_status="draft"), "failed"),
        (monitor("Alert", options={"silenced": {"*": None}}), "failed"),
        (monitor("Alert", "env:a", matching_downtimes=[{"scope": ["env:a"]}]), "failed"),
        (monitor("Alert", "env:a", matching_downtimes=[{"scope": ["env:(a OR b)"]}]), "failed"),
        (monitor("Alert", "env:ab", matching_downtimes=[{"scope": ["env:a*"]}]), "failed"),
        (monitor("Alert", "env:a", matching_downtimes=[{"scope": ["env:b"]}]), "passed"),
        (monitor("Alert", "probe_dc:aws:eu-west-1", type="synthetics alert", overall_state="OK"), "failed"),
    ],
)
def test_only_what_would_notify_counts(body, status):
    assert watch((60, body, monitor())).status == status


def test_a_muted_alert_counts_from_the_end_of_its_downtime_or_if_allowed():
    polls = (10, monitor("Alert", matching_downtimes=[{"scope": ["*"]}]), monitor()), (30, monitor("Alert"), monitor())
    assert watch(*polls).first_alert.after_s == 30
    assert watch(*polls, allow_muted=True).first_alert.after_s == 10


def test_a_quiet_monitor_that_fired_between_two_polls_fails_the_drill():
    assert watch((10, monitor("Alert"), monitor(triggered=5))).status == "failed"


def test_for_keeps_watching_after_the_alert():
    drill = Drill("a", fires=(FIRES,), quiet=(QUIET,), at_least_s=300)
    result = watch((10, monitor("Alert"), monitor()), drill=drill)
    assert (result.status, result.next_deadline_s) == ("incomplete", 300)


@given(st.dictionaries(st.integers(1, 120), st.tuples(st.booleans(), st.booleans()), max_size=5))
def test_a_drill_passes_exactly_if_its_alert_is_in_time_and_no_other_fires(polls):
    bodies = {True: monitor("Alert"), False: monitor()}
    result = watch(*((time, bodies[fired], bodies[other]) for time, (fired, other) in sorted(polls.items())))
    in_time = any(fired and time <= 60 for time, (fired, _) in polls.items())
    assert (result.status == "passed") == (in_time and not any(other for _, other in polls.values()))


def test_another_environment_does_not_count():
    monitors = [monitor(tags=["env:prod"]), monitor(id=2, tags=["env:staging"])]
    assert select_monitors(Drill("a", fires=(FIRES,)), monitors, ["env:Staging"]) == {FIRES: monitors[1:]}
    assert not list(list_states(monitor("Alert", "env:prod,pod:a"), ["env:staging"]))
    assert list(list_states(monitor("Alert", "env:prod,pod:a"), ["env:prod"]))


def test_quiet_leaves_out_the_expected_monitors_but_needs_one():
    everything = Selector(name="r")
    drill, other = Drill("a", fires=(FIRES,), quiet=(everything,)), monitor(id=2, name="retries")
    assert select_monitors(drill, [monitor(), other], ())[everything] == [other]
    with pytest.raises(SightlineError, match="both fire and stay quiet"):
        select_monitors(drill, [monitor()], ())


def test_too_many_monitors_are_refused():
    with pytest.raises(SightlineError, match="more than 100"):
        select_monitors(Drill("a", fires=(FIRES,)), [monitor(id=number) for number in range(101)], ())


def test_the_silent_part_of_a_composite_monitor_is_no_alert():
    monitors = [monitor(), monitor(id=2, message="@pagerduty"), monitor(id=3, type="composite", query="1 && 2")]
    by_id = Expectation(id=1, within=60)
    assert select_monitors(Drill("a", fires=(FIRES, by_id)), monitors, ()) == {FIRES: monitors[1:], by_id: monitors[:1]}


@pytest.mark.parametrize(
    ("tag", "monitor_tags", "fix"),
    [("service:note", [], "did you mean `service:notes`"), ("service:notes", ["env:dev"], "lacks a tag")],
)
def test_a_selector_without_a_monitor_says_what_is_near(tag, monitor_tags, fix):
    with pytest.raises(SightlineError) as raised:
        select_monitors(Drill("a", quiet=(Selector(tags=(tag,)),)), [monitor(tags=["service:notes"])], monitor_tags)
    assert fix in raised.value.help
