"""Credentials in URLs stay out of output."""

import re
from urllib.parse import urlsplit

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_core.http_client import is_http_url
from sightline_core.outputs.urls import mask_logins, remove_login, without_credentials

PIECES = st.lists(st.sampled_from(["https://", "me:", "host", "80", *"@@/:%?#[]' "]), max_size=12).map("".join)
SEEDED = settings(derandomize=True, max_examples=100)


@pytest.mark.parametrize(
    "login",
    ["me:pw", ":pw", "token", "me:p@w", "me:p:w", "me:p/w", "me:p%2Fw%", "me:p#w", "me:p?w", "me:[pw", "a@b:pw"],
)
def test_logins_are_hidden(login):
    url = f"https://{login}@host:8443/a?b=c"
    assert remove_login(url) == without_credentials(url) == "https://host:8443/a?b=c"
    assert mask_logins(f"tried {url},{url}.") == "tried https://***@host:8443/a?b=c,https://***@host:8443/a?b=c."


@pytest.mark.parametrize(
    "url", ["https://host/a@v1", "oci://host:5000/a@sha256:0", "http://[::1]:80/@me", "git@host:a/b.git", "file:///a@b"]
)
def test_urls_without_a_login_are_unchanged(url):
    assert remove_login(url) == without_credentials(url) == mask_logins(url) == url


def test_a_path_in_place_of_the_port_is_kept():
    assert remove_login("git+ssh://git@host:team/repo@v1") == "git+ssh://host:team/repo@v1"


def test_a_space_ends_a_url_only_in_a_message():
    assert remove_login("http://me:p w@host") == without_credentials("http://me:p w@host") == "http://host"
    assert mask_logins("http://host: ask ops@example.com") == "http://host: ask ops@example.com"


@pytest.mark.parametrize("login", ["me:pw", "me:p/w"])
def test_secret_parameters_are_hidden(login):
    assert without_credentials(f"http://{login}@host/?a=1&API_KEY=x@y") == "http://host/?a=1&API_KEY=***"


def test_secret_parameters_of_an_invalid_url_are_hidden():
    assert without_credentials("http://host:port/?token=x@y") == "http://host:port/?token=***"


def test_the_login_of_a_url_in_a_parameter_is_hidden():
    assert without_credentials("http://host/?next=http://me:pw@other") == "http://host/?next=http://other"


@pytest.mark.slow
@SEEDED
@given(st.text("a1@/:%?#[]&=", max_size=12).filter(lambda password: "://" not in password))
def test_any_password_in_a_message_is_masked(password):
    assert mask_logins(f"no redis://me:x{password}@host/0 here") == "no redis://***@host/0 here"


@pytest.mark.slow
@SEEDED
@given(PIECES)
def test_no_login_remains_in_any_text(text):
    assert set(re.findall(r"://([^/\s]+)@", mask_logins(f"http://{text}"))) <= {"***"}
    assert not re.search(r"://[^/?#]*@", without_credentials(f"http://{text}"))


@pytest.mark.slow
@SEEDED
@given(PIECES.map("http://a{}".format).filter(is_http_url))
def test_a_valid_url_keeps_its_host(url):
    """The check that a request stays on this machine relies on it."""
    assert urlsplit(remove_login(url)).hostname == urlsplit(without_credentials(url)).hostname == urlsplit(url).hostname


@pytest.mark.slow
@pytest.mark.parametrize("piece", ["://a:b/", "://", "a:", "?", "?key", "key"])
def test_long_input_is_unchanged(piece):
    """With quadratic backtracking, this would take minutes."""
    text = "http://a:b/?" + piece * 100_000
    assert mask_logins(text) == without_credentials(text) == text
