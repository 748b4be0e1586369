"""`sightline journeys list`."""

from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.durations import format_duration
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.tables import format_table
from sightline_synthetics.check_model import Check
from sightline_synthetics.commands import options

_FIELDS = ("name", "summary", "budget_s", "kind", "every_s", "target", "tags", "locations", "owner", "runbook")


@click.command("list")
@options.directory_option
@options.tag_option
@options.json_option
def list_checks(directory: Path | None, tags: tuple[str, ...], *, as_json: bool) -> int:
    """List journeys and probes. Exit code 2 if a file has errors."""
    catalog = options.read_catalog(directory)
    from sightline_synthetics.catalog import select_checks

    checks = select_checks(catalog, tags=tags)
    console = Console.detect()
    if as_json:
        console.out(dumps(envelope([_describe(check) for check in checks], catalog.findings)), end="")
    else:
        rows = [
            (check.name, check.kind, f"every {format_duration(check.every_s, several=True)}", check.summary)
            for check in checks
        ]
        for line in format_table(rows):
            console.out(line)
        console.findings(catalog.findings, catalog.sources)
    if has_errors(catalog.findings):
        return ExitCode.ERROR
    return ExitCode.OK if checks else ExitCode.NOTHING


def _describe(check: Check) -> dict[str, Any]:
    return {name: getattr(check, name) for name in _FIELDS}
