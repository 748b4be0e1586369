"""Verifies an image by the evidence in its registry."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import partial
from pathlib import Path

from sightline_signing.policy.model import Policy
from sightline_signing.registry.evidence import Evidence, fetch_evidence
from sightline_signing.registry.references import Image
from sightline_signing.verification import codes
from sightline_signing.verification.bundles import (
    CANNOT_READ,
    read_bundle,
    read_legacy_attestation,
    read_legacy_signature,
)
from sightline_signing.verification.claims import ClaimCollector
from sightline_signing.verification.files import collect_bundles
from sightline_signing.verification.policy_rules import (
    RuleInput,
    apply_rules,
    list_signers,
    refuse_revoked,
    refuse_unmatched,
)
from sightline_signing.verification.refusals import EvidenceProblem
from sightline_signing.verification.results import Verdict


def verify_image(
    image: Image,
    policy: Policy,
    *,
    now: datetime,
    environ: Mapping[str, str],
    offline: bool = False,
    bundles: Sequence[Path] = (),
) -> Verdict:
    """Verify an image. Its registry is only asked if a rule matches; `offline` does without Sigstore's TUF repository.

    Raises:
        SightlineError: The registry, a given bundle or the trusted root cannot be used.
    """
    if not policy.find_image_rules(image.repository):
        name = f"{image.repository}@{image.digest}" if image.digest else f"{image.repository}:{image.tag}"
        return Verdict(name, image.digest or "", (), (), (refuse_unmatched(image.repository, "images", policy),))
    evidence = fetch_evidence(image, environ)
    return verify_evidence(image.repository, evidence, policy, now=now, offline=offline, bundles=bundles)


def verify_evidence(
    repository: str,
    evidence: Evidence,
    policy: Policy,
    *,
    now: datetime,
    offline: bool = False,
    bundles: Sequence[Path] = (),
) -> Verdict:
    """Verify an image by what was fetched from its repository, and by the given bundles.

    Raises:
        SightlineError: A given bundle or the trusted root cannot be used.
    """
    rules, name = policy.find_image_rules(repository), f"{repository}@{evidence.digest}"
    names = tuple(rule.name for rule in rules)
    if not rules:
        return Verdict(name, evidence.digest, (), (), (refuse_unmatched(repository, "images", policy),))
    # An index stands for its images, of which a runtime pulls one.
    if revoked := [digest for digest in (evidence.digest, *evidence.platforms) if digest in policy.spec.revoked]:
        return Verdict(name, evidence.digest, names, (), (refuse_revoked(revoked[0], policy),))
    collector = ClaimCollector(evidence.digest, None, "image", policy, now, () if offline else list_signers(rules))
    for bundle in evidence.bundles:
        collector.add(bundle.where, partial(read_bundle, bundle.content))
    for legacy in evidence.legacy:
        collector.add(legacy.where, partial(read_legacy_signature, legacy.payload, legacy.annotations))
    for legacy in evidence.legacy_attestations:
        collector.add(legacy.where, partial(read_legacy_attestation, legacy.payload, legacy.annotations))
    collect_bundles(collector, bundles, required=True)
    collector.problems += [EvidenceProblem(codes.UNREADABLE, CANNOT_READ, problem, "") for problem in evidence.problems]
    findings = apply_rules(RuleInput(name, repository, collector.claims, collector.problems, policy, now), rules)
    return Verdict(name, evidence.digest, names, tuple(collector.claims), findings)
