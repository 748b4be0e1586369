"""Each request to the target has the trace context of its step, and no other request has any."""

import time

import pytest

from sightline_synthetics.journeys.trace_headers import Origins
from sightline_synthetics.results import Cause
from sightline_telemetry import traffic_tokens
from tests.synthetics.journeys.conftest import TRAFFIC_KEY
from tests.synthetics.journeys.faulty_site import answering


@pytest.mark.browser
def test_pages_popups_and_own_requests_are_traced(run, site):
    site.faults["/"] = answering(200, "<a target=_blank href=/search>Invoice</a><img src=/pixel>")
    result = run("""
        with visit.step("open"):
            page.goto("/")
        with visit.step("new tab"):
            with page.expect_popup() as popup:
                page.get_by_role("link").click()
            expect(popup.value.get_by_test_id("count")).to_be_visible()
            page.request.get("/api/items")
    """)
    assert result.cause is Cause.PASSED
    assert result.requests == len(site.seen)
    for path, step in (("/", 0), ("/pixel", 0), ("/search", 1), ("/api/items", 1)):
        (headers,) = site.find_headers(path)
        assert headers["traceparent"].split("-")[1:3] == [result.trace_id, result.steps[step].span_id]
        assert traffic_tokens.verify(headers[traffic_tokens.HEADER], TRAFFIC_KEY, time.time()) == "synthetic"


@pytest.mark.browser
def test_third_parties_get_no_header_even_by_a_redirect(run, site):
    site.faults["/away"] = answering(302, location=f"{site.other}/news")
    code = """
        log_in(visit)
        expect(page.locator("#news")).to_have_text("no news")
        page.request.get("/away")
        page.goto("/away")
    """
    assert run(code).cause is Cause.PASSED
    assert len(site.find_headers("/news")) == 4  # the preflight, the call, and two redirects
    sent = {name for headers in site.find_headers("/news") for name in headers}
    assert not [name for name in sent if name.startswith(("trace", "x-datadog", "x-sightline"))]


@pytest.mark.browser
def test_a_declared_origin_is_traced_without_allowing_the_headers(run, site):
    result = run('log_in(visit)\nexpect(page.locator("#news")).to_have_text("no news")', f'origins=["{site.other}"]')
    assert result.cause is Cause.PASSED
    assert result.trace_id in site.find_headers("/news")[-1]["traceparent"]


@pytest.mark.parametrize(
    ("url", "own"),
    [
        ("http://Shop.test:80/a", True),
        ("https://shop.test/", True),
        ("https://xn--bcher-kva.test/", True),
        ("http://bücher.test/", False),
        ("http://shop.test:8080/", False),
        ("http://shop.test.evil.test/", False),
        ("http://shop.test@evil.test/", False),
        ("about:blank", False),
    ],
)
def test_origins_are_compared_as_browsers_write_them(url, own):
    assert Origins.of(["http://shop.test", "https://bücher.test:443/path"]).contains(url) is own
