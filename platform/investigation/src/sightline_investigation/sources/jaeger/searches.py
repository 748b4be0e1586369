"""Reads slices of time from Jaeger into the tables of the analysis, within a budget that no traffic exceeds."""

import random
import time
from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import batched
from typing import Any, NamedTuple

from sightline_core.errors import SightlineError
from sightline_core.garbage_collector import pause_collection
from sightline_core.quantities import format_size
from sightline_investigation.model import Window
from sightline_investigation.sources.files.loader import finish_tables, insert_rows
from sightline_investigation.sources.files.otlp import decode
from sightline_investigation.sources.files.rows import Row, convert
from sightline_investigation.sources.jaeger.api import JaegerApi
from sightline_investigation.spans.duckdb_tables import TABLES

MAX_SERVICES = 4
MAX_SEARCHES = 240
"""Of slices, for all services together. Before them come at most `_MAX_PROBES` small ones."""
_MAX_PROBES = 40
_PROBED_TRACES = 5
_PLANNED_BYTES = 24 * 2**20
"""About as many spans as the analysis samples from the local backend."""
_MAX_BYTES = 2 * _PLANNED_BYTES
_MAX_SECONDS = 60
_MIN_TRACES = 2
_MAX_TRACES = 500  # of a search: the memory store refuses more than it can hold, and Elasticsearch is slow
_THREADS = 4
_BATCH_ROWS = 20_000


class Search(NamedTuple):
    """The traces of a service in a slice of time."""

    service: str
    time: Window


@dataclass(frozen=True, slots=True)
class Searched:
    """How the searches went. A `full` one has reached its cap, and `problem` says why the `unread` ones are."""

    count: int
    full: int = 0
    unread: int = 0
    problem: str | None = None


class _Traces(NamedTuple):
    rows: list[Row]
    number: int
    size: int


def find_entries(api: JaegerApi, services: Sequence[str], window: Window) -> list[str]:
    """Return the services at which the traces of a time begin, first those that lead to most of the others."""
    with ThreadPoolExecutor(_THREADS) as pool:
        answers = pool.map(lambda name: _read(api, Search(name, window), _PROBED_TRACES), services[:_MAX_PROBES])
        entries = Counter(service for traces in answers for service in _list_first_services(traces.rows))
    return [service for service, _ in entries.most_common()]


def _list_first_services(rows: Sequence[Row]) -> set[str]:
    spans = {(trace, span) for trace, _, span, *_ in rows}
    return {service for trace, _, _, parent, service, *_ in rows if (trace, parent) not in spans}


def load_slices(
    connection: Any, api: JaegerApi, searches: Sequence[Search], clock: Callable[[], float] = time.monotonic
) -> Searched:
    """Create and fill the tables.

    Raises:
        SightlineError: no search was answered.
    """
    connection.execute(TABLES)
    deadline = clock() + _MAX_SECONDS
    whole = Window(min(search.time.start for search in searches), max(search.time.end for search in searches))
    probe = _read(api, Search(searches[0].service, whole), _PROBED_TRACES)
    size = probe.size
    traces = probe.number
    answered = 0
    full = 0
    errors: list[SightlineError] = []
    problem = None
    rows: list[Row] = []
    # In this order, a budget that ends early leaves some of each period.
    shuffled = random.Random(0).sample(searches, len(searches))  # noqa: S311 - no secret
    with ThreadPoolExecutor(_THREADS) as pool, pause_collection():
        for batch in batched(shuffled, _THREADS, strict=False):
            if problem := _find_limit(size, is_late=clock() > deadline):
                break
            limit = choose_limit(size, traces, len(searches) - answered - len(errors))
            for future in [pool.submit(_read, api, search, limit) for search in batch]:
                try:
                    found = future.result()
                except SightlineError as error:
                    errors.append(error)
                    continue
                answered += 1
                full += found.number >= limit
                size += found.size
                traces += found.number
                rows += found.rows
            if len(rows) > _BATCH_ROWS:
                insert_rows(connection, "input_spans", rows)
                rows = []
    if errors and not answered:
        raise errors[0]
    if rows:
        insert_rows(connection, "input_spans", rows)
    finish_tables(connection)
    return Searched(len(searches), full, len(searches) - answered, errors[0].describe() if errors else problem)


def choose_limit(size: int, traces: int, remaining: int) -> int:
    """Return the cap of the next searches, given the bytes and traces so far, and the number of searches to come."""
    if not traces:
        return 4 * _PROBED_TRACES
    fitting = (_PLANNED_BYTES - size) / remaining / (size / traces)
    return min(max(round(fitting), _MIN_TRACES), _MAX_TRACES)


def _find_limit(size: int, *, is_late: bool) -> str | None:
    if is_late:
        return f"Jaeger is slow, and the searches ended after {_MAX_SECONDS} s"
    return f"the traces have more than {format_size(_MAX_BYTES)}" if size > _MAX_BYTES else None


def _read(api: JaegerApi, search: Search, limit: int) -> _Traces:
    answer = api.search(search.service, search.time, limit) or b""
    try:
        # A gateway that streams has a line for each part, and may end with one for an error.
        groups = [group for line in answer.splitlines() if line for group in decode(line)]
        rows = [row for group in groups for table, row in convert(group) if row and table == "input_spans"]
    except (ValueError, OverflowError, RecursionError) as error:
        raise SightlineError("Jaeger answered only in part", where=api.address, why=str(error)) from error
    return _Traces(rows, len({row[0] for row in rows}), len(answer))
