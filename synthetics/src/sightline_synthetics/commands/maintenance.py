"""`sightline journeys maintenance`."""

import os
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import format_timestamp
from sightline_synthetics.commands import options

if TYPE_CHECKING:
    from sightline_synthetics.schedule.windows import Window

_LISTS = ("journeys", "tags", "locations")


@click.command("maintenance")
@options.directory_option
@options.json_option
def maintenance(directory: Path | None, *, as_json: bool) -> int:
    """Check maintenance.yaml, and show when each window opens next.

    Exit code 2 if the file has errors, 3 if there are no windows.
    """
    catalog = options.read_catalog(directory)
    from sightline_synthetics.catalog import find_directory
    from sightline_synthetics.schedule.maintenance import load_maintenance

    loaded = load_maintenance(find_directory(os.environ, directory), catalog.checks.values())
    now = time.time()
    described = [_describe(window, now) for window in loaded.windows]
    console = Console.detect()
    if as_json:
        console.out(dumps(envelope(described, loaded.findings)), end="")
    else:
        if described:
            rows = [("WINDOW", "STATE", "START", "END", "FOR"), *map(_as_row, described)]
            console.out_lines("\n".join(format_table(rows)))
        elif not loaded.findings:
            console.note("no maintenance windows")
        console.findings(loaded.findings, loaded.sources)
    if has_errors(loaded.findings):
        return ExitCode.ERROR
    return ExitCode.OK if described else ExitCode.NOTHING


def _describe(window: Window, now: float) -> dict[str, Any]:
    start = window.find_next(now)
    return {
        "name": window.name,
        "state": "over" if start is None else "open" if start <= now else "planned",
        "start": None if start is None else format_timestamp(start),
        "end": None if start is None else format_timestamp(start + window.duration_s),
        **{name: sorted(getattr(window, name)) for name in _LISTS},
    }


def _as_row(window: dict[str, Any]) -> tuple[str, ...]:
    scope = "; ".join(f"{name} {', '.join(window[name])}" for name in _LISTS if window[name])
    return window["name"], window["state"], window["start"] or "-", window["end"] or "-", scope or "all"
