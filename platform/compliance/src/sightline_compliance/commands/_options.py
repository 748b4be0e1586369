"""The options and the steps that the commands share."""

import re
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope

if TYPE_CHECKING:
    from sightline_compliance.assessment.model import Assessment
    from sightline_compliance.project_loader import Configuration
    from sightline_core.console import Console


def read_clock() -> datetime:
    """Return the time in whole seconds, as evidence has it."""
    return datetime.now(UTC).replace(microsecond=0)


def parse_moment(text: str) -> datetime:
    """Return a time of the command line."""
    from sightline_compliance.project.time_values import parse_time
    from sightline_core.spec import ParseError

    try:
        return parse_time(text).replace(microsecond=0)
    except ParseError as error:
        raise click.BadParameter(f"{text!r} is {error}; {error.help}") from None


def _parse_anchor(text: str) -> str:
    digest = text.strip().lower().removeprefix("sha256:")
    if not re.fullmatch("[0-9a-f]{64}", digest):
        raise click.BadParameter("use the 64 hexadecimal digits that `run` printed")
    return digest


config_option = click.option(
    "--config",
    "file",
    type=click.Path(dir_okay=False, path_type=Path),
    default="compliance.yaml",
    show_default=True,
    help="The project's file.",
)
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
at_option = click.option(
    "--at", type=parse_moment, metavar="TIME", help="Assess for a past or future time, in UTC unless it has a zone."
)
anchor_option = click.option(
    "--anchor", type=_parse_anchor, metavar="DIGEST", help="Trust the evidence only if it has the run with this digest."
)


def require_configuration(file: Path, console: Console, *, as_json: bool, for_run: bool = False) -> Configuration:
    """Return the configuration. If it has errors, print them and exit.

    Raises:
        SightlineError: The file cannot be read.
    """
    from sightline_compliance.project_loader import load_configuration

    reading = load_configuration(file, for_run=for_run, today=read_clock().date())
    if reading.configuration is None and as_json:
        console.out(dumps(envelope(None, reading.findings)), end="")
    else:
        console.findings(reading.findings, reading.sources)
    if reading.configuration is None:
        raise click.exceptions.Exit(ExitCode.ERROR)
    return reading.configuration


def assess_project(
    configuration: Configuration, console: Console, at: datetime | None, anchor: str | None, *, thorough: bool = False
) -> Assessment:
    """Verify the evidence, assess it for a time or for now, and print the warnings."""
    from sightline_compliance.assessment.assessor import assess
    from sightline_compliance.evidence.history import read_history
    from sightline_core.outputs.log import visible

    now = read_clock()
    history = read_history(configuration, now, anchor or "")
    time = at or now
    assessment = assess(configuration, history, time, past=at is not None, thorough=thorough, current=time >= now)
    for warning in assessment.warnings:
        console.warn(visible(warning))
    if not history:
        console.warn(f"no evidence in {configuration.evidence}: create it with `sightline compliance run`")
    return assessment
