"""The report of a compilation, as text and as JSON."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path

from sightline_synthetics.datadog_tests.model import Compiled, Fidelity, Item, Json


def format_report(compiled: Compiled, file: Path | None) -> Iterator[str]:
    """Yield the lines about one journey or probe: each step, and each reason why one is not exact."""
    if compiled.body is None:
        yield f"{compiled.name}: not compiled" + (f": {compiled.error}" if compiled.error else "")
    else:
        kind = "browser test" if compiled.body["type"] == "browser" else f"API test ({compiled.body['subtype']})"
        yield f"{compiled.name}: {kind} in {file}"
    for step in compiled.steps:
        yield f"  {step.fidelity:<13} {step.name}"
        yield from dict.fromkeys(f"{'':<18}{line}" for item in step.items for line in _list_reasons(item))
    for item in compiled.settings:
        yield from (f"  {'setting':<13} {line}" for line in _list_reasons(item))
    if compiled.body is None:
        return
    if compiled.secrets:
        yield f"  needs the global variables {', '.join(compiled.secrets)}"
    if compiled.body["status"] == "paused":
        yield "  the test is paused, because it would probably fail without what is unsupported"


def _list_reasons(item: Item) -> list[str]:
    subject = f"{item.place} {item.what}".lstrip()
    state = " (unsupported)" if item.fidelity is Fidelity.UNSUPPORTED else ""
    return [f"{subject}{state}: {why}" for why in item.why]


def count_steps(results: Sequence[Compiled]) -> dict[Fidelity, int]:
    """Return the number of steps of each fidelity."""
    counts = Counter(step.fidelity for compiled in results for step in compiled.steps)
    return {fidelity: counts[fidelity] for fidelity in Fidelity}


def format_summary(results: Sequence[Compiled]) -> str:
    """Return the last line of the report."""
    written = sum(compiled.body is not None for compiled in results)
    steps = ", ".join(f"{count} {fidelity}" for fidelity, count in count_steps(results).items())
    return f"{written} of {len(results)} written; steps: {steps}"


def describe(compiled: Compiled, file: Path | None) -> Json:
    """Return the report of one journey or probe as JSON."""
    body = compiled.body or {}
    return {
        "name": compiled.name,
        "file": file and str(file),
        "type": body.get("subtype", body.get("type")),
        "status": body.get("status"),
        "error": compiled.error or None,
        "failed_run": compiled.failed_run and compiled.failed_run.as_json(),
        "steps": [{"name": step.name, "fidelity": step.fidelity, **asdict(step)} for step in compiled.steps],
        "settings": [asdict(item) for item in compiled.settings],
        "global_variables": compiled.secrets,
    }
