import sys
from urllib.request import urlopen

import pytest


@pytest.fixture(scope="session")
def server(sightline_session):
    return sightline_session.start([sys.executable, "plain_server.py"], service="child")


@pytest.mark.parametrize("case", range(2))
def test_each_test_sees_only_its_request(server, sightline, case):
    urlopen(f"{server.url}/pay?case={case}", data=b"").close()  # noqa: S310 - our own server
    [_] = sightline.spans("env:prod service:child")
    [log] = sightline.logs("env:prod service:child")
    assert f"case={case}" in log.message


@pytest.mark.usefixtures("sightline")
def test_that_reads_nothing(server):
    urlopen(f"{server.url}/pay", data=b"").close()  # noqa: S310 - our own server


def test_after_one_that_read_nothing(server, sightline):
    urlopen(f"{server.url}/pay", data=b"").close()  # noqa: S310 - our own server
    assert len(sightline.spans(at_least=2, timeout=1)) == 1
