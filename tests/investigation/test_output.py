"""Both outputs have the whole answer, and keep telemetry as text."""

import io
from dataclasses import replace

import pytest
from markdown_it import MarkdownIt

from sightline_core.console import Console
from sightline_investigation import model
from sightline_investigation.output.markdown import format_markdown
from sightline_investigation.output.phrases import format_value
from sightline_investigation.output.text import format_text

AT = 1_780_000_000_000
MARKUP = "@all `x` [a](http://b) <img> \x1b[1;31m\x1b]0;t\x07\n::error::x ##[error] \u202e"


def build_report(text, link="http://127.0.0.1:1/#/x"):
    trigger = model.ChangeEvent("release", AT, text, "", text, text, author=text, commit=text, link=link)
    nearby = model.ChangeEvent("flag", AT - 60_000, text, text, text, text, author=text, link=link)
    cause = model.Cause(
        text,
        f"Errors in {text}",
        5,
        (model.Change(text, "self_time", text, 10, 1300, "ms", 5),),
        ("shop", text),
        (model.TagValue(text, text, 1, 0.025, text),),
        model.ExampleSpan(text, "1", text, text, AT, 20, text, link),
        model.ExampleLog(AT, text, text, text),
        link=link,
        share=0.86,
        measure="errors",
        confidence="likely",
        action=f"Drain {text}.",
        statement=text,
        client=text,
        trigger=trigger,
    )
    impact = model.Impact(text, model.Requests(100, 0, 2, 20), model.Requests(80, 20, 1.5, 400))
    events = (model.Event(AT + 30_000, "alert", text), model.Event(AT, "deployment", "1.1", text))
    windows = model.Window(AT, AT + 60_000), model.Window(AT - 600_000, AT)
    report = model.Report("cause", text, *windows, AT, (impact,), (cause,), (text,), (model.Gap(text, text),), events)
    symptom = model.Symptom("errors", text, 0, 0.25, "ratio", 0.14)
    return replace(
        report,
        symptoms=(symptom,),
        other_changes=(model.Change(text, "calls", text, 1, 2, "per_request", 5),),
        nearby_changes=(nearby,),
        losses=(model.Loss(text, 126, 6, 120), model.Loss(text, 1, 31, -30)),
    )


def as_text(report):
    return format_text(report, "files", Console(io.StringIO(), io.StringIO()))


def test_the_text():
    assert as_text(build_report("db")).splitlines() == [
        "Likely cause: Errors in db, after the release of version db of db",
        "Impact    Db rose from 0 % to 25 %. db: 126 → 6 a minute, about 120 fewer than",
        "          usual.",
        "Cause     Errors in db (likely). Version db of db was released at 20:26:40 UTC",
        "          by db (commit db).",
        "Action    Drain db.",
        "",
        "Source    files, env db",
        "Window    2026-05-28 20:26:40 to 20:27:40 UTC, baseline 20:16:40 to 20:26:40",
        "Onset     20:26:40 UTC",
        "Alert     db",
        "Symptom   db: 0 % → 25 %, 14 % unexplained",
        "Requests  db: failed 0 % → 25 %, mean 20 ms → 400 ms, 2/s → 1.5/s",
        "KPI       db: 1 → 31 a minute, about 30 more than usual",
        "",
        "1. Errors in db",
        "  share   likely; explains 86 % of the additional failures",
        "  measure db: 10 ms → 1.3 s",
        "  query   db",
        "  client  db",
        "  tag     db=db of db: 100 % of bad requests, 2.5 % of others",
        "  path    shop → db",
        "  error   db",
        "  trace   http://127.0.0.1:1/#/x",
        "  log     db: db db",
        "  commit  http://127.0.0.1:1/#/x",
        "  link    http://127.0.0.1:1/#/x",
        "",
        "Affected  db",
        "Nearby    The flag db of db was changed from db to db at 20:25:40 UTC by db",
        "Other     db: db: 1 per request → 2 per request",
        "Missing   db: db",
    ]


def test_a_long_measure_keeps_its_end_and_its_figures_together():
    text = as_text(build_report('requests of /api/v1/stock/warehouses/{id} that log "no shelf"'))
    assert '"no shelf":\n          10 ms → 1.3 s\n' in text


