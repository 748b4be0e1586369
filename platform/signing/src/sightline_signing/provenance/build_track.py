"""The Build track of SLSA 1.2: https://slsa.dev/spec/v1.2/verifying-artifacts.

The policy limits a builder's level, and a CI platform's certificate has to show it. Where there is no such
certificate, only the policy can say what kind of platform a signer is.
"""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from sightline_signing.policy.model import GITHUB_ISSUER, KeySigner, Policy
from sightline_signing.provenance.platforms import GITHUB_BUILD, GITLAB_BUILD, OTHER_BUILD, UNNAMED_BUILDER
from sightline_signing.provenance.reader import Provenance, split_source
from sightline_signing.provenance.requirements import (
    BUILDER,
    CONTRADICTED,
    NO_PROVENANCE,
    NOT_AUTHENTIC,
    NOT_HOSTED,
    NOT_ISOLATED,
    UNCHECKED,
    Requirement,
    RequirementResult,
    Track,
    find_max_level,
    find_named,
)
from sightline_signing.verification.refusals import quote

if TYPE_CHECKING:
    from sightline_signing.verification.results import Claim

_WORKFLOWS = "/.github/workflows/"
_DELEGATORS = f"https://github.com/slsa-framework/slsa-github-generator{_WORKFLOWS}delegator_"
"""They sign for the builder that called them."""
_BY_POLICY: RequirementResult = ("met", "by the policy alone; no certificate shows it")


def assess_build(
    provenance: Provenance | None, policy: Policy, *, why_none: str = "", why_unverified: str = ""
) -> Track:
    """Return the requirements of Build L1 to L3. The texts say why there is no provenance, or no claim."""
    exists = _check_exists(provenance, why_none)
    authentic = trusted = agrees = hosted = trusted_more = isolated = UNCHECKED
    if provenance and exists[0] == "met":
        authentic = ("missing", why_unverified or "it is not signed")
        trusted = _check_builder(provenance, policy, 2)
        if claim := provenance.claim:
            authentic = ("met", f"signed by `{claim.signers[0]}`")
            agrees, hosted = _check_agreement(provenance, claim.certificate), _check_hosted(provenance, claim)
            trusted_more = _check_builder(provenance, policy, 3) if trusted[0] == "met" else UNCHECKED
            isolated = _check_isolated(provenance, claim, policy)
            # The policy vouches only for what it trusts the builder with.
            hosted = UNCHECKED if hosted == _BY_POLICY and trusted[0] != "met" else hosted
            isolated = UNCHECKED if isolated == _BY_POLICY and trusted_more[0] != "met" else isolated
    requirements = (
        Requirement(1, "provenance exists", NO_PROVENANCE, *exists),
        Requirement(2, "provenance is authentic", NOT_AUTHENTIC, *authentic),
        Requirement(2, "builder is trusted", BUILDER, *trusted),
        Requirement(2, "certificate agrees", CONTRADICTED, *agrees),
        Requirement(2, "build is hosted", NOT_HOSTED, *hosted),
        Requirement(3, "builder is trusted for L3", BUILDER, *trusted_more),
        Requirement(3, "build is isolated from signing", NOT_ISOLATED, *isolated),
    )
    return Track("Build", requirements)


def _check_exists(provenance: Provenance | None, why_none: str) -> RequirementResult:
    if provenance is None:
        return "missing", why_none or "the evidence has none about this digest"
    if not (provenance.builder and provenance.build_type):
        return "missing", f"{provenance.where} lacks `builder.id` or `buildType`"
    return "met", provenance.where


def _check_builder(provenance: Provenance, policy: Policy, level: int) -> RequirementResult:
    builder, claim = quote(provenance.builder), provenance.claim
    if not find_named(policy.spec.builders, provenance.builder):
        return "missing", f"{builder} is not in `builders`"
    if claim is None:
        return UNCHECKED
    cap = find_max_level(policy.spec.builders, provenance.builder, claim)
    if not cap:
        return "missing", f"`{claim.signers[0]}` is not a signer of {builder} in `builders`"
    if cap < level:
        return "missing", f"`max_level` of {builder} is {cap}"
    return "met", builder if level == 2 else f"`max_level` is {cap}"


