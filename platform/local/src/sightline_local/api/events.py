"""`GET /api/v1/events`: events from the API, DogStatsD, the evaluator and DORA."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

import msgspec
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.names import normalize_tag
from sightline_local.api.fields import MAX_EPOCH
from sightline_local.api.responses import ApiError, invalid_parameter, read_int, read_list, respond

if TYPE_CHECKING:
    from sightline_local.backend import Backend

PAGE_SIZE = 1000
_MAX_PAGES = 20
MAX_EVENTS = PAGE_SIZE * (_MAX_PAGES + 1)
_MAX_GENERATED_EVENTS = 2000
_TYPES = {"ALERT": "error", "WARN": "warning", "NO DATA": "warning", "OK": "success"}
_RECORDS = 'SELECT at_ns, attributes FROM logs WHERE attributes LIKE \'%"dogstatsd":"event"%\''
# The first version of a service only shows when its data begins.
_NEW_VERSIONS = """
SELECT start_ns, service, env, version FROM (
    SELECT service, env, version, min(start_ns) AS start_ns FROM spans
    WHERE entry AND service IN (SELECT service FROM operations GROUP BY service HAVING count(DISTINCT version) > 1)
    GROUP BY ALL
) QUALIFY start_ns > min(start_ns) OVER (PARTITION BY service, env) AND version <> '' AND start_ns >= ? AND start_ns < ?
ORDER BY start_ns DESC LIMIT 1000
"""


def routes(backend: Backend) -> list[Route]:
    """Return the routes; events are posted to the intake."""

    async def find(request: Request) -> Response:
        """Return a page of the events of a window, the newest first."""
        start, end = (_read_second(request, key) for key in ("start", "end"))
        if start >= end:
            raise invalid_parameter("start", "it is not before 'end'")
        page = read_int(request, "page", 0, maximum=_MAX_PAGES)
        events = await run_in_threadpool(list_events, backend, (start, end))
        tags, sources = read_list(request, "tags"), read_list(request, "sources")
        priority = request.query_params.get("priority")
        kept = [
            _without_details(event)
            for event in events
            if set(tags) <= set(event["tags"])
            and (not sources or event.get("source_type_name", "") in sources)
            and (not priority or event["priority"] == priority)
        ]
        return respond({"events": kept[PAGE_SIZE * page : PAGE_SIZE * (page + 1)], "status": "ok"})

    async def get(request: Request) -> Response:
        """Return one by its id."""
        text = request.path_params["id"]
        if not (text.isascii() and text.isdigit() and len(text) <= 20):
            raise invalid_parameter("event_id")
        events = await run_in_threadpool(_find_event, backend, text)
        if events is None:
            raise ApiError(404, f"No event matches that event_id: {text}")
        return respond({"event": _without_details(events), "status": "ok"})

    return [Route("/api/v1/events", find, methods=["GET"]), Route("/api/v1/events/{id}", get, methods=["GET"])]


def _without_details(event: Mapping[str, Any]) -> dict[str, Any]:
    """Leave out the attributes of a change or an alert, which only the API v2 has."""
    return {key: value for key, value in event.items() if key != "details"}


def _read_second(request: Request, name: str) -> int:
    if not request.query_params.get(name):
        raise ApiError(400, f"The parameter '{name}' is required")
    return read_int(request, name, 0, maximum=MAX_EPOCH)


def list_events(backend: Backend, window: tuple[int, int]) -> list[dict[str, Any]]:
    """Return the events between two Unix seconds, newest first, with at most `MAX_EVENTS` from the intake."""
    events = list_posted(backend, window, MAX_EVENTS)
    events += [event for event in _list_generated(backend) if window[0] <= event["date_happened"] < window[1]]
    return sorted(events, key=lambda event: event["date_happened"], reverse=True)


def list_posted(backend: Backend, window: tuple[int, int], limit: int) -> list[dict[str, Any]]:
    """Return the newest events of the intake between two Unix seconds, newest first."""
    sql = f"{_RECORDS} AND at_ns >= ? AND at_ns < ? ORDER BY at_ns DESC, rowid DESC LIMIT ?"
    rows = backend.store.rows(sql, (window[0] * 10**9, window[1] * 10**9, limit))
    posted = [_read_posted(at_ns, msgspec.json.decode(attributes)) for at_ns, attributes in rows]
    return [event for event in posted if event is not None]


def list_new_versions(backend: Backend, window: tuple[int, int]) -> list[dict[str, Any]]:
    """Return an event for the first request of each new version, as Datadog's Change Tracking makes one."""
    events = []
    for at_ns, service, env, version in backend.store.rows(_NEW_VERSIONS, (window[0] * 10**9, window[1] * 10**9)):
        tags = [normalize_tag(tag) for tag in (f"service:{service}", f"env:{env or 'none'}", f"version:{version}")]
        fields = {"title": f"Version {version} of {service}", "text": "", "tags": tags}
        fields |= {"alert_type": "info", "priority": "normal", "source_type_name": "change_tracking"}
        events.append(_format(str(at_ns), at_ns // 10**9, fields))
    return events


def _list_generated(backend: Backend) -> list[dict[str, Any]]:
    """Return the console's events, except its copies of posted changes."""
    return [_as_v1(event) for event in backend.group_states.events(_MAX_GENERATED_EVENTS) if event["kind"] != "change"]


def _find_event(backend: Backend, number: str) -> dict[str, Any] | None:
    generated = next((event for event in _list_generated(backend) if event["id_str"] == number), None)
    return generated or find_posted(backend, number)


def find_posted(backend: Backend, number: str) -> dict[str, Any] | None:
    """Return the event of the intake that has this ID."""
    rows = backend.store.rows(f"{_RECORDS} AND attributes LIKE ?", (f'%"id":"{number}"%',))
    events = [_read_posted(at_ns, msgspec.json.decode(attributes)) for at_ns, attributes in rows]
    return next((event for event in events if event is not None and event["id_str"] == number), None)


def _read_posted(at_ns: int, attributes: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return a stored event; None if its attributes were dropped because they were nested too deeply."""
    fields = attributes.get("event")
    if not isinstance(fields, dict) or "id" not in fields:
        return None
    return _format(fields["id"], at_ns // 10**9, {"alert_type": "info", "priority": "normal", **fields})


def _as_v1(event: Mapping[str, Any]) -> dict[str, Any]:
    fields = {key: event[key] for key in ("title", "text", "tags")}
    source = "alert" if event["kind"] == "monitor" else event["kind"]
    kind = _TYPES.get(str(event["state"]), "info")
    fields |= {"alert_type": kind, "priority": "normal", "source_type_name": source}
    if source == "alert" and str(event["monitor_id"]).isdecimal():
        fields["details"] = msgspec.json.encode({"monitor_id": int(event["monitor_id"])}).decode()
    return _format(str(event["id"]), event["at"] // 1000, fields)


def _format(number: str, at: int, fields: Mapping[str, Any]) -> dict[str, Any]:
    own = {"id": int(number), "id_str": number, "date_happened": at, "url": f"/event/event?id={number}"}
    return {**fields, **own}
