"""The resources of HTTP client spans."""

import pytest

from sightline_telemetry.providers.call_names import MAX_PEERS, CallNames


@pytest.mark.parametrize(
    ("method", "url", "name"),
    [
        ("post", "https://me:secret@Payments:4304/cards/7?to=a@b", "POST payments:4304"),
        ("GET", "http://10.0.3.7:81/", "GET {ip}:81"),
        ("GET", "http://10-0-3-7.shop.pod", "GET {ip}.shop.pod"),
        ("GET", "http://[fd00::7]:81", "GET {ip}:81"),
        ("BREW", "/tea", "HTTP"),
    ],
)
def test_a_name_has_nothing_that_varies(method, url, name):
    assert CallNames().name(method, url) == name


def test_the_number_of_names_is_limited():
    calls = CallNames()
    assert len({calls.name("GET", f"http://customer{n}.test") for n in range(500)}) == MAX_PEERS + 1
    assert calls.name("PUT", "http://customer0.test") == "PUT customer0.test"
