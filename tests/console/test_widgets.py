"""Notes, images, lists, sunbursts, several queries in a `q`, and whatever the helpers of dashboards make."""

import inspect
from contextlib import closing
from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from playwright.sync_api import expect

from sightline_dashboards import widgets as helpers
from sightline_dashboards.layout import Group, place
from sightline_dashboards.service import Service
from sightline_datadog.deployments import Deployment
from tests.console.backend import running_at_now
from tests.console.clock import NOW
from tests.console.desk import Desk
from tests.console.spans import Span
from tests.support.waiting import wait_until

pytestmark = pytest.mark.browser
DRAWN = "canvas, tbody tr, .heat rect, .slo-widget, .toplist li, .value[style], .markdown p"
"""What only a widget with data has."""
LEVELS = ("info", "error", "critical")
TWO_QUERIES = "sum:depth{zone:a,queue:mail}, sum:depth{zone:b}"


def build_list(source):
    query = {"data_source": source, "query_string": "$service", "sort": {"column": "@ms", "order": "asc"}}
    columns = [{"field": field, "width": "auto"} for field in ("content", "@ms")]
    return {"type": "list_stream", "requests": [{"response_format": "event_list", "query": query, "columns": columns}]}


def create_board(backend):
    for zone, queue, depth in [("a", "mail", 10), ("a", "sms", 30), ("b", "mail", 60)]:
        backend.counts("depth", [f"zone:{zone}", f"queue:{queue}"], [(NOW - 120, depth)])
    line = {"timestamp": NOW - 1, "message": "<i>"}
    backend.logs([{**line, "service": service, "ms": ms} for service, ms in [("web", 10), ("web", 9), ("db", 1)]])
    wait_until(lambda: backend.ask("/api/local/v1/logs?service=web")["logs"])
    wait_until(lambda: backend.ask("/api/v1/query?query=sum:depth{zone:b}")["series"])
    metadata = [{"expression": "sum:depth{zone:b}", "alias_name": "Second"}]
    definitions = [
        {"type": "note", "content": f"**$service.value** <b>plain</b> ![logo]({backend.api}/a.png)"},
        {"type": "image", "url": f"{backend.api}/b.png"},
        {"type": "image", "url": "javascript:void(0)"},
        {"type": "timeseries", "requests": [{"q": TWO_QUERIES, "metadata": metadata}]},
        {"type": "toplist", "requests": [{"q": TWO_QUERIES}]},
        {"type": "sunburst", "requests": [{"q": "sum:depth{*} by {zone,queue}"}]},
        {"type": "query_table", "requests": [{"q": "sum:absent{*}, sum:depth{*}"}]},
        build_list("logs_stream"),
        build_list("rum_stream"),
    ]
    variables = [{"name": "service", "prefix": "service", "defaults": ["web"]}]
    widgets = [{"definition": definition} for definition in definitions]
    return backend.ask(
        "/api/v1/dashboard",
        {"title": "Widgets", "layout_type": "ordered", "template_variables": variables, "widgets": widgets},
    )["id"]


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    with running_at_now(tmp_path_factory.mktemp("widgets") / "data") as started:
        yield started


@pytest.fixture
def desk(chromium, backend):
    with closing(Desk(chromium, SimpleNamespace(backend=backend))) as made:
        yield made


def test_widgets_show_their_data(desk, backend):
    desk.visit(f"dashboards/{create_board(backend)}", (1280, 1600))
    find = desk.page.locator
    expect(find(".markdown strong")).to_have_text("web")
    expect(find(".markdown")).to_contain_text("<b>plain</b>")
    expect(find(".note a, .image a")).to_have_text(["Image: logo", "Image: b.png"])
    expect(find(".widget img")).to_have_count(0)
    for label in ("sum:depth{zone:a,queue:mail}", "Second"):
        expect(find("figcaption")).to_contain_text(label)
    expect(find(".toplist b")).to_have_text(["60", "10"])
    expect(find(".query_table td").last).to_have_text("100")
    expect(find(".rings li")).to_have_text(
        ["Total 100", "b 60 60 %", "b, mail 60 60 %", "a 40 40 %", "a, sms 30 30 %", "a, mail 10 10 %"]
    )
    expect(find(".list_stream td")).to_have_text(["<i>", "9", "<i>", "10"])
    expect(find(".list_stream").last).to_contain_text("Unsupported source: rum_stream")
    assert [line for line in desk.trouble if "400" not in line] == []


