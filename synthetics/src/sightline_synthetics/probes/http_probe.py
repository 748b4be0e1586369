"""Runs an HTTP probe.

It speaks over a connection of its own, not by `HttpClient`: a probe times the steps of each new connection, checks
the status before the body has arrived, and must be able to end a response whose headers never do.
"""

import socket
import ssl
import urllib.request
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection, HTTPException
from http.cookiejar import CookieJar, DefaultCookiePolicy
from typing import TYPE_CHECKING, cast
from urllib.parse import quote, urlsplit

from urllib3 import HTTPHeaderDict, HTTPResponse
from urllib3.exceptions import DecodeError, HTTPError

from sightline_core.files import MAX_FILE_BYTES
from sightline_core.http_client import Response
from sightline_core.quantities import format_size
from sightline_synthetics.probes.connections import connect, create_context, split_address, start_tls
from sightline_synthetics.probes.failures import blame_probe, blame_target
from sightline_synthetics.probes.header_parser import FinalResponse
from sightline_synthetics.probes.model import REDIRECTS, SUCCESSES, HttpProbe
from sightline_synthetics.probes.request import Request, build_request, follow_redirect
from sightline_synthetics.probes.response_checks import check_body, check_headers
from sightline_synthetics.redirects import ends_at_login
from sightline_synthetics.results import Reason
from sightline_telemetry import traffic_tokens

if TYPE_CHECKING:
    from sightline_synthetics.probes.attempt import Attempt

MAX_REDIRECTS = 10
_DEFAULT_HEADERS = {"user-agent": "Sightline-Probe", "accept": "*/*", "connection": "close"}
_CHUNK_BYTES = 64 * 1024
_LOGIN_HELP = (
    "send credentials in `headers`; to check the redirect, put its status into `expect.status`; "
    "to check the login page, give the reason in `allow_login`"
)


def check_http(probe: HttpProbe, target: str, attempt: Attempt) -> None:
    """Raise a `ProbeError` unless the response is as expected."""
    first = build_request(probe, target, attempt)
    attempt.visit(first.url)
    needs_context = urlsplit(first.url).scheme == "https" or probe.ca_file or probe.client_certificate
    context = create_context(probe.ca_file, probe.client_certificate) if needs_context else None
    with attempt.deadline:
        response = _fetch(probe, first, context, attempt)
    if probe.checks_body:
        with attempt.step("content", "cannot check the body"):
            if len(response.data) > MAX_FILE_BYTES:
                raise blame_probe(
                    f"the body has more than {format_size(MAX_FILE_BYTES)}, too much to check its content"
                )
            check_body(probe, response, attempt.quote)


def _fetch(probe: HttpProbe, first: Request, context: ssl.SSLContext | None, attempt: Attempt) -> Response:
    request = first
    locations: list[str] = []
    cookies = CookieJar(DefaultCookiePolicy(strict_ns_domain=DefaultCookiePolicy.DomainStrictNonDomain))
    while True:
        action = f"{request.method} {attempt.visit(request.url)}"
        with (
            _open(probe, request, context, attempt) as connection,
            attempt.step("request", action),
            _convert_errors(),
            closing(_send(request, connection, cookies, attempt)) as response,
        ):
            attempt.status = status = response.status
            headers = {name.lower(): value for name, value in HTTPHeaderDict(response.getheaders()).itermerged()}
            follows = probe.follow_redirects and status in REDIRECTS and status not in probe.statuses
            if follows and (location := response.headers["location"]):
                if len(locations) == MAX_REDIRECTS:
                    raise blame_target(Reason.STATUS, f"{action}: more than {MAX_REDIRECTS} redirects")
                request = follow_redirect(first, request, status, location)
                locations.append(request.url)
                continue
            if status not in (probe.statuses or SUCCESSES):
                expected = " or ".join(map(str, probe.statuses)) or "2xx"
                raise blame_target(Reason.STATUS, f"{action} answered HTTP {status}; expected {expected}")
            if probe.allow_login is None and status in SUCCESSES and ends_at_login(first.url, locations):
                page = attempt.redact(request.url).partition("?")[0]
                raise blame_target(Reason.STATUS, f"redirected to a login, {page}: {_LOGIN_HELP}")
            check_headers(probe, headers, attempt.quote)
            return Response(status, headers, _read_body(probe, response, attempt))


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
            connection = stack.enter_context(start_tls(attempt, connection, context, host))
        yield connection


def _send(request: Request, connection: socket.socket, cookies: CookieJar, attempt: Attempt) -> FinalResponse:
    headers = dict(_DEFAULT_HEADERS)
    if request.own:
        context = attempt.recorder.headers(valid_s=attempt.deadline.budget_s)
        attempt.secrets += [value for name, value in context.items() if name == traffic_tokens.HEADER]
        headers |= {name.lower(): value for name, value in context.items()}
        attempt.requests += 1
    # `http.client` writes Latin-1; this makes it write UTF-8.
    headers |= {name: value.encode().decode("latin-1") for name, value in request.headers.items()}
    scope = _find_cookie_scope(request)
    cookies.add_cookie_header(scope)
    if kept := scope.get_header("Cookie"):
        headers["cookie"] = "; ".join(filter(None, [kept, headers.get("cookie")]))
    http = HTTPConnection(*split_address(request.url))
    http.default_port = 443 if urlsplit(request.url).scheme == "https" else 80  # for the header Host
    http.sock = connection
    http.request(request.method, request.path, request.body, headers)
    http.response_class = FinalResponse
    response = cast("FinalResponse", http.getresponse())
    cookies.extract_cookies(response, scope)
    for cookie in cookies:  # the jar knows a host without a dot as `HOST.local`, but not its `Domain`
        cookie.domain += "" if "." in cookie.domain[1:] else ".local"
    return response


def _find_cookie_scope(request: Request) -> urllib.request.Request:
    """Cookies belong to the name in the header Host, and this machine gets `Secure` ones without TLS."""
    parts = urlsplit(request.url)
    scheme = "https" if parts.hostname in {"localhost", "127.0.0.1", "::1"} else parts.scheme
    host = quote(request.headers.get("host", parts.netloc), ":")
    return urllib.request.Request(f"{scheme}://{host}{parts.path}")  # noqa: S310 - it is never opened


def _read_body(probe: HttpProbe, raw: FinalResponse, attempt: Attempt) -> bytes:
    """Return the body; of one that is larger than `MAX_FILE_BYTES`, a little more than that."""
    codings = raw.list_codings()
    if probe.checks_body and (lacking := {"br", "zstd"}.intersection(codings) - {*HTTPResponse.CONTENT_DECODERS}):
        raise blame_probe(f"cannot decompress `{min(lacking)}`; install `urllib3[brotli,zstd]`, or accept only gzip")
    # Only for its decompression: urllib3's own connections log URLs and headers, which may have secrets.
    response = HTTPResponse(raw, {"content-encoding": ",".join(codings)}, preload_content=False)
    response.length_remaining, data = raw.length, bytearray()
    while len(data) <= MAX_FILE_BYTES and (piece := response.read1(_CHUNK_BYTES)):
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
    except HTTPException, UnicodeError:
        raise ConnectionError("invalid HTTP response") from None
