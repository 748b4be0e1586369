"""Journeys in a real browser: verdicts, time limits, logins, devices and certificates."""

import re
import stat

import pytest

from sightline_synthetics.results import Cause, Reason, Verdict
from tests.support.servers.tls import Authority
from tests.support.socket_server import create_tls
from tests.synthetics.journeys.faulty_site import answering, delayed, faulty_site, find_closed_port, once

pytestmark = pytest.mark.browser
slow = pytest.mark.slow


def test_a_passed_run_has_steps_and_no_evidence(run):
    result = run("""
        with visit.step("open"):
            page.goto(visit.url("/search"))
        with visit.step("read"):
            assert page.get_by_test_id("count").inner_text() == "3 results"
    """)
    assert (result.verdict, result.cause, result.error, result.tries) == (Verdict.PASSED, Cause.PASSED, None, 1)
    assert [(step.name, step.error) for step in result.steps] == [("open", None), ("read", None)]
    assert result.steps[1].start_ms >= result.steps[0].duration_ms > 0
    assert (result.evidence, result.screenshot) == ({}, None)


@pytest.mark.costly
@slow
def test_a_missing_element_is_named_after_two_tries(run):
    result = run('page.goto("/")\npage.get_by_role("button", name="Accept cookies").click(timeout=300)')
    assert (result.cause, result.reason, result.tries) == (Cause.FAILED, Reason.CONTENT, 2)
    assert result.element == 'get_by_role("button", name="Accept cookies")'
    assert result.element in result.error
    assert "Call log" not in result.error
    assert re.search(r"it\.py:\d+$", result.place)


def test_an_error_page_fails_the_step_that_got_it_without_a_second_try(run, site):
    """Also if the journey does not notice, and the site would work the next time."""
    site.faults["/search"] = once(answering(503))
    result = run('with visit.step("open"):\n    page.goto("/search")')
    assert (result.cause, result.reason, result.status, result.tries) == (Cause.FAILED, Reason.STATUS, 503, 1)
    assert result.steps[0].error == result.error == f"GET {site.url}/search answered 503"


def test_an_expected_status_can_be_allowed(run):
    assert run('page.goto("/nowhere")').status == 404
    assert run('visit.allow_status(404)\npage.goto("/nowhere")').cause is Cause.PASSED


@pytest.mark.costly
@slow
def test_a_run_that_passes_in_a_fresh_browser_is_flaky(run, site):
    site.faults["/search"] = once(answering(200, "<h1>Not yet</h1>"))
    result = run('page.goto("/search")\nassert page.inner_text("h1") == "Results"')
    assert (result.verdict, result.cause, result.reason) == (Verdict.PASSED, Cause.FLAKY, None)
    assert 'assert page.inner_text("h1") == "Results"' in result.error
    assert {name.partition("/")[0] for name in result.evidence} == {"try-1"}


@pytest.mark.known_harm
@slow
def test_a_slow_site_uses_up_the_budget(run, site):
    """Many slow answers within one step are the site's fault, not a frozen browser."""
    site.faults["/search"] = delayed(0.9)
    result = run('with visit.step("search"):\n    for _ in range(20):\n        page.goto("/search")', "budget_s=2")
    assert (result.cause, result.reason) == (Cause.FAILED, Reason.SLOWNESS), result.error
    assert "budget of 2 s" in result.error
    assert result.url == f"{site.url}/search"


@pytest.mark.long
@slow
def test_expect_waits_for_longer_than_its_own_default(run, site):
    site.faults["/"] = answering(200, "<p></p><script>setTimeout(() => document.body.append('done'), 5600)</script>")
    result = run('page.goto("/")\nexpect(page.get_by_text("done")).to_be_visible()')
    assert result.cause is Cause.PASSED


@pytest.mark.long
@slow
def test_a_step_has_a_budget_of_its_own(run):
    result = run("""
        page.goto("/")
        with visit.step("look", budget_s=0.7):
            expect(page.get_by_test_id("gone")).to_be_visible()
    """)
    assert (result.cause, result.element) == (Cause.FAILED, 'get_by_test_id("gone")')
    assert result.error.endswith("the step `look` took longer than its budget of 0.7 s")


@pytest.mark.long
@slow
def test_polling_for_content_that_never_comes_is_the_sites_fault(run):
    result = run('page.goto("/")\nwhile not page.is_visible("#never"):\n    time.sleep(0.1)', "budget_s=2")
    assert result.cause is Cause.FAILED, result.error


@pytest.mark.long
@slow
def test_code_that_swallows_every_interruption_is_killed(run):
    code = 'page.goto("/")\nwhile True:\n    try:\n        time.sleep(60)\n    except BaseException:\n        pass'
    result = run(code, "budget_s=2")
    assert (result.verdict, result.cause) == (Verdict.BROKEN, Cause.SCRIPT_ERROR)
    assert "does not end" in result.error
    assert run('page.goto("/")').cause is Cause.PASSED


