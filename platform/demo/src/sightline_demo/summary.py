"""The summary of a run as text and as JSON, with the command that opens its console again."""

import shutil
import sysconfig
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.outputs import shell
from sightline_core.outputs.tables import format_table
from sightline_demo.context import RunContext, command

if TYPE_CHECKING:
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
    """Return the end of the story: what has failed or was skipped, and where to go on."""
    every = _merge_facts(results)
    checks = [check for result in results for check in result.checks]
    passed = sum(check.held for check in checks)
    lines = [_describe(result) for result in results if result.skipped or not result.held]
    lines.append(f"{passed} of {len(checks)} checks passed in {sum(result.seconds for result in results):.0f} s")
    lines += filter(None, (*_bought(facts.get("bought")), every.get("recovery_forecast")))
    if staying:
        lines += [
            "",
            f"The shop is at {every.get('shop')}, until Ctrl-C. Break it yourself:",
            f"    {every.get('page')}",
        ]
        return "\n".join(lines)
    lines += [REOPEN, f"    {facts['reopen']}"]
    if passed == len(checks):
        lines += ["", f"The shop has stopped. At a terminal, it stays up, and you can break it at {every.get('page')}"]
    return "\n".join(lines)


def list_details(results: Sequence[StepResult], facts: dict[str, Any]) -> str:
    """Return the steps, times, memory, investigation and links, for the log."""
    every = _merge_facts(results)
    lines = [*map(_describe, results), "", *_times(every), *_bought(facts.get("bought")), *_memory(every.get("memory"))]
    return "\n".join([*lines, *every.get("investigation", ()), *_links(every)])


def _merge_facts(results: Sequence[StepResult]) -> dict[str, Any]:
    return {name: value for result in results for name, value in result.facts.items()}


def _describe(result: StepResult) -> str:
    line = f"{_word(result):<8}  {result.number}. {result.title} ({result.seconds:.0f} s)"
    why = result.skipped or result.why_not
    return f"{line}\n            {why}" if why else line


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
        context.console.note(f"    {format_reopen_command(context)}")


def _find_program() -> list[str]:
    """Return how to start this installation, which after `make demo` is not on the PATH."""
    script = Path(sysconfig.get_path("scripts")) / "sightline"
    if not script.is_file():
        return command()
    on_path = shutil.which("sightline")
    # `uv run` and `uvx` put the script's own directory on the PATH, but only while the demo runs.
    linked = on_path is not None and Path(on_path) != script and script.samefile(on_path)
    return ["sightline" if linked else str(script)]
