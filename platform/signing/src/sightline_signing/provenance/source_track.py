"""The Source track of SLSA 1.2: https://slsa.dev/spec/v1.2/verifying-source."""

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_core.typed_values import pick_list, pick_text
from sightline_signing.provenance.reader import Provenance, split_source
from sightline_signing.provenance.requirements import (
    CONTRADICTED,
    NO_REVISION,
    NO_SUMMARY,
    SOURCE_LEVEL,
    UNCHECKED,
    Requirement,
    RequirementResult,
    Track,
    find_max_level,
)
from sightline_signing.verification.refusals import quote

if TYPE_CHECKING:
    from sightline_signing.policy.model import Policy
    from sightline_signing.verification.results import Claim

_LEVELS = {
    1: "version controlled",
    2: "history and provenance",
    3: "continuous technical controls",
    4: "two-party review",
}
_LEVEL = re.compile("SLSA_SOURCE_LEVEL_([0-4])")


def assess_source(
    provenance: Provenance | None, build: Track, summaries: Sequence[Claim], policy: Policy, *, why_none: str = ""
) -> Track:
    """Return the requirements of Source L1 to L4. `summaries` are verified, and about the provenance's commit."""
    revision, summary = _check_revision(provenance, build, policy), UNCHECKED
    levels = dict.fromkeys(_LEVELS, UNCHECKED)
    if provenance and revision[0] == "met":
        summary, stated, cap = _choose_summary(summaries, provenance, policy, why_none)
        if summary[0] == "met":
            levels = {level: _check_level(level, stated, cap) for level in _LEVELS}
    requirements = (
        Requirement(1, "revision is established", NO_REVISION, *revision),
        Requirement(1, "summary is trusted", NO_SUMMARY, *summary),
        *(Requirement(level, name, SOURCE_LEVEL, *levels[level]) for level, name in _LEVELS.items()),
    )
    return Track("Source", requirements)


def _check_revision(provenance: Provenance | None, build: Track, policy: Policy) -> RequirementResult:
    agrees = any(item.code == CONTRADICTED and item.state == "met" for item in build.requirements)
    if not (provenance and provenance.claim and agrees):
        return "missing", "there is no authentic provenance that agrees with its certificate"
    if not find_max_level(policy.spec.builders, provenance.builder, provenance.claim):
        return "missing", "the builder is not trusted"
    if not (provenance.repository and provenance.commit):
        return "missing", "the provenance names no repository or no commit"
    if provenance.dirty:
        return "missing", f"the working tree differed from {provenance.commit[:12]}"
    return "met", f"{provenance.commit[:12]} of {quote(provenance.repository)}"


def _choose_summary(
    summaries: Sequence[Claim], provenance: Provenance, policy: Policy, why_none: str
) -> tuple[RequirementResult, int, int]:
    """Return the best summary with its level and its cap. A trusted one that failed outweighs all that passed."""
    passed, reasons = [], []
    for claim in summaries:
        predicate = claim.statement.predicate if claim.statement else {}
        verifier, resource = pick_text(predicate, "verifier", "id"), pick_text(predicate, "resourceUri")
        matches = [
            _LEVEL.fullmatch(level) for level in pick_list(predicate, "verifiedLevels") if isinstance(level, str)
        ]
        if not (cap := find_max_level(policy.spec.source_systems, verifier, claim)):
            reasons.append(f"{quote(verifier)} with the signer `{claim.signers[0]}` is not in `source_systems`")
        elif split_source(resource)[0] != provenance.repository:
            reasons.append(f"{claim.where} is about the repository {quote(resource)}")
        elif (result := pick_text(predicate, "verificationResult")) != "PASSED":
            return ("missing", f"the result in {claim.where} is {quote(result)}"), 0, 0
        else:
            # It must have only one level; of several, the lowest is certain.
            passed.append((min((int(match[1]) for match in matches if match), default=0), cap, claim.where))
    if not passed:
        return ("missing", next(iter(reasons), why_none or "the evidence has none about this commit")), 0, 0
    stated, cap, where = max(passed, key=lambda summary: min(summary[:2]))
    return ("met", where), stated, cap


def _check_level(level: int, stated: int, cap: int) -> RequirementResult:
    reasons = [f"the summary says L{stated}"] if stated < level else []
    if cap < level:
        reasons.append(f"`max_level` of its issuer is {cap}")
    return ("missing", "; ".join(reasons)) if reasons else ("met", "")
