"""Print the SLSA Build and Source level of a file or an image, and what each higher level needs.

Evidence is read next to the file, in the image's registry, and in --evidence. Exit codes: 0 reached, 1 below a
minimum or revoked, 2 not checked.
"""

import os
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.diagnostics import has_errors
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_signing.commands._options import json_option, policy_option, require_policy

if TYPE_CHECKING:
    from sightline_signing.provenance.evidence import SlsaEvidence


@click.command("level", help=__doc__)
@click.argument("artifact")
@click.option(
    "--evidence",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="The folder with provenance and summaries. For a file, only this folder is read.",
)
@policy_option
@click.option("--min-level", type=click.IntRange(0, 3), default=0, help="Exit code 1 below this Build level.")
@click.option("--min-source-level", type=click.IntRange(0, 4), default=0, help="Exit code 1 below this Source level.")
@click.option("--offline", is_flag=True, help="Ask neither the registry nor Sigstore's TUF repository.")
@json_option
def command(
    artifact: str,
    evidence: Path | None,
    policy_file: Path,
    min_level: int,
    min_source_level: int,
    *,
    offline: bool,
    as_json: bool,
) -> int:
    """Print both tracks."""
    from sightline_signing.provenance.evidence import SlsaEvidence, list_evidence
    from sightline_signing.provenance.levels import describe_track, dump_track, find_levels, report_missing
    from sightline_signing.verification.policy_rules import refuse_revoked

    console = Console.detect()
    policy = require_policy(policy_file, console, as_json=as_json)
    slsa = SlsaEvidence(policy, datetime.now(UTC), offline)
    if _is_file(artifact):
        repository, digest = "", _add_file(Path(artifact), slsa, beside=evidence is None)
    else:
        repository, digest = _add_image(artifact, slsa)
    slsa.add_files(list_evidence(evidence) if evidence else ())
    revoked = [refuse_revoked(digest, policy)] if digest in policy.spec.revoked else []
    levels = find_levels(digest, SlsaEvidence(policy, slsa.now) if revoked else slsa, repository)
    findings = [*revoked, *report_missing(levels.build, min_level), *report_missing(levels.source, min_source_level)]
    if as_json:
        tracks = {"build": dump_track(levels.build), "source": dump_track(levels.source)}
        data = {"artifact": repository or artifact, "digest": digest, **tracks, "skipped": slsa.problems}
        console.out(dumps(envelope(data, findings)), end="")
    elif revoked:
        console.findings(revoked, {})
    else:
        console.out(f"{repository or artifact} {digest}")
        for line in (*describe_track(levels.build), *describe_track(levels.source)):
            console.out(line)
        for problem in slsa.problems[:20]:
            console.warn(f"skipped {problem}")
        for track, least in ((levels.build, min_level), (levels.source, min_source_level)):
            if track.level < least:
                console.error(f"{track.name} L{track.level} is below the required L{least}")
    below = levels.build.level < min_level or levels.source.level < min_source_level
    return ExitCode.FAILED if below or has_errors(findings) else ExitCode.OK


def _is_file(artifact: str) -> bool:
    """Whether it names a file. An image needs a tag or a digest here, so that a mistyped path asks no registry."""
    return os.path.lexists(artifact) or ":" not in artifact.rpartition("/")[2]


def _add_file(file: Path, slsa: SlsaEvidence, *, beside: bool) -> str:
    from sightline_signing.verification.files import find_bundles
    from sightline_signing.verification.signed_bytes import File

    if not file.exists():
        raise SightlineError("no such file", where=str(file), help="name a file, IMAGE:TAG or IMAGE@DIGEST")
    slsa.artifact = File(file)
    digest = f"sha256:{slsa.artifact.sha256.hex()}"
    slsa.add_files(filter(Path.is_file, find_bundles(file, digest)) if beside else ())
    return digest


def _add_image(name: str, slsa: SlsaEvidence) -> tuple[str, str]:
    from sightline_signing.registry.evidence import fetch_evidence
    from sightline_signing.registry.references import parse_image

    image = parse_image(name)
    if slsa.offline:
        if not image.digest:
            raise click.UsageError("With --offline, name the image by its digest.")
        return image.repository, image.digest
    evidence = fetch_evidence(image, os.environ)
    slsa.add_image(evidence, image.repository)
    return image.repository, evidence.digest
