"""Reads the documents of declarations, and warns of declarations that do not count."""

import os
import re
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.project import codes
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.errors import SightlineError
from sightline_signing.files import hash_file

if TYPE_CHECKING:
    from sightline_compliance.project.spec import ComplianceSpec
    from sightline_core.spec import Spec

_BOUND = re.compile(r"(.+)@sha256(?::(.*))?")
_DIGEST = re.compile("[0-9a-f]{64}")


@dataclass(frozen=True, slots=True)
class Document:
    """A file, with its SHA-256 and the one that the declaration is bound to, which is empty if there is none."""

    name: str
    digest: str
    bound: str


def format_binding(name: str, digest: str) -> str:
    """Return the entry of `documents` that binds a declaration to a content."""
    return f"{name}@sha256:{digest}"


def read_documents(spec: Spec[ComplianceSpec], root: Path, *, required: bool) -> dict[str, Document]:
    """Return the documents that can be read, by their entries. With `required`, each other one is an error."""
    documents = {}
    for declaration in spec.value.declarations:
        for index, entry in enumerate(declaration.documents):
            span, (name, bound) = spec.span(declaration, "documents", index), _split_entry(entry, root)
            try:
                digest = _hash_document(root / name)
            except SightlineError as error:
                if required:
                    fix = codes.UNUSABLE_FILE.help
                    spec.report(codes.UNUSABLE_FILE, "cannot read the document", span, label=error.why, help=fix)
                continue
            documents[entry], paste = Document(name, digest, bound or ""), format_binding(name, digest)
            if bound is not None and not _DIGEST.fullmatch(bound):
                if required:
                    fix = f"for the document as it is now, write `{paste}`"
                    spec.report(codes.INVALID, "the digest is not 64 hexadecimal digits", span, help=fix)
            elif bound and bound != digest:
                message = "the document has another digest, so the declaration does not count"
                fix = f"restore it; or if the owner confirms the new one, renew `date` and write `{paste}`"
                _warn(spec, codes.CHANGED_DOCUMENT, message, span, fix)
    return documents


def check_dates(spec: Spec[ComplianceSpec], today: date) -> None:
    """Warn of each declaration that is dated after today."""
    for declaration in spec.value.declarations:
        if declaration.date > today:
            message = f"the declaration is dated in the future, and does not count before {declaration.date}"
            fix = f"{codes.FUTURE.help}; today is {today} in UTC"
            _warn(spec, codes.FUTURE, message, spec.span(declaration, "date"), fix)


def _split_entry(entry: str, root: Path) -> tuple[str, str | None]:
    match = _BOUND.fullmatch(entry)
    # A file may be named after an image, with its digest.
    if match is None or os.path.lexists(root / entry):
        return entry, None
    return match[1], (match[2] or "").lower()


def _hash_document(path: Path) -> str:
    # A device or a pipe may never end.
    if not path.is_file():
        raise SightlineError("not a file", why="not a file" if path.exists() else "no such file")
    return hash_file(path).removeprefix("sha256:")


def _warn(spec: Spec[ComplianceSpec], code: str, message: str, span: Span, fix: str) -> None:
    spec.findings.append(Diagnostic.warning(code, message, span, fix))