def send_telemetry(backend):
    """Send requests of 10 and 100 ms with a query each, a new version, a deployment, a log and metrics."""
    spans = []
    for number, ms in enumerate([10, 10, 10, 100], 1):
        start = (NOW - 200 + 30 * number) * 10**9
        tags = {"http.request.method": "GET"}
        spans.append(Span(number, 1, 0, "cms", "", "GET /", start, ms * 10**6, "server", tags=tags))
        spans.append(Span(number, 2, 1, "mysql", "", "SELECT", start, 10**6, "client"))
    older = Span(9, 1, 0, "cms", "boot", "boot", (NOW - 200) * 10**9, 1, "consumer", vendor=True, tags={"version": "1"})
    backend.spans([older, *spans])
    for service in ("cms", "other"):
        deployment = Deployment(service, *[datetime.fromtimestamp(NOW - 60, UTC)] * 2, env="demo", version="3")
        backend.ask("/api/v2/dora/deployment", deployment.body())
    tags = ["service:cms", "env:demo"]
    line = {"timestamp": NOW - 1, "ddtags": "env:demo", "service": "cms"}
    backend.logs([{**line, "status": level, "message": level} for level in LEVELS])
    backend.counts("pages", tags, [(NOW - 60, 3)])
    backend.distribution("size", tags, [(NOW - 60, [1, 2])])
    wait_until(lambda: backend.ask("/api/v1/query?query=max:size{*}")["series"])
    wait_until(lambda: backend.ask("/api/v1/service_dependencies?env=demo").get("cms") == {"calls": ["mysql"]})


def call_helpers(slo_id):
    """Return a widget of each helper, by its name."""
    cms, entry = Service("cms", "demo"), "http.server.request"
    pages = {"pages": "sum:pages{*}.as_count()"}
    slo = helpers.slo("SLO", "key")
    return {
        "timeseries": helpers.timeseries("Chart", pages),
        "value": helpers.value("Value", pages, "pages"),
        "toplist": helpers.toplist("Top", pages, "pages"),
        "table": helpers.table("Table", pages, [("pages", "Pages", "")]),
        "heatmap": helpers.heatmap("Sizes", "histogram:size{*}"),
        "log_stream": helpers.log_stream("Logs", "service:cms"),
        "mark_events": helpers.mark_events(helpers.timeseries("Marked", pages), cms.deployments()),
        "slo": replace(slo, definition={**slo.definition, "slo_id": slo_id}),
        "note": helpers.note("Text"),
        **{name: getattr(cms, name)(entry) for name in ("requests", "latency", "latency_heatmap", "endpoints")},
        **{name: getattr(cms.other("mysql"), name)("client.request") for name in ("calls", "call_latency")},
        "error_logs": cms.error_logs(),
        "count": cms.count("pages"),
        "gauge": cms.gauge("pages"),
        "distribution": cms.distribution("size"),
        "usage": cms.usage("Usage", "size"),
    }


def test_the_console_draws_what_every_helper_makes(desk, backend):
    send_telemetry(backend)
    query = dict.fromkeys(("numerator", "denominator"), "sum:pages{*}.as_count()")
    slo = {"name": "Pages", "type": "metric", "query": query, "thresholds": [{"timeframe": "30d", "target": 99}]}
    made = call_helpers(backend.ask("/api/v1/slo", slo)["data"][0]["id"])
    functions = [*inspect.getmembers(helpers, inspect.isfunction), *inspect.getmembers(Service, inspect.isfunction)]
    assert made.keys() == {name for name, each in functions if each.__annotations__.get("return") is helpers.Widget}
    widgets = place([Group("All", "blue", tuple(made.values()))])
    board = backend.ask("/api/v1/dashboard", {"title": "Helpers", "layout_type": "ordered", "widgets": widgets})
    desk.visit(f"dashboards/{board['id']}", (1280, 4000))
    shown = {name: desk.page.locator(".widget").nth(position) for position, name in enumerate(made)}
    for name, widget in shown.items():
        expect(widget.locator(DRAWN).first, name).to_be_visible()
    expect(shown["mark_events"].locator(".marker")).to_contain_text(["Version 1.4.2 of cms", "Deployment of cms 3"])
    expect(shown["mark_events"].locator(".marker")).to_have_count(2)
    expect(shown["endpoints"].locator("td").first).to_have_text("4")
    expect(shown["error_logs"].locator(".level")).to_have_count(2)
    cells = [(cell.get_attribute("y"), cell.text_content()) for cell in shown["latency_heatmap"].locator("rect").all()]
    assert [(row, "1 value " in text) for row, text in cells] == [("15", True)] * 3 + [("0", True)]
    assert desk.trouble == []
