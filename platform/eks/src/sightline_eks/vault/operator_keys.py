"""Reads the operators' public keys. Whether they can encrypt is checked by `sightline vault init`."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.outputs import shell
from sightline_core.yaml_document import Located
from sightline_eks.model.component import Json
from sightline_eks.vault.codes import OPERATOR_KEY
from sightline_eks.vault.derived_spec import PENDING

_KEY, _FILE = "pgp_key", "pgp_key_file"
_PUBLIC = re.compile(r"-----BEGIN PGP PUBLIC KEY BLOCK-----\n((?!-----).*\n)+-----END PGP PUBLIC KEY BLOCK-----")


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
