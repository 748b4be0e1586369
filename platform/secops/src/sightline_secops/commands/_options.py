"""The options that several commands share."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption

STATE = Path("secops-state")
FOLDER = click.Path(file_okay=False, path_type=Path)
RULES = click.Path(exists=True, path_type=Path)

inputs_argument = click.argument("inputs", nargs=-1, required=True, metavar="INPUT...")
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
state_option = click.option("--state", "folder", type=FOLDER, default=STATE, show_default=True, help="State folder.")
since_option = click.option(
    "--since",
    "since_s",
    type=DurationOption(1),
    help="Only read events newer than this duration, such as 14d. The maximum is 365d.",
)


def detector_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the inputs and the options of `replay` and `watch`."""
    options = (
        inputs_argument,
        since_option,
        click.option(
            "--budget", type=click.IntRange(1, 10_000), help="Incidents raised a day. Default: as before, or 7."
        ),
        click.option(
            "--shadow",
            "shadow_s",
            type=DurationOption(),
            help="Time after the first event in which incidents do not notify. Default: as before, or 3d.",
        ),
        click.option("--sigma", "rules", multiple=True, type=RULES, help="Also run these Sigma rules. Repeatable."),
        click.option("--datadog", is_flag=True, help="Send to Datadog (DD_SITE, DD_API_KEY) or the local backend."),
        click.option("--console", "console_url", metavar="URL", help="Send to this console, and take its feedback."),
        json_option,
    )
    for option in reversed(options):
        command = option(command)
    return command


def print_json(console: Console, data: object) -> None:
    """Print the output of `--json`."""
    console.out(dumps(envelope(data)), end="")
