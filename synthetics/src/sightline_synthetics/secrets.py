"""Reads secrets by their names, and redacts their values."""

from __future__ import annotations

import base64
import html
import json
import re
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote, quote_plus

from sightline_core.errors import SightlineError
from sightline_core.files import read_text

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

REDACTED = "[redacted]"
DIRECTORY = "SIGHTLINE_SECRETS_DIR"
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]{0,127}")
_SECRET_VARIABLE = re.compile(r"(?i)(?:^|_)(?:PASSWORD|PASSWD|PASS|SECRET|TOKEN|KEY)(?:$|_(?!FILE$|DIR$|PATH$))")
_SHORTEST_GUESS = 6


class MissingSecretError(SightlineError):
    """A secret is not set, or cannot be read."""


def read_secret(name: str, environ: Mapping[str, str]) -> str:
    """Return the variable `name`, or the file `$<name>_FILE` or `$SIGHTLINE_SECRETS_DIR/<name>` without its newline.

    Raises:
        MissingSecretError: there is none, or it is empty.
    """
    if not _NAME.fullmatch(name):
        # Without the name, which may be a value.
        raise MissingSecretError("invalid name of a secret", help="use the name of a variable, such as SHOP_PASSWORD")
    value, file = environ.get(name, ""), environ.get(f"{name}_FILE", "")
    if not file and environ.get(DIRECTORY) and (Path(environ[DIRECTORY]) / name).exists():
        file = str(Path(environ[DIRECTORY]) / name)
    if file and not value:
        try:
            value = read_text(Path(file)).rstrip("\r\n")
        except SightlineError as error:
            raise MissingSecretError(f"cannot read the secret {name}", where=file, why=error.why) from error
    if not value:
        raise MissingSecretError(
            f"the secret {name} is not set", help=f"set {name} or {name}_FILE, or put it into ${DIRECTORY}"
        )
    return value


def guess_secrets(environ: Mapping[str, str]) -> list[str]:
    """Return the values of variables such as SHOP_PASSWORD, which a journey may read without `visit.secret`."""
    return [value for name, value in environ.items() if len(value) >= _SHORTEST_GUESS and _SECRET_VARIABLE.search(name)]


class Redactor:
    """Replaces secrets, also where they are encoded for a URL, a form, JSON, HTML or as Base64."""

    def __init__(self, values: Iterable[str] = ()) -> None:
        self.values: frozenset[str] = frozenset()
        self._pattern: re.Pattern[str] | None = None
        self.add(*values)

    def add(self, *values: str) -> None:
        """Redact these values from now on."""
        self.values |= {value for value in values if value}
        forms = {form for value in self.values for form in _encode(value)}
        if forms:
            # The longest first, since one secret may contain another; and what is redacted already stays as it is.
            ordered = [REDACTED, *sorted(forms, key=len, reverse=True)]
            self._pattern = re.compile("|".join(map(re.escape, ordered)))

    def text(self, text: str) -> str:
        """Return the text without secrets."""
        return self._pattern.sub(REDACTED, text) if self._pattern else text

    def data(self, content: bytes) -> bytes:
        """Return the bytes without secrets in UTF-8."""
        return self.text(content.decode("utf-8", "surrogateescape")).encode("utf-8", "surrogateescape")


def _encode(value: str) -> set[str]:
    raw = value.encode("utf-8", "surrogateescape")
    in_json = {json.dumps(value)[1:-1], json.dumps(value, ensure_ascii=False)[1:-1]}
    in_html = html.escape(value)
    return {
        value,
        repr(value)[1:-1],
        *in_json,
        *(json.dumps(form, ensure_ascii=False)[1:-1] for form in in_json),
        # Browsers and libraries differ in the signs that they leave as they are.
        *(quote(raw, safe=safe) for safe in ("", "/", "!'()*", "!$&()*+,/:;=?@[]^`{|}")),
        quote_plus(raw),
        quote_plus(raw, safe="*").replace("~", "%7E"),
        html.escape(value, quote=False),
        in_html,
        in_html.replace("&quot;", "&#34;").replace("&#x27;", "&#39;"),
        base64.b64encode(raw).decode().rstrip("=") if len(raw) >= _SHORTEST_GUESS else value,
    }
