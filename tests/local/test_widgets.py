"""What the backend computes for widgets: notes, lists and percentiles."""

import random
import re
import time
from urllib.error import HTTPError
from urllib.parse import urlencode

import pytest

from sightline_dashboards.widgets import value
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_local.api.query_series import SCALAR_GRID, compute_formula
from sightline_local.web.markdown import render_markdown
from tests.console.backend import running
from tests.support.waiting import wait_until


def test_markdown_has_only_harmless_tags():
    pieces = ["[a](", "![b](", "[", "](", ")", ")", "<", ">", '"', " ", "\n", "# ", "`", "**", "<img src=x>", "&#58;"]
    pieces += ["https://a.test/", "javascript:x", "data:image/png;x", "//a.test", "file:x"]
    allowed = re.compile(
        r'</?(p|br|hr|em|strong|code|pre|blockquote|span|a)( (class|title)="[^"<>]*")?>'
        r'|<a href="https://[^"<>]*" target="_blank" rel="noopener noreferrer">'
    )
    generator = random.Random(1)
    for _ in range(500):
        text = "".join(generator.choices(pieces, k=12))
        assert "<" not in allowed.sub("", render_markdown(text)), text


@pytest.mark.parametrize(
    ("text", "links"),
    [
        ("See (https://a.test/x).", [("https://a.test/x", "https://a.test/x")]),
        ("[![CI](https://a.test/i.png)][1]\n\n[1]: https://b.test", [("https://b.test", "Image: CI")]),
        ("[us](mailto:a@b.test)", [("mailto:a@b.test", "us")]),
        ("[a](/slo?slo_id=1) [b](/monitors#2)", [("/slo?slo_id=1", "a"), ("/monitors#2", "b")]),
        ("[a](/notebook/1) [b](//a.test/logs)", []),
        ("[b](javascript:x) [c](ftp://a.test) `https://a.test`", []),
    ],
)
def test_links(text, links):
    assert re.findall(r'<a href="(.*?)".*?>(.*?)</a>', render_markdown(text)) == links


def test_a_formula_smooths_lines_but_not_single_values():
    assert compute_formula("ewma_3(a)", {"a": {(): {10: 0, 20: 8}}}, [10, 20]) == {(): {10: 0, 20: 4}}
    with pytest.raises(NotEvaluatedError, match="single value"):
        compute_formula("ewma_3(a)", {"a": {(): {0: 8}}}, SCALAR_GRID)


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with running(tmp_path_factory.mktemp("widgets") / "data") as server:
        yield server


@pytest.mark.slow
def test_lists_are_searched_and_sorted_before_their_limit(server):
    def find(**given):
        return server.ask("/api/local/v1/stream?" + urlencode({"source": "logs_stream", **given}, doseq=True))

    server.logs([{"ddsource": "nginx", "hostname": "a", "status": "warn", "ms": ms} for ms in [None, *range(60)]])
    server.ask("/api/v1/events", {"title": "Deploy", "text": "v2", "source_type_name": "jenkins"})
    wait_until(lambda: find(source="event_stream")["total"])
    for order, first in [("asc", 0), ("desc", 59)]:
        found = find(query="source:nginx status:warn", sort="@ms", order=order, column=["host", "@ms"])
        assert (found["total"], len(found["rows"]), found["rows"][0]) == (61, 50, ["a", first])
    assert find(query="@ms:>57")["total"] == 2
    assert find(source="event_stream", query="source:jenkins", column="content")["rows"] == [["Deploy: v2"]]
    with pytest.raises(HTTPError, match="400") as refused:
        find(query="(a")
    refused.value.close()


@pytest.mark.slow
def test_percentiles_cover_the_whole_window(server):
    """The average of the two minutes' percentiles would be 5, and their maximum 9."""
    now = int(time.time())
    server.distribution("latency", [], [(now - 200, [1] * 999), (now - 100, [9])])
    wait_until(lambda: server.ask("/api/v1/query?query=max:latency{*}")["series"])
    (request,) = value("Latency", {"slowest": "p99.9:latency{*}"}, "slowest").definition["requests"]
    attributes = {"from": (now - 300) * 1000, "to": now * 1000, "queries": request["queries"]}
    found = server.ask("/api/v2/query/scalar", {"data": {"type": "scalar_request", "attributes": attributes}})
    assert found["data"]["attributes"]["columns"][0]["values"] == [1]
    body = {"name": "fast", "type": "query alert", "query": "percentile(last_5m):p99.9:latency{*} < 2"}
    monitor = server.ask("/api/v1/monitor", body)
    wait_until(lambda: server.ask(f"/api/v1/monitor/{monitor['id']}")["overall_state"] == "Alert")
