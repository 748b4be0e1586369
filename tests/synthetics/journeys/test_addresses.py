"""A journey stays below the path of its target."""

import pytest

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.journeys.addresses import find_page_url, resolve
from sightline_synthetics.results import Cause
from tests.support.tables import table
from tests.synthetics.journeys.conftest import write_files
from tests.synthetics.journeys.faulty_site import answering


@pytest.mark.parametrize("target", ["/desk", "/desk/", "/desk?lang=de", "/desk/#top", "/desk/index.html"])
@table(
    ("address", "url"),
    {
        "relative": ("tickets", "http://site/desk/tickets"),
        "with a slash": ("/login?next=/a:b", "http://site/desk/login?next=/a:b"),
        "the root": ("/", "http://site/desk/"),
        "already below": ("/desk/login", "http://site/desk/login"),
        "already below, and relative": ("desk/login", "http://site/desk/login"),
        "the path itself": ("/desk?a=1", "http://site/desk?a=1"),
        "only a similar name": ("/desktop", "http://site/desk/desktop"),
        "doubled on purpose": ("./desk", "http://site/desk/desk"),
        "up on purpose": ("../sso", "http://site/sso"),
        "a full URL": ("http://site/sso", "http://site/sso"),
        "another host": ("//other/a", "http://other/a"),
        "no site": ("about:blank", "about:blank"),
    },
)
def test_an_address_at_a_target_with_a_path(target, address, url):
    assert resolve(f"http://site{target}", address) == url


@table(
    ("target", "path", "url"),
    {
        "no path": ("http://site", "/a", "http://site/a"),
        "the target itself": ("http://site/desk?a=1", "", "http://site/desk?a=1"),
        "a query": ("http://site/desk?a=1", "/b", "http://site/desk/b"),
        "routes in the fragment": ("http://site/#/", "/cart", "http://site/#/cart"),
        "two slashes": ("http://site", "//a", "http://site//a"),
    },
)
def test_the_url_of_a_visit(target, path, url):
    assert find_page_url(target, path) == url


@pytest.mark.browser
@pytest.mark.parametrize("path", ["/desk", "/desk/?lang=de"])
def test_each_call_that_takes_an_address(run, site, path):
    site.faults["*"] = answering(200, "<a target=_blank href=popup>Open</a><iframe src=frame></iframe>")
    code = f"""
        page.goto("/login")
        page.wait_for_url("/log*")
        expect(page).to_have_url("login")
        expect(page).not_to_have_url("{site.url}/login")
        with page.expect_navigation(url="/tickets"), page.expect_response("/tickets"):
            page.goto(url="tickets")
        page.frames[1].goto("/in-frame")
        with page.expect_popup() as popup:
            page.click("a")
        popup.value.goto("/in-popup")
        page.request.get("/api")
        page.goto(visit.url("/desk/once"))
        page.goto("{site.url}/outside")
    """
    result = run(code, "retry=False", target=site.url + path)
    assert result.cause is Cause.PASSED, result.error
    below = ["login", "tickets", "in-frame", "popup", "in-popup", "api", "once"]
    seen = [path for path, _ in site.seen if not path.endswith("/frame")]
    assert seen == [*(f"/desk/{name}" for name in below), "/outside"]


@pytest.mark.browser
def test_a_mock_also_holds_for_a_call_to_the_root(run, site):
    site.faults["*"] = answering(200, "real")
    code = """
        read = "Promise.all(['/pay', '/desk/pay'].map(url => fetch(url).then(answer => answer.text())))"
        page.goto("/")
        page.route("/pay", lambda route: route.fulfill(body="mock"))
        assert page.evaluate(read) == ["mock", "mock"]
        page.unroute("/pay")
        assert page.evaluate(read) == ["real", "real"]
    """
    assert run(code, target=f"{site.url}/desk").cause is Cause.PASSED


@pytest.mark.browser
def test_a_suite_stays_below_it_unless_it_has_another_base_url(runner, site, tmp_path):
    site.faults["*"] = answering(200)
    suite = f"""
        def test_it(page, playwright, base_url):
            page.goto("/login")
            playwright.request.new_context(base_url=base_url).get("/api")
            playwright.request.new_context(base_url="{site.url}/v1").get("/own")
    """
    journey = load_catalog(write_files(tmp_path, {"test_desk.py": suite})).checks["it"]
    assert runner.journeys.run(journey, f"{site.url}/desk").cause is Cause.PASSED
    assert [path for path, _ in site.seen] == ["/desk/login", "/desk/api", "/own"]
