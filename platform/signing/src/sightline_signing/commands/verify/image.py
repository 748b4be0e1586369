"""Verify images by the signatures and attestations in their registries.

If all are verified, a pipe or a file gets REPOSITORY@DIGEST of each. Use that from then on, because a tag can move.
Exit codes: 0 verified, 1 refused, 2 not checked.
"""

import os
from datetime import UTC, datetime
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.installation import require_extra
from sightline_signing.commands._options import json_option, offline_option, policy_option, require_policy


@click.command("image", help=__doc__)
@click.argument("names", metavar="IMAGE...", nargs=-1, required=True)
@click.option(
    "--bundle",
    "bundles",
    multiple=True,
    type=click.Path(path_type=Path),
    help="Also use the evidence in this file, such as Cloud Build's provenance. Can be repeated.",
)
@policy_option
@offline_option
@json_option
def command(
    names: tuple[str, ...], bundles: tuple[Path, ...], policy_file: Path, *, offline: bool, as_json: bool
) -> int:
    """Verify all images, also after one is refused."""
    require_extra("signing", "securesystemslib", "sigstore", what="`sightline verify image`")
    from sightline_signing.registry.references import parse_image
    from sightline_signing.verification.images import verify_image
    from sightline_signing.verification.printer import print_verdicts

    console, images = Console.detect(), [parse_image(name) for name in names]
    policy, now = require_policy(policy_file, console, as_json=as_json), datetime.now(UTC)
    verdicts = [
        verify_image(image, policy, now=now, environ=os.environ, offline=offline, bundles=bundles) for image in images
    ]
    return print_verdicts(verdicts, console, as_json=as_json)
