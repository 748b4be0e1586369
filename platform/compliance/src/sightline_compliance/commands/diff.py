"""Show what got worse or better between two runs or times.

OLD and NEW are numbers of runs, or times such as 2027-03-01. By default, OLD is the run before the latest, and NEW is
now.

Exit codes: 1 if there is a regression, 3 if there is no earlier run.
"""

from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_compliance.commands import _options
from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.outputs.times import format_timestamp

if TYPE_CHECKING:
    from sightline_compliance.assessment.model import Assessment
    from sightline_compliance.evidence.history import Entry
    from sightline_compliance.project_loader import Configuration


@click.command("diff", help=__doc__)
@click.argument("old", required=False)
@click.argument("new", required=False)
@_options.config_option
@_options.json_option
def command(old: str | None, new: str | None, file: Path, *, as_json: bool) -> int:
    """Print the changes of checks and controls."""
    from sightline_compliance.assessment.assessor import assess
    from sightline_compliance.assessment.diff import Direction, compare
    from sightline_compliance.evidence.history import read_history
    from sightline_compliance.reports import json_report, terminal
    from sightline_core.outputs.log import visible

    console, now = Console.detect(), _options.read_clock()
    configuration = _options.require_configuration(file, console, as_json=as_json)
    history = read_history(configuration, now)
    after = _assess_point(configuration, history, new) if new else assess(configuration, history, now, current=True)
    for warning in after.warnings:
        console.warn(visible(warning))
    old = old or next((str(entry.number) for entry in history[1:] if not entry.problem), None)
    if old is None:
        console.note("nothing to compare: there is no earlier run")
        if as_json:
            console.out(
                dumps(envelope({"old": None, "new": json_report.describe_overview(after), "changes": []})), end=""
            )
        return ExitCode.NOTHING
    before = _assess_point(configuration, history, old)
    changes = compare(before, after)
    if as_json:
        sides = {"old": json_report.describe_overview(before), "new": json_report.describe_overview(after)}
        console.out(dumps(envelope(sides | {"changes": [asdict(change) for change in changes]})), end="")
    else:
        names = (
            f"{format_timestamp(side.time)} ({f'run {side.run.number}' if side.run else 'no trusted run'})"
            for side in (before, after)
        )
        console.out_lines("\n".join([" -> ".join(names), *terminal.describe_changes(changes, console)]))
    return ExitCode.FAILED if any(change.direction is Direction.REGRESSION for change in changes) else ExitCode.OK


def _assess_point(configuration: Configuration, history: list[Entry], point: str) -> Assessment:
    from sightline_compliance.assessment.assessor import assess

    # Eight digits are a date.
    if not (point.isascii() and point.isdigit() and len(point) < 8):
        return assess(configuration, history, _options.parse_moment(point), past=True)
    entry = next((entry for entry in history if entry.number == int(point)), None)
    if entry is None or entry.run is None or entry.problem:
        why = entry.problem if entry else f"the latest run is {history[0].number}" if history else "there is no run"
        raise SightlineError(f"cannot use run {point}", why=why, help="name another run, or a time")
    return assess(configuration, history[history.index(entry) :], entry.run.time)
