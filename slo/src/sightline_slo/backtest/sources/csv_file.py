"""Histories from a CSV file with the columns `time`, `total`, `bad` or `good` and, for several SLOs, `slo`."""

from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import chain, islice
from pathlib import Path

import numpy as np

from sightline_core.errors import SightlineError
from sightline_slo.backtest.csv_reader import Table, parse_number, parse_time, read_table
from sightline_slo.backtest.sources.spool import BATCH_ROWS, Spool
from sightline_slo.evaluate.history import History
from sightline_slo.model import Slo

HELP = "columns: time, total, bad (or good) and, for several SLOs, slo"
_ANY = ""


class CsvFile:
    """A parsed CSV file. Without a column `slo`, its history is used for every SLO."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._spool = Spool(path)
        keys: dict[str, int] = {}
        rows = self._rows(read_table(path, ("time", "total"), stream=True), keys)
        while len(batch := np.fromiter(chain.from_iterable(islice(rows, BATCH_ROWS)), np.float64)):
            owners, *columns = batch.reshape(-1, 4).T
            self._spool.add(list(keys), owners.astype(np.int32), columns)
        if not keys:
            raise SightlineError("the history is empty", where=str(path))

    def history(self, slo: Slo) -> History | None:
        """Return the history of an SLO; None if the file has no rows for it."""
        return self._spool.read_history(slo.key)

    def _rows(self, table: Table, keys: dict[str, int]) -> Iterator[tuple[int, float, float, float]]:
        """Yield the position of the SLO in `keys`, to which it is added, and time, bad and total."""
        read_time = lru_cache(maxsize=2**17)(parse_time)  # all SLOs have the same times
        at = find_columns(str(self._path), table.names)
        time, events, bad, slo, separator = at["time"], at["total"], at.get("bad"), at.get("slo"), table.separator
        for line, row in table.rows:
            try:
                second, total = read_time(row[time]), parse_number(row[events], separator)
                failed = parse_number(row[at["good"] if bad is None else bad], separator)
                key = row[slo].strip() if slo is not None else _ANY
            except (ValueError, IndexError) as error:
                why = "it has fewer cells than the header" if isinstance(error, IndexError) else str(error)
                raise SightlineError("invalid line", where=f"{self._path}:{line}", why=why, help=HELP) from error
            yield keys.setdefault(key, len(keys)), second, total - failed if bad is None else failed, total


def find_columns(where: str, names: Sequence[str]) -> dict[str, int]:
    """Return the index of each column.

    Raises:
        SightlineError: a required column is missing.
    """
    at = {name: index for index, name in enumerate(names)}
    missing = [name for name in ("time", "total") if name not in at]
    if "bad" not in at and "good" not in at:
        missing.append("bad")
    if missing:
        raise SightlineError(f"missing column {' and '.join(missing)}", where=where, help=HELP)
    return at
