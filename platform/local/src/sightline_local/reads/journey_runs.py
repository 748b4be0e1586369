"""The runs of a journey, and one run. Anyone may send a record, so a field of the wrong type counts as missing."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from sightline_core import fast_json
from sightline_core.typed_values import items, mapping
from sightline_local.reads.run_causes import find_run_cause
from sightline_local.reads.sql_conditions import Where
from sightline_local.store import Store
from sightline_local.store.journey_runs import IS_RECORD

COLUMNS = "run_id, at_ms, location, cause, duration_ms, reason, error"
CONSOLE_BYTES = 32 * 1024

MAX_STEPS = 1000
_TEXTS = ("target", "kind", "error", "element", "url", "place", "evidence_error", "trace_id", "browser")
_NUMBERS = ("status", "tries", "requests", "stalled_ms")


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
    details = _read_details(records[0][0]) if records else None
    return {
        "run": {**run, "journey": journey, "env": env},
        "check": read_check(definition),
        "details": details,
        "files": [_describe_file(store, run_id, *file) for file in store.evidence.list_files(run_id).items()],
        **(
            find_run_cause(store, {**run, **details, "journey": journey})
            if details
            else {"origin": None, "traced": False}
        ),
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


def read_check(text: str | None) -> dict[str, Any]:
    """Return the definition of a journey or probe from its JSON. `runbook` is any text, not yet a safe link."""
    try:
        check = mapping(fast_json.loads((text or "{}").encode()))
    except ValueError:
        check = {}
    return {
        **{name: _text(check.get(name)) or "" for name in ("summary", "owner", "runbook")},
        **{name: [item for item in items(check.get(name)) if _text(item)] for name in ("tags", "locations")},
        "kind": _text(check.get("kind")) or "journey",
        "every_s": _number(check.get("every_s")) or 60,
        "budget_s": _number(check.get("budget_s")) or 30,
    }


def _read_details(attributes: str) -> dict[str, Any]:
    """Return what the attributes of a record say beyond the table `runs`. `evidence` has the paths at the runner."""
    run = mapping(mapping(msgspec.json.decode(attributes)).get("run"))
    return {
        **{name: _text(run.get(name)) for name in _TEXTS},
        **{name: _number(run.get(name)) for name in _NUMBERS},
        "steps": [_read_step(dict(mapping(step))) for step in items(run.get("steps"))[:MAX_STEPS]],
        "evidence": {name: path for name, path in mapping(run.get("evidence")).items() if _text(path)},
    }


def _read_step(step: dict[str, Any]) -> dict[str, Any]:
    return {
        "name": _text(step.get("name")) or "",
        **{name: _text(step.get(name)) for name in ("error", "span_id")},
        **{name: _number(step.get(name)) or 0 for name in ("start_ms", "duration_ms")},
    }


def _text(value: object) -> str | None:
    return value if isinstance(value, str) and value else None


def _number(value: object) -> float | None:
    return value if isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value < 1e10 else None
