"""A run does not pass on a page that it never reached, and ordinary redirects do not fail it."""

import pytest

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_synthetics.load.measurements import Tally
from sightline_synthetics.load.report import as_text
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.verdict import Run, evaluate
from sightline_synthetics.redirects import Redirect, find_redirect, is_allowed
from tests.synthetics.load.kit import Target

SITE = "http://desk.test"
AGENTS = """
    from locust import FastHttpUser, HttpUser, task

    def work(user):
        client, prefix = user.client, type(user).__name__
        for path in ("/tickets", "/help", "/latest"):
            client.get(path, name=prefix + path)
        for path in ("/comments", "/close"):
            client.post(path, name=prefix + path)
        client.get("/queue", name=prefix + "/queue", allow_redirects=False)
        for path, follow in (("/short", False), ("/report", True)):
            with client.get(path, name=prefix + path, allow_redirects=follow, catch_response=True) as response:
                response.success()

    class Slow(HttpUser):
        tasks = [work]

        def on_start(self):
            self.client.get("/start")

    class Fast(FastHttpUser):
        tasks = [work]
"""
LOCATIONS = {
    **dict.fromkeys(("/start", "/tickets", "/close", "/queue", "/report"), "/login?token=secret"),
    **dict.fromkeys(("/latest", "/comments", "/short"), "/tickets/7"),
    "/help": "/help/",
}


@pytest.mark.parametrize(
    ("method", "asked", "last", "expected"),
    [
        ("GET", "/help", f"{SITE}/help/", None),
        ("GET", ":8080/help", "https://www.desk.test:8443/help", None),
        ("GET", "/é?a=1", f"{SITE}/%C3%A9;jsessionid=1?lang=en&a=1", None),
        ("GET", "/tickets", f"{SITE}/login?next=/tickets", Redirect("/login", diverted=True)),
        ("HEAD", "/tickets", SITE, Redirect("/", diverted=True)),
        ("GET", "/", "https://ada:secret@sso.test/", Redirect("sso.test/", diverted=True)),
        ("GET", "/", f"{SITE}:81/", Redirect("desk.test:81/", diverted=True)),
        ("GET", "/index.php?page=queue", f"{SITE}/index.php?page=login", Redirect("/index.php", diverted=True)),
        ("GET", "/index.php", f"{SITE}/index.php?page=login", Redirect("/index.php", diverted=True)),
        ("GET", "/index.php?page=queue", f"{SITE}/index.php", Redirect("/index.php", diverted=True)),
        ("GET", "/help?utm_source=mail", f"{SITE}/help", None),
        ("GET", "/", f"{SITE}/en/", Redirect("/en/", diverted=False)),
        ("GET", "/help", f"{SITE}/pt-BR/help", Redirect("/pt-BR/help", diverted=False)),
        ("GET", "/help", f"{SITE}/en/", Redirect("/en/", diverted=True)),
        ("GET", "/", f"{SITE}/index.html", Redirect("/index.html", diverted=False)),
        ("GET", "/", f"{SITE}/maintenance", Redirect("/maintenance", diverted=True)),
        ("GET", "/tickets/7", f"{SITE}/tickets/7/no-ink", Redirect("/tickets/[id]/no-ink", diverted=False)),
        ("GET", "/admin/", f"{SITE}/admin/login/", Redirect("/admin/login/", diverted=True)),
        ("POST", "/posts", f"{SITE}/posts/how-to-sign-in", Redirect("/posts/how-to-sign-in", diverted=False)),
        ("POST", "/sessions/1/items", f"{SITE}/login", Redirect("/login", diverted=True)),
        ("POST", "/registry/push", f"{SITE}/wp-login.php", Redirect("/wp-login.php", diverted=True)),
        ("POST", "/tickets", f"{SITE}/oauth2/authorize?client_id=1", Redirect("/oauth2/authorize", diverted=True)),
        ("POST", "/tickets", f"{SITE}/session/new", Redirect("/session/new", diverted=True)),
        ("DELETE", "/session", f"{SITE}/session/new", Redirect("/session/new", diverted=False)),
        ("GET", "/logout", f"{SITE}/login", Redirect("/login", diverted=False)),
        ("POST", "/tickets", f"{SITE}/tickets/71", Redirect("/tickets/[id]", diverted=False)),
        ("POST", "/posts", f"{SITE}/blog-index", Redirect("/blog-index", diverted=False)),
        ("POST", "/login", f"{SITE}/login/code?next=/login", Redirect("/login/code", diverted=False)),
        ("POST", "/register", f"{SITE}/login", Redirect("/login", diverted=False)),
        ("POST", "/tickets", f"{SITE}/users/sign_in", Redirect("/users/sign_in", diverted=True)),
        ("PUT", "/password", f"{SITE}/anmelden?next=%2Fpassword", Redirect("/anmelden", diverted=True)),
    ],
)
def test_where_a_request_ended(method, asked, last, expected):
    assert find_redirect(method, SITE + asked, last) == expected


