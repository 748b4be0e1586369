"""Verify the evidence, and show the status of the controls.

CONTROL is an ID such as iso27001:A.8.13, which shows the way to its evidence, or a beginning such as 'ssdf:*'.

Exit codes: 1 if a control is not satisfied or the latest run is untrusted, 3 if none has any evidence.
"""

from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_compliance.commands import _options
from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope

if TYPE_CHECKING:
    from sightline_compliance.assessment.model import Assessment, Verdict


@click.command("status", help=__doc__)
@click.argument("patterns", nargs=-1, metavar="[CONTROL]...")
@click.option(
    "--strict",
    is_flag=True,
    help="Verify all runs, and also exit with 1 for a warning, or a control that is not shown to be implemented.",
)
@_options.at_option
@_options.anchor_option
@_options.config_option
@_options.json_option
def command(
    patterns: tuple[str, ...], at: datetime | None, anchor: str | None, file: Path, *, strict: bool, as_json: bool
) -> int:
    """Print the findings and totals, or the chosen controls."""
    from sightline_compliance.assessment.model import Status
    from sightline_compliance.reports import json_report, terminal

    console = Console.detect()
    configuration = _options.require_configuration(file, console, as_json=as_json)
    assessment = _options.assess_project(configuration, console, at, anchor, thorough=strict)
    verdicts = _choose(assessment, patterns or ("*",))
    if as_json:
        console.out(dumps(envelope(json_report.describe_assessment(assessment, verdicts))), end="")
    elif patterns:
        lines = (terminal.describe_verdict(item, console, details=item.control.id in patterns) for item in verdicts)
        console.out_lines("\n".join(map("\n".join, lines)))
    else:
        console.out_lines("\n".join(terminal.describe_status(assessment, console)))
    statuses = {verdict.status for verdict in verdicts}
    untrusted = assessment.warnings and not assessment.run
    incomplete = any(verdict.is_open for verdict in verdicts) or assessment.warnings
    if Status.NOT_SATISFIED in statuses or untrusted or (strict and incomplete):
        return ExitCode.FAILED
    return ExitCode.OK if statuses & {Status.PROVEN, Status.PARTLY_PROVEN, Status.DECLARED} else ExitCode.NOTHING


def _choose(assessment: Assessment, patterns: tuple[str, ...]) -> list[Verdict]:
    from sightline_compliance.frameworks import select_controls, suggest_control

    chosen: dict[str, Verdict] = {}
    for pattern in patterns:
        if not (names := select_controls(pattern)):
            raise click.UsageError(f"unknown control {pattern!r}; {suggest_control(pattern)}")
        if not (verdicts := {name: assessment.verdicts[name] for name in names if name in assessment.verdicts}):
            raise click.UsageError(f"{pattern} is not in scope; add its framework to `frameworks`")
        chosen |= verdicts
    return list(chosen.values())
