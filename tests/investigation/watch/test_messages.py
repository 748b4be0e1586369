"""What the watcher's messages say."""

from dataclasses import replace

from sightline_investigation.model import (
    Change,
    ChangeEvent,
    Event,
    ExampleSpan,
    Gap,
    Impact,
    Requests,
    Symptom,
    Window,
)
from sightline_investigation.watch.messages import describe_end, describe_incident, format_body, join_body
from sightline_investigation.watch.model import GONE, Link
from tests.investigation.watch.builders import alert, at, incident, likely, message, possible, report
from tests.support.tables import table

BANK = likely("bank")
WEB, ENDED = alert("web"), alert("web", ended=-60)
LOGS = (Change("mail", "logs", "more lines", 1, 2, "per_second", 1),)


def announce(found, *alerts, news=None, **fields):
    return describe_incident(incident(found, *alerts or [WEB], **{"messages": 0} | fields), at(0), "monitors/1", news)


def end(*alerts, found=BANK, firing=(), related=(), **fields):
    return describe_end(incident(found, *alerts, **fields), at(0), "monitors/1", firing, related)


@table(
    "found, fields, heading",
    {
        "likely": (BANK, {}, "abc-1 opened Likely cause: Errors in bank (prod, incident abc)"),
        "possible": (possible("bank"), {"env": ""}, "abc-1 opened Possible cause: Errors in bank (incident abc)"),
        "none": (None, {}, "abc-1 opened No cause found for web, disk (prod, incident abc)"),
        "later": (
            BANK, {"messages": 1, "news": "The cause has changed."},
            "abc-2 changed The cause has changed. Likely cause: Errors in bank (prod, incident abc)"
        ),
    },
)  # fmt: skip
def test_the_title_names_the_cause_or_else_the_services(found, fields, heading):
    sent = announce(found, WEB, alert("slow", service="web"), alert("disk", service=""), **fields)
    assert f"{sent.id} {sent.kind} {sent.title}" == heading


@table(
    "cause, fields, label, line",
    {
        "symptom": (
            None, {"symptoms": (Symptom("errors", "errors of web", 0, 0.5, "ratio"),)},
            "Symptom", "errors of web: 0 % → 50 %, 100 % unexplained",
        ),
        "requests": (
            None, {"impact": (Impact("a", None, Requests(10, 5, 2, None)),)}, "Requests", "a: failed 50 %, 2/s"
        ),
        "action": (replace(BANK, action="Roll back."), {}, "Action", "Roll back."),
        "affected": (BANK, {"affected": ("cart", "web")}, "Affected", "cart, web"),
        "nobody is affected": (BANK, {}, "Affected", None),
        "other measures without a cause": (None, {"other_changes": LOGS}, "Other measure", "mail: more lines"),
        "but not beside one": (BANK, {"other_changes": LOGS}, "Other measure", None),
        "compared with a baseline": (
            None, {"baseline": Window(at(-3600), at(-600))},
            "Compared", "2027-01-15 07:50:00 to 07:55:00 UTC, baseline 07:00:00 to 07:50:00",
        ),
        "compared without one": (
            None, {"impact": (Impact("web", None, Requests(0, 0, 0, None)),)},
            "Compared", "2027-01-15 07:50:00 to 07:55:00 UTC, no baseline",
        ),
        "nothing was compared": (None, {}, "Compared", None),
        "nothing is missing": (None, {}, "Missing", None),
        "eight gaps": (None, {"missing": (Gap("a", "b"),) * 8}, "Missing", "; ".join(["a: b"] * 8)),
        "nine gaps": (BANK, {"missing": (Gap("a", "b"),) * 9}, "Missing", "a: b; " * 8 + "and 1 more"),
    },
)  # fmt: skip
def test_the_lines_of_a_first_message(cause, fields, label, line):
    sent = announce(replace(report(*filter(None, [cause])), **fields))
    assert dict(row.split(": ", 1) for row in (*sent.text.splitlines(), *sent.evidence)).get(label) == line


def test_a_message_has_at_most_eight_lines_with_its_title_and_links():
    trace = ExampleSpan("f00d", "1", "bank", "GET /", 0, 1, "first line\nsecond line", "to/trace")
    cause = replace(BANK, link="to/cause", trace=trace, trigger=ChangeEvent("release", 0, "bank", link="to/commit"))
    sent = announce(report(cause, link="to/report", missing=(Gap("a", "b"),)), *[WEB] * 9)
    assert [line.partition(": ")[0] for line in format_body(sent).splitlines()] == [
        "Impact", "Cause", "Action", "Error", "Change", "Example trace", "Details"
    ]  # fmt: skip


