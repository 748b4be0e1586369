"""Parses server configurations and policies in HCL 1 (https://github.com/hashicorp/hcl/tree/v1.0.0).

The result has the same form as JSON configurations: `listener "tcp" {…}` is `{"listener": [{"tcp": {…}}]}`.
Interpolations are plain strings, as in Vault.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from sightline_core.typed_values import Path

_TOKEN = re.compile(
    r"""(?P<blank>[\s]+|\#[^\n]*|//[^\n]*|/\*.*?\*/)
    |<<-?(?P<mark>\w+)[^\n]*\n(?P<here>.*?)^[ \t]*(?P=mark)\b
    |"(?P<text>(?:[^"\\\n]|\\.)*)"
    |(?P<number>-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![\w.])
    |(?P<word>[A-Za-z_][\w.-]*)
    |(?P<mark_of>[{}\[\],=:])""",
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)
_ESCAPES = {"n": "\n", "t": "\t", "r": "\r"}
_MAX_DEPTH = 50


class HclSyntaxError(ValueError):
    """A syntax error; `line` counts from 1."""

    def __init__(self, line: int, message: str) -> None:
        super().__init__(message)
        self.line = line


@dataclass(frozen=True, slots=True)
class Document:
    """The parsed value, and the line of each key and item by its path."""

    value: dict[str, Any]
    lines: dict[Path, int] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class _Token:
    kind: str
    value: Any
    line: int


def parse(text: str) -> Document:
    """Parse a text.

    Raises:
        HclSyntaxError: The text has a syntax error.
    """
    parser = _Parser([*_tokens(text)])
    return Document(parser.body((), closed=False), parser.lines)


def _tokens(text: str) -> Iterator[_Token]:
    position, line = 0, 1
    while position < len(text):
        match = _TOKEN.match(text, position)
        if match is None:
            raise HclSyntaxError(line, f"unexpected {text[position]!r}")
        if match["here"] is not None:
            yield _Token("text", match["here"], line)
        elif match["text"] is not None:
            yield _Token(
                "text", re.sub(r"\\(.)", lambda escape: _ESCAPES.get(escape[1], escape[1]), match["text"]), line
            )
        elif match["number"] is not None:
            number = float(match["number"])
            yield _Token("number", int(number) if number.is_integer() else number, line)
        elif match["word"] is not None:
            yield _Token("word", match["word"], line)
        elif match["mark_of"] is not None:
            yield _Token(match["mark_of"], match["mark_of"], line)
        line += match[0].count("\n")
        position = match.end()
    yield _Token("end", "the end", line)


class _Parser:
    def __init__(self, tokens: list[_Token]) -> None:
        self.tokens = tokens
        self.next = 0
        self.lines: dict[Path, int] = {}

    def body(self, path: Path, *, closed: bool) -> dict[str, Any]:
        """Parse pairs and blocks, until the closing brace or the end of the text."""
        self._check_depth(path)
        entries: dict[str, Any] = {}
        end = "}" if closed else "end"
        while (token := self._take()).kind != end:
            if token.kind == ",":
                continue
            if token.kind not in {"word", "text"}:
                raise HclSyntaxError(token.line, f"expected a name, found {token.value!r}")
            self._entry(entries, path, token)
        return entries

    def _entry(self, entries: dict[str, Any], path: Path, key: _Token) -> None:
        labels = []
        while self._peek().kind in {"word", "text"}:
            labels.append(str(self._take().value))
        token = self._take()
        name = str(key.value)
        if token.kind in {"=", ":"} and not labels:
            self.lines[*path, name] = key.line
            entries[name] = self._value((*path, name))
        elif token.kind == "{":
            blocks = entries.setdefault(name, [])
            if not isinstance(blocks, list):
                raise HclSyntaxError(key.line, f"{name} is defined as a value and as a block")
            inner: Path = (*path, name, len(blocks))
            self.lines[inner] = self.lines[*inner, *labels] = key.line
            self.lines.setdefault((*path, name), key.line)
            content: dict[str, Any] = self.body((*inner, *labels), closed=True)
            for label in reversed(labels):
                content = {label: content}
            blocks.append(content)
        else:
            raise HclSyntaxError(token.line, f"unexpected {token.value!r} after {name}")

    def _value(self, path: Path) -> Any:
        self._check_depth(path)
        token = self._take()
        if token.kind in {"text", "number"}:
            return token.value
        if token.kind == "word":
            return {"true": True, "false": False}.get(token.value, token.value)
        if token.kind == "{":
            return self.body(path, closed=True)
        if token.kind == "[":
            return self._list(path)
        raise HclSyntaxError(token.line, f"expected a value, found {token.value!r}")

    def _list(self, path: Path) -> list[Any]:
        values: list[Any] = []
        while self._peek().kind != "]":
            self.lines[*path, len(values)] = self._peek().line
            values.append(self._value((*path, len(values))))
            if self._peek().kind == ",":
                self._take()
        self._take()
        return values

    def _check_depth(self, path: Path) -> None:
        if len(path) > _MAX_DEPTH:
            raise HclSyntaxError(self._peek().line, "nested too deeply")

    def _peek(self) -> _Token:
        return self.tokens[self.next]

    def _take(self) -> _Token:
        token = self.tokens[self.next]
        # Stay at the end, so that an unexpected end is reported with its line.
        if token.kind != "end":
            self.next += 1
        return token
