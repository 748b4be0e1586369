"""The options that the commands share, and the steps behind them."""

import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_signing.files import write_file

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_signing.cosign.keys import AskPassword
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
offline_option = click.option(
    "--offline",
    is_flag=True,
    help="Do not update the trusted root of public Sigstore: use the cached one, or that of sigstore-python.",
)

out_option = click.option(
    "-o", "--out", type=click.Path(dir_okay=False, path_type=Path), help="The file to write; default: standard output."
)


def require_policy(file: Path, console: Console, *, as_json: bool, exit_code: int = ExitCode.ERROR) -> Policy:
    """Return the policy and print its warnings. If it has errors, print them and exit.

    Raises:
        SightlineError: The file cannot be read.
    """
    from sightline_signing.policy.loader import load_policy

    reading = load_policy(file)
    if reading.policy is None and as_json:
        console.out(dumps(envelope(None, reading.findings)), end="")
    else:
        console.findings(reading.findings, reading.sources)
    if reading.policy is None:
        raise click.exceptions.Exit(exit_code)
    return reading.policy


def make_password_prompt(*, confirm: bool = False) -> AskPassword | None:
    """Return a function that asks for the password of a key, twice with `confirm`; None without a terminal."""

    def ask(key: str) -> str:
        return str(click.prompt(f"Password of {key}", hide_input=True, confirmation_prompt=confirm, err=True))

    return ask if sys.stdin and sys.stdin.isatty() else None


def write_document(document: Any, out: Path | None, console: Console) -> None:
    """Write JSON to a file, or to standard output.

    Raises:
        SightlineError: The file cannot be written.
    """
    if out is None or str(out) == "-":
        console.out(dumps(document), end="")
    else:
        write_file(out, dumps(document).encode())
