"""Loads folders of OTLP JSON into the tables of the analysis, a batch at a time."""

import os
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from arro3.core import Array, RecordBatch, Table

from sightline_core.errors import SightlineError
from sightline_core.garbage_collector import pause_collection
from sightline_core.quantities import count_of
from sightline_investigation.model import Gap
from sightline_investigation.sources.files.json_splitter import UnreadableError, read_messages
from sightline_investigation.sources.files.otlp import NotJsonError, decode
from sightline_investigation.sources.files.rows import Row, convert
from sightline_investigation.spans.duckdb_tables import TABLES

_BATCH_BYTES = 16 * 2**20
_ROW_BYTES = 400
_NAMED_PLACES = 3
_DELETE_COPIES = """
DELETE FROM input_spans WHERE rowid IN (
    SELECT rowid FROM input_spans
    QUALIFY row_number() OVER (PARTITION BY trace_lo, span_id, start_ns, service, reference ORDER BY rowid) > 1
)
"""
_MARK_ENTRIES = """
UPDATE input_spans s SET entry = true FROM input_spans p
WHERE NOT s.entry AND s.kind = 'internal' AND p.trace_lo = s.trace_lo AND p.span_id = s.parent_id
    AND p.service <> s.service
"""
"""Without a kind, only its parent tells that a span is a request."""


def load(connection: Any, files: Path, baseline_files: Path | None = None) -> tuple[Gap, ...]:
    """Create and fill the tables, and return what was skipped. Each path is a file, or a folder with subfolders.

    Raises:
        SightlineError: a path has no telemetry, or has protobuf.
    """
    connection.execute(TABLES)
    with pause_collection():
        gaps = _Loader(connection, files, reference=False).load(baseline_files)
        if baseline_files:
            gaps += _Loader(connection, baseline_files, reference=True).load(files)
    copies = finish_tables(connection)
    return (*gaps, Gap("files", f"skipped {count_of(copies, 'repeated span')}")) if copies else gaps


def finish_tables(connection: Any) -> int:
    """Complete the spans once all are loaded, and return how many were there twice."""
    # An export that was sent again would look like calls that multiply.
    (copies,) = connection.execute(_DELETE_COPIES).fetchone()
    connection.execute(_MARK_ENTRIES)
    return int(copies)


def insert_rows(connection: Any, table: str, rows: Sequence[Row], *, reference: bool = False) -> None:
    """Add at least one row of `rows.convert` to its table."""
    schema = Table.from_arrow(connection.table(table).limit(0)).schema
    columns = [*zip(*rows, strict=True), [reference] * len(rows)]
    arrays = [Array(column, kind) for column, kind in zip(columns, schema.types, strict=True)]
    batch = RecordBatch.from_arrays(arrays, names=schema.names)
    connection.from_arrow(Table.from_batches([batch])).insert_into(table)


class _Loader:
    def __init__(self, connection: Any, root: Path, *, reference: bool) -> None:
        self._connection = connection
        self._root = root
        self._reference = reference
        self._rows: dict[str, list[Row]] = defaultdict(list)
        self._bytes = self._loaded = 0
        self._skipped: Counter[str] = Counter()
        self._places: dict[str, dict[str, str]] = defaultdict(dict)

    def load(self, other: Path | None) -> tuple[Gap, ...]:
        """Load everything but `other`, which may be inside the folder."""
        for path in self._list_files(self._root, {os.path.realpath(other)} if other else set()):
            self._load_file(path)
        self._flush()
        reasons = [self._describe(noun) for noun in self._skipped]
        if not self._loaded:
            raise SightlineError(
                "no spans, logs or usage metrics found",
                where=str(self._root),
                why="\n".join(reasons),
                help="name a folder of the collector's file exporter: OTLP JSON, in lines, indented or in an array",
            )
        return tuple(Gap("baseline files" if self._reference else "files", reason) for reason in reasons)

    def _list_files(self, path: Path, seen: set[str]) -> Iterator[Path]:
        if (real := os.path.realpath(path)) in seen:
            return
        seen.add(real)
        try:
            if path.is_dir():
                for child in sorted(path.iterdir()):
                    yield from self._list_files(child, seen)
            elif path.is_file():
                yield path
            else:
                self._skip("file", path, 0, "not a regular file")
        except OSError as error:
            self._skip("folder", path, 0, str(error.strerror))

    def _load_file(self, path: Path) -> None:
        rest = 0
        try:
            for line, message in read_messages(path):
                rest = line + message.rstrip().count(b"\n") + 1
                if message.strip() not in {b"", b"{}"}:
                    self._load_message(message, path, line)
        except UnreadableError as error:
            self._skip("file end" if rest else "file", path, rest, str(error))

    def _load_message(self, message: bytes, path: Path, line: int) -> None:
        try:
            for table, row in (record for group in decode(message) for record in convert(group)):
                if row is None:
                    self._skip("record", path, line, "invalid ID or time")
                    continue
                self._rows[table].append(row)
                # The last column repeats the resource's attributes, so rows can be far larger than their message.
                self._bytes += _ROW_BYTES + len(row[-1] or "")
                if self._bytes > _BATCH_BYTES:
                    self._flush()
        except (ValueError, OverflowError, RecursionError) as error:
            line += error.lines_before if isinstance(error, NotJsonError) else 0
            self._skip("message" if b"\n" in message.rstrip() else "line", path, line, str(error))
        self._bytes += len(message)

    def _flush(self) -> None:
        for table, rows in self._rows.items():
            insert_rows(self._connection, table, rows, reference=self._reference)
            self._loaded += len(rows)
        self._rows.clear()
        self._bytes = 0

    def _skip(self, noun: str, path: Path, line: int, reason: str) -> None:
        name = path.name if path == self._root else str(path.relative_to(self._root))
        self._skipped[noun] += 1
        self._places[noun].setdefault(name, f"{name}:{line} ({reason})" if line else f"{name} ({reason})")

    def _describe(self, noun: str) -> str:
        places, count = list(self._places[noun].values())[:_NAMED_PLACES], self._skipped[noun]
        return f"skipped {count_of(count, noun)}{', such as' if count > len(places) else ':'} {', '.join(places)}"
