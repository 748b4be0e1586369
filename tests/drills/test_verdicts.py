"""From the bodies of monitors to the result of a drill."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.errors import SightlineError
from sightline_datadog.monitor_groups import list_states
from sightline_drills.monitors import PAGING, select_monitors
from sightline_drills.report import build_report
from sightline_drills.shop.options import SHOP_DRILLS
from sightline_drills.spec import Drill, Expectation, ExpectedCause, Selector, read_drills
from sightline_drills.verdicts import DrillResult, NamedCause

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


NO_FAULT = Drill("a", quiet=(QUIET,), at_least_s=20)


@pytest.mark.parametrize(
    ("drill", "statuses", "status"),
    [
        (DRILL, ["OK", "No Data"], "passed"),
        (DRILL, ["Unknown", "OK"], "incomplete"),
        (DRILL, ["OK", None], "incomplete"),
        (DRILL, ["Unknown", "Alert"], "failed"),
        (NO_FAULT, ["No Data", "OK"], "passed"),
        (NO_FAULT, ["OK", "No Data"], "incomplete"),
        (NO_FAULT, ["Skipped", "Skipped"], "incomplete"),
    ],
)
def test_silence_counts_only_from_monitors_that_were_evaluated(drill, statuses, status):
    """A fault may take a quiet monitor's data away. Without a fault, some monitor must have data."""
    result = DrillResult(drill)
    for after_s, quiet in zip((10, 20), statuses, strict=True):
        fired = dict.fromkeys(drill.fires, tuple(list_states(monitor("Alert"))))
        result = result.observe({**fired, QUIET: [*list_states(monitor(quiet))]}, after_s)
    assert result.status == status


@pytest.mark.parametrize(
    ("parts", "status"), [(["No Data", "No Data"], "No Data"), (["No Data", "OK"], "OK"), (["No Data"], "OK")]
)
def test_the_ok_of_a_composite_is_old_if_no_part_has_data(parts, status):
    bodies = {number: monitor(part, id=number) for number, part in enumerate(parts, 2)}
    (state,) = list_states(monitor(type="composite", query="2 || 3"), find_part=bodies.get)
    assert (state.status, state.firing) == (status, False)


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
    window = monitor(id=4, tags=[*monitors[0]["tags"], "part:window"])  # no composite names it, if it has a guard
    by_id = Expectation(id=1, within=60)
    selection = select_monitors(Drill("a", fires=(FIRES, by_id)), [*monitors, window], ())
    assert selection == {FIRES: monitors[1:], by_id: monitors[:1], PAGING: monitors[1:2]}


@pytest.mark.parametrize(
    ("part", "page", "status"),
    [
        ("Alert", monitor("Alert", id=2), "passed"),
        ("Alert", monitor("Alert", id=2, matching_downtimes=[{"scope": ["*"]}]), "failed"),
        ("Alert", monitor("OK", id=2), "failed"),
        ("OK", monitor("Alert", id=2), "failed"),
    ],
)
def test_a_silenced_monitor_must_alert_and_its_page_must_notify(part, page, status):
    by_id = Expectation(id=1, within=60)
    states = {by_id: [*list_states(monitor(part)), *list_states(page)]}
    assert DrillResult(Drill("a", fires=(by_id,))).observe(states, 60).status == status


@pytest.mark.parametrize(
    ("part", "page"),
    [
        ({"tags": ["part:window"]}, {"type": "composite", "query": "1 || 7"}),
        (
            {"tags": ["part:window"], "type": "composite", "query": "5 && 6"},
            {"type": "composite", "query": "5 && 6 || 7"},
        ),
        ({"tags": ["part:site.rooms"], "message": "For the pages, see [site.rooms.failing](/monitors/2)."}, {}),
    ],
)
def test_the_id_of_a_silenced_monitor_also_selects_its_page(part, page):
    by_id = Expectation(id=1, within=60)
    drill = Drill("a", fires=(by_id,))
    part, page = monitor(**part), monitor(id=2, priority=1, **page)
    other = monitor(id=3, priority=1, type="composite", query="7 || 8")
    assert select_monitors(drill, [part, page, other], ())[by_id] == [part, page]
    with pytest.raises(SightlineError, match="notifies nobody"):
        select_monitors(drill, [part, other], ())


