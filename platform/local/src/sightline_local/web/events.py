"""The route of the console's API that lists all events: those of monitors and faults, and the posted ones."""

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api.events import find_posted, list_posted
from sightline_local.api.responses import read_int, respond
from sightline_local.config.group_states import MAX_EVENTS
from sightline_local.web import PREFIX
from sightline_local.web.parameters import match_cursor, read_ms

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_END_MS = 2**42
_MAX_TEXT_LENGTH = 10_000
_MARKDOWN_SIGNS = re.compile(r"^\s*%%%|%%%\s*$")
"""With these, Datadog's API marks a text as Markdown."""


def routes(backend: Backend) -> list[Route]:
    """Return the route."""

    def list_page(request: Request) -> Response:
        """Return the `events` between `from` and `to`, newest first, and the `next` cursor; or only that of `id`."""
        # Imported here because most runs of the backend render no Markdown.
        from sightline_local.web.markdown import render_markdown

        limit = max(read_int(request, "limit", 100, maximum=1000), 1)
        cursor = match_cursor(request, r"([0-9]{1,13})_([0-9]{1,7})")
        end_ms = int(cursor[1]) if cursor else min(read_ms(request, "to") or _END_MS, _END_MS)
        skipped = int(cursor[2]) if cursor else 0
        if wanted := request.query_params.get("id"):
            events = _find_one(backend, wanted)
        else:
            events = _list_all(backend, read_ms(request, "from") or 0, end_ms, skipped + limit + 1)
        page = [
            event | {"html": render_markdown(_MARKDOWN_SIGNS.sub("", event["text"][:_MAX_TEXT_LENGTH]))}
            for event in events[skipped : skipped + limit]
        ]
        following = f"{events[0]['at'] + 1}_{skipped + limit}" if len(events) > skipped + limit else None
        return respond({"events": page, "next": following})

    return [Route(f"{PREFIX}/events", list_page)]


def _list_all(backend: Backend, start_ms: int, end_ms: int, limit: int) -> list[dict[str, Any]]:
    generated = backend.group_states.events(MAX_EVENTS)
    # A change is stored twice, since it is kept for longer than the logs among which posted events are.
    copies = {(event["at"] // 1000, event["title"]) for event in generated if event["kind"] == "change"}
    posted = list_posted(backend, (start_ms // 1000, -(-end_ms // 1000)), limit + len(copies))
    events = [_format_posted(event) for event in posted if (event["date_happened"], event["title"]) not in copies]
    events += [event for event in generated if start_ms <= event["at"] < end_ms]
    return sorted(events, key=lambda event: event["at"], reverse=True)


def _find_one(backend: Backend, number: str) -> list[dict[str, Any]]:
    if posted := find_posted(backend, number):
        return [_format_posted(posted)]
    return [event for event in backend.group_states.events(MAX_EVENTS) if str(event["id"]) == number]


def _format_posted(event: Mapping[str, Any]) -> dict[str, Any]:
    same = {key: event[key] for key in ("title", "text", "tags")}
    own = {"id": event["id_str"], "at": event["date_happened"] * 1000, "kind": event["alert_type"]}
    return own | same | {"monitor_id": None, "state": None}