@pytest.mark.parametrize(("location", "diverted"), [("/tickets", False), ("/login", True)])
def test_a_redirect_that_is_not_followed_fails_only_if_it_points_to_a_login(location, diverted):
    assert find_redirect("GET", f"{SITE}/t", SITE + location, followed=False) == Redirect(location, diverted)


@pytest.mark.parametrize(
    ("rule", "expected"),
    [
        ("GET /t/[id] -> /tickets/[id]", True),
        ("/t/[id] -> /tickets/*", True),
        ("* -> *", True),
        ("POST /t/[id] -> *", False),
        ("GET /t/[id] -> /tickets", False),
    ],
)
def test_a_rule_allows_only_its_redirect(rule, expected):
    assert is_allowed((rule,), "GET", "/t/[id]", "/tickets/[id]") is expected


def test_a_rule_needs_a_destination():
    with pytest.raises(SightlineError, match="invalid setting"):
        LoadSettings().change("allowed_redirects", ["GET /latest"], where="--allow-redirect")


@pytest.mark.parametrize(("reached", "code"), [(0, ExitCode.FAILED), (1, ExitCode.OK)])
def test_an_endpoint_that_was_never_reached_fails_however_rare_it_is(reached, code):
    tally = Tally()
    for name in ["/"] * 200 + ["/admin"] * reached:
        tally.add_request(0, "GET", name, 5)
    tally.add_request(0, "GET", "/admin", None, error="redirected to /login", diverted=True)
    tally.redirects.add("GET /admin", "/login")
    run = Run(LoadSettings(), tally)
    verdict = evaluate(run)
    assert verdict.code == code
    assert "redirect   1 x GET /admin -> /login" in as_text(run, verdict)


@pytest.mark.slow
def test_both_clients_on_two_processes_report_where_their_requests_ended(desk):
    def answer(asked):
        return (302, {"location": LOCATIONS[asked.path]}, b"") if asked.path in LOCATIONS else (200, {}, b"page")

    with Target(answer) as target:
        run = desk.run(
            *("-f", desk.write(AGENTS), "--target", target.url, "--users=2", "--visits=2", "--processes=2"),
            *("--max-fail-ratio=1", "--threshold=Slow/tickets: p95 <= 60s", "--report=out"),
            "--allow-redirect=GET */latest -> /tickets/*",
        )
        run.wait(1)
    clients = ("Fast", "Slow")
    refused = {client + path for client in clients for path in ("/tickets", "/close", "/queue", "/report")}
    meant = {client + path for client in clients for path in ("/latest", "/comments", "/short")}
    assert {row["endpoint"].split()[1]: row["error"] for row in run.data["errors"]} == dict.fromkeys(
        refused, "redirected to /login"
    )
    assert {row["endpoint"].split()[1]: row["destination"] for row in run.data["redirects"]} == {
        **dict.fromkeys((*refused, "/start"), "/login"),
        **dict.fromkeys(meant, "/tickets/[id]"),
    }
    assert run.data["reasons"] == [
        "Slow/tickets: nothing was measured for `Slow/tickets: p95 <= 60s`; its requests were redirected",
        (
            "never reached GET Fast/queue and 7 other endpoints: every request was redirected; check the login, "
            "or if that is expected, add --allow-redirect 'GET Fast/queue -> /login'"
        ),
    ]
    assert "<td>POST Slow/comments</td><td>/tickets/[id]</td>" in (desk.folder / "out/report.html").read_text()
    assert "secret" not in run.out
