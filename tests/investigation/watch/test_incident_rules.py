"""What one poll does to a given state. `test_incidents.py` follows whole outages."""

from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_datadog.monitor_groups import GroupState
from sightline_investigation.alert_groups import Group
from sightline_investigation.model import Cause, ChangeEvent, Chart, Event, Impact, Requests, Window
from sightline_investigation.watch.incidents import Tracker, describe_error
from sightline_investigation.watch.model import GONE, State
from tests.investigation.watch.builders import alert, at, incident, likely, possible, report
from tests.support.tables import table

BANK = likely("bank", "web")
WAITED = {"first_checked_at": at(-90)}
JOURNEY = {"service": ""}
DISK = {"service": "", "has_requests": False}


class Source:
    """Has a cause or a report for the alerts of each name, and notes what it is asked."""

    delay_ms, retry_ms, patience_ms = 90_000, 30_000, 90_000

    def __init__(self, answers):
        self.answers = {name: report(found) if isinstance(found, Cause) else found for name, found in answers.items()}
        self.asked, self.deployments = [], []

    def explain(self, alerts, _env, _now):
        self.asked.append(alerts)
        groups = group_by(range(len(alerts)), lambda position: self.answers.get(alerts[position].name) or report())
        return [Group(tuple(positions), found) for found, positions in groups.items()]

    def complete(self, found):
        return replace(found, link="completed")

    def list_deployments(self, *question):
        self.deployments.append(question)
        return []

    def link_monitor(self, monitor):
        return f"monitors/{monitor}"