def test_three_causes_with_many_measures_take_at_most_65_lines():
    report = build_report("db")
    cause = replace(report.causes[0], changes=report.causes[0].changes * 9, tags=report.causes[0].tags * 9)
    report = replace(report, causes=(cause,) * 3, impact=report.impact * 50, nearby_changes=report.nearby_changes * 20)
    assert len(as_text(report).splitlines()) <= 65


@pytest.mark.parametrize(
    ("share", "words"),
    [
        (0.4, "ossible; explains about 40 % of the additional time"),
        (None, "ossible; ranked by the strength of its changes, without a share"),
    ],
)
def test_a_guess_is_not_called_likely_and_an_estimate_not_exact(share, words):
    report = build_report("db")
    cause = replace(report.causes[0], confidence="possible", share=share, measure="latency")
    symptom = replace(report.symptoms[0], measure="latency", estimated=True)
    report = replace(report, causes=(cause,), symptoms=(symptom,))
    for output in (as_text(report), format_markdown(report, "files")):
        assert output.removeprefix("## ").startswith("Possible cause: ")
        assert words in output
        assert "about 14 % unexplained" in output


@pytest.mark.parametrize("value", ["eu-west-1c", "orders-" * 13 + "c", "Acme and Sons " * 6 + "c"])
def test_the_value_of_a_tag_and_the_name_of_a_cause_are_whole(value):
    report = build_report("db")
    tag = model.TagValue("cloud.availability_zone", value, 1, 0.025, "booking")
    report = replace(report, causes=(replace(report.causes[0], title=f"Errors in {value}", tags=(tag,)),))
    for output in (as_text(report), format_markdown(report, "files")):
        assert f"cloud.availability_zone={value}" in output
        assert value in output.splitlines()[0]


def test_markdown_has_the_action_and_the_trigger_and_lists_what_explains_nothing_apart():
    text = format_markdown(build_report("db"), "files")
    assert "- Action: `Drain db.`\n- Statement: `db`\n- Client: `db`\n" in text
    assert "- `db=db` of `db`: 100 %" in text
    assert "- Trigger: `Version db of db was released at 20:26:40 UTC by db (commit db)` ([commit](" in text
    assert "### Nearby changes\n\n- `The flag db of db was changed from db to db at 20:25:40 UTC by db`" in text
    assert "### KPIs\n\n- `db: 126 → 6 a minute, about 120 fewer than usual`\n" in text
    assert "### Other measures\n\n- `db`: `db`: 1 per request → 2 per request\n" in text


def test_telemetry_does_not_control_the_terminal():
    for line in as_text(build_report(MARKUP, MARKUP)).split("\n"):
        assert line.isprintable()
        assert not line.startswith("::")
        assert "##[" not in line


def test_telemetry_adds_no_markup_and_mentions_nobody():
    def parse(report):
        blocks = MarkdownIt().parse(format_markdown(report, report.env))
        tokens = [token for block in blocks for token in block.children or [block]]
        return [(token.type, token.content) for token in tokens if token.type != "code_inline"]

    assert parse(build_report(MARKUP, f"http://127.0.0.1:1/#/) {MARKUP}")) == parse(build_report("db"))


def test_the_timeline_is_in_order():
    expected = "- **20:26:40** deployment in `db`: `1.1`\n- **20:27:10** alert: `db`\n"
    assert expected in format_markdown(build_report("db"), "files")


@pytest.mark.parametrize(("verdict", "words"), [("unchanged", "Nothing to explain"), ("unknown", "No answer")])
def test_no_change_and_no_data_read_differently(verdict, words):
    report = replace(build_report("db"), verdict=verdict, causes=())
    assert as_text(report).startswith(words)
    assert format_markdown(report, "files").startswith(f"## {words}")


@pytest.mark.parametrize(
    ("value", "unit", "text"),
    [(0.00004, "ratio", "0.004 %"), (999.7, "ms", "1,000 ms"), (3 * 2**29, "bytes", "1.5 GiB")],
)
def test_figures(value, unit, text):
    assert format_value(value, unit) == text
