"""Sorts the rows of a history file by SLO in one pass and in constant memory, whatever their order."""

import os
import tempfile
import weakref
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

from sightline_core.errors import SightlineError
from sightline_slo.backtest.csv_reader import check_year
from sightline_slo.backtest.resolution import spread_rows
from sightline_slo.evaluate.history import History, from_columns

BATCH_ROWS = 500_000
"""The number of rows that a reader keeps in memory."""
_MAX_MEMORY_BYTES = 64 * 1024**2


class Spool:
    """Columns of time, bad and total by key. What exceeds 64 MiB is kept in a temporary file without a name."""

    def __init__(self, source: Path) -> None:
        self._source = source
        self._file = tempfile.SpooledTemporaryFile(_MAX_MEMORY_BYTES)  # noqa: SIM115 - closed with this object
        weakref.finalize(self, self._file.close)
        self._chunks: dict[str, list[tuple[int, int, list[np.dtype[Any]]]]] = {}
        """For each key the offset, the number of rows and the types of the columns of each of its chunks."""

    def add(self, keys: Sequence[str], owners: NDArray[Any], columns: Iterable[NDArray[np.float64]]) -> None:
        """Add a batch of rows; `owners` has the position of each row's key in `keys`.

        Raises:
            SightlineError: the temporary file cannot be written.
        """
        order = np.argsort(owners, kind="stable")
        narrow = [_narrow(column)[order] for column in columns]
        types = [column.dtype for column in narrow]
        counts, start = np.bincount(owners), 0
        try:
            self._file.seek(0, os.SEEK_END)
            for owner in np.flatnonzero(counts).tolist():
                rows = int(counts[owner])
                self._chunks.setdefault(keys[owner], []).append((self._file.tell(), rows, types))
                self._file.write(b"".join(column[start : start + rows].tobytes() for column in narrow))
                start += rows
            self._file.flush()
        except OSError as error:
            message, fix = "cannot write a temporary copy of the history", "set TMPDIR to a directory with free space"
            raise SightlineError(message, where=str(self._source), why=str(error.strerror), help=fix) from error

    def read_history(self, key: str) -> History | None:
        """Return the history of a key, else that of the empty key; None if neither has rows.

        Raises:
            SightlineError: a count or a time is invalid.
        """
        chunks = []
        for offset, rows, types in self._chunks.get(key) or self._chunks.get("", []):
            self._file.seek(offset)
            chunks.append([np.frombuffer(self._file.read(rows * dtype.itemsize), dtype) for dtype in types])
        if not chunks:
            return None
        seconds, bad, total = (np.concatenate(parts, dtype=np.float64) for parts in zip(*chunks, strict=True))
        try:
            check_year(seconds.min(), f"{seconds.min():.12g}")
            return spread_rows(from_columns(seconds, bad, total), seconds)
        except ValueError as error:
            raise SightlineError("invalid history", where=f"{self._source}, {key}", why=str(error)) from error


def _narrow(column: NDArray[np.float64]) -> NDArray[Any]:
    """Return a column in the smallest type that holds it exactly: most counts need two bytes instead of eight."""
    with np.errstate(invalid="ignore"):
        whole = column.astype(np.uint32)
    return whole.astype(np.min_scalar_type(whole.max(initial=0))) if np.array_equal(whole, column) else column
