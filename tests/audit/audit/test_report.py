"""The formats of the report, and its list of services."""

import html
import json
from dataclasses import replace

import pytest
from markdown_it import MarkdownIt

from sightline_audit.audit import text
from sightline_audit.audit.model import Changes, EarlierEntry, Entry, Report, Service
from sightline_audit.audit.page import format_page
from sightline_audit.audit.services import find_unwatched
from sightline_audit.health.findings import Cause, Chart, Finding, Health
from sightline_audit.health.replay import Agreement, Replay
from sightline_core.outputs.log import has_commands
from sightline_datadog.documents import Document, Kind

ODD = '<img src=x> "`` | [odd](//a.test) @odd \x1b[31m\n::error::odd\n# odd'


def entry(health, team=ODD, *, pages=False):
    finding = Finding(health, "data", ODD, ODD, Chart(ODD, 0, 86400, (1, -2, 0, None)), cause=Cause(f"read {ODD}"))
    replay = Replay(Agreement.NOT_REPLAYED, ODD)
    return Entry("monitor", ODD, ODD, ODD, team, "https://app.test/monitors/1", pages, (finding,), replay)


EARLIER = [EarlierEntry("monitor", ODD, ODD, (ODD,), dead_page=True)]
ENTRIES = [*map(entry, Health), replace(entry(Health.NO_FAULT, ""), creator=ODD)]
CHANGES = Changes(0, EARLIER, EARLIER, EARLIER)
REPORT = Report(ODD, 0, ENTRIES, [Service(ODD, ODD, 1)], [ODD], is_complete=False, changes=CHANGES)


def test_the_worst_come_first_and_pages_before_others():
    entries = [entry(Health.NOISY, "a"), entry(Health.NO_FAULT, "b"), entry(Health.CANNOT_FIRE, "b")]
    entries.append(entry(Health.CANNOT_FIRE, "b", pages=True))
    teams = Report("", 0, entries, [], [], is_complete=True).by_owner()
    assert list(teams.items()) == [(("b", ""), entries[:0:-1]), (("a", ""), entries[:1])]


def test_the_team_with_most_dead_monitors_comes_first():
    entries = [entry(Health.CANNOT_FIRE, "a", pages=True), *[entry(Health.CANNOT_FIRE, "b")] * 2]
    assert list(Report("", 0, entries, [], [], is_complete=True).by_owner()) == [("b", ""), ("a", "")]


def test_a_report_to_pass_around_explains_each_verdict():
    for document in (format_page(REPORT), text.format_markdown(REPORT)):
        assert all(text.LEGEND[health] in html.unescape(document) for health in Health)


def test_names_stay_text_in_the_terminal_and_in_json():
    lines = list(text.format_lines(REPORT, lambda words, _: words, show_all=True))
    assert all(line.isprintable() for line in lines)
    assert not has_commands("\n".join([*lines, text.format_json(REPORT)]))
    assert json.loads(text.format_json(REPORT))["data"]["entries"][0]["name"] == ODD


def test_names_are_only_code_in_markdown():
    blocks = MarkdownIt().enable("table").parse(text.format_markdown(REPORT))
    tokens = [token for block in blocks for token in block.children or [block]]
    assert {token.type for token in tokens if "odd" in token.content or "img" in token.content} == {"code_inline"}


@pytest.mark.slow
@pytest.mark.browser
@pytest.mark.parametrize(("scheme", "width"), [("light", 360), ("dark", 1200)])
def test_the_page_is_accessible_and_names_stay_text(chromium, scheme, width):
    axe = pytest.importorskip("axe_playwright_python.sync_playwright").Axe()
    with chromium.new_page(color_scheme=scheme, viewport={"width": width, "height": 900}) as view:
        view.set_content(format_page(REPORT))
        view.evaluate("document.querySelectorAll('details').forEach(details => details.open = true)")
        assert (view.locator("img").count(), view.locator("svg").count()) == (0, 3)
        assert view.locator(".cause details summary").first.text_content().startswith("<img src=x>")
        assert view.evaluate("document.documentElement.scrollWidth") <= width
        assert [violation["id"] for violation in axe.run(view).response["violations"]] == []


@pytest.mark.slow
@pytest.mark.browser
def test_the_three_worst_causes_show_without_scrolling(chromium):
    def fault(number):
        cause = Cause(f"filter by `service:checkout-{number % 9}`, which became `service:checkout-api`", 86400)
        return replace(
            entry(Health.NOISY, "shop", pages=True), findings=(Finding(Health.CANNOT_FIRE, "data", "", cause=cause),)
        )

    report = Report("here", 0, list(map(fault, range(400))), [], [], is_complete=False, changes=CHANGES)
    with chromium.new_page(viewport={"width": 1280, "height": 800}) as view:
        view.set_content(format_page(report))
        third = view.locator(".cause").nth(2).bounding_box()
        assert third["y"] + third["height"] < 800
        assert view.evaluate("document.documentElement.scrollHeight") < 2400


@pytest.mark.parametrize(
    ("query", "tags", "is_watched"),
    [
        ("avg:a{service:web,host:a}", [], True),
        ("avg:a{service IN (mail, w*)}", [], True),
        ("avg:a{service:web,env:staging}", [], False),
        ("avg:a{*}", [], False),
        ("avg:a{*}", ["service:web"], True),
        ("avg:a{*}", ["service:web", "env:staging"], False),
        ("avg:a{service:mail}", ["service:web"], False),
        ("sum:trace.flask.request.errors{env:prod} by {service}", [], True),
        ("sum:trace.flask.request.errors{!service:web} by {service}", [], False),
        ("sum:trace.rack.request.errors{*} by {service}", [], False),
    ],
)
def test_a_service_is_watched_by_a_filter_a_tag_or_a_group(query, tags, is_watched):
    monitor = Document(Kind.MONITOR, "a", {"type": "query alert", "query": f"avg(last_5m):{query} > 1", "tags": tags})
    assert bool(find_unwatched({Service("web", "prod", 1): {"flask.request"}}, [monitor])) is not is_watched
