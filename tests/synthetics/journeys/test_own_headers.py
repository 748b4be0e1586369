"""A journey's own headers and credentials go to its site, and to nobody else."""

import zipfile
from pathlib import Path

import pytest

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.results import Cause
from tests.support.tables import table
from tests.synthetics.journeys.conftest import write_files
from tests.synthetics.journeys.faulty_site import CORS, answering

pytestmark = pytest.mark.browser

GATE = '{"X-Gate": "open"}'
OPTION = f'context={{"extra_http_headers": {GATE}}}'


def find_gates(site, *paths):
    return [headers.get("x-gate") for path in paths for headers in site.find_headers(path)]


@table(
    ("first", "options"),
    {
        "the option": ("", OPTION),
        "set for the context": (f"visit.context.set_extra_http_headers({GATE})", ""),
        "set for the page": (f"page.set_extra_http_headers(headers={GATE})", ""),
    },
)
def test_a_third_party_gets_no_header_and_no_preflight(run, site, first, options):
    script = f"fetch('{site.other}/news').then(r => r.text()).then(text => news.textContent = text)"
    page = f"<p id=news></p><img src={site.other}/logo><img src=/own><iframe src=/away></iframe>"
    site.faults["/"] = answering(200, f"{page}<script>{script}</script>")
    site.faults["/away"] = answering(302, location=f"{site.other}/sso")
    site.faults["/sso"] = answering(302, location=f"{site.url}/search")
    result = run(f'{first}\npage.goto("/")\nexpect(page.locator("#news")).to_have_text("no news")', options)
    assert result.cause is Cause.PASSED, result.error
    assert find_gates(site, "/", "/own", "/away", "/search") == ["open"] * 4
    assert find_gates(site, "/news", "/logo", "/sso") == [None] * 3
    assert not any("via" in headers for _, headers in site.seen)


def test_each_page_and_context_has_its_own(run, site):
    site.faults["*"] = answering(200, "<a target=_blank href=/popup>Open</a>")
    code = """
        page.set_extra_http_headers({"x-gate": "page"})
        page.goto("/page")
        with page.expect_popup():
            page.click("a")
        visit.context.new_page().goto("/tab")
        visit.context.browser.new_page().goto("/stranger")
        visit.context.set_extra_http_headers({})
        page.set_extra_http_headers({})
        page.goto("/cleared")
    """
    assert run(code, OPTION).cause is Cause.PASSED
    assert find_gates(site, "/page", "/popup", "/tab", "/stranger", "/cleared") == ["page", "open", "open", None, None]


def test_a_declared_origin_gets_them(run, site):
    code = 'log_in(visit)\nexpect(page.locator("#news")).to_have_text("no news")'
    assert run(code, f'{OPTION}, origins=["{site.other}"]').cause is Cause.PASSED
    assert find_gates(site, "/news") == [None, "open"]  # a preflight has no headers


def test_requests_outside_the_browser_and_their_redirects(run, site):
    site.faults["/away"] = answering(302, location=f"{site.other}/news")
    site.faults["/direct"] = answering(200, **CORS)
    code = f"""
        page.request.get("/away")
        page.request.get("/away", headers={{"X-Gate": "call"}})
        page.request.get("{site.other}/direct")
        page.route("**/away", lambda route: route.fulfill(response=route.fetch()))
        page.set_extra_http_headers({{"X-Gate": "page"}})
        page.request.fetch(page.goto("/away").request)
    """
    result = run(code, OPTION)
    assert result.cause is Cause.PASSED, result.error
    assert find_gates(site, "/away") == ["open", "call", "page", "page"]
    assert find_gates(site, "/news", "/direct") == [None] * 5


@table(
    ("first", "options"),
    {
        "the option": ("", 'context={"http_credentials": {"username": "ann", "password": "word"}}'),
        "set later": ('visit.context.set_http_credentials({"username": "ann", "password": "word"})', ""),
    },
)
def test_a_third_party_that_asks_gets_no_password(run, site, first, options):
    def ask(handler):
        handler.answer(200 if "authorization" in handler.headers else 401, www_authenticate='Basic realm="it"')

    site.faults["*"] = ask
    code = f"""
        {first}
        visit.allow_status(401)
        assert page.goto("/").status == 200
        assert page.request.get("{site.other}/api").status == 401
        assert page.goto("{site.other}/page").status == 401
    """
    result = run(code, options)
    assert result.cause is Cause.PASSED, result.error


def test_a_header_that_the_browser_refuses_is_the_journeys_fault(run):
    result = run('page.goto("/")', r'context={"extra_http_headers": {"X-Gate": "open\n"}}')
    assert (result.cause, "invalid header 'X-Gate'" in result.error) == (Cause.SCRIPT_ERROR, True)


def test_a_token_is_not_in_the_evidence_whatever_its_name(run, site, runner):
    site.faults["/"] = answering(503)
    result = run('page.goto("/")', 'context={"extra_http_headers": {"X-Gate": "made-up-" + "0123456789"}}')
    (trace,) = Path(runner.settings.evidence).glob(f"it/*{result.run_id}/try-1/trace.zip")
    with zipfile.ZipFile(trace) as archive:
        text = b"".join(map(archive.read, archive.namelist())).lower()
    assert (b"x-gate" in text, b"made-up-0123456789" in text) == (True, False)


def test_a_suite_and_a_client_for_another_server(runner, site, tmp_path):
    site.faults["/"] = answering(200, f"<img src={site.other}/logo>")
    suite = f"""
        import pytest

        @pytest.mark.browser_context_args(extra_http_headers={GATE})
        def test_it(page, playwright):
            page.goto("/")
            playwright.request.new_context(extra_http_headers={GATE}).get("{site.other}/news")
            playwright.request.new_context(base_url="{site.other}", extra_http_headers={GATE}).get("/api/items")
    """
    journey = load_catalog(write_files(tmp_path, {"test_gate.py": suite})).checks["it"]
    assert runner.journeys.run(journey, site.url).cause is Cause.PASSED
    assert find_gates(site, "/", "/logo", "/news", "/api/items") == ["open", None, None, "open"]
