"""Reads and validates a cluster spec."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, has_errors, page
from sightline_core.files import read_text
from sightline_core.spec import Codes, read_spec_text
from sightline_vault.model.cluster import VERSION, VaultClusterSpec
from sightline_vault.model.defaults import find_gaps, with_defaults
from sightline_vault.model.names import with_supported_tags
from sightline_vault.model.normalising import normalise
from sightline_vault.model.validation import BAD_SPEC, problems

if TYPE_CHECKING:
    from pathlib import Path

    from sightline_vault.model.names import Problem

BAD_FORM = Code(
    "VLT001",
    "invalid cluster spec",
    "The spec has an unknown or missing field, or a value of the wrong type.",
    fix="Fix the field in the message. A complete example is `platform/vault/clusters/hub.yaml`.",
)
CODES = Codes(BAD_FORM)


def read_spec(text: str, file: str) -> tuple[VaultClusterSpec | None, list[Diagnostic]]:
    """Return the spec with its defaults, or None if it has errors, and all findings with their positions."""
    spec, findings = read_spec_text(VaultClusterSpec, text, file, CODES, version=VERSION)
    if spec is None:
        return None, findings
    value, found = complete_spec(spec.value)
    findings += [
        Diagnostic(
            BAD_SPEC,
            problem.severity,
            problem.message,
            spec.document.span_of(problem.path),
            help=problem.help,
            url=page(BAD_SPEC),
        )
        for problem in found
    ]
    return (None if has_errors(findings) else value), findings


def complete_spec(spec: VaultClusterSpec) -> tuple[VaultClusterSpec, list[Problem]]:
    """Return the spec in its normal form with its defaults, and its problems. With an error, it must not be used."""
    normalised, refused = normalise(spec)
    value = with_defaults(normalised)
    # A refused value is not reported a second time, and what is derived only once the rest is valid.
    found = [*refused, *(each for each in problems(normalised) if all(each.path != one.path for one in refused))]
    if all(problem.severity is not Severity.ERROR for problem in found):
        found += find_gaps(value)
    return with_supported_tags(value), found


def read_spec_file(path: Path) -> tuple[VaultClusterSpec | None, list[Diagnostic]]:
    """Read a spec from a file; see `read_spec`.

    Raises:
        SightlineError: The file cannot be read.
    """
    return read_spec(spec_file_text(path), str(path))


def spec_file_text(path: Path) -> str:
    """Return the text of a spec file, to print it with findings.

    Raises:
        SightlineError: The file cannot be read.
    """
    return read_text(path)
