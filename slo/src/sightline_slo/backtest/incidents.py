"""Known incidents, which the pages of a backtest are compared with."""

from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_slo.backtest.csv_reader import parse_time, read_table


@dataclass(frozen=True, slots=True)
class Incident:
    """An incident that should have caused a page; times are in Unix seconds."""

    start: int
    end: int
    name: str = ""


def read(path: Path) -> list[Incident]:
    """Read a CSV file with the columns `start`, `end` and optionally `name`; times are in Unix seconds or ISO 8601.

    Raises:
        SightlineError: the file cannot be read, or a line is invalid.
    """
    table = read_table(path, ("start", "end"))
    incidents = []
    for line, cells in table.rows:
        row = dict(zip(table.names, cells, strict=False))
        try:
            start, end = int(parse_time(row["start"])), int(parse_time(row["end"]))
        except (KeyError, ValueError) as error:
            why = f"missing column {error}" if isinstance(error, KeyError) else str(error)
            raise SightlineError(
                "invalid line in the incidents file",
                where=f"{path}:{line}",
                why=why,
                help="the columns are start, end and name",
            ) from error
        if end < start:
            raise SightlineError("the end of an incident is before its start", where=f"{path}:{line}")
        incidents.append(Incident(start, end, row.get("name") or ""))
    return incidents