def test_a_first_message_begins_with_the_three_parts_and_the_link_of_the_trigger_and_lists_nearby_changes_apart():
    release = ChangeEvent("release", at(-600), "bank", value="2", author="Ann", commit="c0ffee1234", link="to/commit")
    flags = tuple(ChangeEvent("flag", at(-540), "mail", name, "on", link="to/flag") for name in "abcd")
    cause = replace(BANK, trigger=release, action="Roll back version 2 of bank.")
    symptom = Symptom("errors", "errors of web", 0, 0.5, "ratio")
    sent = announce(report(cause, symptoms=(symptom,), nearby_changes=flags))
    lines = format_body(sent).splitlines()
    assert sent.title.startswith("Likely cause: Errors in bank, after the release of version 2 of bank (")
    assert lines == [
        "Impact: Errors of web rose from 0 % to 50 %.",
        "Cause: Errors in bank (likely). Version 2 of bank was released at 07:50:00 UTC by Ann (commit c0ffee1).",
        "Action: Roll back version 2 of bank.",
        "Commit: to/commit",
        "Monitor: monitors/1",
    ]
    nearby = "; ".join(f"The flag {name} of mail was set to on at 07:51:00 UTC" for name in "abc")
    assert [line for line in sent.evidence if "flag" in line] == [f"Nearby, but no trigger: {nearby}; and 1 more"]


def test_links_are_apart_from_the_text_and_empty_ones_are_left_out():
    cause = replace(BANK, link="to/cause", trace=ExampleSpan("f00d", "1", "bank", "GET /", 0, 1, link="to/trace"))
    sent = announce(report(cause, link="to/report"))
    assert [(link.label, link.link) for link in sent.links] == [
        ("Example trace", "to/trace"), ("Details", "to/report"), ("Cause", "to/cause"), ("Monitor", "monitors/1")
    ]  # fmt: skip
    assert ("Trace: f00d" in sent.evidence, "to/" in sent.text) == (True, False)
    assert announce(BANK).links == end(ENDED).links == (Link("Monitor", "monitors/1"),)


@table("count, more", {"eight": (8, []), "ten": (10, ["More alerts: 2, with the monitor IDs 7"])})
def test_the_first_eight_alerts_are_named_in_the_evidence(count, more):
    alerts = [alert(f"s{number}", number - 60, ended=0, monitor=7) for number in reversed(range(count))]
    lines = [f"Alert: s{number}, since 07:59:0{number} UTC" for number in range(8)] + more
    assert list(announce(None, *alerts).evidence) == list(end(*alerts).evidence) == lines


@table(
    "last, fields, doubt",
    {
        "all are OK": (ENDED, {}, None),
        "a warning": (alert("web", ended=-60, status="Warn"), {}, "web is Warn"),
        "deleted": (alert("web", ended=-60, status=GONE), {}, "web is no longer listed"),
        "on again": (ENDED, {"firing": {ENDED.key}}, "web is alerting again"),
        "the cause goes on": (ENDED, {"related": [alert("cart").alert]}, "cart is still alerting with the same cause"),
    },
)
def test_a_recovery_is_only_reported_without_a_doubt(last, fields, doubt):
    sent = end(alert("web", -900, ended=-800, status="No Data"), last, **fields)
    kind = "closed" if doubt else "recovered"
    second = f"A recovery is not confirmed: {doubt}." if doubt else "07:45:00 UTC Alert: web"
    assert (sent.kind, sent.text.splitlines()[1]) == (kind, second)
    assert sent.title == f"{kind.capitalize()}: Errors in bank (prod, incident abc)"


def test_the_last_message_has_the_whole_duration_and_each_event_once_in_order():
    events = [Event(at(-100), "deployment", "Rollback")] * 2
    sent = end(alert("cart", -300, ended=-240, status=GONE), ENDED, found=None, timeline=events)
    assert sent.title.startswith("Closed: cart, web (")
    assert sent.text.splitlines()[0] == "The alerts lasted for 9 minutes."
    assert [event.text for event in sent.timeline] == [
        "Alert: web", "Alert: cart", "No longer listed: cart", "Rollback", "OK: web"
    ]  # fmt: skip


def test_a_long_timeline_keeps_both_ends_and_the_latest_changes():
    events = [Event(at(number - 500), "deployment", f"Release {number}") for number in range(30)]
    sent = end(ENDED, alert("cart", -200, ended=-100), timeline=events)
    assert sent.text.splitlines()[1:] == [
        "07:50:00 UTC Alert: web", "07:52:07 UTC Release 27", "07:52:08 UTC Release 28", "07:52:09 UTC Release 29",
        "07:59:00 UTC OK: web",
    ]  # fmt: skip
    assert len(sent.timeline) == 34


@table(
    "links, limit, body",
    {
        "no limit": (["abc"], None, "0123456789012345\nabc"),
        "it just fits": (["abc"], 20, "0123456789012345\nabc"),
        "the text is cut first": (["abc"], 19, "01234567890123…\nabc"),
        "links get half of the room": (["abcd", "ef"], 18, "012345678…\nabcd\nef"),
        "and no more": (["abcd", "efg", "h"], 18, "0123456789…\nabcd\nh"),
    },
)
def test_a_body_is_cut_to_its_limit(links, limit, body):
    assert join_body("0123456789012345", links, limit) == body


def test_only_the_text_is_escaped():
    assert format_body(message(links=(Link("Monitor", "to/it"),)), str.upper) == "TEXT\nMonitor: to/it"
