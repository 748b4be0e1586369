"""Checks manifests: parses them, applies all rules, and removes suppressed findings."""

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sightline_core.diagnostics import Diagnostic, ordered
from sightline_core.rules import Finding, Rule
from sightline_kube import podsecurity, suppressions
from sightline_kube.manifests import Bundle, Manifest
from sightline_kube.podsecurity.control_model import Profile
from sightline_kube.reader import read_bundle
from sightline_kube.rules import rules

__all__ = ["CheckResult", "check_manifests", "judge"]


@dataclass(frozen=True, slots=True)
class CheckResult:
    """Parsed objects and their findings, ordered by place."""

    bundle: Bundle
    findings: Sequence[Diagnostic]
    sources: Mapping[str, str]


def check_manifests(
    texts: Mapping[str, str],
    today: dt.date,
    *,
    profile: Profile = Profile.RESTRICTED,
    further: Sequence[Rule[[Bundle], Finding]] = (),
) -> CheckResult:
    """Read manifests and check them.

    Args:
        texts: the manifests by file name.
        today: the date, for suppressions that expire.
        profile: the Pod Security Standard for all pods.
        further: additional rules; their findings can be suppressed, too.
    """
    bundle, findings = read_bundle(texts)
    further_findings = [(finding.subject, rule.report(finding)) for rule in further for finding in rule.check(bundle)]
    findings += check_bundle(bundle, today, profile=profile, found=further_findings)
    return CheckResult(bundle, ordered(findings), texts)


judge = check_manifests  # the manual lists both names


def check_bundle(
    bundle: Bundle,
    today: dt.date,
    *,
    profile: Profile = Profile.RESTRICTED,
    found: Sequence[tuple[Manifest, Diagnostic]] = (),
) -> list[Diagnostic]:
    """Return the findings that are not suppressed. `found` are those of other checks, each with its object."""
    own = [(finding.subject, rule.report(finding)) for rule in rules() for finding in rule.check(bundle)]
    every = [*own, *found, *podsecurity.diagnostics(bundle, profile)]
    return [finding for _, finding in suppressions.apply(bundle, every, today)]
