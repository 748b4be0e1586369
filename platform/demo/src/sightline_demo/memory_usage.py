"""Measures the memory of the run as PSS (`/proc/<pid>/smaps_rollup`).

Unlike RSS, PSS can be added up: a page shared by ten processes counts a tenth for each.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

import psutil

HOW = "PSS of all processes of the run except the browser, under load (/proc/<pid>/smaps_rollup)"


@dataclass(frozen=True, slots=True)
class Row:
    """The number of processes of one part, and their memory."""

    name: str
    processes: int
    pss_mb: float


def table(roots: Mapping[str, int | None], extra: Iterable[int] = ()) -> list[Row]:
    """Measure each root process with its descendants; empty if the system has no PSS (macOS).

    Args:
        roots: PIDs by name.
        extra: further processes of the run; those that descend from no root are one row.
    """
    rows = []
    seen: set[int] = set()
    for name, pid in roots.items():
        pids = _family(pid) - seen if pid else set()
        seen |= pids
        rows.append(_row(name, pids))
    others = set(extra) - seen
    if others:
        rows.append(_row("others", others))
    return [row for row in rows if row.processes]


def measure_process(name: str, pid: int) -> list[Row]:
    """Measure one process without its descendants."""
    return [row for row in [_row(name, {pid})] if row.processes]


def total_mb(rows: Iterable[Row]) -> float:
    """Return the total memory."""
    return sum(row.pss_mb for row in rows)


def _row(name: str, pids: set[int]) -> Row:
    weights = [weight for weight in (_pss_kb(pid) for pid in pids) if weight is not None]
    return Row(name, len(weights), round(sum(weights) / 1024, 1))


def _family(pid: int) -> set[int]:
    try:
        process = psutil.Process(pid)
        return {pid, *(child.pid for child in process.children(recursive=True))}
    except psutil.Error:
        return set()


def _pss_kb(pid: int) -> int | None:
    try:
        text = Path(f"/proc/{pid}/smaps_rollup").read_text()
    except OSError:
        return None
    for line in text.splitlines():
        if line.startswith("Pss:"):
            return int(line.split()[1])
    return None
