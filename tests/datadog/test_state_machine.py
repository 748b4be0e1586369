"""How a monitor moves over time, rule by rule as Datadog documents them; each claim names its page."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_datadog.evaluate.downtimes import Downtime, muting, silenced
from sightline_datadog.evaluate.group_state import FOREVER, Muting
from sightline_datadog.evaluate.interface import Group, MonitorResult
from sightline_datadog.evaluate.monitor_options import MonitorOptions, read_options
from sightline_datadog.evaluate.state_machine import advance, unmuted, worst_state
from sightline_datadog.evaluate.states import Evaluation, GroupState, Notification, Occasion, State, worst
from sightline_datadog.evaluate.thresholds import Thresholds, evaluate_value
from sightline_datadog.query.tree import Comparator

MINUTE, HOUR = 60, 3600
OK, WARN, ALERT, NO_DATA, NOT_EVALUATED = State
QUERY = "avg(last_5m):avg:load{*} by {host} > 5"


def monitor(query: str = QUERY, kind: str = "query alert", **options: Any) -> dict[str, Any]:
    return {"type": kind, "query": query, "options": options}


class MonitorDriver:
    """Feeds evaluations to the state machine of one monitor."""

    def __init__(self, rules: MonitorOptions | None = None, **options: Any) -> None:
        self.rules = rules or read_options(monitor(**options))
        self.group_states: Mapping[Group, GroupState] = {}
        self.notifications: list[Notification] = []
        self.muted: Callable[[Group], Muting | None] = unmuted

    def evaluate(self, at: int, asked: Mapping[Group, State | Evaluation], absent: State | None = None) -> list[str]:
        """Evaluate at a second; return the notifications, such as `OK > ALERT`."""
        found = {
            group: each if isinstance(each, Evaluation) else Evaluation(each, "because")
            for group, each in asked.items()
        }
        gone = None if absent is None else Evaluation(absent, "gone", missing=True)
        moved = advance(self.group_states, MonitorResult(found, at, gone), self.rules, self.muted)
        self.group_states = moved.group_states
        self.notifications += moved.notifications
        return [f"{each.before} > {each.after}" for each in moved.notifications if not each.muted]

    def state(self, *group: str) -> State:
        return self.group_states[group].state


A, B = ("host:a",), ("host:b",)


def test_a_monitor_starts_in_no_data_and_its_first_ok_is_silent() -> None:
    """A group's first OK is a transition and no notification; without groups it is at NO DATA."""
    driver = MonitorDriver()
    assert driver.evaluate(0, {}) == []
    assert driver.state() is NO_DATA
    assert driver.evaluate(60, {A: OK}) == []
    assert (driver.state(*A), driver.group_states.get(())) == (OK, None)


def test_every_transition_notifies() -> None:
    """Warning, alert, back to warning, recovery: https://docs.datadoghq.com/monitors/notify/variables/ names each."""
    driver = MonitorDriver()
    sent = [driver.evaluate(60 * n, {A: state}) for n, state in enumerate([OK, WARN, ALERT, WARN, OK])]
    assert sent == [[], ["OK > WARN"], ["WARN > ALERT"], ["ALERT > WARN"], ["WARN > OK"]]


def test_a_recovery_threshold_holds_the_state_until_it_is_passed() -> None:
    """https://docs.datadoghq.com/monitors/guide/recovery-thresholds/: it adds a condition to the recovery alone."""
    driver = MonitorDriver()
    held = Evaluation(OK, "between", holds=frozenset({ALERT, WARN}))
    driver.evaluate(0, {A: held})
    assert driver.state(*A) is OK
    driver.evaluate(60, {A: ALERT})
    assert driver.evaluate(120, {A: held}) == []
    assert driver.evaluate(180, {A: Evaluation(OK, "past the alert's", holds=frozenset({WARN}))}) == ["ALERT > WARN"]
    assert driver.evaluate(240, {A: OK}) == ["WARN > OK"]


