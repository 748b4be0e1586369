"""Why a piece of evidence does not count."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.outputs import log
from sightline_signing.predicates import NAMES, PROVENANCE_TYPES, SIGNATURE, name_predicate_type

if TYPE_CHECKING:
    from sightline_core.codes import Code

_MAX_QUOTE_LENGTH = 200


class RefusalError(Exception):
    """Evidence does not count. `text` continues "the signature …", and `why` has the details."""

    def __init__(self, code: Code, text: str, why: str = "") -> None:
        super().__init__(text)
        self.code, self.text, self.why = code, text, why

    def to_problem(self, where: str, predicate_type: str = "") -> EvidenceProblem:
        """Return it as a value, which does not keep the evidence in memory as a traceback does."""
        return EvidenceProblem(self.code, self.text, self.why, where, predicate_type)


@dataclass(frozen=True, slots=True)
class EvidenceProblem:
    """A piece of evidence that does not count."""

    code: Code
    text: str
    why: str
    where: str
    predicate_type: str = ""
    """What it says that it is, which is not verified; empty if that is unknown."""

    def report(self, severity: Severity, expected: str = "") -> Diagnostic:
        """Return it as a finding; `expected` is added to the note."""
        note = "; ".join(filter(None, (self.why, expected, self.where and f"found in {self.where}")))
        message = f"{name_evidence(self.predicate_type)} {self.text}"
        return make_finding(self.code, message, note, severity=severity)


def make_finding(
    code: Code, message: str, note: str = "", fix: str = "", *, severity: Severity = Severity.ERROR
) -> Diagnostic:
    """Return a finding, whose help is `fix` or else that of the code."""
    fix = fix or code.help
    return Diagnostic(code, severity, message, help=fix, note=note, url=page(code))


def name_evidence(predicate_type: str) -> str:
    """Return the subject of a sentence, such as "the sbom attestation"."""
    if predicate_type in {"", SIGNATURE}:
        return "the signature" if predicate_type else "the evidence"
    if predicate_type in PROVENANCE_TYPES[1:]:
        return "the provenance attestation (v0.2)"
    if predicate_type in NAMES.values():
        return f"the {name_predicate_type(predicate_type)} attestation"
    return f"the attestation {quote(predicate_type)}"


def quote(text: str) -> str:
    """Return a text from the evidence on one line, and short."""
    ellipsis = "…" if len(text) > _MAX_QUOTE_LENGTH else ""
    return f"`{log.visible(text[:_MAX_QUOTE_LENGTH])}{ellipsis}`"


@contextmanager
def refusing(code: Code, text: str, why: str) -> Iterator[None]:
    """Turn whatever forged input makes a library raise into a refusal, without its text, which may quote a key."""
    try:
        yield
    except RefusalError, KeyboardInterrupt, SystemExit:
        raise
    except BaseException:  # noqa: BLE001 - a panic of a parser in Rust is no `Exception`
        raise RefusalError(code, text, why) from None
