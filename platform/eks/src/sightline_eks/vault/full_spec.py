"""Builds and validates Vault's whole spec, and locates Vault's findings in the user's files."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, has_errors, page
from sightline_core.spec import read_spec
from sightline_eks.components import declared_parts
from sightline_eks.vault.codes import UNSUPPORTED
from sightline_eks.vault.derived_spec import SHARED, derive_fields
from sightline_eks.vault.operator_keys import read_operators
from sightline_eks.vault.role_checks import find_crossings, find_ineffective
from sightline_eks.vault.spec_merge import merge, name_origin
from sightline_vault.model.cluster import VERSION, VaultClusterSpec
from sightline_vault.model.reader import CODES, complete_spec
from sightline_vault.model.validation import BAD_SPEC

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_eks.model.component import Component
    from sightline_eks.model.fleet import Fleet
    from sightline_vault.model.name_checks import Problem


def complete(
    fleet: Fleet, parts: Mapping[str, Sequence[Component]]
) -> tuple[VaultClusterSpec | None, list[Diagnostic]]:
    """Return the spec, or None if it has errors, and the findings. `pending_spec` removes what is not known yet."""
    findings: list[Diagnostic] = []
    merged = merge(fleet, parts, findings) | read_operators(fleet.vault, findings)
    read = read_spec(VaultClusterSpec, fleet.vault.changed(merged, ()), findings, CODES, version=VERSION)
    if read is None or has_errors(findings):
        return None, findings
    spec, problems = complete_spec(read.value)
    # An unresolved image is reported once for the whole platform, by `sightline eks check`.
    findings += (_place(fleet, problem) for problem in problems if problem.path[-1] != "digest")
    findings += find_crossings(fleet, spec)
    if has_errors(findings):
        return None, findings
    return spec, [*findings, *find_ineffective(fleet, parts, spec)]


def _place(fleet: Fleet, problem: Problem) -> Diagnostic:
    field, written = problem.path[0], fleet.vault.value
    if field in derive_fields(fleet).keys() - SHARED:
        # What is a warning for the servers, an image that needs a capability, stops the injected agents.
        severity = Severity.ERROR if field == "software" else problem.severity
        return Diagnostic(
            UNSUPPORTED,
            severity,
            f"Vault's `{'.'.join(map(str, problem.path))}`: {problem.message}",
            fleet.hub.document.key_span(("hub",)),
            help=f"{problem.help}; {name_origin(field)}",
            url=page(UNSUPPORTED),
        )
    path = ("operators",) if field == "recovery_threshold" and field not in written else problem.path
    span = fleet.vault.span_of(path)
    names = ", ".join(env.name for env in fleet.environments)
    fix = f"use the name of an environment: {names}" if (field, path[-1]) == ("roles", "cluster") else problem.help
    return Diagnostic(BAD_SPEC, problem.severity, problem.message, span, help=fix, url=page(BAD_SPEC))


def validate(fleet: Fleet) -> list[Diagnostic]:
    """Return the findings of Vault's whole spec, at their places in the user's files."""
    return complete(fleet, declared_parts(fleet))[1]
