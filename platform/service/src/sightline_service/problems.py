"""Error responses as `application/problem+json` (RFC 9457)."""

import json
from collections.abc import Callable, Mapping
from typing import Any

from flask import Flask, Response
from flask.typing import ResponseReturnValue
from gunicorn.http.errors import ParseException
from werkzeug.exceptions import HTTPException

from sightline_telemetry import HttpClientError, get_logger, record_error

MEDIA_TYPE = "application/problem+json"
_RETRY_SOON = {"Retry-After": "1"}
_log = get_logger(__name__)


class Problem(Exception):  # noqa: N818 - the RFC's word
    """Ends a request with an error response.

    Args:
        status: the HTTP status.
        kind: the problem type, such as `card-declined`.
        title: the same for every problem of this type.
        detail: explains this occurrence.
        extra: further members of the body.
        headers: headers of the response.
    """

    def __init__(
        self,
        status: int,
        kind: str,
        title: str,
        detail: str = "",
        *,
        headers: dict[str, str] | None = None,
        **extra: Any,
    ) -> None:
        super().__init__(detail or title)
        self.status = status
        self.kind = kind
        self.title = title
        self.detail = detail
        self.headers = headers or {}
        self.extra = extra

    def response(self) -> Response:
        """Return the problem as a response."""
        body = {"type": f"/problems/{self.kind}", "title": self.title, "status": self.status}
        if self.detail:
            body["detail"] = self.detail
        return Response(json.dumps({**body, **self.extra}), self.status, headers=self.headers, content_type=MEDIA_TYPE)


def invalid(detail: str, **extra: Any) -> Problem:
    """Return the problem of an invalid request (422)."""
    return Problem(422, "invalid", "The request cannot be processed", detail, **extra)


def not_found(what: str) -> Problem:
    """Return the problem of a missing resource (404)."""
    return Problem(404, "not-found", "Not found", f"There is no {what}.")


def unavailable(what: str, detail: str = "") -> Problem:
    """Return the problem of an unavailable dependency (503, to be retried)."""
    return Problem(503, "unavailable", f"{what} is unavailable", detail, headers=_RETRY_SOON)


def install(
    app: Flask,
    render: Callable[[Problem], Response] = Problem.response,
    outages: Mapping[type[Exception], str] | None = None,
) -> None:
    """Turn every exception of the app's views into a problem.

    Args:
        app: the Flask app.
        render: renders a problem.
        outages: names of dependencies, such as "The database", by the exception raised if they are unavailable.
    """

    def on_problem(problem: Problem) -> Response:
        if problem.status >= 500:
            record_error(problem)
            _log.error("request failed", problem=problem.kind, status=problem.status, detail=problem.detail)
        else:
            _log.info("request refused", problem=problem.kind, status=problem.status, detail=problem.detail)
        return render(problem)

    def on_http(error: HTTPException) -> ResponseReturnValue:
        code = error.code or 500
        if code < 400:
            return error.get_response()  # a redirect that werkzeug raised
        kind = (error.name or "error").lower().replace(" ", "-")
        allowed = getattr(error, "valid_methods", None)
        headers = {"Allow": ", ".join(sorted(allowed))} if allowed else {}
        return on_problem(Problem(code, kind, error.name or "Error", error.description or "", headers=headers))

    def on_http_client_error(error: HttpClientError) -> Response:
        status, kind = (504, "peer-timeout") if error.timeout else (503, "peer-unavailable")
        # The address is logged, not shown to the client.
        record_error(error)
        _log.error("dependency does not respond", reason=str(error), timeout=error.timeout)
        return on_problem(Problem(status, kind, "A service behind this one does not answer", headers=_RETRY_SOON))

    def on_outage(error: Exception) -> Response:
        what = next(name for kind, name in (outages or {}).items() if isinstance(error, kind))
        record_error(error)
        _log.error("dependency unavailable", what=what, reason=str(error))
        return on_problem(unavailable(what))

    def on_unreadable_body(error: ParseException) -> Response:
        return on_problem(Problem(400, "bad-request", "Bad Request", f"The body cannot be read: {error}"))

    def on_exception(error: Exception) -> Response:
        record_error(error)
        _log.exception("unhandled error")
        return render(Problem(500, "internal", "Internal error"))

    app.register_error_handler(Problem, on_problem)
    app.register_error_handler(HTTPException, on_http)
    app.register_error_handler(HttpClientError, on_http_client_error)
    for kind in outages or {}:
        app.register_error_handler(kind, on_outage)
    app.register_error_handler(ParseException, on_unreadable_body)
    app.register_error_handler(Exception, on_exception)
