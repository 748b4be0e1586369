"""What surrounds a journey's steps: the options of its browser, and downloads."""

from __future__ import annotations

import base64
import json
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest

from tests.synthetics.probes.servers import serve_http

from .api_runner import make_id, passes
from .kit import read_tests, sightline
from .replay import replay

if TYPE_CHECKING:
    from collections.abc import Iterator

pytestmark = [pytest.mark.slow, pytest.mark.browser, pytest.mark.timeout(600)]

SECRETS = {"HEADER_X_GATE": "gate-Zebra", "HTTP_USERNAME": "ann", "HTTP_PASSWORD": "word-Zebra"}
PAGE = (200, {"Content-Type": "text/html"}, b'<h1>Orders</h1><input><a href="/file">Export</a>')
JOURNEYS = """
import os
from sightline_synthetics.journeys import journey

HEADERS = {"extra_http_headers": {"X-Monitor": "yes", "X-Gate": os.environ["GATE"]}}

@journey("export", context={**HEADERS, "http_credentials": {"username": "ann", "password": "word-Zebra"}})
def export(page):
    page.goto("/private")
    with page.expect_download() as download:
        page.get_by_text("Export").click()
    assert download.value.suggested_filename == "report.csv"

@journey("requests", context=HEADERS)
def requests(page):
    answer = page.request.post("/api", data={"a": {"b": [1, "ä", None]}})
    assert answer.json()["count"] == 1
    page.request.put("/api", data="text", headers={"Content-Type": "application/json", "X-MONITOR": "no"})
    page.request.patch("/api", data="text")
    page.request.post("/api", form={"a": "b ä&"}, params={"q": "c d"})
    page.request.get("/api/moved")
"""


def attach(name: str) -> Any:
    return 200, {"Content-Disposition": f"attachment; filename={name}"}, b"1,2"


@pytest.fixture(scope="module")
def compiled(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    def guard() -> Any:
        headers = site.seen[-1][2]
        wanted = ["Basic " + base64.b64encode(b"ann:word-Zebra").decode(), "yes", "gate-Zebra"]
        is_known = [headers.get(name) for name in ("authorization", "x-monitor", "x-gate")] == wanted
        return PAGE if is_known else (401, {"WWW-Authenticate": 'Basic realm="shop"'}, b"")

    routes = {"/private": guard, "/file": attach("report.csv"), "/api": (200, {}, b'{"count": 1}')}
    routes["/api/moved"] = (302, {"Location": "/api", "Set-Cookie": "a=1; Path=/"}, b"")
    folder = tmp_path_factory.mktemp("settings")
    (folder / "orders.py").write_text(JOURNEYS)
    with serve_http(routes) as site:
        tests, reports = compile_all(folder, site.url)
        yield SimpleNamespace(tests=tests, reports=reports, site=site, routes=routes)


def compile_all(folder: Any, target: str) -> tuple[dict[str, Any], dict[str, Any]]:
    words = [f"--global-variable={name}={make_id(name)}" for name in SECRETS] + ["--location=pl:here", "--json"]
    done = sightline(
        folder, "journeys", "compile", "--dir=.", "--out=out", "--target", target, *words, GATE="gate-Zebra"
    )
    assert done.returncode == 0, done.stdout + done.stderr
    tests = read_tests(folder / "out")
    assert "Zebra" not in json.dumps(tests) + done.stdout
    return tests, {report["name"]: report for report in json.loads(done.stdout)["data"]["tests"]}


def test_a_download_behind_headers_and_a_password(compiled: Any, chromium: Any) -> None:
    test = compiled.tests["export"]
    assert (test["status"], [step["type"] for step in test["steps"]]) == ("live", ["click", "assertFileDownload"])
    replay(test, chromium, **SECRETS)
    compiled.routes["/file"] = attach("error.txt")
    with pytest.raises(AssertionError, match="expect download"):
        replay(test, chromium, impatient_at="expect download", **SECRETS)


def test_a_multistep_test_sends_what_playwright_sent(compiled: Any) -> None:
    assert [step["fidelity"] for step in compiled.reports["requests"]["steps"]] == ["exact"]
    assert passes(compiled.tests["requests"], **SECRETS)
    seen = [
        (
            method,
            path,
            body,
            [headers.get(name) for name in ("accept", "content-type", "cookie", "x-monitor", "x-gate")],
        )
        for method, path, headers, body in compiled.site.seen
        if path.startswith("/api")
    ]
    assert seen[:6] == seen[6:]
    compiled.routes["/api"] = (200, {}, b'{"count": "1"}')
    assert not passes(compiled.tests["requests"], **SECRETS)
