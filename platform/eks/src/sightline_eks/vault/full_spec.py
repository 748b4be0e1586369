"""Builds and validates Vault's whole spec, and locates Vault's findings in the user's files.

Whether the operators' public keys can encrypt is checked by `sightline vault init`.
"""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity, has_errors, page
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.outputs import shell
from sightline_core.spec import read_spec
from sightline_core.yaml_document import Located
from sightline_eks.components import declared_parts
from sightline_eks.model.component import Component, Json
from sightline_eks.model.fleet import Fleet
from sightline_eks.vault.codes import OPERATOR_KEY, UNSUPPORTED
from sightline_eks.vault.derived_spec import PENDING, SHARED, derive_fields
from sightline_eks.vault.role_checks import find_crossings, find_ineffective
from sightline_eks.vault.spec_merge import merge, name_origin
from sightline_eks.vault.support import check_support
from sightline_vault.model.cluster import VERSION, VaultClusterSpec
from sightline_vault.model.name_checks import Problem
from sightline_vault.model.reader import CODES, complete_spec
from sightline_vault.model.validation import BAD_SPEC

_KEY, _FILE = "pgp_key", "pgp_key_file"
_PUBLIC = re.compile(r"-----BEGIN PGP PUBLIC KEY BLOCK-----\n((?!-----).*\n)+-----END PGP PUBLIC KEY BLOCK-----")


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
    return [*complete(fleet, declared_parts(fleet))[1], *check_support(fleet)]


def read_operators(document: Located, findings: list[Diagnostic]) -> Json:
    """Return the field `operators` with the text of each key file. What has the wrong type is left as it is."""
    operators = document.value.get("operators")
    if not isinstance(operators, list):
        return {}
    return {"operators": [_read_operator(document, index, findings) for index in range(len(operators))]}


def _read_operator(document: Located, index: int, findings: list[Diagnostic]) -> Any:
    operator = document.value["operators"][index]
    if not isinstance(operator, dict) or not (_FILE in operator or isinstance(operator.get(_KEY), str)):
        return operator
    field = _FILE if _FILE in operator else _KEY

    def report(message: str, fix: str, severity: Severity = Severity.ERROR) -> str:
        span = document.key_span(("operators", index, field))
        findings.append(Diagnostic(OPERATOR_KEY, severity, message, span, help=fix, url=page(OPERATOR_KEY)))
        return PENDING

    def check(text: str) -> str:
        text = text.replace("\r\n", "\n").strip()
        if _PUBLIC.fullmatch(text):
            return f"{text}\n"
        return report(f"`{field}` is not one OpenPGP public key", "use the output of `gpg --armor --export ADDRESS`")

    def read(name: object) -> str:
        if _KEY in operator or not isinstance(name, str) or not name.isprintable() or not name:
            return report(f"`{_FILE}` must be a path, and excludes `{_KEY}`", f"write `{_FILE}: NAME.asc`")
        file = Path(document.span.file).parent / name
        try:
            return check(read_text(file))
        except SightlineError as error:
            fix = f"write it: gpg --armor --export ADDRESS > {shell.command(file)}"
            if isinstance(error.__cause__, FileNotFoundError):
                return report(f"{name} does not exist, so Vault cannot be initialised yet", fix, Severity.WARNING)
            return report(f"cannot read {name}: {error.why or error}", fix)

    key = read(operator[_FILE]) if field == _FILE else check(operator[_KEY])
    return {name: value for name, value in operator.items() if name != _FILE} | {_KEY: key}