@pytest.mark.parametrize(
    ("tag", "monitor_tags", "fix"),
    [("service:note", [], "did you mean `service:notes`"), ("service:notes", ["env:dev"], "lacks a tag")],
)
def test_a_selector_without_a_monitor_says_what_is_near(tag, monitor_tags, fix):
    with pytest.raises(SightlineError) as raised:
        select_monitors(Drill("a", quiet=(Selector(tags=(tag,)),)), [monitor(tags=["service:notes"])], monitor_tags)
    assert fix in raised.value.help


def page(*polls, simulated_from=10**6, **fields):
    """Return the result of a drill whose expected monitor is the only one that pages."""
    result = DrillResult(Drill("a", fires=(FIRES,), **fields))
    for after_s, body, *named in [(0, monitor()), *polls]:
        states = [*list_states(body)]
        result = result.observe({FIRES: states, PAGING: states}, after_s, simulated=after_s >= simulated_from)
        result = replace(result, causes=(*result.causes, *(NamedCause(name, "title", after_s) for name in named)))
    return result


def groups(*names, **options):
    return monitor(state={"groups": {name: {"status": "Alert"} for name in names}}, options=options)


@pytest.mark.parametrize(
    ("bodies", "count"),
    [
        ([monitor("Alert"), monitor("Alert")], 1),
        ([monitor("Alert"), monitor(), monitor("Alert")], 2),
        ([monitor(triggered=5)], 1),
        ([monitor("Warn", triggered=5)], 0),
        ([monitor("Alert", draft_status="draft")], 0),
        ([monitor("Alert", matching_downtimes=[{"scope": ["*"]}]), monitor("Alert")], 1),
        ([groups("env:a,pod:a"), groups("env:a,pod:a", "env:a,pod:b")], 2),
        ([groups("env:a,pod:a", "env:a,pod:b", "env:b,pod:c", notify_by=["env"])], 2),
        ([groups("pod:a", notify_by=["*"]), groups("pod:a", "pod:b", notify_by=["*"])], 1),
    ],
)
def test_a_page_is_each_time_that_a_monitor_begins_to_notify(bodies, count):
    assert page(*enumerate(bodies, 1)).page_count == count


@pytest.mark.parametrize(("first_s", "at_least_s", "end_s"), [(5, 0, 125), (59, 30, 179), (5, 90, 90), (5, 600, 600)])
def test_max_pages_is_not_decided_at_the_first_page(first_s, at_least_s, end_s):
    polls = [(first_s, monitor("Alert")), (end_s - 1, monitor("Alert")), (end_s, monitor("Alert"))]
    results = [page(*polls[:length], max_pages=1, at_least_s=at_least_s) for length in (1, 2, 3)]
    assert [result.status for result in results] == ["incomplete", "incomplete", "passed"]
    assert end_s <= results[0].drill.longest_s


@pytest.mark.parametrize(
    ("messages", "status"),
    [
        ([], "incomplete"),
        ([(40, "Stock")], "passed"),
        ([(40, None), (50, "shop"), (110, "stock")], "passed"),
        ([(40, "shop"), (110, None)], "failed"),
        ([(111, "stock")], "failed"),
    ],
)
def test_the_cause_must_be_named_in_its_time_after_the_first_page(messages, status):
    polls = [(after_s, monitor("Alert"), name) for after_s, name in messages]
    assert page((10, monitor("Alert")), *polls, cause=ExpectedCause("stock", 100)).status == status


def test_a_cause_is_not_checked_on_the_simulated_clock():
    result = page((50, monitor("Alert")), simulated_from=30, cause="stock")
    assert (result.status, result.cause_status, result.next_deadline_s) == ("incomplete", "unchecked", None)
    spec, _ = read_drills(SHOP_DRILLS.read_text(), "shop")
    drill = next(drill for drill in spec.value.drills if drill.cause)
    alerts = dict.fromkeys(drill.fires, result.first_alert)
    report = build_report(spec, {}, [replace(result, drill=drill, alerts=alerts, watched_s=0)], check_recipients=False)
    assert [finding.message for finding in report.findings] == ["`cause` was not checked"]


def test_many_paging_monitors_are_read_only_for_a_drill_that_judges_pages():
    monitors = [monitor(), *(monitor(id=number, name="other", priority=1) for number in range(2, 40))]
    assert PAGING not in select_monitors(Drill("a", fires=(FIRES,)), monitors, ())
    assert select_monitors(Drill("a", fires=(FIRES,), max_pages=1), monitors, ())[PAGING] == monitors[1:]
