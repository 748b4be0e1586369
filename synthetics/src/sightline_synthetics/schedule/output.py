"""The lines that `serve` and `slots` print."""

from collections.abc import Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import format_timestamp
from sightline_synthetics.schedule.slots import Slot, State

if TYPE_CHECKING:
    from sightline_synthetics.results import RunResult


def format_run(slot: Slot, result: RunResult) -> str:
    """Return the line of a run: its start, cause and duration, and what went wrong."""
    failed = next((f"{step.name}: " for step in result.steps if step.error), "")
    error = failed + result.error.strip().partition("\n")[0] if result.error else ""
    evidence = next((f"evidence: {path}" for name, path in result.evidence.items() if name.endswith(".zip")), "")
    details = "  ".join(filter(None, (error, result.warning, evidence, result.evidence_error)))
    return f"{_begin(result.started_at, slot, result.cause)} {result.duration_ms / 1000:6.2f} s  {details}".rstrip()


def format_skipped(slot: Slot) -> str:
    """Return the line of slots that did not run."""
    return f"{_begin(slot.time, slot, slot.state)} {_explain(slot)}"


def tabulate_slots(slots: Sequence[Slot]) -> list[str]:
    """Return the lines of a table with a header."""
    rows = [("DUE", "JOURNEY", "LOCATION", "STATE", "CAUSE", "DELAY", "RUNNER", "RUN OR REASON")]
    for slot in slots:
        delay = "-" if slot.started_at is None else f"{slot.started_at - slot.time:.1f}s"
        last = (slot.run_id or "") if slot.state is State.RAN else _explain(slot)
        when = format_timestamp(slot.time)
        rows.append((when, slot.journey, slot.location, slot.state, slot.cause or "-", delay, slot.runner, last))
    return format_table(rows)


def describe_slot(slot: Slot, result: RunResult | None = None) -> dict[str, Any]:
    """Return a record as a JSON object, with the number of its slots as `count`, and the result as `run`."""
    return asdict(slot) | {"count": len(slot.times)} | ({"run": result.as_json()} if result else {})


def _explain(slot: Slot) -> str:
    if len(slot.times) == 1:
        return slot.note
    return f"{len(slot.times)} runs until {format_timestamp(slot.times[-1])}: {slot.note}"


def _begin(time: float, slot: Slot, word: str) -> str:
    return f"{format_timestamp(time)} {slot.journey:<16} {word:<12}"
