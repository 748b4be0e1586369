"""Routes of the status page: its data for the console, and the page as one HTML file."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from starlette.responses import HTMLResponse
from starlette.routing import Route

from sightline_local.api.answers import Refusal, answer, integer, names
from sightline_local.reads.status import MAX_DAYS, StatusFilter, find_status
from sightline_local.web import PREFIX
from sightline_local.web.status_html import POLICY, render_status

if TYPE_CHECKING:
    from starlette.requests import Request
    from starlette.responses import Response

    from sightline_local.backend import Backend

MAX_TITLE = 200
_HEADERS = {"content-security-policy": POLICY, "x-content-type-options": "nosniff", "cache-control": "no-cache"}


def routes(backend: Backend) -> list[Route]:
    """Return the routes. Their parameters are `title`, `days`, `env` and `tag`, a list."""

    def find(request: Request) -> dict[str, Any]:
        return find_status(backend.store, _read_filter(request), int(backend.clock() * 1000))

    def send_data(request: Request) -> Response:
        return answer(find(request))

    def send_page(request: Request) -> Response:
        return HTMLResponse(render_status(find(request)), headers=_HEADERS)

    return [Route(f"{PREFIX}/status", send_data), Route(f"{PREFIX}/status.html", send_page)]


def _read_filter(request: Request) -> StatusFilter:
    query = request.query_params
    title, days = query.get("title", "").strip(), integer(request, "days", 30, highest=MAX_DAYS + 1)
    if len(title) > MAX_TITLE:
        raise Refusal(400, f"The value provided for parameter 'title' is invalid: use at most {MAX_TITLE} characters")
    if not 1 <= days <= MAX_DAYS:
        raise Refusal(400, f"The value provided for parameter 'days' is invalid: use 1 to {MAX_DAYS}")
    if len(query.getlist("tag")) > 1:
        # Only the last one would count, and the page would publish more journeys than were asked for.
        raise Refusal(400, "The parameter 'tag' is given twice: separate several tags by commas")
    return StatusFilter(title or "Service status", days, tuple(names(request, "tag")), query.get("env") or None)
