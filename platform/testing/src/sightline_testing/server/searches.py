"""Searches spans and logs, and explains a search that finds too little."""

from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of, join_names
from sightline_core.suggestions import did_you_mean
from sightline_datadog.query import tree
from sightline_datadog.query.printer import search_text
from sightline_datadog.query.search_terms import FREE_TEXT, FULL_TEXT, read_term
from sightline_local.search.conditions import SearchError, compile_filter, read_search
from sightline_local.search.tables import LOGS, SPANS, Table
from sightline_local.store.metric_scans import Rows
from sightline_local.store.records import read_attributes

TABLES = {table.name: table for table in (SPANS, LOGS)}
MAX_NEAREST = 3
_MAX_COMPARED = 200
_MAX_LINE_LENGTH = 200
_FIELDS = {
    SPANS.name: {
        "service": "service",
        "name": "name",
        "resource": "resource",
        "error": "error",
        "trace_id": "trace_lo::VARCHAR",
        "span_id": "span_id::VARCHAR",
        "parent_id": "nullif(parent_id, 0)::VARCHAR",
        "duration_ns": "duration_ns",
    },
    LOGS.name: {
        "service": "service",
        "status": LOGS.value("status"),
        "message": "message",
        "trace_id": "trace_lo::VARCHAR",
        "span_id": "span_id::VARCHAR",
    },
}
"""The SQL of the fields of `results.Span` and `results.Log`."""
_MOVED = {SPANS.name: ("env", "version", "@http.status_code", "@span.kind"), LOGS.name: ("env",)}
"""Attributes that the intake has moved into columns."""
_SHOWN = {
    SPANS.name: ("service", "operation_name", "resource_name", "status", "@http.status_code"),
    LOGS.name: ("service", "status", "trace_id", "message"),
}


def search(rows: Rows, table: Table, text: str, window: tuple[int, int]) -> list[dict[str, Any]]:
    """Return the fields of each matching `results.Span` or `results.Log`, oldest first.

    Raises:
        SightlineError: the search is invalid.
    """
    fields, moved = _FIELDS[table.name], _MOVED[table.name]
    columns = [table.attributes, *fields.values(), *(f"{table.value(key)}::VARCHAR" for key in moved)]
    where = f"{_select(table, window)} AND {compile_filter(table, _parse(text))}"
    found = []
    for stored, *values in rows(f"SELECT {', '.join(columns)} {where} ORDER BY {table.time}, rowid"):
        pairs = zip(moved, values[len(fields) :], strict=True)
        attributes = read_attributes(stored) | {key.lstrip("@"): value for key, value in pairs if value}
        found.append({**dict(zip(fields, values, strict=False)), table.attributes: attributes})
    return found


def explain_search(rows: Rows, table: Table, text: str, window: tuple[int, int]) -> str:
    """Say which terms of a search the nearest records do not match, and which keys or values they have instead."""
    terms = _list_terms(text)
    nearest = _select_nearest(table, terms, window, _MAX_COMPARED)
    tests = ", ".join(f"{compile_filter(table, term)} IS TRUE" for term in terms)
    matches = rows(f"SELECT {tests} FROM ({nearest}) LIMIT 1")  # noqa: S608 - texts are quoted
    if not matches:
        return f"no {table.name} were sent"
    failed = [term for term, is_matched in zip(terms, matches[0], strict=True) if not is_matched]
    # Only the records that are as near as the first have the values that the search probably meant.
    others = " AND ".join(compile_filter(table, term) for term in terms if term not in failed) or "true"
    return "; ".join(_explain_term(rows, table, term, f"FROM ({nearest}) WHERE {others}") for term in failed)


def list_nearest(rows: Rows, table: Table, text: str, window: tuple[int, int]) -> list[str]:
    """Return a line for each of the few different records that match the most terms of a search."""
    keys = _SHOWN[table.name]
    nearest = _select_nearest(table, _list_terms(text), window, _MAX_COMPARED)
    lines: dict[tuple[Any, ...], list[str]] = {}
    for row in rows(f"SELECT {', '.join(map(table.value, keys))} FROM ({nearest})"):  # noqa: S608 - only constants
        values = {key: value for key, value in zip(keys, row, strict=True) if value is not None}
        line = " ".join(f"{key}:{_quote(value)}" for key, value in values.items())
        lines.setdefault(tuple((values | {"trace_id": None}).values()), []).append(line[:_MAX_LINE_LENGTH])
    return [f"{count_of(len(alike), table.name[:-1])} like {alike[0]}" for alike in lines.values()][:MAX_NEAREST]


def _explain_term(rows: Rows, table: Table, term: tree.Filter, source: str) -> str:
    missed = f"none matches `{search_text(term)}`"
    if not isinstance(term, tree.Term | tree.Membership) or (key := read_term(term)[0].key) in {FREE_TEXT, FULL_TEXT}:
        return missed
    values = [value for (value,) in rows(f"SELECT DISTINCT unnest({table.values(key)}) {source} ORDER BY 1")]
    if values:
        wanted = search_text(term).partition(":")[2].strip('"')
        near = did_you_mean(wanted, values)
        values.sort(key=lambda value: value != near)
        return f"{missed}: `{key}` is {join_names([_quote(value[:_MAX_LINE_LENGTH]) for value in values])}"
    if key in table.columns:
        return f"{missed}: they have no `{key}`"
    stored = rows(f"SELECT DISTINCT {table.attributes} {source}")
    names = sorted({f"@{name}" for (attributes,) in stored for name in read_attributes(attributes)})
    if near := did_you_mean(key, [*names, *table.columns]):
        return f"{missed}: they have no `{key}`; the nearest is `{near}`"
    return f"{missed}: they have no `{key}`" + (f", but {join_names(names)}" if names else "")


def _select_nearest(table: Table, terms: list[tree.Filter], window: tuple[int, int], limit: int) -> str:
    matched = " + ".join(f"({compile_filter(table, term)} IS TRUE)::INTEGER" for term in terms)
    return f"{_select(table, window)} ORDER BY {matched} DESC, {table.time} LIMIT {limit}"


def _select(table: Table, window: tuple[int, int]) -> str:
    return f"FROM {table.name} WHERE {table.select_during(window[0] * 10**9, window[1] * 10**9)}"


def _list_terms(text: str) -> list[tree.Filter]:
    where = _parse(text)
    return list(where.parts) if isinstance(where, tree.All) and where.parts else [where]


def _parse(text: object) -> tree.Filter:
    if not isinstance(text, str):
        raise SightlineError(f"invalid search {text!r}", help='use a string, such as "status:error"')
    try:
        return read_search(text)
    except SearchError as error:
        raise SightlineError("invalid search", where=text, why=str(error)) from None


def _quote(value: object) -> str:
    text = str(value)
    return text if text.isprintable() and " " not in text else repr(text)
