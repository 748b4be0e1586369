"""The options that the commands share."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.envelope import dumps, envelope
from sightline_core.exit_codes import ExitCode

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_signing.policy.model import Policy

policy_option = click.option(
    "--policy",
    "policy_file",
    type=click.Path(dir_okay=False, path_type=Path),
    default="signing.yaml",
    show_default=True,
    envvar="SIGHTLINE_SIGNING_POLICY",
    show_envvar=True,
    help="The policy file.",
)
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")


def require_policy(file: Path, console: Console, *, as_json: bool, exit_code: int = ExitCode.UNANSWERED) -> Policy:
    """Return the policy and print its warnings. If it has errors, print them and exit.

    Raises:
        SightlineError: The file cannot be read.
    """
    from sightline_signing.policy.loading import load_policy

    reading = load_policy(file)
    if reading.policy is None and as_json:
        console.out(dumps(envelope(None, reading.findings)), end="")
    else:
        console.findings(reading.findings, reading.sources)
    if reading.policy is None:
        raise click.exceptions.Exit(exit_code)
    return reading.policy
