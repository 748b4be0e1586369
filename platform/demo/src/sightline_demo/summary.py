"""The summary of a run as text and as JSON, with the command that opens its console again."""

from __future__ import annotations

import shutil
import sysconfig
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.outputs import shell
from sightline_core.outputs.tables import format_table
from sightline_demo.context import RunContext, command

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_demo.step_result import StepResult

REOPEN = "to open this run in the console again:"


def as_json(results: Sequence[StepResult], facts: dict[str, Any]) -> dict[str, Any]:
    """Return the results as a JSON object."""
    return {
        "held": all(item.held for item in results),
        "not_held": [item.title for item in results if not item.held],
        "steps": [item.as_json() for item in results],
        "bought": facts.get("bought"),
        "reopen": facts.get("reopen"),
    }


def as_text(results: Sequence[StepResult], facts: dict[str, Any], *, staying: bool = True) -> str:
    """Return the results as text: with links if the servers are `staying` up, else with the command to reopen it."""
    lines = [
        f"{_word(item):<8}  {item.number}. {item.title} ({item.seconds:.0f} s)"
        + (f"\n            {why}" if (why := item.skipped or item.why_not) else "")
        for item in results
    ]
    every = {name: value for item in results for name, value in item.facts.items()}
    lines += ["", *_times(every), *_bought(facts.get("bought")), *_memory(every.get("memory"))]
    lines += _investigation(every, staying=staying)
    lines += _links(every) if staying else [REOPEN, f"    {facts['reopen']}"]
    return "\n".join(lines)


def _word(result: StepResult) -> str:
    if result.skipped:
        return "skipped"
    return "passed" if result.held else "FAILED"


def _times(every: dict[str, Any]) -> list[str]:
    words = [
        ("healthy after", "healthy_after_s"),
        ("alert after", "paged_after_s"),
        ("recovered after", "recovered_after_s"),
    ]
    times = [f"{word} {every[key]:.1f} s" for word, key in words if isinstance(every.get(key), int | float)]
    lines = [line for line in (", ".join(times), every.get("recovery_forecast")) if line]
    return [*lines, ""] if lines else []


def _bought(bought: dict[str, Any] | None) -> list[str]:
    if not bought:
        return []
    revenue = ", ".join(f"{amount / 100:.2f} {currency}" for currency, amount in sorted(bought["revenue"].items()))
    declined, failed = sum(bought["declined"].values()), sum(bought["system_failures"].values())
    counts = f"{bought['visits']} visits, {bought['orders']} orders ({revenue or 'no revenue'})"
    return [f"{counts}, {declined} cards declined, {failed} payments failed", ""]


def _memory(memory: dict[str, Any] | None) -> list[str]:
    if not memory or not memory["rows"]:
        return []
    rows = [(row["name"], row["processes"], f"{row['pss_mb']:.1f}") for row in memory["rows"]]
    total = ("total", sum(row["processes"] for row in memory["rows"]), f"{memory['total_mb']:.1f}")
    table = format_table([("", "n", "PSS MB"), *rows, total], right=(1, 2), indent="  ")
    return [f"memory: {memory['how']}", *table, ""]


def _investigation(every: dict[str, Any], *, staying: bool) -> list[str]:
    # Links to a console that has stopped would lead nowhere.
    text = "\n".join(line for line in every.get("investigation", ()) if staying or "/#/" not in line)
    return [text.rstrip(), ""] if text else []


def _links(every: dict[str, Any]) -> list[str]:
    links = {"console": every.get("console"), "shop": every.get("shop"), **(every.get("links") or {})}
    return [f"{word:<9}{link}" for word, link in links.items() if link]


def format_reopen_command(context: RunContext) -> str:
    """Return a command line that works in any directory, and serves the console at the address that it had."""
    words = [*_find_program(), "local", "serve", "--data", str(context.backend_folder)]
    if context.options.free_ports or context.ports.moved:
        words += ["--api-port", str(context.ports["api"])]
        words += ["--agent-port", "0", "--otlp-port", "0", "--dogstatsd-port", "0"]
    return shell.command(*words)


def print_reopen_hint(context: RunContext) -> None:
    """Say how to open a run that was stopped, if the backend has stored anything."""
    if context.backend_folder.is_dir():
        context.console.note(REOPEN)
        context.note(format_reopen_command(context))


def _find_program() -> list[str]:
    """Return how to start this installation, which after `make demo` is not on the PATH."""
    script = Path(sysconfig.get_path("scripts")) / "sightline"
    if not script.is_file():
        return command()
    on_path = shutil.which("sightline")
    # `uv run` and `uvx` put the script's own directory on the PATH, but only while the demo runs.
    linked = on_path is not None and Path(on_path) != script and script.samefile(on_path)
    return ["sightline" if linked else str(script)]
