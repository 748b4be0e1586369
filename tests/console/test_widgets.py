"""Notes, images, lists, sunbursts and several queries in a `q`."""

import time
from types import SimpleNamespace

import pytest
from playwright.sync_api import expect

from tests.console.backend import running, until
from tests.console.desk import Desk

pytestmark = pytest.mark.browser
TWO_QUERIES = "sum:depth{zone:a,queue:mail}, sum:depth{zone:b}"


def build_list(source):
    query = {"data_source": source, "query_string": "$service", "sort": {"column": "@ms", "order": "asc"}}
    columns = [{"field": field, "width": "auto"} for field in ("content", "@ms")]
    return {"type": "list_stream", "requests": [{"response_format": "event_list", "query": query, "columns": columns}]}


def create_board(backend):
    for zone, queue, depth in [("a", "mail", 10), ("a", "sms", 30), ("b", "mail", 60)]:
        backend.counts("depth", [f"zone:{zone}", f"queue:{queue}"], [(int(time.time()) - 120, depth)])
    backend.logs(
        [{"service": service, "message": "<i>", "ms": ms} for service, ms in [("web", 10), ("web", 9), ("db", 1)]]
    )
    until(
        lambda: (
            backend.ask("/api/local/v1/logs")["logs"] and backend.ask("/api/v1/query?query=sum:depth{zone:b}")["series"]
        )
    )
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


def test_widgets_show_their_data(chromium, tmp_path, request):
    with running(tmp_path / "data") as backend:
        desk = Desk(chromium, SimpleNamespace(backend=backend))
        request.addfinalizer(desk.close)
        desk.visit(f"dashboards/{create_board(backend)}", (1280, 1600))
        find = desk.page.locator
        expect(find(".markdown strong")).to_have_text("web")
        expect(find(".markdown")).to_contain_text("<b>plain</b>")
        expect(find(".widget a")).to_have_text(["Image: logo", "Image: b.png"])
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
