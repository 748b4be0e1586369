"""Journeys that are hard to compile, run in a real browser; their tests are played back against the same site."""

import base64
import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from tests.synthetics.datadog_tests.api_runner import make_id
from tests.synthetics.datadog_tests.kit import read_tests, sightline
from tests.synthetics.datadog_tests.replay import replay
from tests.synthetics.datadog_tests.tricky_site import PASSWORD, Site, serve_site

pytestmark = [pytest.mark.slow, pytest.mark.browser, pytest.mark.timeout(600)]

HEAD = """\
import re
from playwright.sync_api import expect
from sightline_synthetics.journeys.model import journey
"""
FILES = {
    "_words.py": 'TOWN = "Bergen"\n',
    "form.py": '''
import uuid
from _words import TOWN

def log_in(visit):
    visit.page.goto("/")
    visit.page.get_by_label("password").fill(visit.secret("site_word"))

@journey("form", login=log_in, every="10s", runbook="https://wiki.example/form", owner="@slack-web", tags=["team:web"])
def form(visit):
    """Ask @all for {{ help }}."""
    page = visit.page
    with visit.step("exact", budget_s=50):
        page.get_by_label("E-mail").fill(f"{uuid.UUID(bytes=b'0123456789abcdef', version=4)}@example.com")
        page.get_by_role("textbox", name="Town").fill(TOWN)
        page.get_by_placeholder("oslo").press_sequentially(" sentrum")
        page.select_option("select", "l")
        page.locator("li.row").filter(has_text="Coffee").get_by_role("button").dblclick()
        page.get_by_role("listitem").last.hover()
        expect(page.get_by_role("button", name="Buy").nth(1)).to_have_attribute("title", "twice")
        expect(page.get_by_role("heading", name="It's \\"new\\" >> today")).to_be_attached()
        expect(page.get_by_role("listitem").filter(has=page.get_by_text("Tea"))).to_have_class(re.compile("a$"))
        expect(page.get_by_alt_text("Logo")).to_be_attached()
        expect(page.locator("ul > li")).to_have_count(2)
        expect(page.locator(".error")).to_have_count(0)
        expect(page).to_have_title("Form's \\"title\\"")
        expect(page.locator("h1")).not_to_contain_text("Oops")
        page.click("#go")
        expect(page.locator("xpath=//*[@id='go']")).to_have_text("Sent")
        page.wait_for_url("**/")
    with visit.step("approximated"):
        page.get_by_label("Agree").check()
        expect(page.get_by_label("Agree")).to_be_checked()
        expect(page.get_by_role("button", name="Send")).to_be_disabled()
        page.get_by_label("Town").press("Control+KeyA")
        page.keyboard.press("Delete")
        page.keyboard.type("Molde")
        expect(page.get_by_label("Town")).to_have_value("Molde")
        page.locator("h1").drag_to(page.locator("h2"))
        page.mouse.wheel(0, 10)
        page.reload()
        expect(page.get_by_text("Secret sale")).to_be_hidden()
        expect(page.get_by_role("alert")).not_to_be_visible()
        expect(page.get_by_text(re.compile("Code .$"))).to_have_text("CODE 7", ignore_case=True)
        page.get_by_role("link", name="Help").click()
        expect(page).to_have_url("/help")
''',
    "python.py": """
import socket, time
from contextlib import suppress

@journey("python")
def python(visit):
    page = visit.page
    with visit.step("open"):
        page.goto(visit.url("/"))
        expect(page.locator("h1")).to_have_text("Sign up")
    with visit.step("branch"):
        if visit.target:
            page.hover("h1")
    with visit.step("assert"):
        assert len(visit.target) > 1
    with visit.step("caught"), suppress(Exception):
        page.click("#nothing", timeout=50)
    with visit.step("library"):
        socket.getservbyname, socket.has_dualstack_ipv6()
    with visit.step("sleep"):
        time.sleep(0.01)
    with visit.step("read"):
        ticket = page.get_by_test_id("ticket").inner_text()
    with visit.step(f"type {ticket}"):
        page.get_by_label("Town").fill(f"no. {ticket}")
        expect(page.get_by_label("Town")).to_have_value(f"no. {ticket}")
        expect(page.get_by_text(ticket)).to_be_attached()
    with visit.step("changed"):
        expect(page.get_by_test_id("ticket")).to_contain_text(ticket[1:])
""",
    "beyond.py": """
import base64

@journey("beyond")
def beyond(visit):
    page = visit.page
    page.goto("/")
    expect(page.locator("h1")).to_have_text("Sign up")
    with visit.step("iframe"):
        page.frame_locator("iframe").get_by_role("button").click()
    with visit.step("shadow"):
        page.get_by_role("button", name="Shadow").click()
    with visit.step("script"):
        page.evaluate("document.title = 'x'")
    with visit.step("date"):
        page.get_by_label("Day").fill("2030-01-02")
    with visit.step("template"):
        page.get_by_label("Town").fill("{{ HOME }}")
    with visit.step("encoded secret"):
        page.get_by_label("Town").fill(base64.b64encode(visit.secret("site_word").encode()).decode())
    with visit.step("secret in a pattern"):
        expect(page.locator("h1")).not_to_have_text(re.compile(re.escape(visit.secret("site_word"))))
""",
    "api.py": """
@journey("api")
def api(visit):
    request = visit.page.request
    with visit.step("create"):
        headers = {"Authorization": f"Bearer {visit.secret('site_word')}"}
        made = request.post("/api/carts", headers=headers, data={"size": {"most": 3}})
        assert made.status == 201 and made.json()["open"] is True
    with visit.step("read"):
        response = request.get(f"/api/carts/{made.json()['cart']['id']}", params={"view": "a b"})
        expect(response).to_be_ok()
        body = response.json()
        assert body["items"][0]["name"] == "Tea"

@journey("mixed")
def mixed(page):
    page.goto("/")
    assert "Sign up" in (response := page.request.get("/help")).text()
    assert response.ok
    expect(page.locator("h1")).to_have_text("Sign up")
""",
    "down.py": """
@journey("down")
def down(page):
    page.goto("/down")

@journey("unchecked")
def unchecked(page):
    page.goto("/")
    assert page.title()
""",
}


