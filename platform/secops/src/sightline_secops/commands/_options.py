"""The options that several commands share."""

import re
from collections.abc import Callable, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_core.quantities import format_size
from sightline_kube.quantities import parse_quantity
from sightline_secops.events.limits import DEFAULT_LIMITS
from sightline_secops.runtime.limits import DEFAULTS, EFFECTS, name_option

STATE = Path("secops-state")
FOLDER = click.Path(file_okay=False, path_type=Path)
RULES = click.Path(exists=True, path_type=Path)
_LIMITED = {
    "max_requests": "Requests that are remembered for 15 minutes",
    "max_session_bytes": "Memory for who assumed each AWS role; 64 MiB fit about 80,000 sessions in 12 hours",
    "max_buffer_bytes": "Memory for sorting events; 256 MiB fit about 500,000, or 550 a second with CloudTrail",
    "max_profile_bytes": "Memory for what was learned, of which one actor may take 5 %",
    "max_habits": "Actions of one actor, and as many networks, places, roles and folders; a group has 16 times as many",
    "max_targets": "Resources of one habit; further ones keep counting as new",
    "max_visitors": "Actors that have had only one event",
    "max_case_bytes": "Memory for cases, the recent notable events of each actor",
    "max_steps": "Steps of one case",
    "max_addresses": "Addresses from which sign-ins are watched",
    "max_accounts": "Accounts with failed sign-ins in one log and hour",
    "max_unraised": "A day's incidents that do not notify, as a multiple of the budget, or of 4 if that is more",
    "max_findings": "Stored incidents and Sigma matches",
}

inputs_argument = click.argument("inputs", nargs=-1, required=True, metavar="INPUT...")
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
state_option = click.option("--state", "folder", type=FOLDER, default=STATE, show_default=True, help="State folder.")
since_option = click.option(
    "--since",
    "since_s",
    type=DurationOption(1),
    help="Only read events newer than this duration, such as 14d. The maximum is 365d.",
)


def _parse_size(text: str) -> int:
    size = parse_quantity(str(text).replace(" ", "").removesuffix("B"))
    if not size or not 1e6 <= size <= 1 << 50:
        raise click.BadParameter(f"{text!r} is not a size of at least 1MB, such as 512MiB or 2GB")
    return int(size)


def _parse_clusters(_context: click.Context, _option: click.Parameter, texts: Sequence[str]) -> dict[str, str]:
    clusters: dict[str, str] = {}
    for text in texts:
        match = re.fullmatch(r"(\w[\w./-]{0,127})(?:=(.+))?", text)
        if not match or clusters.setdefault(match[2] or "", match[1]) != match[1]:
            raise click.BadParameter(f"{text!r}: give each path one name, as in prod=logs/prod")
    return clusters


def _limit_option(name: str) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    is_size = name.endswith("_bytes")
    default = format_size(DEFAULTS[name]).replace(",", "") if is_size else DEFAULTS[name]
    help_text = f"{_LIMITED[name]}. Beyond it, {EFFECTS[name]}. Default: as last given, or {default}."
    kind, metavar = (_parse_size, "SIZE") if is_size else (click.IntRange(1, 10**9), "N")
    return click.option(f"--{name_option(name)}", name, type=kind, metavar=metavar, help=help_text)


def stream_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--cluster`, and the limits of reading."""
    for name in asdict(DEFAULT_LIMITS):
        command = _limit_option(name)(command)
    help_text = "The cluster whose logs are in PATH, or in all inputs. Repeatable. Default: as their envelopes say."
    return click.option(
        "--cluster", "clusters", multiple=True, metavar="NAME[=PATH]", callback=_parse_clusters, help=help_text
    )(command)


def detector_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the inputs and the options of `replay` and `watch`."""
    options: tuple[Callable[..., Any], ...] = (
        inputs_argument,
        since_option,
        click.option(
            "--budget",
            type=click.IntRange(1, 10_000),
            help="Maximum incidents to raise per day. Grave actions do not count. Default: as last given, or 7.",
        ),
        click.option(
            "--shadow",
            "shadow_s",
            type=DurationOption(),
            help="Learning period after the first event, in which incidents do not notify; `watch` still "
            "notifies of grave actions. Default: as last given, or 3d.",
        ),
        click.option("--sigma", "rules", multiple=True, type=RULES, help="Also run these Sigma rules. Repeatable."),
        click.option("--datadog", is_flag=True, help="Send to Datadog (DD_SITE, DD_API_KEY) or the local backend."),
        click.option("--console", "console_url", metavar="URL", help="Send to this console, and take its feedback."),
        json_option,
        stream_options,
        *(_limit_option(name) for name in DEFAULTS if not hasattr(DEFAULT_LIMITS, name)),
    )
    for option in reversed(options):
        command = option(command)
    return command


def print_json(console: Console, data: object) -> None:
    """Print the output of `--json`."""
    console.out(dumps(envelope(data)), end="")