@pytest.mark.parametrize(
    ("code", "options", "error"),
    [
        ("pass", "", "checked nothing"),
        ('page.goto("/")\npage.click("button[name=")', "", "while parsing css selector"),
        ('page.goto("/")\nraise KeyError("typo")', "", "error in the journey's code: KeyError: 'typo'"),
        ('visit.secret("NO_SUCH")', "", "the secret NO_SUCH is not set"),
        ("pass", 'device="Pixle 7"', "Pixel 7"),
        ("pass", 'ca_file="gone.pem"', "cannot read the CA certificate"),
        ("pass", 'context={"lokale": "de"}', "lokale"),
    ],
)
def test_a_mistake_of_the_journey_is_not_blamed_on_the_site(run, code, options, error):
    result = run(code, options)
    assert (result.verdict, result.cause, result.tries) == (Verdict.BROKEN, Cause.SCRIPT_ERROR, 1)
    assert error in result.error


@pytest.mark.long
@slow
def test_a_page_that_crashes_in_a_working_browser_has_failed(run):
    assert run('page.goto("/")\npage.goto("chrome://crash")').verdict is Verdict.FAILED


def test_requests_of_the_journey_itself_count(run, site):
    site.faults["/api/items"] = answering(502, "{}")
    result = run('page.request.get("/api/items").json()["items"]')
    assert (result.cause, result.status) == (Cause.FAILED, 502)
    refused = run('page.request.get("/")', target=f"http://127.0.0.1:{find_closed_port()}")
    assert (refused.cause, refused.reason) == (Cause.FAILED, Reason.REFUSAL)


def test_the_page_goes_on_while_the_journey_sleeps(run, site):
    site.faults["/"] = answering(200, "<script>setTimeout(() => fetch('/api/items'), 100)</script>")
    code = (
        f'page.goto("/")\ntime.sleep(0.8)\nimport urllib.request\nurllib.request.urlopen("{site.url}/search").close()'
    )
    assert run(code).cause is Cause.PASSED
    assert [path for path, _ in site.seen if path != "/favicon.ico"] == ["/", "/api/items", "/search"]


def test_a_device_and_options_of_the_context(run, site):
    code = 'page.goto("/")\nassert page.viewport_size["width"] == 412'
    assert run(code, 'device="Pixel 7", context={"locale": "de-CH"}').cause is Cause.PASSED
    (headers,) = site.find_headers("/")
    assert "Pixel 7" in headers["user-agent"]
    assert headers["accept-language"].startswith("de-CH")


@pytest.mark.long
@slow
def test_a_login_is_kept_until_it_expires(run, runner, site):
    code = 'page.goto("/home")\nassert page.inner_text("h1") == "Home"'
    runs = [run(code, "login=log_in") for _ in range(2)]
    assert [[step.name for step in result.steps] for result in runs] == [["log in"], []]
    assert len(site.find_headers("/login")) == 1
    (kept,) = runner.settings.logins.glob("*.json")
    assert stat.S_IMODE(kept.stat().st_mode) == 0o600

    site.faults["/home"] = once(answering(401))
    assert run(code, "login=log_in").verdict is Verdict.PASSED
    assert len(site.find_headers("/login")) == 2

    site.faults["/home"] = answering(401)
    assert run(code, "login=log_in").cause is Cause.FAILED


@pytest.mark.long
@slow
def test_a_private_ca_is_trusted_but_not_a_wrong_certificate(run, tmp_path):
    authority = Authority(tmp_path)
    code = 'page.goto("/search")\nassert page.request.get("/api/items").ok'
    with faulty_site(create_tls(authority.issue("right", ["127.0.0.1"]))) as site:
        assert run(code, 'ca_file="ca.crt"', site.url).error is None
        assert run(code, "", site.url).reason is Reason.REFUSAL
    with faulty_site(create_tls(authority.issue("wrong", ["other.test"]))) as site:
        result = run(code, 'ca_file="ca.crt"', site.url)
    assert (result.cause, result.reason) == (Cause.FAILED, Reason.REFUSAL)
    assert "mismatch" in result.error


@pytest.mark.long
@slow
def test_a_client_certificate_is_presented(run, tmp_path):
    authority = Authority(tmp_path)
    authority.issue("client", ["journeys"])
    with faulty_site(create_tls(authority.issue("server", ["127.0.0.1"]), authority.ca)) as site:
        options = 'ca_file="ca.crt", client_certificate=("client.crt", "client.key")'
        assert run('page.goto("/search")', options, site.url).error is None
        assert run('page.goto("/search")', 'ca_file="ca.crt"', site.url).cause is Cause.FAILED