@dataclass
class Compilation:
    folder: Path
    site: Site
    exit_code: int
    output: str
    tests: dict[str, Any]
    reports: dict[str, Any]

    def grade(self, journey: str) -> dict[str, str]:
        return {step["name"]: step["fidelity"] for step in self.reports[journey]["steps"]}

    def explain(self, journey: str, step: str) -> str:
        (found,) = [each for each in self.reports[journey]["steps"] if each["name"] == step]
        return "\n".join(f"{item['what']}: {why}" for item in found["items"] for why in item["why"])


def run_compile(folder: Path, site: Site, *words: str) -> Any:
    words += ("--global-variable", f"SITE_WORD={make_id('SITE_WORD')}")
    return sightline(folder, "journeys", "compile", "--dir", ".", "--target", site.url, *words, site_word=PASSWORD)


@pytest.fixture(scope="module")
def compiled(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Compilation]:
    folder = tmp_path_factory.mktemp("journeys")
    for name, text in FILES.items():
        (folder / name).write_text(HEAD + text)
    with serve_site() as site:
        done = run_compile(folder, site, "--out", "out", "--json")
        assert done.stdout, done.stderr
        reports = {test["name"]: test for test in json.loads(done.stdout)["data"]["tests"]}
        yield Compilation(folder, site, done.returncode, done.stdout + done.stderr, read_tests(folder / "out"), reports)


@pytest.mark.costly
def test_the_compiled_locators_find_the_same_elements(compiled: Compilation, chromium: Any) -> None:
    """The site gets from the compiled test what it got from the journey, although its IDs have changed."""
    assert compiled.grade("form") == {"log in": "exact", "exact": "approximated", "approximated": "approximated"}
    assert compiled.explain("form", "exact").startswith("uuid: ")
    assert "\n" not in compiled.explain("form", "exact")
    replay(compiled.tests["form"], chromium, SITE_WORD=PASSWORD)
    (first_mail, *original), (second_mail, *replayed) = compiled.site.seen[0], compiled.site.seen[-1]
    assert original == replayed == [PASSWORD, "Bergen sentrum", "l", "on", "", "Send"]
    assert first_mail != second_mail


def test_a_locator_that_says_something_else_is_reported(compiled: Compilation) -> None:
    why = compiled.explain("form", "approximated")
    assert "click: the element is found by its `href`" in why  # its hidden twin has the same role and name
    assert "to_have_text: the element is found by its position" in why
    assert "not_to_be_visible: there was no element against which the locator could be verified" in why
    assert "Content-Security-Policy" in why


@pytest.mark.parametrize(
    ("old", "new", "step"),
    [
        ("</ul>", "<li>Water</li></ul><ol><li>x</li></ol>", 'exact: to have count "ul > li"'),
        ("</h1>", '</h1><p class="error">No</p>', 'exact: to have count ".error"'),
        ("Form's", "Forms", "exact: to have title"),
        ('class="gone" hidden', "", 'approximated: to be hidden "Secret sale"'),
        ("</h1>", '</h1><p role="alert">No</p>', "approximated: not to be visible"),
    ],
)
def test_a_compiled_assertion_can_fail(compiled: Compilation, chromium: Any, old: str, new: str, step: str) -> None:
    test = compiled.tests["form"]
    only = [each for each in test["steps"] if each["name"] == step]
    compiled.site.changes = {old: new}
    try:
        with pytest.raises(AssertionError, match=step):
            replay(test | {"steps": only}, chromium, impatient_at=step, SITE_WORD=PASSWORD)
    finally:
        compiled.site.changes = {}


