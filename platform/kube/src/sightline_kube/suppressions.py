"""Suppresses findings by annotations.

    metadata:
      annotations:
        sightline/suppress-KUBE012: "a batch job behind no Service (until 2027-01-31)"

This suppresses all KUBE012 findings of the object. The reason is required, the date is optional. Unused annotations are
reported, so that old ones do not pile up.
"""

import datetime as dt
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest

PREFIX = "sightline/suppress-"
UNUSED = Code(
    "KUBE005",
    "unused suppression",
    "An annotation suppresses a code that the object has no finding of.",
    fix="Remove the annotation.",
)
EXPIRED = Code(
    "KUBE006",
    "expired suppression",
    "The suppression has expired.",
    fix="Fix the finding and remove the annotation, or extend it.",
)
NO_REASON = Code(
    "KUBE007",
    "suppression without a reason",
    "A suppression without a reason has no effect.",
    fix=("Write the reason as the value of the annotation, with an optional end: `reason (until 2027-06-30)`."),
)

_VALUE = re.compile(r"(?P<reason>.*?)\s*(?:\(until (?P<until>[^()]*)\))?\s*", re.DOTALL)


@dataclass(frozen=True, slots=True)
class Suppression:
    """A suppression."""

    manifest: Manifest
    code: str
    reason: str
    until: str | None
    span: Span

    def ended(self, today: dt.date) -> bool:
        """Whether it has expired. An invalid date counts as expired."""
        try:
            return self.until is not None and today > dt.date.fromisoformat(self.until)
        except ValueError:
            return True


def suppressions(bundle: Bundle) -> Iterator[Suppression]:
    """Yield the suppressions in the annotations of all objects."""
    for manifest in bundle.manifests:
        for key, value in manifest.annotations.items():
            if key.startswith(PREFIX) and (match := _VALUE.fullmatch(value)):
                span = manifest.document.key_span((*manifest.root, "metadata", "annotations", key))
                yield Suppression(manifest, key.removeprefix(PREFIX), match["reason"], match["until"], span)


def apply(
    bundle: Bundle, findings: Iterable[tuple[Manifest, Diagnostic]], today: dt.date
) -> Iterator[tuple[Manifest, Diagnostic]]:
    """Yield the findings that are not suppressed, and findings about the suppressions, each with its object."""
    wanted = {(id(suppression.manifest), suppression.code): suppression for suppression in suppressions(bundle)}
    used: set[tuple[int, str]] = set()
    for manifest, finding in findings:
        key = (id(manifest), finding.code)
        suppression = wanted.get(key)
        if suppression is None:
            yield manifest, finding
            continue
        used.add(key)
        if not suppression.reason:
            help_text = "add the reason as the value"
            yield manifest, _report_invalid(NO_REASON, finding, suppression, "has no reason", help_text)
        elif suppression.ended(today):
            help_text = finding.help or "fix it, or extend the suppression"
            yield manifest, _report_invalid(EXPIRED, finding, suppression, f"expired on {suppression.until}", help_text)
    for key, suppression in wanted.items():
        if key not in used:
            message = f"unused suppression of {suppression.code}: {suppression.manifest} has no such finding"
            yield (
                suppression.manifest,
                Diagnostic(
                    UNUSED,
                    Severity.WARNING,
                    message,
                    suppression.span,
                    suppression.reason,
                    "remove it",
                    url=page(UNUSED),
                ),
            )


def _report_invalid(code: str, finding: Diagnostic, suppression: Suppression, why: str, help_text: str) -> Diagnostic:
    # Keep the severity, so that an invalid suppression does not turn an error into a warning.
    message = f"the suppression of {suppression.code} {why}: {finding.message}"
    return Diagnostic(code, finding.severity, message, suppression.span, suppression.reason, help_text, url=page(code))
