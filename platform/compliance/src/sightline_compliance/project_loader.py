"""Reads `compliance.yaml` with its public keys, and for a run also the checks and documents."""

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date
from fnmatch import fnmatchcase
from operator import attrgetter
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.checking import Check
from sightline_compliance.discovery import find_checks
from sightline_compliance.frameworks import select_controls, suggest_control
from sightline_compliance.plugins import CHECK_ID, add_plugins
from sightline_compliance.project import codes
from sightline_compliance.project.declarations import Document, check_dates, read_documents
from sightline_compliance.project.spec import SYSTEM_FIELDS, VERSION, ComplianceSpec, Declaration, Justification, Key
from sightline_core.diagnostics import Diagnostic, has_errors, ordered
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.spec import Codes, Spec, read_spec_text
from sightline_core.suggestions import suggestion
from sightline_signing.key_files import load_verifier
from sightline_signing.policy.public_keys import read_public_key

if TYPE_CHECKING:
    from sightline_signing.signer import Verifier


@dataclass(frozen=True, slots=True)
class TrustedKey:
    """An entry of `keys`, with its public key."""

    entry: Key
    verifier: Verifier
    pem: str


@dataclass(frozen=True, slots=True)
class Configuration:
    """A valid `compliance.yaml`.

    Attributes:
        spec: Its fields.
        root: Its folder, as an absolute path.
        digest: The SHA-256 of its text, with line feeds and in UTF-8.
        keys: The public keys.
        checks: The built-in checks and those of plug-ins; empty unless it was loaded for a run.
        documents: The declarations' documents that can be read, by their entries.
    """

    spec: ComplianceSpec
    root: Path
    digest: str
    keys: tuple[TrustedKey, ...]
    checks: Mapping[str, Check]
    documents: Mapping[str, Document]

    @property
    def evidence(self) -> Path:
        """The folder of the runs."""
        return self.root / self.spec.evidence

    @property
    def digests(self) -> dict[str, str]:
        """The SHA-256 of those documents, by path."""
        return {document.name: document.digest for document in self.documents.values()}


@dataclass(frozen=True, slots=True)
class LoadResult:
    """The configuration, which is None if there are errors, with the findings and the texts that they refer to."""

    configuration: Configuration | None
    findings: list[Diagnostic]
    sources: Mapping[str, str]


def load_configuration(file: Path, *, for_run: bool = False, today: date | None = None) -> LoadResult:
    """Read the file. Only `for_run` imports plug-ins and requires documents: to verify evidence runs no user's code.

    With `today`, each declaration of a later day gets a warning.

    Raises:
        SightlineError: It cannot be read.
    """
    text = read_text(file, help="name the file with --config, or create one with `sightline compliance init`")
    sources = {str(file): text}
    spec, findings = read_spec_text(ComplianceSpec, text, str(file), Codes(codes.INVALID), version=VERSION, nulls=True)
    if spec is None:
        return LoadResult(None, ordered([_explain_comma(finding, text) for finding in findings]), sources)
    root = file.parent.resolve()
    _check_statements(spec)
    _check_absent(spec)
    if for_run:
        _check_unbounded(spec)
    if today:
        check_dates(spec, today)
    keys, documents = _read_keys(spec, root), read_documents(spec, root, required=for_run)
    checks = add_plugins(spec, root, find_checks(), sources) if for_run else {}
    if for_run and not any(finding.code == codes.PLUGIN for finding in findings):
        _check_settings(spec, checks, root)
    digest = hashlib.sha256(text.replace("\r\n", "\n").encode(errors="replace")).hexdigest()
    configuration = Configuration(spec.value, root, digest, keys, checks, documents)
    return LoadResult(None if has_errors(findings) else configuration, ordered(findings), sources)


def _explain_comma(finding: Diagnostic, text: str) -> Diagnostic:
    """In a flow mapping, a comma ends a text, and the rest of it becomes a field without a value."""
    name = re.fullmatch("unknown field `(.+)`", finding.message)
    if name and re.search(rf"\{{[^{{}}]*,\s*{re.escape(name[1])}\s*[,}}]", text):
        return replace(finding, help="between { and }, a comma ends a text: put the whole text in quotes")
    return finding


