"""The shared HTTP servers are silent, stop with their block, and hide no failure."""

from contextlib import closing, suppress
from http.client import HTTPConnection

import pytest

from tests.support.mock_server import MockServer, json_response, raw_path
from tests.support.socket_server import RawHandler, serve_handler
from tests.support.waiting import DEADLINE_S


def get(url, path):
    with closing(HTTPConnection(url.removeprefix("http://"), timeout=DEADLINE_S)) as connection:
        connection.request("GET", path)
        return connection.getresponse().read()


def echo(request):
    assert request.path != "/wrong", request.path
    return json_response(raw_path(request))


class Echo(RawHandler):
    def do_GET(self):
        assert self.path != "/wrong", self.path
        self.respond(200, self.path.encode())


def test_servers_log_nothing_and_stop(caplog, capsys):
    caplog.set_level("INFO", "werkzeug")
    with MockServer(echo) as server, serve_handler(Echo) as url:
        assert get(server.url, "/a%2Fb?c") == b'"/a%2Fb?c"'
        assert get(url, "/a") == b"/a"
    assert (caplog.text, capsys.readouterr().err) == ("", "")
    for stopped in (server.url, url):
        with pytest.raises(ConnectionRefusedError):
            get(stopped, "/")


@pytest.mark.parametrize("handler", [echo, None])
def test_a_failed_assertion_or_an_unexpected_request_fails_the_test(handler):
    with pytest.raises(AssertionError, match="/wrong"), MockServer(handler) as server:
        get(server.url, "/wrong")


def test_a_failed_assertion_in_a_raw_handler_fails_the_test():
    with pytest.raises(AssertionError, match="/wrong"), serve_handler(Echo) as url, suppress(ConnectionError):
        get(url, "/wrong")
