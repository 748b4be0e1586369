"""Writes strings as YAML that every reader takes for strings.

Readers disagree about plain scalars: `1e3` is a number for Helm and text for PyYAML, `y` a boolean for kubectl. Strings
that are something else in YAML 1.1, in the core schema of YAML 1.2 or for go-yaml are written in quotes. No line is a
command in the log of a CI job.
"""

import re
from collections.abc import Iterable
from json.encoder import encode_basestring
from typing import Any

import yaml

from sightline_core.outputs import log

_WORDS = frozenset(
    {"", "~", "=", "<<", "null", "y", "n", "yes", "no", "on", "off", "true", "false"}
    | {f"{sign}.{word}" for sign in ("", "+", "-") for word in ("inf", "nan")}
)
_NUMBER = re.compile(
    r"[-+]?(?:0[xX][0-9a-fA-F]+|0[oO][0-7]+|0[bB][01]+|(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][-+]?[0-9]+)?"
    r"|[0-9]+(?::[0-5]?[0-9])+(?:\.[0-9]*)?)"
)
_DATE = re.compile(r"[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}(?:[Tt \t].*)?", re.DOTALL)
_SIMPLE = re.compile(r"[A-Za-z_/][A-Za-z0-9_/.-]*(:[A-Za-z0-9_/.-]+)*")
_SPECIAL = re.compile("[^\n\x20-\x7e\xa0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd\U00010000-\U0010ffff]")
_SPACE_AT_END = re.compile(r"[ \t]$", re.MULTILINE)
_SURROGATE = re.compile(r"[\ud800-\udfff]")
_STRING = "tag:yaml.org,2002:str"


def is_text(plain: str) -> bool:
    """Whether every reader takes a plain scalar for a string, not for a number, a boolean, null or a date."""
    if plain.lower() in _WORDS:
        return False
    if plain[0] not in "+-.0123456789":
        return True
    # YAML 1.1 and go-yaml ignore underscores in numbers.
    return _NUMBER.fullmatch(plain.replace("_", "")) is None and _DATE.fullmatch(plain) is None


def format_list(items: Iterable[str]) -> str:
    """Return strings as a list on one line."""
    return f"[{', '.join(map(format_string, items))}]"


def format_string(text: str) -> str:
    """Return a string on one line, without quotes only if it is a simple word; faster than a YAML library."""
    if _SIMPLE.fullmatch(text) and is_text(text):
        return text
    if text.isprintable() and not log.has_commands(text):
        return "'" + text.replace("'", "''") + "'" if '"' in text or "\\" in text else f'"{text}"'
    # JSON does not escape characters such as U+0085, which is a line break in YAML 1.1.
    return log.escape_markers(_SPECIAL.sub(_escape, encode_basestring(text)))


def _escape(match: re.Match[str]) -> str:
    code = ord(match[0])
    return f"\\x{code:02x}" if code <= 0xFF else f"\\u{code:04x}"


class Dumper(yaml.CSafeDumper):
    """Quotes the strings that a reader could take for something else, and writes several lines as a block."""

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002 - PyYAML's own signature
        """Write repeated values in full, instead of anchors and aliases."""
        return True


def _represent_string(dumper: Dumper, text: str) -> yaml.ScalarNode:
    if not text.isascii():
        # JSON and file names can hold half of a character; libyaml neither writes nor reads one.
        text = _SURROGATE.sub("\ufffd", text)
    if log.has_commands(text):
        return dumper.represent_scalar(_STRING, text, style='"')
    if "\n" in text:
        return dumper.represent_scalar(_STRING, text, style=None if _SPACE_AT_END.search(text) else "|")
    return dumper.represent_scalar(_STRING, text, style=None if is_text(text) else "'")


Dumper.add_representer(str, _represent_string)


def dump(*documents: Any, width: int = 10_000) -> str:
    """Return documents as YAML, with their keys in the given order."""
    text: str = yaml.dump_all(
        documents,
        Dumper=Dumper,
        sort_keys=False,
        allow_unicode=True,
        width=width,
        default_flow_style=False,
        explicit_start=len(documents) > 1,
    )
    return log.escape_markers(text)
