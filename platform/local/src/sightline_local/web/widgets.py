"""Routes of the console's API for the notes and lists of dashboards."""

from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.search_matcher import attribute_of, matches_event
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_local.api.responses import ApiError, read_json, respond
from sightline_local.search.conditions import SearchError, compile_search
from sightline_local.search.tables import LOGS
from sightline_local.store.metric_scans import Rows
from sightline_local.store.records import Record, Records
from sightline_local.web import PREFIX
from sightline_local.web.parameters import read_ms

if TYPE_CHECKING:
    from sightline_local.backend import Backend

MAX_ROWS = 50
MAX_NOTE_LENGTH = 100_000
_KINDS = {"logs_stream": None, "event_stream": "event"}
_ATTRIBUTES = {"timestamp": "at", "time": "at", "content": "message", "status_line": "status"}


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""

    async def render_note(request: Request) -> Response:
        """Return the `html` of the Markdown in `content`."""
        # Imported here because most runs of the backend show no note.
        from sightline_local.web.markdown import render_markdown

        content = (await read_json(request)).get("content")
        if not isinstance(content, str) or len(content) > MAX_NOTE_LENGTH:
            raise ApiError(400, f"The content of a note must be text of at most {MAX_NOTE_LENGTH:,} characters")
        return respond({"html": await run_in_threadpool(render_markdown, content)})

    def list_stream(request: Request) -> Response:
        """Return the first `rows` of `source` that match `query`, with a value for each `column`, and their `total`."""
        given = request.query_params
        source = given.get("source", "")
        if source not in _KINDS:
            raise ApiError(400, f"Unsupported source: {source[:50]}. The local backend lists {' and '.join(_KINDS)}.")
        end_ms = read_ms(request, "to") or backend.now_s() * 1000
        window = ((read_ms(request, "from") or 0) // 1000, end_ms // 1000 + 1)
        try:
            where = parse_search(Scanner(given.get("query", "")))
            rows = backend.store.rows if _KINDS[source] else _narrow_logs(backend.store.rows, given.get("query", ""))
            candidates = Records(rows).find_candidates(window, _KINDS[source], where)
            records = [record for record in candidates if matches_event(where, record)]
        except (QuerySyntaxError, NotEvaluatedError) as error:
            raise ApiError(400, f"Invalid or unsupported query: {error}") from None
        first = _sort(records, given.get("sort", "timestamp"), descending=given.get("order") != "asc")[:MAX_ROWS]
        shown = [[_read_column(record, column) for column in given.getlist("column")] for record in first]
        return respond({"rows": shown, "total": len(records)})

    return [Route(f"{PREFIX}/note", render_note, methods=["POST"]), Route(f"{PREFIX}/stream", list_stream)]


def _narrow_logs(rows: Rows, search: str) -> Rows:
    """Return a reader that sees only the logs of a search. A dashboard would else decode all logs every ten seconds."""
    try:
        matching = f"WITH logs AS (FROM main.logs WHERE {compile_search(LOGS, search)})"
    except SearchError:
        return rows
    return lambda sql, parameters: rows(f"{matching} {sql}", parameters)


def _read_column(record: Record, column: str) -> Any:
    return attribute_of(_ATTRIBUTES.get(column, column), record)


def _sort(records: list[Record], column: str, *, descending: bool) -> list[Record]:
    """Sort numbers by value, and other values as text. Records without the column come last."""

    def key(record: Record) -> tuple[bool, bool, float | str]:
        value = _read_column(record, column)
        is_number = isinstance(value, int | float)
        return (value is None) != descending, is_number, value if is_number else str(value)

    # `reverse=True` would keep the oldest record of a second first.
    return sorted(records, key=key)[:: -1 if descending else 1]
