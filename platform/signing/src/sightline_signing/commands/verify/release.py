"""Verify a release: its signed manifest, and each file and image in it.

DIR has NAME.release.json, the files that it lists, their bundles, and nothing else. An old release stays validly
signed: give --version, or set `min_version` or `max_age` in the policy.
Exit codes: 0 verified, 1 refused, 2 not checked.
"""

import os
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.installation import require_extra
from sightline_core.json_output import dumps, envelope
from sightline_core.quantities import count_of
from sightline_signing.commands._options import json_option, offline_option, policy_option, require_policy

if TYPE_CHECKING:
    from sightline_signing.release.verification import ReleaseVerdict


@click.command("release", help=__doc__)
@click.argument("folder", metavar="DIR", type=click.Path(path_type=Path))
@click.option("--version", help="The expected version of the release.")
@click.option("--name", help="The product that it must be, if the policy covers several.")
@click.option("--skip-images", is_flag=True, help="Do not ask any registry. A warning says so.")
@policy_option
@offline_option
@json_option
def command(
    folder: Path,
    version: str | None,
    name: str | None,
    policy_file: Path,
    *,
    skip_images: bool,
    offline: bool,
    as_json: bool,
) -> int:
    """Print the verdicts. Only a verified release is named on stdout, with its images."""
    # An unset variable of a script must not turn the check off.
    if "" in {version, name}:
        raise click.UsageError("--version and --name cannot be empty.")
    require_extra("signing", "packaging", "securesystemslib", "sigstore", what="`sightline verify release`")
    from sightline_signing.release.verification import ExpectedRelease, verify_release

    console = Console.detect()
    policy = require_policy(policy_file, console, as_json=as_json)
    wanted = ExpectedRelease(name, version, images=not skip_images)
    result = verify_release(folder, policy, wanted, now=datetime.now(UTC), environ=os.environ, offline=offline)
    if as_json:
        _print_json(result, console)
    else:
        _print_text(result, console)
    return ExitCode.OK if result.verified else ExitCode.FAILED


def _print_json(result: ReleaseVerdict, console: Console) -> None:
    from sightline_signing.verification.printer import describe_verdict

    manifest = result.manifest
    release = manifest and {"name": manifest.name, "version": manifest.release, "commit": manifest.commit}
    artifacts = [describe_verdict(verdict) for verdict in result.verdicts]
    findings = [replace(finding, label=verdict.artifact) for verdict in result.verdicts for finding in verdict.findings]
    data = {"verified": result.verified, "release": release, "artifacts": artifacts}
    console.out(dumps(envelope(data, [*result.findings, *findings])), end="")


def _print_text(result: ReleaseVerdict, console: Console) -> None:
    from sightline_signing.predicates import SIGNATURE
    from sightline_signing.verification.printer import print_verdicts

    # Only the refused ones: a refused release must not look like a list of successes.
    print_verdicts([verdict for verdict in result.verdicts if not verdict.verified], console)
    warnings = [finding for verdict in result.verdicts if verdict.verified for finding in verdict.findings]
    console.findings([*dict.fromkeys(warnings), *result.findings], {})
    if not (result.verified and (manifest := result.manifest)):
        console.note(f"{console.paint('refused', 'red')} the release")
        return
    for identity in sorted(
        {claim.identity for claim in result.verdicts[0].claims if claim.predicate_type == SIGNATURE}
    ):
        console.note(f"signed by {identity}")
    images = [verdict.artifact for verdict in result.verdicts[1 + len(manifest.files) :]]
    counts = f"{count_of(len(manifest.files), 'file')}, {count_of(len(images), 'image')}"
    console.out(f"verified {manifest.name} {manifest.release} of commit {manifest.commit}: {counts}")
    for image in images:
        console.out(image)
