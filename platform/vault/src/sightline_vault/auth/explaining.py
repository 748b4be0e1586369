"""Turns evidence into findings and a one-line summary."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.exit_codes import ExitCode
from sightline_core.located import load_all
from sightline_core.spec import read_spec
from sightline_vault.auth.diagnoses import diagnose
from sightline_vault.auth.evidence import Evidence
from sightline_vault.model.reading import CODES

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_core.located import Located
    from sightline_vault.auth.evidence import Reason
    from sightline_vault.model.cluster import VaultClusterSpec


def read_evidence(text: str, file: str) -> tuple[Evidence | None, list[Diagnostic]]:
    """Parse evidence, in the format that `why --json` prints."""
    documents, findings = load_all(text, file)
    spec = read_spec(Evidence, documents[0], findings, CODES) if documents else None
    return (spec.value if spec else None), findings


def findings(
    evidence: Evidence, spec: VaultClusterSpec | None = None, document: Located | None = None
) -> list[Diagnostic]:
    """Return a finding for each reason. The first is an error, as it is the cause; the others are warnings."""
    return [
        Diagnostic(
            code,
            Severity.WARNING if number else Severity.ERROR,
            found.message,
            _span(evidence, found, spec, document),
            help=found.help,
            note=found.note,
            url=page(code),
        )
        for number, (code, found) in enumerate(diagnose(evidence))
    ]


def _span(evidence: Evidence, found: Reason, spec: VaultClusterSpec | None, document: Located | None) -> Span | None:
    if spec is None or document is None or not found.field:
        return None
    for index, role in enumerate(spec.roles):
        if (role.cluster, role.name) == (evidence.cluster, evidence.role.name):
            return document.span_of(("roles", index, found.field))
    return None


def verdict(evidence: Evidence, reasons: list[Diagnostic]) -> tuple[str, ExitCode]:
    """Return a one-line summary and the exit code: 0 if allowed, 1 if denied, 3 if denied for an unknown reason."""
    login, access = evidence.login, evidence.access
    errors = " ".join("; ".join(login.errors).split()) or "no message"
    answer = f" (Vault answered {login.status}: {errors})" if login.refused else ""
    if reasons:
        return f"denied{answer}: {reasons[0].message}", ExitCode.NO
    if answer:
        return f"denied{answer}, for an unknown reason", ExitCode.NOTHING
    if access.path:
        return f"the token may {access.want} {access.path}", ExitCode.OK
    if login.tried:
        return f"login as {evidence.role.name} at {evidence.mount.path} succeeded", ExitCode.OK
    return "no problem found", ExitCode.OK
