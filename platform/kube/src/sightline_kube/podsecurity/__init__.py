"""Checks pod templates against the Pod Security Standards, version 1.36.

https://kubernetes.io/docs/concepts/security/pod-security-standards/ defines the profiles. Details, such as Windows
pods, user namespaces and overrides, follow the admission controller `k8s.io/pod-security-admission` 0.36, so that a pod
passes here if and only if an API server would accept it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic
from sightline_core.rules import Finding, rules_in
from sightline_kube.pods import PodTemplate, templates
from sightline_kube.podsecurity.control_model import Control, Profile

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest

__all__ = ["Profile", "violations"]

VERSION = "v1.36"


@cache
def all_controls() -> Sequence[Control]:
    """Return all controls, ordered by code."""
    return tuple(rule for rule in rules_in(f"{__name__}.controls") if isinstance(rule, Control))


def applied(profile: Profile) -> Sequence[Control]:
    """Return the controls of a profile. `restricted` includes those of `baseline` that it does not override."""
    if profile is Profile.PRIVILEGED:
        return ()
    chosen = [
        control for control in all_controls() if profile is Profile.RESTRICTED or control.profile is Profile.BASELINE
    ]
    overridden = {control.overrides for control in chosen}
    return tuple(control for control in chosen if control.id not in overridden)


def violations(pod: PodTemplate, profile: Profile) -> Iterator[tuple[Control, Finding]]:
    """Yield the violations of a profile by a pod."""
    for control in applied(profile):
        for finding in control.check(pod):
            yield control, finding


def diagnostics(bundle: Bundle, profile: Profile) -> Iterator[tuple[Manifest, Diagnostic]]:
    """Yield the violations of all pod templates as findings, with their objects."""
    for pod in templates(bundle):
        for control, finding in violations(pod, profile):
            note = f"forbidden by the {control.profile} profile of the Pod Security Standards {VERSION}"
            yield pod.owner, control.report(replace(finding, message=f"{finding.message} ({pod.owner})", note=note))