@pytest.mark.parametrize(
    ("sign", "critical", "recovery", "steps"),
    [
        (">", 80, 70, [(81, ALERT), (75, ALERT), (70, OK)]),
        (">=", 80, 70, [(80, ALERT), (70, ALERT), (69, OK)]),
        ("<", 20, 30, [(19, ALERT), (29, ALERT), (30, OK)]),
        ("<=", 20, 30, [(20, ALERT), (30, ALERT), (31, OK)]),
    ],
)
def test_the_documented_recovery_table(
    sign: Comparator, critical: float, recovery: float, steps: list[tuple[float, State]]
) -> None:
    """https://docs.datadoghq.com/monitors/guide/recovery-thresholds/, all four of its rows."""
    thresholds = Thresholds(sign, critical, critical_recovery=recovery)
    driver = MonitorDriver()
    for at, (value, state) in enumerate(steps):
        driver.evaluate(60 * at, {A: evaluate_value(thresholds, value)})
        assert driver.state(*A) is state


def test_the_documented_recovery_example() -> None:
    """The same page: critical 80, warning 60, critical_recovery 70, warning_recovery 50."""
    thresholds = Thresholds(">", 80, 60, 70, 50)
    driver = MonitorDriver()
    values = {61: WARN, 55: WARN, 50: OK, 55.5: OK, 90: ALERT, 75: ALERT, 65: WARN, 51: WARN, 49: OK}
    for at, (value, state) in enumerate(values.items()):
        driver.evaluate(60 * at, {A: evaluate_value(thresholds, value)})
        assert (value, driver.state(*A)) == (value, state)


def test_groups_change_independently_and_the_worst_counts() -> None:
    """https://docs.datadoghq.com/monitors/configuration/#multi-alert: one notification for each group."""
    driver = MonitorDriver()
    driver.evaluate(0, {A: OK, B: OK})
    assert driver.evaluate(60, {A: ALERT, B: OK}) == ["OK > ALERT"]
    assert driver.notifications[-1].group == A
    assert worst_state(driver.group_states) is ALERT
    assert [worst(each) for each in ([OK, NO_DATA], [NO_DATA, WARN], [OK, NOT_EVALUATED], [])] == [
        NO_DATA, WARN, NOT_EVALUATED, NO_DATA,
    ]  # fmt: skip


@pytest.mark.parametrize(
    ("mode", "asked", "state", "sent"),
    [
        ("show_no_data", NO_DATA, NO_DATA, []),
        ("show_and_notify_no_data", NO_DATA, NO_DATA, ["OK > NO DATA"]),
        ("resolve", OK, OK, []),
        ("default", None, OK, []),
    ],
)
def test_missing_data_follows_the_option(mode: str, asked: State | None, state: State, sent: list[str]) -> None:
    """https://docs.datadoghq.com/monitors/configuration/#no-data, the table of the options."""
    driver = MonitorDriver(on_missing_data=mode)
    driver.evaluate(0, {A: OK})
    assert driver.evaluate(60, {}, absent=asked) == sent
    assert driver.state(*A) is state


def test_a_group_that_never_reported_cannot_miss_data() -> None:
    """Same page: "The monitor must be able to evaluate data before alerting on missing data."."""
    driver = MonitorDriver(on_missing_data="show_and_notify_no_data")
    assert [driver.evaluate(60 * n, {}, absent=NO_DATA) for n in range(3)] == [[], [], []]
    assert driver.group_states[()].reported is None


def test_a_recovery_from_no_data_notifies_only_if_no_data_did() -> None:
    for mode, sent in (("show_no_data", []), ("show_and_notify_no_data", ["NO DATA > OK"])):
        driver = MonitorDriver(on_missing_data=mode)
        driver.evaluate(0, {A: OK})
        driver.evaluate(60, {}, absent=NO_DATA)
        assert driver.evaluate(120, {A: OK}) == sent