def _check_agreement(provenance: Provenance, certificate: Mapping[str, str]) -> RequirementResult:
    certified, started = split_source(certificate.get("source_repository_uri", ""))[0], _name_caller(certificate)
    signer, run = certificate.get("build_signer_uri", ""), certificate.get("run_invocation_uri", "")
    required = [
        ("repository", provenance.repository, certified),
        ("commit", provenance.commit, certificate.get("source_repository_digest")),
    ]
    optional = [
        ("repository", provenance.named_repository, certified),
        ("ref", provenance.ref, certificate.get("source_repository_ref")),
        ("runner", provenance.runner, certificate.get("runner_environment")),
    ]
    if certificate.get("issuer", "").startswith(GITHUB_ISSUER) or _WORKFLOWS in signer:
        optional.append(("workflow", provenance.workflow.rpartition("/")[2], started.rpartition("/")[2]))
        if _WORKFLOWS in provenance.builder and not signer.startswith(_DELEGATORS):
            required.append(("builder", provenance.builder, signer))
        if "://" in provenance.invocation:
            # A job that is run again signs in a later attempt what an earlier one built.
            optional.append(("run", provenance.invocation.partition("/attempts/")[0], run.partition("/attempts/")[0]))
    compared = [field for field in [*required, *(one for one in optional if one[1])] if field[2]]
    wrong = [
        f"the {name} is {quote(true or '')}, but the provenance says {quote(stated) if stated else 'nothing'}"
        for name, stated, true in compared
        if stated != true
    ]
    if wrong:
        return "missing", "; ".join(dict.fromkeys(wrong))
    return "met", ", ".join(dict.fromkeys(field[0] for field in compared)) or "no certificate describes the build"


def _check_hosted(provenance: Provenance, claim: Claim) -> RequirementResult:
    if _is_of_job(claim.certificate):
        runner = claim.certificate.get("runner_environment", "")
        hosted = runner.endswith("-hosted") and runner != "self-hosted"
        return "met" if hosted else "missing", f"the certificate says {quote(runner) if runner else 'nothing of it'}"
    if provenance.runner == "self-hosted":
        return "missing", "the provenance says `self-hosted`"
    if provenance.builder == UNNAMED_BUILDER:
        return "missing", "the provenance names no platform: it was written without --builder-id"
    return _BY_POLICY


def _check_isolated(provenance: Provenance, claim: Claim, policy: Policy) -> RequirementResult:
    if _is_of_job(claim.certificate):
        signer, caller = (
            claim.certificate.get("build_signer_uri", "").partition("@")[0],
            _name_caller(claim.certificate),
        )
        # Only on GitHub do the two differ because of who signs; CircleCI, for one, writes two kinds of URL.
        if _WORKFLOWS not in signer or not caller:
            return "missing", "the certificate names no reusable workflow"
        if signer.lower() == caller.lower():
            return "missing", f"the workflow that defines the build also signed: {quote(caller)}"
        return "met", f"signed by {quote(signer)}, called by {quote(caller)}"
    if provenance.build_type in {GITHUB_BUILD, OTHER_BUILD} or provenance.build_type.startswith(
        GITLAB_BUILD.split("v{}")[0]
    ):
        return "missing", "a step of the build signed it"
    signers = [policy.signers[name] for name in claim.signers]
    if any(isinstance(signer, KeySigner) and signer.private for signer in signers):
        return "missing", "the policy names the private key, so whoever signs by it can sign any provenance"
    return _BY_POLICY


def _is_of_job(certificate: Mapping[str, str]) -> bool:
    described = {"runner_environment", "source_repository_uri", "build_signer_uri"} & certificate.keys()
    return bool(described) or certificate.get("issuer", "").startswith(GITHUB_ISSUER)


def _name_caller(certificate: Mapping[str, str]) -> str:
    return certificate.get("build_config_uri", "").partition("@")[0]
