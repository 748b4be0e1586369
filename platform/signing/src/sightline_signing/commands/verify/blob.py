"""Verify files by their Sigstore bundles.

The bundles of FILE are FILE.sigstore.json, FILE.*.sigstore.json and what `gh attestation download` writes next to it.
Exit codes: 0 verified, 1 refused, 2 not checked.
"""

from datetime import UTC, datetime
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.installation import require_extra
from sightline_signing.commands._options import json_option, offline_option, policy_option, require_policy


@click.command("blob", help=__doc__)
@click.argument("files", metavar="FILE...", nargs=-1, required=True, type=click.Path(path_type=Path))
@click.option(
    "--bundle",
    "bundles",
    multiple=True,
    type=click.Path(path_type=Path),
    help="Use this bundle, or file with a bundle per line, instead of those next to FILE. Can be repeated.",
)
@policy_option
@offline_option
@json_option
def command(
    files: tuple[Path, ...], bundles: tuple[Path, ...], policy_file: Path, *, offline: bool, as_json: bool
) -> int:
    """Verify all files, also after one is refused."""
    require_extra("signing", "securesystemslib", "sigstore", what="`sightline verify blob`")
    from sightline_signing.verification.files import verify_file
    from sightline_signing.verification.printer import print_verdicts

    console = Console.detect()
    policy, now = require_policy(policy_file, console, as_json=as_json), datetime.now(UTC)
    verdicts = [verify_file(file, policy, now=now, bundles=bundles or None, offline=offline) for file in files]
    return print_verdicts(verdicts, console, as_json=as_json)