def listed(tracked, status=None, *, fired=None, resolved=None, muted=False):
    """Return the group of an alert as Datadog lists it; by default, unchanged."""
    status, fired_at = status or tracked.status, tracked.fired_at if fired is None else at(fired) // 1000
    fields = {"muted": muted, "has_recipient": True, "resolved_at": 0 if resolved is None else at(resolved) // 1000}
    return {tracked.key: GroupState(tracked.alert.monitor, "", "*", status, status == "Alert", fired_at, **fields)}


class Poll:
    """Polls at 08:00:00. The keywords are the answers of the source."""

    def __init__(self, incidents=(), pending=(), groups=None, **answers):
        self.state, self.source = State(incidents=list(incidents), pending=list(pending)), Source(answers)
        if groups is None:
            known = [*(tracked for one in incidents for tracked in one.alerts), *pending]
            groups = {row.key: listed(row)[row.key] for row in known if row.status != GONE}
        Tracker(self.state, self.source, pytest.fail).update(groups, [], at(0))
        self.messages = [queued.message for queued in self.state.outbox]
        self.said = [f"{sent.kind} {sent.cause.service if sent.cause else '?'}" for sent in self.messages]
        self.asked = [" ".join(asked.name for asked in alerts) for alerts in self.source.asked]
        self.incidents = [" ".join(row.alert.name for row in one.alerts) for one in self.state.incidents]


WEB = alert("web")


@table(
    "tracked, groups, is_new",
    {
        "it fires": (None, listed(WEB), True),
        "it is muted": (None, listed(WEB, muted=True), False),
        "it came and went since the last poll": (None, listed(WEB, "OK", fired=-29), True),
        "it came and went before": (None, listed(WEB, "OK", fired=-30), False),
        "it is tracked": (WEB, listed(WEB), False),
        "it notifies again": (WEB, listed(WEB, fired=-5), False),
        "it has ended and fires again between polls": (WEB, listed(WEB, fired=-5, resolved=-20), True),
        "its last end was before this alert": (WEB, listed(WEB, resolved=-600), False),
        "its start is not known": (replace(WEB, fired_at=0), listed(WEB, resolved=-900), False),
        "it fires again after a warning": (alert("web", ended=-60, status="Warn"), listed(WEB), True),
        "one list has lacked it": (alert("web", ended=-30, status=GONE), listed(WEB), False),
        "it is listed again with a later alert": (alert("web", ended=-30, status=GONE), listed(WEB, fired=-5), True),
        "it is still not listed": (alert("web", ended=-30, status=GONE), {}, False),
    },
)
def test_which_group_is_a_new_alert(tracked, groups, is_new):
    state = State(polled_at=at(-30), incidents=[incident(BANK, tracked)] if tracked else [])
    assert Tracker(state, None, pytest.fail).find_new(groups) == (list(groups.values()) if is_new else [])


def test_the_first_poll_reports_no_past_alerts_and_none_that_waits_already():
    groups = listed(WEB) | listed(alert("cart", -1), "OK")
    assert Tracker(State(pending=[WEB]), None, pytest.fail).find_new(groups) == []


def test_only_unread_alerts_that_are_on_or_wait_are_read_again():
    on, waiting, unlisted = (alert(name, unread="busy") for name in ("on", "waiting", "unlisted"))
    ended = alert("ended", ended=-9, unread="busy")
    tracker = Tracker(State(pending=[waiting], incidents=[incident(None, on, ended, unlisted, WEB)]), None, pytest.fail)
    again = listed(on) | listed(waiting)
    assert tracker.find_unread(again | listed(ended) | listed(WEB)) == list(again.values())
    tracker.correct([alert(name).alert for name in ("on", "waiting", "ended")])
    assert [row.alert.symptom.unread for row in (on, waiting, ended, unlisted)] == ["", "", "busy", "busy"]


@table(
    "tracked, groups, status, ended",
    {
        "it goes on": (WEB, listed(WEB), "Alert", None),
        "it ends when the server says": (WEB, listed(WEB, "OK", resolved=-20), "OK", -20),
        "but not in the future": (WEB, listed(WEB, "OK", resolved=20), "OK", 0),
        "an earlier end is not its own": (WEB, listed(WEB, "Warn", resolved=-900), "Warn", 0),
        "the first end counts": (alert("web", ended=-60, status="Warn"), listed(WEB, "OK", resolved=-9), "OK", -60),
        "it is not listed": (WEB, {}, GONE, 0),
        "it is back": (alert("web", ended=-30, status=GONE), listed(WEB), "Alert", None),
    },
)
def test_the_status_and_the_end_follow_the_list(tracked, groups, status, ended):
    tracked = replace(tracked)
    Poll([incident(BANK, tracked, alert("cart"))], groups=groups | listed(alert("cart")))
    assert (tracked.status, tracked.ended_at) == (status, None if ended is None else at(ended))


@table("old, ended", {"it was on": ({}, -20), "it had ended": ({"ended": -90}, -90)})
def test_an_alert_ends_when_its_group_has_a_later_one(old, ended):
    old, new = alert("web", **old), alert("web", -5)
    Poll([incident(BANK, old)], [new], listed(new, resolved=-20))
    assert (old.status, old.ended_at, new.status) == ("OK", at(ended), "Alert")


@table("groups, waits", {"muted": (listed(WEB, muted=True), 0), "not muted": (listed(WEB), 1), "not listed": ({}, 1)})
def test_an_alert_that_is_muted_while_it_waits_is_dropped(groups, waits):
    assert len(Poll([], [alert("web", -5)], groups).state.pending) == waits


def crowd(count, **fields):
    return [alert(f"s{number}", **fields) for number in range(count)]


@table(
    "pending, asked",
    {
        "the data covers it": ([alert("a", -90)], ["a"]),
        "not yet": ([alert("a", -89)], []),
        "there is a new point": ([alert("a", tracked={"checked_at": at(-30)})], ["a"]),
        "no new point yet": ([alert("a", tracked={"checked_at": at(-29)})], []),
        "an hour apart, the newest first": ([alert("a", -3700), alert("b", -100)], ["b a"]),
        "more than an hour apart": ([alert("a", -3701), alert("b", -100)], ["b", "a"]),
        "three analyses in a poll": ([alert(name, env=name) for name in "abcd"], ["a", "b", "c"]),
        "unchecked first": ([alert("a", -99, env="qa", tracked={"checked_at": at(-30)}), alert("b")], ["b", "a"]),
        "a monitor without requests": ([alert("a", **DISK)], []),
    },
)
def test_which_alerts_are_investigated_together(pending, asked):
    assert Poll([], [replace(row) for row in pending]).asked == asked


def test_an_analysis_has_25_symptoms_with_all_their_alerts():
    assert [len(asked) for asked in Poll([], [*crowd(26), alert("again", service="s0")]).source.asked] == [26, 1]


@table(
    "fields, cause, said",
    {
        "a likely cause at once": ({}, BANK, ["opened bank"]),
        "a possible cause waits": ({}, possible("bank"), []),
        "until a second check confirms it": ({"tracked": {"suspect": "bank"}}, possible("bank"), ["opened bank"]),
        "another suspect confirms nothing": ({"tracked": {"suspect": "cart"}}, possible("bank"), []),
        "or until the patience ends": ({"tracked": WAITED}, possible("bank"), ["opened bank"]),
        "no cause waits too": ({"tracked": {"first_checked_at": at(-89)}}, None, []),
        "but not for ever": ({"tracked": WAITED}, None, ["opened ?"]),
        "nothing to compare": (DISK, None, ["opened ?"]),
        "its SLO may be read later": (DISK | {"unread": "busy"}, None, []),
    },
)
def test_when_the_first_message_is_sent(fields, cause, said):
    poll = Poll([], [alert("web", **fields)], web=cause)
    assert (poll.said, len(poll.state.pending)) == (said, 1 - len(said))


@table("tracked", {"has waited": WAITED, "had that suspect": {"suspect": "bank"}})
def test_one_alert_of_a_cause_takes_the_others_along(tracked):
    poll = Poll([], [alert("web"), alert("cart", tracked=tracked)], web=possible("bank"), cart=possible("bank"))
    assert poll.incidents == ["web cart"]


@table(
    "known, new, cause, joins",
    {
        "the same cause": (BANK, {}, likely("bank"), True),
        "the same cause, now only possible": (BANK, {}, possible("bank"), True),
        "a cause with a similar name": (BANK, {}, likely("bank-api"), False),
        "a possible cause on the path": (BANK, {}, possible("web"), True),
        "a possible cause that is affected": (report(BANK, affected=("mail",)), {}, possible("mail"), True),
        "a possible cause elsewhere": (BANK, {}, possible("mail"), False),
        "a likely cause on the path": (BANK, {}, likely("web"), False),
        "a cause that reaches an incident without one": (None, {}, likely("ledger", "shop"), True),
        "a cause that does not reach it": (None, {}, likely("ledger"), False),
        "a cause that reaches an incident with another": (BANK, {}, likely("ledger", "shop"), False),
        "no cause, on the path": (BANK, {"service": "web"}, None, True),
        "no cause, in the possible cause": (possible("bank"), {"service": "bank"}, None, True),
        "no cause, in a service that alerts": (None, {"service": "shop"}, None, True),
        "no cause, elsewhere": (BANK, {}, None, False),
        "no cause, another service of the monitor": (None, {"monitor": 7}, None, False),
        "a journey, and the cause is known": (BANK, JOURNEY, None, True),
        "a journey, and it is not": (None, JOURNEY, None, False),
        "a disk": (BANK, DISK, None, False),
        "a disk of the same monitor": (None, DISK | {"monitor": 7}, None, True),
        "another environment": (BANK, {"env": "qa"}, BANK, False),
        "no environment": (BANK, {"env": ""}, BANK, True),
    },
)
def test_which_alert_joins_an_incident_without_a_message(known, new, cause, joins):
    shop = alert("shop", monitor=7)
    shop.alert = replace(shop.alert, group="service:shop")
    poll = Poll([incident(known, shop, alert("disk", **DISK))], [alert("new", tracked=WAITED, **new)], new=cause)
    assert (poll.incidents, len(poll.said)) == ((["shop disk new"], 0) if joins else (["shop disk", "new"], 1))


@table(
    "old, joins",
    {
        "began an hour before": ([alert("a", -3700)], True),
        "began earlier": ([alert("a", -3701)], False),
        "one recent alert is enough": ([alert("a", -9000), alert("b")], True),
        "ended five minutes before": ([alert("a", ended=-400, status="Warn")], True),
        "ended earlier": ([alert("a", ended=-401, status="Warn")], False),
    },
)
def test_only_a_recent_incident_takes_an_alert(old, joins):
    assert Poll([incident(BANK, *old)], [alert("new", -100)], new=BANK).said == ([] if joins else ["opened bank"])


def test_the_same_cause_comes_before_an_incident_that_only_reaches_it():
    incidents = [incident(BANK, alert("a")), incident(likely("web"), alert("b"))]
    assert Poll(incidents, [alert("new")], new=possible("web")).incidents == ["a", "b new"]


def test_an_alert_without_a_cause_joins_the_newest_incident_that_fits():
    incidents = [incident(BANK, alert("a")), incident(likely("mail"), alert("b"))]
    assert Poll(incidents, [alert("new", tracked=WAITED, **JOURNEY)]).incidents == ["a", "b new"]


@table(
    "answers, incidents",
    {
        "likely before possible": ({"a": possible("web"), "b": possible("web"), "c": BANK}, ["c a b"]),
        "possible before none": ({"c": report(possible("bank"), affected=("a", "b"))}, ["c a b"]),
        "more alerts first": ({"a": likely("mail"), "b": BANK, "c": BANK}, ["b c", "a"]),
    },
)
def test_the_surest_cause_opens_first_so_that_others_can_join(answers, incidents):
    assert Poll([], [alert(name, tracked=WAITED) for name in "abc"], **answers).incidents == incidents


@table(
    "services, incidents",
    {
        "one for each service": ({"a": "web", "b": "cart", "c": "web"}, ["a c", "b"]),
        "or for each monitor": ({"a": "", "b": ""}, ["a", "b"]),
        "three are one outage": ({"a": "web", "b": "cart", "c": ""}, ["a b c"]),
    },
)
def test_the_incidents_of_alerts_without_a_cause(services, incidents):
    assert Poll([], [alert(name, tracked=WAITED, service=of) for name, of in services.items()]).incidents == incidents


@table("env, expected", {"that of the alert": ("qa", "qa"), "else that of the report": ("", "prod")})
def test_the_environment_of_an_incident(env, expected):
    assert Poll([], [alert("web", env=env)], web=BANK).messages[0].env == expected


@table(
    "unread, reason",
    {
        "no service": ("", "the monitor is not about a service"),
        "an unread SLO": ("busy", "what the monitor is about could not be read: busy"),
    },
)
def test_a_message_says_why_nothing_was_compared(unread, reason):
    (sent,) = Poll([], [alert("disk", tracked=WAITED, unread=unread, **DISK)]).messages
    assert f"Missing: requests: none were compared, because {reason}" in sent.text.splitlines()


@table("first, expected", {"its first check": (None, 0), "a later one": (at(-60), -60)})
def test_the_patience_begins_with_the_first_check(first, expected):
    (waiting,) = Poll([], [alert("web", tracked={"first_checked_at": first})]).state.pending
    assert (waiting.first_checked_at, waiting.checked_at) == (at(expected), at(0))


def test_an_incident_keeps_200_events():
    events = tuple(Event(number, "deployment", "Release") for number in range(201))
    assert Poll([], [alert("web")], web=report(BANK, timeline=events)).state.incidents[0].timeline == list(events[:200])


def test_an_incident_keeps_the_completed_best_cause_without_charts_and_each_event_once():
    charts, release = (Chart("Errors", "ratio", 0, 1, (0,)),), Event(at(-700), "deployment", "Release")
    impact, events = Impact("web", None, Requests(1, 0, 1, 1)), (release, Event(at(-600), "alert", "web"), release)
    found = report(replace(BANK, charts=charts), likely("mail"), impact=(replace(impact, charts=charts),))
    (opened,) = Poll([], [alert("web")], web=replace(found, timeline=events)).state.incidents
    assert opened.report == report(BANK, impact=(impact,), link="completed")
    assert opened.timeline == [release, Event(at(0), "cause", "Likely cause: Errors in bank", "bank")]


def test_an_incident_that_never_ends_keeps_its_first_alert_and_the_last_1000_that_have_ended():
    old = incident(BANK, alert("on"), *crowd(1003, ended=-9))
    Poll([old], [alert("new")], new=BANK)
    assert [row.alert.name for row in old.alerts] == ["on", "s0", *(f"s{number}" for number in range(3, 1003)), "new"]


@table(
    "age, suspect, pause",
    {
        "at first every minute": (0, "", 60),
        "then after a quarter of its age": (600, "", 150),
        "at last every 15 minutes": (9000, "", 900),
        "soon with a suspect": (9000, "mail", 30),
    },
)
def test_how_often_the_cause_is_checked_again(age, suspect, pause):
    def check(ago):
        fields = {"opened_at": at(-ago - age), "checked_at": at(-ago), "suspect": suspect}
        return Poll([incident(BANK, alert("web"), **fields)]).asked

    assert (check(pause - 1), check(pause)) == ([], ["web"])


def test_a_poll_checks_the_incident_that_has_waited_longest_for_its_newest_episode():
    others = [incident(BANK, alert("a"), checked_at=at(-400)), incident(BANK, alert("b", **DISK), checked_at=at(-900))]
    due = incident(BANK, alert("c"), alert("d", -100), alert("e", ended=-9), *crowd(24), checked_at=at(-500))
    (asked,) = Poll([*others, due]).source.asked
    assert [(row.name, row.since) for row in asked[:3]] == [("c", at(0)), ("d", at(0)), ("s0", at(0))]
    assert (len(asked), due.checked_at) == (25, at(0))


MAIL = likely("mail")


@table(
    "known, answers, changes",
    {
        "a likely cause": (BANK, {"a": MAIL}, True),
        "even before the known one": (BANK, {"a": report(MAIL, BANK)}, True),
        "a possible cause with a share": (BANK, {"a": possible("mail", 0.3)}, True),
        "but not before the known one": (BANK, {"a": report(possible("mail", 0.3), possible("x"), BANK)}, False),
        "a mere change": (BANK, {"a": possible("mail")}, False),
        "any cause after none": (None, {"a": possible("mail")}, True),
        "no cause": (BANK, {}, False),
        "the known one still explains an alert": (BANK, {"a": MAIL, "b": possible("bank")}, False),
        "the likely one of two": (BANK, {"a": possible("x", 1), "b": possible("x", 1), "c": MAIL}, True),
        "that with more alerts": (BANK, {"a": likely("x"), "b": MAIL, "c": MAIL}, True),
    },
)
def test_which_cause_replaces_the_known_one_at_its_second_check(known, answers, changes):
    first, second = (incident(known, *map(alert, "abc"), checked_at=at(-300), suspect=name) for name in ("y", "mail"))
    assert (Poll([first], **answers).said, first.suspect) == ([], "mail" if changes else "")
    assert (Poll([second], **answers).said, second.suspect) == (["changed mail"] if changes else [], "")


def test_a_cause_that_an_alert_brings_to_an_incident_without_one_needs_only_one_more_check():
    known = incident(None, alert("web"), checked_at=at(-30))
    assert Poll([known], [alert("bank")], web=BANK, bank=BANK).said == ["changed bank"]


@table(
    "cause, since, said, shared",
    {
        "another incident has named it": (MAIL, -600, [], "mail"),
        "but that one is old": (MAIL, -3601, ["changed mail"], ""),
        "it has named another": (likely("x"), -600, ["changed mail"], ""),
        "it has named none": (None, -600, ["changed mail"], ""),
    },
)
def test_a_cause_is_named_once(cause, since, said, shared):
    due = incident(BANK, alert("web"), checked_at=at(-300), suspect="mail", shared_cause="earlier")
    assert (Poll([due, incident(cause, alert("b", since))], web=MAIL).said, due.shared_cause) == (said, shared)


@table(
    "alerts, said",
    {
        "all are OK": ([alert("a", ended=-1), alert("b", ended=-9)], ["recovered bank"]),
        "one is on": ([alert("a", ended=-9), alert("b")], []),
        "it has just left the list": ([alert("a", ended=0, status=GONE)], []),
        "it stays away": ([alert("a", ended=-0.001, status=GONE)], ["closed bank"]),
        "in Warn for less than 30 minutes": ([alert("a", -2000, ended=-1799, status="Warn")], []),
        "in Warn for 30 minutes": ([alert("a", -2000, ended=-1800, status="Warn")], ["closed bank"]),
        "without data for less than 30 minutes": ([alert("a", -2000, ended=-1799, status="No Data")], []),
        "OK after a warning": ([alert("a", ended=-99, status="Warn"), alert("a", -60, ended=-9)], ["recovered bank"]),
    },
)
def test_when_an_incident_ends(alerts, said):
    poll = Poll([incident(BANK, *alerts)])
    assert (poll.said, len(poll.incidents)) == (said, 1 - len(said))


@table("envs, said", {"may join": (["qa", "prod"], []), "cannot join": (["qa"], ["recovered bank"])})
def test_an_incident_stays_open_for_a_waiting_alert_that(envs, said):
    assert Poll([incident(BANK, alert("a", ended=-9))], [alert(env, -5, env=env) for env in envs]).said == said


@table(
    "own, other, kind",
    {
        "the same cause": (BANK, incident(BANK, alert("b")), "closed"),
        "a cause that it has left to this one": (BANK, incident(None, alert("b"), shared_cause="bank"), "closed"),
        "another cause": (BANK, incident(MAIL, alert("b")), "recovered"),
        "both without a cause": (None, incident(None, alert("b")), "recovered"),
        "another environment": (BANK, incident(BANK, alert("b"), env="qa"), "recovered"),
        "its alerts have stopped": (BANK, incident(BANK, alert("b", ended=-9, status="Warn")), "recovered"),
    },
)
def test_another_incident_can_forbid_to_speak_of_a_recovery(own, other, kind):
    assert [sent.kind for sent in Poll([incident(own, alert("a", ended=-9)), other]).messages] == [kind]


def test_an_alert_that_is_on_again_in_another_incident_is_named_once():
    (sent,) = Poll([incident(BANK, alert("a", ended=-400)), incident(BANK, alert("a", -60))]).messages
    assert "A recovery is not confirmed: a is alerting again.\n" in sent.text


@table(
    "cause, ended, asked",
    {
        "its services": (BANK, alert("a", ended=-9), [("prod", ["a", "bank", "web"], Window(at(-300), at(0)))]),
        "no services": (None, alert("a", ended=-9, **DISK), []),
    },
)
def test_the_last_message_looks_for_deployments_since_the_last_report(cause, ended, asked):
    assert Poll([incident(cause, ended)]).source.deployments == asked


@table(
    "error, line",
    {
        "with a reason": (SightlineError("no response", why="timeout"), "no response: timeout"),
        "without one": (SightlineError("no response"), "no response"),
        "a bug": (ValueError("empty"), "ValueError: empty"),
    },
)
def test_an_error_is_one_line(error, line):
    assert describe_error(error) == line


@table(
    "seconds, confidence, titles",
    {
        "from before the alert": (-700, "likely", ["A trigger was found"]),
        "a doubtful one": (-700, "possible", []),
        "from after it, such as the repair": (-500, "likely", []),
    },
)
@pytest.mark.parametrize("earlier", [None, ChangeEvent("restart", 0, "bank")], ids=["none", "a restart"])
def test_a_trigger_that_is_reported_late_is_news_once(seconds, confidence, titles, earlier):
    triggered = replace(BANK, trigger=ChangeEvent("release", at(seconds), "bank"), confidence=confidence)
    timeline = [Event(at(-300), "cause", BANK.title, "bank")]
    known = incident(replace(BANK, trigger=earlier), WEB, checked_at=at(-200), timeline=timeline)
    assert [sent.title.partition(".")[0] for sent in Poll([known], web=triggered).messages] == titles
    known.checked_at = at(-200)
    assert Poll([known], web=triggered).messages == []
