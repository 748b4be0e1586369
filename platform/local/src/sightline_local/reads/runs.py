"""The runs of a journey, and one run."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_local.reads.run_causes import find_run_cause
from sightline_local.reads.run_records import read_check, read_details
from sightline_local.reads.sql_conditions import Where
from sightline_local.store.journey_runs import IS_RECORD

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_local.store import Store

COLUMNS = "run_id, at_ms, location, cause, duration_ms, reason, error"
CONSOLE_BYTES = 32 * 1024


@dataclass(frozen=True, slots=True)
class RunFilter:
    """A filter for runs. Times are Unix milliseconds, `to_ms` excluded; `after` is the last run of the page before."""

    journey: str
    env: str | None = None
    location: str | None = None
    causes: tuple[str, ...] = ()
    from_ms: int | None = None
    to_ms: int | None = None
    after: tuple[int, str] | None = None
    limit: int = 50


def find_runs(store: Store, wanted: RunFilter) -> dict[str, Any]:
    """Return `runs`, newest first, and `next`: the cursor of the next page, or None."""
    where = Where()
    for condition, value in (
        ("journey = ?", wanted.journey),
        ("env = ?", wanted.env),
        ("location = ?", wanted.location),
        ("list_contains(?, cause)", list(wanted.causes) or None),
        ("at_ms >= ?", wanted.from_ms),
        ("at_ms < ?", wanted.to_ms),
    ):
        if value is not None:
            where.add(condition, value)
    if wanted.after:
        where.add("at_ms <= ? AND (at_ms < ? OR run_id < CAST(? AS UUID))", wanted.after[0], *wanted.after)
    limit = max(wanted.limit, 1)
    rows = store.rows(
        f"SELECT {COLUMNS} FROM runs WHERE {where} ORDER BY at_ms DESC, run_id DESC LIMIT ?",  # noqa: S608 - only constants, values are parameters
        [*where.parameters, limit + 1],
    )
    runs = [run_row(row) for row in rows[:limit]]
    return {"runs": runs, "next": f"{runs[-1]['at']}_{runs[-1]['run_id']}" if len(rows) > limit else None}


def run_row(row: Sequence[Any]) -> dict[str, Any]:
    """Return a row of `COLUMNS` in the format of the API. `error` is its beginning."""
    names = ("at", "location", "cause", "duration_ms", "reason", "error")
    return {"run_id": row[0].hex, **dict(zip(names, row[1:], strict=True))}


def find_run(store: Store, run_id: str) -> dict[str, Any] | None:
    """Return a run by its ID of 32 hexadecimal digits, or None.

    `details` is None once its log record has expired. `files` is the stored evidence, `origin` the service in which
    it failed, and `traced` whether its trace has spans.
    """
    rows = store.rows(
        f"SELECT journey, env, definition, {COLUMNS} FROM runs WHERE run_id = CAST(? AS UUID) LIMIT 1",  # noqa: S608 - only constants
        (run_id,),
    )
    if not rows:
        return None
    journey, env, definition, *columns = rows[0]
    run = run_row(columns)
    records = store.rows(
        f"SELECT attributes FROM logs WHERE at_ns >= ? AND at_ns < ? AND {IS_RECORD} "  # noqa: S608 - only constants
        "AND contains(attributes, ?) LIMIT 1",
        (run["at"] * 1_000_000, (run["at"] + 1) * 1_000_000, run_id),
    )
    details = read_details(records[0][0]) if records else None
    return {
        "run": {**run, "journey": journey, "env": env},
        "check": read_check(definition),
        "details": details,
        "files": [_describe_file(store, run_id, *file) for file in store.evidence.list_files(run_id).items()],
        **(find_run_cause(store, {**run, **details}) if details else {"origin": None, "traced": False}),
    }


def _describe_file(store: Store, run_id: str, name: str, size: int) -> dict[str, Any]:
    """`text` is the end of a console log."""
    text = None
    if name.endswith(".log"):
        try:
            with store.evidence.locate(run_id, name).open("rb") as file:
                file.seek(max(size - CONSOLE_BYTES, 0))
                text = file.read(CONSOLE_BYTES).decode(errors="replace")
        except OSError:
            text = None  # it has just expired
    return {"name": name, "size": size, "text": text, "truncated": text is not None and size > CONSOLE_BYTES}
