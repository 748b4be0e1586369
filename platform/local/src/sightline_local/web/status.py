"""The status page: its data for the console, and one HTML file without scripts or requests."""

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Route

from sightline_core.outputs.html_pages import render_page
from sightline_core.outputs.times import format_date, format_time
from sightline_local.api.responses import ApiError, invalid_parameter, read_int, read_list, respond
from sightline_local.reads.status_page import MAX_DAYS, StatusFilter, find_status
from sightline_local.web import PREFIX

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'"
MAX_TITLE = 200
_HEADERS = {"content-security-policy": _POLICY, "x-content-type-options": "nosniff", "cache-control": "no-cache"}


def routes(backend: Backend) -> list[Route]:
    """Return the routes. Their parameters are `title`, `days`, `env` and `tag`, a list."""

    def find(request: Request) -> dict[str, Any]:
        return find_status(backend.store, _read_filter(request), int(backend.clock() * 1000))

    def send_data(request: Request) -> Response:
        return respond(find(request))

    def send_page(request: Request) -> Response:
        return HTMLResponse(_render_status(find(request)), headers=_HEADERS)

    return [Route(f"{PREFIX}/status", send_data), Route(f"{PREFIX}/status.html", send_page)]


def _read_filter(request: Request) -> StatusFilter:
    query = request.query_params
    title, days = query.get("title", "").strip(), read_int(request, "days", 30, maximum=MAX_DAYS + 1)
    if len(title) > MAX_TITLE:
        raise invalid_parameter("title", f"use at most {MAX_TITLE} characters")
    if not 1 <= days <= MAX_DAYS:
        raise invalid_parameter("days", f"use 1 to {MAX_DAYS}")
    if len(query.getlist("tag")) > 1:
        # Only the last one would count, and the page would publish more journeys than were asked for.
        raise ApiError(400, "The parameter 'tag' is given twice: separate several tags by commas")
    return StatusFilter(title or "Service status", days, tuple(read_list(request, "tag")), query.get("env") or None)


def _render_status(status: Mapping[str, Any]) -> str:
    """Return the page for the result of `find_status`."""
    return render_page(
        "status.html", "sightline_local.web", status=status, policy=_POLICY, name_bar=_name_bar, round_down=_round_down
    )


def _name_bar(status: Mapping[str, Any], number: int) -> str:
    start = (status["first_bar"] + number * status["bar_ms"]) / 1000
    return format_time(start) if status["days"] == 1 else format_date(start)


def _round_down(share: float) -> str:
    """Return a percentage, so that 100 means no failure."""
    return f"{math.floor(share * 10_000 + 1e-9) / 100:g}"
