"""A probe that ends at a login has not seen its page."""

import pytest

from sightline_synthetics.redirects import ends_at_login
from sightline_synthetics.results import Cause, Reason
from tests.support.tables import table
from tests.synthetics.probes.servers import serve_http

SITE = "https://desk.test"
ROUTES = {
    "/healthz": (302, {"Location": "/login?next=/healthz"}, b""),
    "/admin": (302, {"Location": "/sso"}, b""),
    "/sso": (401, {}, b""),
    "/login": (200, {}, b"Please log in"),
}


@table(
    ("asked", "locations", "expected"),
    {
        "no redirect": ("/login", [], False),
        "a login": ("/healthz", [f"{SITE}/users/sign_in"], True),
        "a way back": ("/healthz", [f"{SITE}/anmelden?next=/healthz"], True),
        "a whole URL as the way back": ("/healthz", [f"https://id.test/?rd={SITE}/healthz%3Fa"], True),
        "a malformed way back": ("/healthz", [f"{SITE}/login?next=//["], True),
        "OAuth": ("/", ["https://id.test/dex/auth?client_id=desk&response_type=code"], True),
        "SAML": ("/", ["https://id.test/adfs/ls/?SAMLRequest=abc"], True),
        "a host for logins": ("/", ["https://login.desk.test/"], True),
        "a chain that ends at any form": ("/", [f"{SITE}/sso", "https://id.test/u/identifier"], True),
        "a chain that returns": ("/healthz", [f"{SITE}/sso", "https://id.test/", f"{SITE}/healthz"], False),
        "the login itself": ("/login", ["https://id.test/authorize"], False),
        "a logout": ("/logout", [f"{SITE}/login"], False),
        "a page that is named like a login": ("/settings/sso", [f"{SITE}/login?next=/settings/sso"], True),
        "a login in the fragment": ("/", [f"{SITE}/#/login?next=/"], True),
        "oauth2-proxy": ("/a", [f"{SITE}/oauth2/start?rd=%2F"], True),
        "MediaWiki": ("/a", [f"{SITE}/index.php?title=Special:UserLogin"], True),
        "auth": ("/a", [f"{SITE}/auth"], True),
        "Jenkins": ("/job", [f"{SITE}/login?from=%2Fjob"], True),
        "where a visitor came from": ("/old", [f"{SITE}/new?from=/old"], False),
        "a campaign": ("/", [f"{SITE}/home?utm_source=login"], False),
        "a page about logins": ("/history", [f"{SITE}/settings/login-history"], False),
        "another page": ("/", [f"{SITE}/dashboard"], False),
        "another host": ("/", ["https://authors.test/"], False),
    },
)
def test_where_redirects_end(asked, locations, expected):
    assert ends_at_login(SITE + asked, locations) is expected


@pytest.mark.slow
@table(
    "fields",
    {
        "plain": "",
        "HEAD": "method: HEAD",
        "POST": "method: POST",
        "with the status of the login page": "expect: {status: 200}",
        "with a text that the login page has too": "expect: {contains: Please}",
    },
)
def test_a_probe_that_ends_at_a_login_fails_and_says_how_to_check_it(run, fields):
    with serve_http(ROUTES) as site:
        result = run(f"http: {{url: /healthz, {fields}}}", site.url)
    assert (result.cause, result.reason) == (Cause.FAILED, Reason.STATUS)
    assert result.error.startswith(f"redirected to a login, {site.url}/login: ")
    assert "`expect.status`" in result.error
    assert "`allow_login`" in result.error


@pytest.mark.slow
@table(
    "fields",
    {
        "the page": "url: /login",
        "the redirect": "url: /healthz, expect: {status: 302, headers: {Location: /login}}",
        "the way there": "url: /healthz, allow_login: strangers must get the form",
        "a refusal": "url: /admin, expect: {status: 401}",
    },
)
def test_a_probe_can_check_the_login(run, fields):
    with serve_http(ROUTES) as site:
        assert run(f"http: {{{fields}}}", site.url).cause is Cause.PASSED
