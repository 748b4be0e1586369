"""Renders all files of a policy."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, ordered, page
from sightline_core.yaml_text import dump
from sightline_signing.admission.policies import render_policies, render_values
from sightline_signing.instance import codes
from sightline_signing.instance.ci import render_ci
from sightline_signing.instance.files import render_instance
from sightline_signing.instance.issuers import derive_issuers
from sightline_signing.monitoring.files import render_monitoring
from sightline_signing.policy.loading import load_policy

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from sightline_signing.policy.model import Policy


@dataclass(frozen=True, slots=True)
class Rendering:
    """The text of each file by its path, which must not be written if a finding is an error.

    `only` has the folders that were rendered, if not all were: the others must be left as they are.
    """

    findings: Sequence[Diagnostic]
    sources: Mapping[str, str]
    files: Mapping[str, str] = field(default_factory=dict)
    only: tuple[str, ...] = ()


def render_file(file: Path, clusters: Sequence[str]) -> Rendering:
    """Render a policy file. If it lacks only the trust file of its instance, render the instance alone.

    Raises:
        SightlineError: The file cannot be read.
    """
    reading = load_policy(file)
    if policy := reading.policy:
        files, findings = _render_instance(policy)
        files |= _prefix("ci", render_ci(policy)) | _prefix("monitoring", render_monitoring(policy, clusters))
        if policy.spec.admission.namespaces:
            rendered = render_policies(policy)
            files["admission/policies.yaml"] = dump(*rendered.objects)
            findings += rendered.findings
            if values := render_values(policy):
                files["admission/values/kyverno.yaml"] = dump(values)
        return Rendering(ordered([*reading.findings, *findings]), reading.sources, files)
    early = load_policy(file, without_trust=True)
    if early.policy is None:
        # The trust file of a new instance is not among the mistakes.
        return Rendering(early.findings, early.sources)
    if not early.policy.spec.instance or (file.parent / early.policy.spec.sigstore).exists():
        return Rendering(reading.findings, reading.sources)
    files, findings = _render_instance(early.policy)
    return Rendering(ordered([*early.findings, *findings]), early.sources, files, ("instance",))


def _render_instance(policy: Policy) -> tuple[dict[str, str], list[Diagnostic]]:
    if policy.spec.instance is None:
        return {}, []
    issuers, findings = derive_issuers(policy)
    if policy.trust is None:
        is_public = policy.spec.sigstore == "public"
        why = "signatures go to public Sigstore" if is_public else "the file is missing, so only instance/ is rendered"
        code = codes.NOT_USED
        span = policy.document.key_span(("instance",)) if is_public else policy.document.span_of(("sigstore",))
        fix = "write the trust file with instance/write-trust.sh, as in docs/signing/instance.md"
        findings.append(Diagnostic(code, Severity.WARNING, code.summary, span, why, fix, url=page(code)))
    return _prefix("instance", render_instance(policy.spec.instance, issuers)), findings


def _prefix(folder: str, files: Mapping[str, str]) -> dict[str, str]:
    return {f"{folder}/{name}": text for name, text in files.items()}
