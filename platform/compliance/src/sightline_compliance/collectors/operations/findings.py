"""Turns the findings of the toolkit's checkers into problems of checks."""

import re
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from sightline_compliance.checking import AcceptedRisk
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle

_RULES = ("KUBE", "PSS", "FLOW", "EKS", "VLT")
_UNREADABLE = frozenset({
    "KUBE001", "KUBE002", "KUBE004", "VLT100", "EKS001", "EKS002", "EKS102", "EKS104", "EKS200", "EKS206",
})  # fmt: skip
"""With these, a part is missing or cannot be evaluated, so the silence of the other rules means nothing."""
_LAPSED = re.compile(r"the suppression of (\w+) ")


def describe(finding: Diagnostic) -> str:
    """Return a finding as one line, with its place and its code."""
    text = f"{finding.message} ({finding.code})"
    return f"{finding.span}: {text}" if finding.span else text


def find_code(finding: Diagnostic) -> str:
    """Return the code of a finding; for a suppression that has expired or has no reason, the code that it hid."""
    lapsed = _LAPSED.match(finding.message) if finding.code in {"KUBE006", "KUBE007"} else None
    return lapsed[1] if lapsed else str(finding.code)


def require_readable(findings: Iterable[Diagnostic], what: str) -> None:
    """Raise a `SightlineError` if a finding says that the input could not be examined completely."""
    for finding in findings:
        if finding.is_error and (find_code(finding) in _UNREADABLE or not finding.code.startswith(_RULES)):
            raise SightlineError(f"cannot examine {what}", why=describe(finding), help=finding.help)


def list_suppressions(bundle: Bundle, concerns: Callable[[str], bool]) -> Iterator[AcceptedRisk]:
    """Yield the suppressions of some codes, each with its reason."""
    from sightline_kube.suppressions import suppressions

    for entry in suppressions(bundle):
        if concerns(entry.code):
            yield AcceptedRisk(f"{entry.span}: {entry.code} of {entry.manifest}", entry.reason, str(entry.until or ""))