def _check_settings(spec: Spec[ComplianceSpec], checks: Mapping[str, Check], root: Path) -> None:
    for name, settings in spec.value.checks.items():
        span = spec.key_span(spec.value, "checks", name)
        # A check that was removed while it failed counts until it is switched off.
        earlier = (root / spec.value.evidence).glob(f"*/checks/{name}.dsse.json") if CHECK_ID.fullmatch(name) else ()
        if not (any(fnmatchcase(check, name) for check in checks) or any(earlier)):
            spec.report(
                codes.UNKNOWN, f"unknown check `{name}`", span, help=suggestion(name, checks, codes.UNKNOWN.help)
            )
        elif not (settings.max_age or settings.not_applicable):
            spec.report(
                codes.INVALID, f"no setting for `{name}`", span, help="add `not_applicable: REASON` or `max_age`"
            )


def _check_unbounded(spec: Spec[ComplianceSpec]) -> None:
    development, tests = spec.value.development, spec.value.development.tests
    warnings = [
        ("an exception without an end proves nothing", spec.span(entry, "where"), "add `expires`")
        for entry in development.accepted
        if entry.expires is None
    ]
    warnings += [
        ("a pattern of wildcards alone proves nothing", spec.span(tests, *path, index), "name the tests")
        for path, patterns in tests.list_groups().items()
        for index, pattern in enumerate(patterns)
        if not any(map(str.isalnum, pattern))
    ]
    spec.findings.extend(Diagnostic.warning(codes.PROVES_NOTHING, *warning) for warning in warnings)


def _check_statements(spec: Spec[ComplianceSpec]) -> None:
    for entry in spec.value.inclusions:
        _select(spec, entry)
    excluded = {name for entry in spec.value.exclusions for name in _select(spec, entry)}
    for declaration in spec.value.declarations:
        _select(spec, declaration)
        for index, name in enumerate(declaration.controls):
            span = spec.span(declaration, "controls", index)
            if name.endswith("*"):
                spec.report(codes.INVALID, "a declaration must name each control", span, help="list them without `*`")
            elif name in excluded:
                spec.report(codes.CONTRADICTION, f"`{name}` is also excluded", span, help=codes.CONTRADICTION.help)
        if declaration.expires < declaration.date:
            span, fix = spec.span(declaration, "expires"), f"use a day after {declaration.date}"
            spec.report(codes.CONTRADICTION, "the declaration expires before its date", span, help=fix)


def _check_absent(spec: Spec[ComplianceSpec]) -> None:
    unset = ComplianceSpec(system=spec.value.system, keys=())
    for index, system in enumerate(spec.value.absent):
        for name in SYSTEM_FIELDS[system]:
            if attrgetter(name)(spec.value) != attrgetter(name)(unset):
                message = f"`{system}` is absent, but `{name}` is set"
                spec.report(codes.CONTRADICTION, message, spec.span(spec.value, "absent", index), help="remove one")


def _select(spec: Spec[ComplianceSpec], entry: Declaration | Justification) -> list[str]:
    selected = []
    for index, name in enumerate(entry.controls):
        if not (controls := select_controls(name)):
            span = spec.span(entry, "controls", index)
            spec.report(codes.UNKNOWN, f"unknown control `{name}`", span, help=suggest_control(name))
        selected += controls
    return selected


def _read_keys(spec: Spec[ComplianceSpec], root: Path) -> tuple[TrustedKey, ...]:
    keys: dict[str, TrustedKey] = {}
    for entry in spec.value.keys:
        span = spec.span(entry, "public")
        try:
            verifier, (pem, _) = load_verifier(root / entry.public), read_public_key(root / entry.public)
        except SightlineError as error:
            fix = error.help or codes.UNUSABLE_FILE.help
            spec.report(codes.UNUSABLE_FILE, error.message, span, label=error.why, help=fix)
            continue
        if verifier.keyid in keys:
            spec.report(codes.INVALID, "this key is listed twice", span, help="remove one of the entries")
        keys[verifier.keyid] = TrustedKey(entry, verifier, pem)
    return tuple(keys.values())