def test_a_recovery_after_silent_no_data_notifies() -> None:
    """ALERT, a NO DATA that is only shown, then OK: the recipients of the alert need its recovery."""
    driver = MonitorDriver(on_missing_data="show_no_data")
    driver.evaluate(0, {A: ALERT})
    driver.evaluate(60, {}, absent=NO_DATA)
    assert driver.evaluate(120, {A: OK}) == ["NO DATA > OK"]


@pytest.mark.parametrize(
    ("options", "after_s"),
    [
        ({"notify_no_data": True}, 5 * MINUTE),
        ({"notify_no_data": True, "no_data_timeframe": 30}, 25 * MINUTE),
        ({"notify_no_data": True, "no_data_timeframe": 5}, 0),
    ],
)
def test_the_old_option_waits_for_its_timeframe(options: dict[str, Any], after_s: int) -> None:
    """The API's `no_data_timeframe`: twice the window unless set; the window itself has passed at an empty look."""
    query = 'logs("service:web").index("*").rollup("count").by("host").last("5m") > 2'
    driver = MonitorDriver(read_options(monitor(query, "log alert", **options)))
    driver.evaluate(0, {A: OK})
    sent = [at for at in range(60, 40 * MINUTE, 60) if driver.evaluate(at, {}, absent=NO_DATA)]
    assert sent == [60 + after_s]


def test_metric_and_check_monitors_get_no_second_no_data_delay() -> None:
    """Their evaluation has already applied the delay."""
    check = '"http.can_connect".over("*").by("host").last(2).count_by_status()'
    for body in (monitor(notify_no_data=True), monitor(check, "service check", notify_no_data=True)):
        assert (read_options(body).no_data_after_s, read_options(body).notify_no_data) == (0, True)


def test_a_new_group_is_left_alone_for_its_delay() -> None:
    """https://docs.datadoghq.com/monitors/configuration/#new-group-delay: "Delay the evaluation start by N seconds"."""
    driver = MonitorDriver(new_group_delay=300)
    sent = [driver.evaluate(at, {A: ALERT}) for at in range(0, 420, 60)]
    assert sent == [[], [], [], [], [], ["NO DATA > ALERT"], []]


def test_new_host_delay_is_the_fallback_for_host_groups() -> None:
    """The API's `new_host_delay`: "Use new_group_delay instead", and hosts alone."""
    by_service = "avg(last_5m):avg:load{*} by {service} > 5"
    assert read_options(monitor(new_host_delay=300)).new_group_delay_s == 300
    assert read_options(monitor(by_service, new_host_delay=300)).new_group_delay_s == 0
    assert read_options(monitor(new_host_delay=300, new_group_delay=0)).new_group_delay_s == 0


def test_a_group_without_data_is_forgotten_after_a_day_or_as_asked() -> None:
    """https://docs.datadoghq.com/monitors/configuration/#group-retention-time: 24 hours unless set."""
    for kept, gone_s in ((None, 24 * HOUR), ("1h", HOUR)):
        driver = MonitorDriver(group_retention_duration=kept)
        driver.evaluate(0, {A: ALERT, B: OK})
        driver.evaluate(60, {B: OK})
        driver.evaluate(60 + gone_s - 60, {B: OK})
        assert driver.state(*A) is ALERT
        assert driver.evaluate(60 + gone_s, {B: OK}) == []
        assert A not in driver.group_states


def test_a_triggered_group_without_data_resolves_after_its_hours() -> None:
    """https://docs.datadoghq.com/monitors/configuration/#auto-resolve: it works when data is no longer submitted."""
    driver = MonitorDriver(timeout_h=1)
    driver.evaluate(0, {A: ALERT})
    assert [driver.evaluate(at, {A: ALERT}) for at in (HOUR, 2 * HOUR)] == [[], []]
    sent = [driver.evaluate(2 * HOUR + at, {}) for at in (60, HOUR, HOUR + 60, HOUR + 120)]
    assert sent == [[], [], ["ALERT > OK"], []]
    assert driver.evaluate(3 * HOUR + 180, {A: ALERT}) == ["OK > ALERT"]


