"""Runs an HTTP probe.

It speaks over a connection of its own, not by `HttpClient`: a probe times the steps of each new connection, judges
the status before the body has arrived, and must be able to end a response whose headers never do.
"""

from __future__ import annotations

from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection, HTTPException
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from urllib3 import HTTPHeaderDict, HTTPResponse
from urllib3.exceptions import DecodeError, HTTPError

from sightline_core.files import LARGEST
from sightline_core.http_client import Response
from sightline_synthetics.probes.connecting import connect, create_context, shake_hands, split_address
from sightline_synthetics.probes.content import check_body, check_headers
from sightline_synthetics.probes.failures import blame_probe, blame_target
from sightline_synthetics.probes.request import build_request, follow_redirect
from sightline_synthetics.results import Reason
from sightline_telemetry import traffic

if TYPE_CHECKING:
    import socket
    import ssl
    from collections.abc import Iterator

    from sightline_synthetics.probes.attempt import Attempt
    from sightline_synthetics.probes.model import HttpProbe
    from sightline_synthetics.probes.request import Request

MOST_REDIRECTS = 10
_REDIRECTS = frozenset({301, 302, 303, 307, 308})
_DEFAULT_HEADERS = {"user-agent": "Sightline-Probe", "accept": "*/*", "connection": "close"}
_PIECE = 64 * 1024


def check_http(probe: HttpProbe, target: str, attempt: Attempt) -> None:
    """Raise a `ProbeError` unless the response is as expected."""
    first = build_request(probe, target, attempt)
    attempt.visit(first.url)
    needs_context = urlsplit(first.url).scheme == "https" or probe.ca_file or probe.client_certificate
    context = create_context(probe.ca_file, probe.client_certificate) if needs_context else None
    with attempt.deadline:
        response = _fetch(probe, first, context, attempt)
    if probe.body_contains or probe.body_matches or probe.json_values:
        with attempt.step("content", "cannot check the body"):
            if len(response.data) > LARGEST:
                raise blame_probe(f"the body has more than {LARGEST // 1024**2} MiB, too much to check its content")
            check_body(probe, response, attempt.quote)


def _fetch(probe: HttpProbe, first: Request, context: ssl.SSLContext | None, attempt: Attempt) -> Response:
    request, redirects = first, 0
    while True:
        action = f"{request.method} {attempt.visit(request.url)}"
        with (
            _open(probe, request, context, attempt) as connection,
            attempt.step("request", action),
            _convert_errors(),
            closing(_send(request, connection, attempt)) as response,
        ):
            attempt.status = status = response.status
            headers = {name.lower(): value for name, value in response.headers.items()}
            follows = probe.follow_redirects and status in _REDIRECTS and status not in probe.statuses
            if follows and "location" in headers:
                if redirects == MOST_REDIRECTS:
                    raise blame_target(Reason.STATUS, f"{action}: more than {MOST_REDIRECTS} redirects")
                request, redirects = follow_redirect(first, request, status, headers["location"]), redirects + 1
                continue
            if status not in (probe.statuses or range(200, 300)):
                expected = " or ".join(map(str, probe.statuses)) or "2xx"
                raise blame_target(Reason.STATUS, f"{action} answered HTTP {status}; expected {expected}")
            attempt.deadline.require_time()  # headers that were cut off look complete
            check_headers(probe, headers, attempt.quote)
            return Response(status, headers, _read_body(response, attempt))


@contextmanager
def _open(
    probe: HttpProbe, request: Request, context: ssl.SSLContext | None, attempt: Attempt
) -> Iterator[socket.socket]:
    host, port = split_address(request.url)
    with ExitStack() as stack:
        connection = stack.enter_context(connect(attempt, host, port))
        if urlsplit(request.url).scheme == "https":
            if context is None or not request.own:
                # Another origin does not get the client's certificate, and may have a public CA.
                context = create_context(probe.ca_file, None)
                if probe.ca_file:
                    context.load_default_certs()
            connection = stack.enter_context(shake_hands(attempt, connection, context, host))
        yield connection


def _send(request: Request, connection: socket.socket, attempt: Attempt) -> HTTPResponse:
    headers = dict(_DEFAULT_HEADERS)
    if request.own:
        context = attempt.recorder.headers(valid_s=attempt.deadline.budget_s)
        attempt.secrets += [value for name, value in context.items() if name == traffic.HEADER]
        headers |= {name.lower(): value for name, value in context.items()}
        attempt.requests += 1
    # `http.client` writes Latin-1; this makes it write UTF-8.
    headers |= {name: value.encode().decode("latin-1") for name, value in request.headers.items()}
    http = HTTPConnection(*split_address(request.url))
    http.default_port = 443 if urlsplit(request.url).scheme == "https" else 80  # for the header Host
    http.sock = connection
    http.request(request.method, request.path, request.body, headers)
    raw = http.getresponse()
    # Only for its decompression: urllib3's own connections log URLs and headers, which may have secrets.
    received = HTTPHeaderDict(raw.getheaders())
    return HTTPResponse(
        raw, received, raw.status, preload_content=False, original_response=raw, request_method=request.method
    )


def _read_body(response: HTTPResponse, attempt: Attempt) -> bytes:
    """Return the body; of one that is larger than `LARGEST`, a little more than that."""
    data = bytearray()
    while len(data) <= LARGEST and (piece := response.read1(_PIECE)):
        data += piece
    attempt.deadline.require_time()  # a body without a length ends when it is cut off
    return bytes(data)


@contextmanager
def _convert_errors() -> Iterator[None]:
    """Raise the errors of the HTTP libraries as errors of the connection, without the texts of the server."""
    try:
        yield
    except DecodeError:
        raise blame_target(Reason.CONTENT, "the body is not compressed as its Content-Encoding says") from None
    except HTTPError as error:
        raise (
            error.__cause__ if isinstance(error.__cause__, OSError) else ConnectionError("incomplete response")
        ) from None
    except OSError:
        raise
    except (HTTPException, UnicodeError):
        raise ConnectionError("invalid HTTP response") from None