def test_the_settings_are_carried_over(compiled: Compilation) -> None:
    test = compiled.tests["form"]
    assert test["options"]["tick_every"] == 60
    assert [item["what"] for item in compiled.reports["form"]["settings"]] == ["budget_s", "every", "target"]
    assert test["tags"] == ["journey:form", "owner:slack-web", "team:web"]
    assert test["message"].endswith("Runbook: https://wiki.example/form\n\nOwner: @slack-web")
    assert "@all" not in test["message"]
    assert "{{" not in test["message"]
    assert [step["timeout"] for step in test["steps"][:2]] == [30, 50]
    assert not [name for each in compiled.tests.values() for name in each["options"] if name.startswith("disable")]


def test_no_secret_is_written(compiled: Compilation) -> None:
    written = json.dumps(compiled.tests) + compiled.output
    assert "Zebra" not in written
    assert base64.b64encode(PASSWORD.encode()).decode() not in written
    login = compiled.tests["form"]["steps"][0]
    assert (login["params"]["value"], login["noScreenshot"]) == ("{{ SITE_WORD }}", True)
    assert compiled.reports["form"]["global_variables"] == compiled.reports["api"]["global_variables"] == ["SITE_WORD"]


def test_python_is_never_called_exact(compiled: Compilation, chromium: Any) -> None:
    assert compiled.grade("python") == {
        "open": "exact",
        **dict.fromkeys(("branch", "caught", "library", "sleep", "read", "type READ_1"), "approximated"),
        **dict.fromkeys(("assert", "changed"), "unsupported"),
    }
    # Only checks are missing, so the test runs; and it types the ticket of its own run.
    assert compiled.tests["python"]["status"] == "live"
    replay(compiled.tests["python"], chromium)


def test_a_test_without_one_of_its_actions_is_paused(compiled: Compilation) -> None:
    grades = compiled.grade("beyond")
    assert grades.pop("(no step)") == "exact"
    assert list(grades.values()) == ["unsupported"] * 7
    assert "iframe" in compiled.explain("beyond", "iframe")
    assert "shadow root" in compiled.explain("beyond", "shadow")
    assert (compiled.tests["beyond"]["status"], len(compiled.tests["beyond"]["steps"])) == ("paused", 1)


def test_requests_become_a_multistep_test(compiled: Compilation, chromium: Any) -> None:
    """The ID that one response has is extracted for the next request, and `assert` becomes assertions."""
    test = compiled.tests["api"]
    assert (test["subtype"], compiled.grade("api")) == ("multi", {"create": "exact", "read": "approximated"})
    assert [len(step["assertions"]) for step in test["config"]["steps"]] == [2, 2]
    replay(test, chromium, SITE_WORD=PASSWORD)
    compiled.site.changes = {"Tea": "Mud"}
    try:
        with pytest.raises(AssertionError, match="Mud"):
            replay(test, chromium, SITE_WORD=PASSWORD)
    finally:
        compiled.site.changes = {}


def test_a_request_in_a_browser_test(compiled: Compilation, chromium: Any) -> None:
    assert [step["type"] for step in compiled.tests["mixed"]["steps"]] == ["runApiTest", "assertElementContent"]
    replay(compiled.tests["mixed"], chromium)


def test_a_journey_that_fails_or_would_check_nothing_is_not_written(compiled: Compilation) -> None:
    assert (compiled.exit_code, sorted(compiled.tests)) == (1, ["api", "beyond", "form", "mixed", "python"])
    assert compiled.reports["down"]["failed_run"]["status"] == 503
    assert "none of its checks" in compiled.reports["unchecked"]["error"]


@pytest.mark.costly
def test_compiling_again_gives_the_same(compiled: Compilation) -> None:
    """The site has made new IDs, a new ticket and a new cart."""
    done = run_compile(compiled.folder, compiled.site, "form", "python", "api", "--out", "again")
    assert done.returncode == 0, done.stdout + done.stderr
    assert read_tests(compiled.folder / "again") == {name: compiled.tests[name] for name in ("api", "form", "python")}
    assert "python.py:18 assert (unsupported): Python's `assert` does not run at Datadog" in done.stdout
    assert "needs the global variables SITE_WORD" in done.stdout