def test_not_evaluated_is_never_ok_and_never_notifies() -> None:
    """An alert that it interrupts does not notify twice."""
    driver = MonitorDriver()
    driver.evaluate(0, {A: ALERT})
    assert driver.evaluate(60, {A: NOT_EVALUATED}) == []
    assert driver.state(*A) is NOT_EVALUATED
    assert driver.evaluate(120, {A: ALERT}) == []
    driver.evaluate(180, {A: NOT_EVALUATED})
    assert driver.evaluate(240, {A: OK}) == ["NOT EVALUATED > OK"]


def test_renotification_repeats_until_recovery() -> None:
    """The API's `renotify_interval`: minutes after the last notification."""
    driver = MonitorDriver(renotify_interval=10)
    sent = [at // 60 for at in range(0, 31 * MINUTE, 60) if driver.evaluate(at, {A: ALERT})]
    assert sent == [0, 10, 20, 30]
    assert [each.occasion for each in driver.notifications] == [Occasion.TRANSITION, *[Occasion.RENOTIFY] * 3]
    driver.evaluate(32 * MINUTE, {A: OK})
    assert driver.evaluate(60 * MINUTE, {A: OK}) == []


def test_renotification_is_limited_by_count_and_state() -> None:
    """The API's `renotify_occurrences` and `renotify_statuses`; Alert and No Data unless set."""
    driver = MonitorDriver(renotify_interval=10, renotify_occurrences=1)
    assert sum(bool(driver.evaluate(at, {A: ALERT})) for at in range(0, HOUR, 60)) == 2
    assert driver.evaluate(HOUR, {A: WARN}) == ["ALERT > WARN"]
    assert sum(bool(driver.evaluate(HOUR + at, {A: WARN})) for at in range(60, HOUR, 60)) == 0
    warned = MonitorDriver(renotify_interval=10, renotify_statuses=["warn"])
    assert sum(bool(warned.evaluate(at, {A: WARN, B: ALERT})) for at in range(0, 31 * MINUTE, 60)) == 4


def test_unlimited_renotification_ends_after_thirty_hours() -> None:
    """https://docs.datadoghq.com/monitors/notify/#renotify: "stop 30 hours after the first alert"."""
    driver = MonitorDriver(renotify_interval=60)
    sent = [at // HOUR for at in range(0, 40 * HOUR, 10 * MINUTE) if driver.evaluate(at, {A: ALERT})]
    assert sent == list(range(31))


def until(end: float, **kwargs: Any) -> Callable[[Group], Muting | None]:
    return lambda group: Muting(end, **kwargs) if group == A else None


def test_a_downtime_mutes_the_notification_and_not_the_state() -> None:
    """https://docs.datadoghq.com/monitors/downtimes/: they "do not prevent monitor states transitions"."""
    driver = MonitorDriver()
    driver.evaluate(0, {A: OK, B: OK})
    driver.muted = until(600)
    assert driver.evaluate(60, {A: ALERT, B: ALERT}) == ["OK > ALERT"]
    assert [(each.group, each.muted) for each in driver.notifications] == [(A, True), (B, False)]
    assert driver.state(*A) is ALERT
    driver.muted = unmuted
    assert driver.evaluate(600, {A: ALERT, B: ALERT}) == ["ALERT > ALERT"]
    assert driver.notifications[-1].occasion is Occasion.DOWNTIME_END


def test_a_cancelled_downtime_does_not_notify() -> None:
    """#expiration: "If a downtime is manually canceled, notifications are not sent"."""
    for end in (600, FOREVER):
        driver = MonitorDriver()
        driver.muted = until(end)
        driver.evaluate(60, {A: ALERT})
        driver.muted = unmuted
        assert driver.evaluate(120, {A: ALERT}) == []
        assert driver.evaluate(180, {A: OK}) == ["ALERT > OK"]


def test_an_expired_downtime_notifies_its_end_states() -> None:
    """The API's `notify_end_states` of a downtime."""
    driver = MonitorDriver()
    driver.muted = until(600, at_end=frozenset({ALERT}))
    driver.evaluate(60, {A: WARN})
    driver.muted = unmuted
    assert driver.evaluate(600, {A: WARN}) == []


def test_the_first_recovery_notifies_during_a_downtime() -> None:
    """#disable-first-recovery-notification, and only the first."""
    for first, sent in ((True, ["ALERT > OK"]), (False, [])):
        driver = MonitorDriver()
        driver.evaluate(0, {A: ALERT})
        driver.muted = until(FOREVER, first_recovery=first)
        assert driver.evaluate(60, {A: OK}) == sent
        assert driver.evaluate(120, {A: ALERT}) == []
        assert driver.evaluate(180, {A: OK}) == []


def test_notify_by_groups_notifications() -> None:
    """Groups by cluster and pod notify once for each cluster; with `*`, once in all."""
    groups = [("cluster:c", "pod:1"), ("cluster:c", "pod:2"), ("cluster:d", "pod:3")]
    query = "avg(last_5m):avg:load{*} by {cluster,pod} > 5"
    for by, scopes in ((["cluster"], [("cluster:c",), ("cluster:d",)]), (["*"], [()])):
        driver = MonitorDriver(read_options(monitor(query, notify_by=by)))
        driver.evaluate(0, dict.fromkeys(groups, OK))
        driver.evaluate(60, {groups[0]: ALERT, groups[1]: ALERT, groups[2]: ALERT})
        assert [each.group for each in driver.notifications] == scopes
        driver.evaluate(120, {groups[0]: OK, groups[1]: ALERT, groups[2]: ALERT})
        assert len(driver.notifications) == len(scopes)
        driver.evaluate(180, dict.fromkeys(groups, OK))
        assert [each.after for each in driver.notifications[len(scopes) :]] == [OK] * len(scopes)


@pytest.mark.parametrize(
    ("scope", "muted"),
    [
        ("*", True),
        ("service:web", True),
        ("service:web AND (env:dev OR env:qa)", False),
        ("service:web AND (env:prod OR env:qa)", True),
        ("env:prod AND (", False),
    ],
)
def test_a_scope_mutes_matching_groups(scope: str, muted: bool) -> None:  # noqa: FBT001 - a table
    """https://docs.datadoghq.com/monitors/downtimes/#downtime-scope-syntax, the table."""
    assert Downtime(scope, 0).mutes(("service:web", "env:prod", "host:web-1"), 1) is muted


def test_the_longest_downtime_counts_and_each_may_mute_the_recovery() -> None:
    """#disable-first-recovery-notification: "additive between multiple downtimes"."""
    several = [
        Downtime("*", 0, 100, Muting(100)),
        Downtime("host:a", 0, 200, Muting(200, first_recovery=False)),
        *silenced({"silenced": {"host:a": None, "host:b": 90, "host:c": 50}}, 60),
    ]
    assert muting(several, A, 60) == Muting(FOREVER, first_recovery=False)
    assert muting(several, B, 60) == Muting(100)
    assert muting(several, B, 100) is None


@pytest.mark.parametrize(("window", "minutes"), [("last_4h", 1), ("last_24h", 10), ("last_2d", 30), ("last_1mo", 30)])
def test_longer_windows_are_evaluated_less_often(window: str, minutes: int) -> None:
    """https://docs.datadoghq.com/monitors/configuration/#evaluation-frequency, the table."""
    assert read_options(monitor(f"avg({window}):avg:load{{*}} > 5")).cadence_s == minutes * 60


STATES = st.sampled_from([*State, None])
LOOKS = st.lists(st.tuples(STATES, STATES, st.integers(60, 4000)), min_size=1, max_size=12)
RULES = st.builds(
    MonitorOptions,
    notify_no_data=st.booleans(),
    no_data_after_s=st.sampled_from([0, 600]),
    new_group_delay_s=st.sampled_from([0, 300]),
    resolve_after_s=st.sampled_from([None, 3600]),
    retention_s=st.sampled_from([3600, 86400]),
    renotify_s=st.sampled_from([None, 600]),
    renotify_times=st.sampled_from([None, 2]),
)


def evaluations(drawn: list[tuple[State | None, State | None, int]], start: int = 0) -> list[MonitorResult]:
    """Two groups: what each is asked, None for one without data; what the absent are asked is the first's next."""
    made, at = [], start
    for first, second, gap in drawn:
        at += gap
        found = {A: first, B: second}
        groups: dict[Group, Evaluation] = {
            group: Evaluation(state, "r", missing=state is NO_DATA)
            for group, state in found.items()
            if state is not None
        }
        made.append(MonitorResult(groups, at, Evaluation(first, "gone", missing=True)))
    return made


@pytest.mark.slow
@given(LOOKS, RULES)
def test_a_repeated_evaluation_changes_nothing(
    drawn: list[tuple[State | None, State | None, int]], rules: MonitorOptions
) -> None:
    group_states: Mapping[Group, GroupState] = {}
    for look in evaluations(drawn):
        group_states = advance(group_states, look, rules).group_states
        again = advance(group_states, look, rules)
        assert (again.transitions, again.notifications) == ((), ())
        assert again.group_states == group_states
        assert advance(group_states, look, rules, touch=False).group_states == group_states


@given(LOOKS, RULES)
def test_every_notification_is_a_transition_or_a_renotification(
    drawn: list[tuple[State | None, State | None, int]], rules: MonitorOptions
) -> None:
    group_states: Mapping[Group, GroupState] = {}
    for look in evaluations(drawn):
        moved = advance(group_states, look, rules)
        changed = {transition.group for transition in moved.transitions if transition.notifies}
        for notification in moved.notifications:
            if notification.occasion is Occasion.TRANSITION:
                assert notification.group in changed
            else:
                assert rules.renotify_s is not None
                last = group_states[notification.group].last_notified
                assert last is not None
                assert look.at - last >= rules.renotify_s
        assert changed <= {notification.group for notification in moved.notifications}
        group_states = moved.group_states


@pytest.mark.slow
@given(LOOKS, RULES, st.integers(1, 10**9))
def test_a_shifted_clock_shifts_everything(
    drawn: list[tuple[State | None, State | None, int]], rules: MonitorOptions, by: int
) -> None:
    """No rule depends on what time it is, only on how much has passed."""
    plain: Mapping[Group, GroupState] = {}
    shifted: Mapping[Group, GroupState] = {}
    for here, there in zip(evaluations(drawn), evaluations(drawn, by), strict=True):
        first, second = advance(plain, here, rules), advance(shifted, there, rules)
        assert [replace(each, at=each.at + by) for each in first.transitions] == list(second.transitions)
        assert [(each.group, each.at + by, each.occasion) for each in first.notifications] == [
            (notification.group, notification.at, notification.occasion) for notification in second.notifications
        ]
        plain, shifted = first.group_states, second.group_states


@pytest.mark.slow
@given(LOOKS, RULES)
def test_skipping_unchanged_groups_loses_nothing(
    drawn: list[tuple[State | None, State | None, int]], rules: MonitorOptions
) -> None:
    """The quick way (`touch=False`) finds the same transitions and notifications as the thorough one."""
    quick: Mapping[Group, GroupState] = {}
    thorough: Mapping[Group, GroupState] = {}
    for look in evaluations(drawn):
        first, second = advance(quick, look, rules, touch=False), advance(thorough, look, rules)
        assert first.transitions == second.transitions
        assert [(each.group, each.after, each.occasion) for each in first.notifications] == [
            (notification.group, notification.after, notification.occasion) for notification in second.notifications
        ]
        quick, thorough = first.group_states, second.group_states
