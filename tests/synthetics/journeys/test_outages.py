"""An outage hides neither as flaky, nor as the runner's fault, nor as an error of the script."""

import pytest

from sightline_synthetics.results import Cause
from tests.synthetics.journeys.faulty_site import answering, delayed, once

pytestmark = pytest.mark.browser
ONCE = "retry=False"


def test_a_journey_can_do_without_its_second_try(run, site):
    site.faults["/search"] = once(answering(200))
    result = run('page.goto("/search")\nassert page.inner_text("h1") == "Results"', ONCE)
    assert (result.cause, result.tries) == (Cause.FAILED, 1)


@pytest.mark.costly_except("for (;;);-3")
@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("script", "timeout_s"),
    [("for (;;);", 3), ("location.reload()", 3), ("for (const a = []; ; ) a.push(new Array(1e7).fill(1.5))", 60)],
)
def test_a_page_that_uses_up_the_browser_has_failed(run, site, script, timeout_s):
    site.faults["/"] = answering(200, f"<script>{script}</script>")
    result = run(f'page.goto("/", timeout={timeout_s}000)\npage.click("h1", timeout=3000)', f"{ONCE}, budget_s=70")
    assert result.cause is Cause.FAILED, result.error


@pytest.mark.known_harm
def test_a_page_without_content_fails_with_its_status(run, site):
    site.faults["/"] = answering(204, "")
    result = run('page.goto("/")')
    assert (result.cause, result.status, result.tries) == (Cause.FAILED, 204, 1)


OF_THE_SITE = [
    'int(page.inner_text("b").split()[0])',
    'body = page.request.get("/api/items").json()\nbody["data"]',
    'amount, unit, more = page.inner_text("b").split()',
    'rows = page.locator("li").all()\nrows[0].click()',
    'page.get_attribute("b", "href").strip()',
    'import decimal\ntext = page.inner_text("b").lower()\ndecimal.Decimal(text)',
    'import re\nfound = re.search("[0-9]", page.inner_text("b"))\nfound[0]',
    'page.url.split("=")[1]',
    'expect.soft(page.locator("b")).to_have_text("5", timeout=50)',
]
OF_THE_SCRIPT = [
    'expect(page.locator("b")).to_have_text(os.environ.get("NOT_SET"))',
    'user = {"name": "ann"}\npage.inner_text("b")\npage.fill("b", user["nmae"])',
    'page.inner_text("b") == os.environ["NOT_SET"]',
    'int(os.environ.get("NOT_SET"))',
    "expect(page).to_have_url(None)",
    'page.inner_txt("b")',
    'page.inner_text("b").stirp()',
    'expect(page.inner_text("b")).to_be_visible()',
]
AFTER_A_WAIT = ['expect(page.locator("b")).to_have_count(None)', "page.get_by_text(None).click()"]


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("code", "cause"),
    [
        *((code, Cause.FAILED) for code in OF_THE_SITE),
        *((code, Cause.SCRIPT_ERROR) for code in OF_THE_SCRIPT),
        *(pytest.param(code, Cause.SCRIPT_ERROR, marks=pytest.mark.costly) for code in AFTER_A_WAIT),
    ],
)
def test_an_exception_belongs_to_whoever_gave_the_value(run, site, code, cause):
    site.faults["/"] = answering(200, "<b>NaN EUR</b>")
    result = run(f'page.goto("/")\n{code}', ONCE)
    assert result.cause is cause, result.error


def test_a_third_party_can_be_blocked(run, site):
    site.faults.update({"/": answering(200, f"<img src='{site.other}/ad?size=1'>"), "/ad": delayed(60)})
    assert run('page.goto("/")', 'block=["*/ad?size=*"]').cause is Cause.PASSED
    assert not site.find_headers("/ad")
    assert "the option `block`" in run('page.goto("/", timeout=1000)', ONCE).error


@pytest.mark.parametrize(
    ("fail_on", "error"),
    [([], None), (["5xx"], "/save answered 500"), (["exception"], "uncaught exception of the page: Error: lost")],
)
def test_errors_within_a_page_fail_a_journey_that_asks_for_it(run, site, fail_on, error):
    script = "fetch('/save', {method: 'POST'}).then(() => {document.title = 'Saved'; throw Error('lost')})"
    site.faults.update({"/": answering(200, f"<script>{script}</script>"), "/save": answering(500)})
    result = run('page.goto("/")\nexpect(page).to_have_title("Saved")', f"{ONCE}, fail_on={fail_on}")
    assert result.cause is (Cause.FAILED if error else Cause.PASSED)
    assert (error or "") in (result.error or "")
