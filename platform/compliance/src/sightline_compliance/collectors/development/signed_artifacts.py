"""Verifies the released files and images by the signing policy."""

import os
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.collectors.development.input_files import expand, read_content
from sightline_compliance.project.model import Project, require
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.installation import require_extra
from sightline_signing.files import BUNDLE_SUFFIXES, hash_file

if TYPE_CHECKING:
    from sightline_signing.policy.model import Policy
    from sightline_signing.provenance.requirements import Track
    from sightline_signing.verification.results import Verdict


@dataclass(frozen=True, slots=True)
class Artifact:
    """A file or an image, with its verdict and its SLSA Build track."""

    name: str
    verdict: Verdict
    build: Track


def read_policy(project: Project) -> Policy:
    """Return the signing policy; call it through `Project.once`.

    Raises:
        SightlineError: It is missing or invalid, or the extra `signing` is not installed.
    """
    require_extra("signing", "securesystemslib", "sigstore", what="checking releases")
    from sightline_signing.policy.loader import load_policy

    name = project.development.releases.policy
    read_content(project, name)
    reading = load_policy(project.root / name)
    if reading.policy is None:
        why = "; ".join(list_errors(reading.findings)[:3])
        raise SightlineError("invalid signing policy", where=name, why=why, help="run `sightline signing check`")
    return reading.policy


def list_errors(findings: Iterable[Diagnostic]) -> list[str]:
    """Return the reasons for a refusal, with their codes."""
    return [f"{finding.message} ({finding.code})" for finding in findings if finding.is_error]


def list_files(project: Project) -> list[str]:
    """Return the released files, without their bundles.

    Raises:
        SightlineError: A pattern matches no file, or only bundles.
    """
    files: dict[str, None] = {}
    for pattern in project.development.releases.files:
        names = [name for name in expand(project, [pattern]) if not name.endswith(BUNDLE_SUFFIXES)]
        if not names:
            raise SightlineError("only bundles match", where=pattern, help="name the released files")
        files |= dict.fromkeys(names)
    return list(files)


def verify_artifacts(project: Project) -> list[Artifact]:
    """Verify all released files and images; call it through `Project.once`.

    Raises:
        SightlineError: None is configured, or a file, a registry or the policy cannot be read.
    """
    settings = project.development.releases
    require(settings.files or settings.images, "development.releases.files")
    policy = project.once(read_policy)
    artifacts = [_verify_file(project, name, policy) for name in list_files(project)]
    artifacts += [_verify_image(project, name, policy) for name in settings.images]
    project.inputs.update({item.name: item.verdict.digest[-64:] for item in artifacts if item.verdict.digest})
    return artifacts


def _verify_file(project: Project, name: str, policy: Policy) -> Artifact:
    from sightline_signing.provenance.evidence import SlsaEvidence
    from sightline_signing.provenance.levels import find_levels
    from sightline_signing.verification.files import find_bundles, verify_file
    from sightline_signing.verification.signed_bytes import File

    file, offline = project.root / name, project.development.releases.offline
    verdict = verify_file(file, policy, now=project.now, offline=offline)
    bundles = list(filter(Path.is_file, find_bundles(file, verdict.digest)))
    project.inputs.update({os.path.relpath(bundle, project.root): hash_file(bundle)[-64:] for bundle in bundles})
    slsa = SlsaEvidence(policy, project.now, offline, artifact=File(file))
    slsa.add_files(() if verdict.digest in policy.spec.revoked else bundles)
    return Artifact(name, verdict, find_levels(verdict.digest, slsa).build)


def _verify_image(project: Project, name: str, policy: Policy) -> Artifact:
    from sightline_signing.provenance.evidence import SlsaEvidence
    from sightline_signing.provenance.levels import find_levels
    from sightline_signing.registry.evidence import fetch_evidence
    from sightline_signing.registry.references import parse_image
    from sightline_signing.verification.images import verify_evidence, verify_image

    image, offline = parse_image(name), project.development.releases.offline
    slsa = SlsaEvidence(policy, project.now, offline)
    if policy.find_image_rules(image.repository):
        evidence = fetch_evidence(image, project.environ)
        verdict = verify_evidence(image.repository, evidence, policy, now=project.now, offline=offline)
        if verdict.digest not in policy.spec.revoked:
            slsa.add_image(evidence, image.repository)
    else:
        # This refuses it without asking its registry.
        verdict = verify_image(image, policy, now=project.now, environ=project.environ, offline=offline)
    return Artifact(verdict.artifact, verdict, find_levels(verdict.digest, slsa, image.repository).build)
