"""Routes of the console's API for the notes and lists of dashboards.

@@Renders the Markdown of notes as HTML that runs no script and loads nothing.
"""

from __future__ import annotations

import re
from html import escape
from typing import TYPE_CHECKING, Any

from markdown_it import MarkdownIt
from markdown_it.token import Token
from starlette.concurrency import run_in_threadpool
from starlette.routing import Route

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.search_matcher import attribute_of, matches_event
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_local.api.responses import Refusal, answer, json_body
from sightline_local.store.records import Record, Records
from sightline_local.web import PREFIX
from sightline_local.web.parameters import read_ms

if TYPE_CHECKING:
    from starlette.requests import Request
    from starlette.responses import Response

    from sightline_local.backend import Backend

MAX_ROWS = 50
MAX_NOTE_LENGTH = 100_000
_KINDS = {"logs_stream": None, "event_stream": "event"}
_ATTRIBUTES = {"timestamp": "at", "time": "at", "content": "message", "status_line": "status"}

_PARSER = MarkdownIt("js-default", {"html": False, "breaks": True})
_SAFE_URL = re.compile(r"https?://|mailto:", re.IGNORECASE)
_BARE_URL = re.compile(r"(https?://[^\s<>]*[^\s<>.,:;!?'\")\]])")


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""

    async def render_note(request: Request) -> Response:
        """Return the `html` of the Markdown in `content`."""
        # Imported here because most runs of the backend show no note.
        from sightline_local.web.widgets import render_markdown

        content = (await json_body(request)).get("content")
        if not isinstance(content, str) or len(content) > MAX_NOTE_LENGTH:
            raise Refusal(400, f"The content of a note must be text of at most {MAX_NOTE_LENGTH:,} characters")
        return answer({"html": await run_in_threadpool(render_markdown, content)})

    def list_stream(request: Request) -> Response:
        """Return the first `rows` of `source` that match `query`, with a value for each `column`, and their `total`."""
        given = request.query_params
        source = given.get("source", "")
        if source not in _KINDS:
            raise Refusal(400, f"Unsupported source: {source[:50]}. The local backend lists {' and '.join(_KINDS)}.")
        end_ms = read_ms(request, "to") or backend.now_s() * 1000
        window = ((read_ms(request, "from") or 0) // 1000, end_ms // 1000 + 1)
        try:
            where = parse_search(Scanner(given.get("query", "")))
            candidates = Records(backend.store.rows).find_candidates(window, _KINDS[source], where)
            records = [record for record in candidates if matches_event(where, record)]
        except (QuerySyntaxError, NotEvaluatedError) as error:
            raise Refusal(400, f"Invalid or unsupported query: {error}") from None
        first = _sort(records, given.get("sort", "timestamp"), descending=given.get("order") != "asc")[:MAX_ROWS]
        rows = [[_read_column(record, column) for column in given.getlist("column")] for record in first]
        return answer({"rows": rows, "total": len(records)})

    return [Route(f"{PREFIX}/note", render_note, methods=["POST"]), Route(f"{PREFIX}/stream", list_stream)]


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


def render_markdown(text: str) -> str:
    """Return HTML. Raw HTML stays text, images become links, and links other than http, https and mailto are text."""
    blocks = _PARSER.parse(text)
    for block in blocks:
        if block.type.startswith("heading_"):
            # The page has its own headings; those of notes are chosen for their size.
            block.attrs, block.tag = {"class": f"note-heading {block.tag}"} if block.nesting > 0 else {}, "p"
        if block.children:
            block.children = _replace_links(block.children)
    return str(_PARSER.renderer.render(blocks, _PARSER.options, {}))


def _replace_links(tokens: list[Token]) -> list[Token]:
    result, closing = [], ""
    for token in tokens:
        if token.type == "link_open":
            html, closing = _build_tags(str(token.attrs["href"]))
        elif token.type == "link_close":
            html, closing = closing, ""
        elif token.type == "image":
            label = f"Image: {token.content}" if token.content else "Image"
            html = escape(label) if closing else _build_link(str(token.attrs["src"]), label)
        elif token.type == "text" and not closing:
            parts = enumerate(_BARE_URL.split(token.content))
            html = "".join(_build_link(part, part) if index % 2 else escape(part) for index, part in parts)
        else:
            result.append(token)
            continue
        result.append(Token("html_inline", "", 0, content=html))
    return result


def _build_link(url: str, label: str) -> str:
    opening, closing = _build_tags(url)
    return opening + escape(label) + closing


def _build_tags(url: str) -> tuple[str, str]:
    if _SAFE_URL.match(url):
        return f'<a href="{escape(url)}" target="_blank" rel="noopener noreferrer">', "</a>"
    return f'<span title="{escape(url)}">', "</span>"
