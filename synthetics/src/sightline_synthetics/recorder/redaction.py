"""Replaces what was typed into password-like fields, and the tokens in URLs, by references to secrets."""

import ast
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import reduce
from typing import Any
from urllib.parse import quote, quote_plus, unquote, unquote_plus

from sightline_core.secret_names import is_secret
from sightline_synthetics.recorder.script import read_text, split_call

_KINDS = {
    "PASSWORD": r"pass ?(word|phrase|code|wort|wd)|\b(pass|pwd?|psw)\b|kennwort|mot de passe|contraseña|senha|"
    r"wachtwoord|hasło|lösenord|пароль|密码|密碼|パスワード|비밀번호|[•●*]{4}",
    "TOKEN": r"token|secret|\b(api|access|private|licen[cs]e) ?key",
    "CODE": r"\b(pin|t?otp|[2m]fa|cv[cv]2?)\b|(one time|security|verification|recovery|authentication) code",
    "CARD": r"card ?(number|no\b)|credit card|\biban\b",
}
"""By the end of the secret's name. The recorder does not write the type of a field, only how to find it."""
_TYPING = frozenset({"fill", "type", "press_sequentially"})
_MIN_SUBSTRING_LENGTH = 6
"""A shorter secret is replaced only where it is a whole value: in a longer text, it is probably chance."""
_PARAMETER = re.compile(rf"[?&#]([\w.-]+)=([^&#\s]{{{_MIN_SUBSTRING_LENGTH},}})")


@dataclass(frozen=True, slots=True)
class HiddenField:
    """A secret that the journey needs, and the locator of the field that it was typed into."""

    secret: str
    locator: str


def hide_secrets(statements: Sequence[ast.stmt], prefix: str) -> list[HiddenField]:
    """Replace the secrets in the statements, wherever they appear. Their names start with `prefix`."""
    names: dict[str, str] = {}
    fields: dict[str, ast.expr] = {}
    editing = ("", "")
    for subject, method, call in _list_calls(statements):
        locator = ast.unparse(subject)
        value = read_text(call.args[0]) if call.args else None
        if locator != editing[0] or (method, value) == ("press", "Enter"):
            editing = ("", "")
        if method in _TYPING and value and (kind := _find_kind(_describe(subject))):
            # After a key such as Backspace or CapsLock, the recorder writes the whole value again.
            name = editing[1] or names.get(value) or _find_free_name(f"{prefix}_{kind}", fields)
            names.setdefault(value, name)
            fields.setdefault(name, subject)
            editing = (locator, name)
            call.args[0] = _refer(name)
    for text in (read_text(node) or "" for statement in statements for node in ast.walk(statement)):
        for parameter, value in _PARAMETER.findall(text):
            if is_secret(parameter, value) and names.keys().isdisjoint({value, unquote(value), unquote_plus(value)}):
                names[value] = _find_free_name(f"{prefix}_TOKEN", fields)
                fields[names[value]] = ast.Name(f"the address, after `{parameter}=`")
    if names:
        replacer = _Replacer(names)
        for statement in statements:
            replacer.visit(statement)
    return [HiddenField(name, ast.unparse(subject)) for name, subject in fields.items()]


def _list_calls(statements: Sequence[ast.stmt]) -> Iterator[tuple[ast.expr, str, ast.Call]]:
    for statement in statements:
        for node in ast.walk(statement):
            if isinstance(node, ast.Expr) and (parts := split_call(node)):
                yield parts


def _describe(locator: ast.expr) -> str:
    """Return the words of a locator, also those of `#userPassword` and `api_key`."""
    text = " ".join(text for node in ast.walk(locator) if (text := read_text(node)))
    return re.sub(r"(?<=[a-z])(?=[A-Z0-9])|[_-]", " ", text)


def _find_kind(words: str) -> str:
    return next((kind for kind, pattern in _KINDS.items() if re.search(pattern, words, re.IGNORECASE)), "")


def _find_free_name(name: str, taken: dict[str, ast.expr]) -> str:
    return name if name not in taken else f"{name}_{sum(other.startswith(name) for other in taken) + 1}"


def _refer(name: str, template: str = "{}") -> ast.expr:
    return ast.parse(template.format(f"visit.secret({name!r})"), mode="eval").body


class _Replacer(ast.NodeTransformer):
    """Replaces secrets in other places: a second field, an assertion, a URL."""

    def __init__(self, names: dict[str, str]) -> None:
        self._names = names
        self._forms: dict[str, tuple[str, str]] = {}
        for value, name in names.items():
            # The password `password` must not be taken out of the label of its field.
            if len(value) >= _MIN_SUBSTRING_LENGTH and not any(
                re.fullmatch(f"(?i){kind}", value) for kind in _KINDS.values()
            ):
                self._forms[quote(value, "", errors="replace")] = (name, "quote({}, '')")
                self._forms[quote_plus(value, errors="replace")] = (name, "quote_plus({})")
                self._forms[value] = (name, "{}")
        longest_first = sorted(self._forms, key=len, reverse=True)
        self._pattern = re.compile(f"({'|'.join(map(re.escape, longest_first)) or '(?!)'})")

    def visit_Call(self, node: ast.Call) -> Any:
        method = getattr(node.func, "attr", "")
        if method == "secret":
            return node
        if method in {*_TYPING, "to_have_value"} and node.args and (value := read_text(node.args[0])) in self._names:
            node.args[0] = _refer(self._names[value or ""])
        return self.generic_visit(node)

    def visit_Constant(self, node: ast.Constant) -> Any:
        parts = self._pattern.split(read_text(node) or "")
        if len(parts) == 1:
            return node
        nodes = [
            _refer(*self._forms[part]) if index % 2 else ast.Constant(part) for index, part in enumerate(parts) if part
        ]
        return reduce(lambda left, right: ast.BinOp(left, ast.Add(), right), nodes)
