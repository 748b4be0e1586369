"""Reads Datadog's lists of objects, page by page. A list that fails or breaks off is an error, never a shorter list."""

from collections.abc import Callable, Iterator
from itertools import count
from typing import TYPE_CHECKING, Any

from sightline_core.http_client.responses import NoAnswerError
from sightline_datadog.documents import Kind
from sightline_datadog.sync.endpoints import ENDPOINTS, Call, Page, Query
from sightline_datadog.sync.responses import extract

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Transport

WITH_DOWNTIMES = (("with_downtimes", "true"),)
WITH_STATES = (("group_states", "all"), *WITH_DOWNTIMES)
"""The parameters that add to a monitor what `monitor_groups` reads."""
_PAGE_SIZES = (1000, 500, 250, 125, 25)
"""Each divides the one before, because pages are asked for by their number."""
_TIMEOUTS = frozenset({408, 504})


def list_monitors(transport: Transport, query: Query = ()) -> list[dict[str, Any]]:
    """Return all monitors, with numbers as IDs. `query` has further parameters, such as `WITH_STATES`.

    Raises:
        SightlineError: a page was refused, did not come, or is no list of monitors.
    """
    return [{**entry, "id": int(entry["id"])} for entry in list_entries(transport, Kind.MONITOR, query)]


def list_monitors_with_states(transport: Transport) -> Iterator[dict[str, Any]]:
    """Yield all monitors `WITH_STATES`. Many groups can make a page time out, so the pages then become smaller.

    Only the ID of each is checked.

    Raises:
        SightlineError: a page was refused, or even the smallest did not come.
    """
    endpoint = ENDPOINTS[Kind.MONITOR]
    size, *smaller = _PAGE_SIZES
    offset = 0
    while True:
        query = (*WITH_STATES, ("page_size", str(size)), ("page", str(offset // size)))
        try:
            answer = transport.request("GET", endpoint.page(0).path, query=query)
        except NoAnswerError as error:
            if not (error.timeout and error.maybe_done and smaller):
                raise
            answer = None
        if answer is None or (answer.status in _TIMEOUTS and smaller):
            size = smaller.pop(0)
            continue
        entries = extract(answer, _parse_monitors, "list monitors")
        yield from entries
        if len(entries) < size:
            return
        offset += size


def _parse_monitors(body: Any) -> list[dict[str, Any]]:
    return [{**entry, "id": entry["id"]} for entry in ENDPOINTS[Kind.MONITOR].listed(body)]


def read_monitor(transport: Transport, monitor_id: int) -> dict[str, Any] | None:
    """Return a monitor with its states and downtimes; None if it was deleted.

    Raises:
        SightlineError: the API refused or did not answer.
    """
    answer = transport.request("GET", f"/api/v1/monitor/{monitor_id}", query=WITH_STATES)
    if answer.status == 404:
        return None
    return extract(answer, lambda body: {**body, "id": body["id"], "name": body["name"]}, f"read monitor {monitor_id}")


def list_entries(transport: Transport, kind: Kind, query: Query = ()) -> Iterator[dict[str, Any]]:
    """Yield every entry of a kind's list; for gate rules, those of every gate.

    Raises:
        SightlineError: the API refused or did not answer.
    """

    def read(call: Call) -> Page:
        answer = transport.request("GET", call.path, query=(*query, *call.query))
        return extract(answer, ENDPOINTS[kind].parse_page, f"list {kind.plural}")

    parents = [""]
    if kind is Kind.GATE_RULE:
        parents = [entry["id"] for entry in list_entries(transport, Kind.GATE)]
    for parent in parents:
        yield from walk_pages(kind, read, parent)


def walk_pages(kind: Kind, read: Callable[[Call], Page], parent: str = "") -> Iterator[dict[str, Any]]:
    """Yield the entries of each page that `read` returns, up to the last one."""
    cursor = ""
    for number in count():
        page = read(ENDPOINTS[kind].page(number, cursor=cursor, parent=parent))
        yield from page.entries
        if page.is_last:
            return
        cursor = page.cursor
