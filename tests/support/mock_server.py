"""The HTTP server for tests: pytest-httpserver, without its access log and its half second to stop.

It always sends a valid response and then closes the connection. For anything else, see `socket_server`.
"""

import json
import re

from pytest_httpserver import METHOD_ALL, HTTPServer
from werkzeug import Response
from werkzeug.serving import WSGIRequestHandler

from tests.support.socket_server import POLL_INTERVAL_S

ANY_PATH = re.compile("")


class MockServer(HTTPServer):
    """Serves within a `with` block, whose end raises the errors of handlers and fails on unexpected requests.

    `handler` turns every werkzeug `Request` into a `Response`. Without it, use `enqueue` or `expect_request`.
    With `method`, requests with other methods are unexpected.
    """

    poll_interval_s = POLL_INTERVAL_S

    def __init__(self, handler=None, *, method=METHOD_ALL, tls=None, host="127.0.0.1"):
        super().__init__(host, ssl_context=tls, threaded=True)
        self._method = method
        if handler:
            self.expect_request(ANY_PATH, self._method).respond_with_handler(handler)

    def __exit__(self, *error):
        super().__exit__(*error)
        self.check()

    @property
    def url(self):
        """The base URL, without a slash at its end."""
        return self.url_for("/").removesuffix("/")

    @property
    def requests(self):
        """The requests that have been answered."""
        return [request for request, _ in self.log]

    def enqueue(self, *responses):
        """Answer the next requests, whatever their paths, with one of these each."""
        for response in responses:
            self.expect_oneshot_request(ANY_PATH, self._method).respond_with_response(response)

    def thread_target(self):
        self.server.RequestHandlerClass = _QuietHandler
        self.server.serve_forever(self.poll_interval_s)


class _QuietHandler(WSGIRequestHandler):
    def log(self, *_):
        """Stay out of the logs and the output that tests capture."""


def json_response(body, status=200, headers=None):
    return Response(json.dumps(body), status, headers, content_type="application/json")


def raw_path(request):
    """Return the path and the query as the client sent them."""
    return request.environ["RAW_URI"]
