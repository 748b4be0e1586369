"""Reads secrets by their names, and redacts their values."""

from __future__ import annotations

import base64
import html
import json
import re
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote_plus

from sightline_core.errors import SightlineError
from sightline_core.files import read_text

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

REDACTED = "[redacted]"
DIRECTORY = "SIGHTLINE_SECRETS_DIR"
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]{0,127}")
_SECRET_VARIABLE = re.compile(r"(?i)(?:^|_)(?:PASSWORD|PASSWD|PASS|SECRET|TOKEN|KEY)(?:$|_(?!FILE$|DIR$|PATH$))")
_SHORTEST_GUESS = 6
_UNDECODABLE = ("replace", "surrogateescape")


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
        if self.values:
            # The longest first, since one secret may contain another; and what is redacted already stays as it is.
            ordered = sorted(self.values, key=len, reverse=True)
            self._pattern = re.compile("|".join([re.escape(REDACTED), *map(_build_pattern, ordered)]))

    def text(self, text: str) -> str:
        """Return the text without secrets."""
        return self._pattern.sub(REDACTED, text) if self._pattern else text

    def data(self, content: bytes) -> bytes:
        """Return the bytes without secrets in UTF-8."""
        return self.text(content.decode("utf-8", "surrogateescape")).encode("utf-8", "surrogateescape")


def _build_pattern(value: str) -> str:
    """Return a pattern in which each character may be encoded or not, since every encoder leaves others alone."""
    pattern = "".join(map(_match_character, value))
    raw = value.encode("utf-8", "surrogateescape")
    if len(raw) < _SHORTEST_GUESS:
        return pattern
    return f"{pattern}|{re.escape(base64.b64encode(raw).decode().rstrip('='))}"


@cache
def _match_character(character: str) -> str:
    if character.isascii() and character.isalnum():
        return character
    # A page without a charset is read as Windows-1252, and sends its forms in it.
    utf_8, legacy = character.encode("utf-8", "surrogateescape"), character.encode("cp1252", "xmlcharrefreplace")
    in_json, code = json.dumps(character)[1:-1], ord(character)
    forms = {character, in_json, json.dumps(in_json)[1:-1], f"\\{character}", html.escape(character)}
    forms |= {f"&#{code};", f"&#x{code:x};", f"\\u{code:04x}", quote_plus(legacy), quote_plus(utf_8)}
    for raw in (utf_8, legacy):
        in_url = "".join(f"%{byte:02X}" for byte in raw)
        forms |= {in_url, in_url.lower()}
    if not character.isascii():
        forms |= {utf_8.decode("cp1252", "replace"), *(legacy.decode("utf-8", how) for how in _UNDECODABLE)}
    return f"(?:{'|'.join(map(re.escape, sorted(forms, key=lambda form: (-len(form), form))))})"
