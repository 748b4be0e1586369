"""Finds secrets in a text, also under layers of escapes (URL, JSON, HTML) and Base64.

The text is decoded layer by layer, since the encodings of a secret are too many to list.
"""

import base64
import html
import json
import re
import sys
from bisect import bisect_right
from collections.abc import Collection, Iterable, Sequence
from functools import cache, lru_cache
from html.entities import html5
from itertools import accumulate
from urllib.parse import quote_plus, unquote

from sightline_core.base64_alphabets import to_standard_alphabet

Span = tuple[int, int]

MAX_ESCAPE_LAYERS = 16
MAX_BASE64_LAYERS = 3
_MIN_LENGTH = 4
"""Any word decodes as Base64, and a shorter secret would be found in the result by chance."""
_UNDECODABLE = ("replace", "surrogateescape")
_ESCAPE = re.compile(
    r"%(?i:[cd]H%[89ab]H|eH(?:%[89ab]H){2}|fH(?:%[89ab]H){3}|HH)"  # one character of UTF-8, or one byte
    r"""|\\(?:u(?i:d[89ab])HH\\u(?i:d[c-f])HH|uH{4}|xHH|[\\/"'bfnrt])"""
    r"|&(?:#[0-9]{1,8}|#[xX]H{1,8}|[A-Za-z0-9]{2,32});".replace("H", "[0-9a-fA-F]")
)
_BASE64 = re.compile(r"[\w+/-]{6,}(?:\r?\n(?:(?<=[\w+/-]{60}\n)|(?<=[\w+/-]{60}\r\n))[\w+/-]+)*", re.ASCII)
"""Both alphabets, also wrapped into lines as in MIME and PEM."""


class SecretSearch:
    """Searches for some secrets. Nothing is found inside of `marker`, the text that replaces them."""

    def __init__(self, secrets: Collection[str], marker: str) -> None:
        # Decoding a text also decodes what looks like an escape in a secret, and a last backslash may start one.
        forms = {form for secret in secrets for layer in _unescape(secret) for form in (layer, layer.rstrip("\\"))}
        long_forms = {form for form in forms if len(form.encode("utf-8", "replace")) >= _MIN_LENGTH}
        self._marker = marker
        self._in_text = _compile({*secrets, *long_forms}, marker)
        self._in_base64 = _compile(long_forms, marker)

    def find(self, text: str) -> list[Span]:
        """Return the places of secrets, in order and without overlap. Base64 that has one is returned whole."""
        return self._find(text, 0)

    def _find(self, text: str, depth: int) -> list[Span]:
        pattern = self._in_base64 if depth else self._in_text
        layers = _unescape(text)
        encoded = self._find_base64(layers, depth) if depth < MAX_BASE64_LAYERS else None
        spans: list[Span] = []
        for layer in reversed(layers):
            spans = _map_to_escaped(spans, layer) if spans else []
            spans += [match.span() for match in pattern.finditer(layer) if match[0] != self._marker]
            if encoded:
                spans += [match.span() for match in _BASE64.finditer(layer) if match[0] in encoded]
            spans = _merge(spans)
        return spans

    def _find_base64(self, layers: Iterable[str], depth: int) -> set[str]:
        """Return the runs of Base64 that have a secret. They are decoded together, because a script has very many."""
        runs = list(dict.fromkeys(run for layer in layers for run in _BASE64.findall(layer)))
        if not runs:
            return set()
        parts = ["".join(run.split()) + "AAAA" for run in runs]  # zero bytes keep the runs apart
        joined, ends = "".join(parts), list(accumulate(map(len, parts)))
        matching = set()
        # A run may begin with other text, such as a path, so the encoding can start at any character.
        for shift in range(4):
            whole_groups = joined[shift : len(joined) - (len(joined) - shift) % 4]
            decoded = base64.b64decode(to_standard_alphabet(whole_groups)).decode("latin-1")
            for start, end in self._find(decoded, depth + 1):
                matching.add(runs[bisect_right(ends, shift + (start + end) // 2 * 4 // 3)])
        return matching


def _unescape(text: str) -> list[str]:
    """Return the text, and what it becomes as one layer of escapes after the other is removed."""
    layers = [text]
    for _ in range(MAX_ESCAPE_LAYERS):
        text = _ESCAPE.sub(lambda match: _decode(match[0]), text)
        if text == layers[-1]:
            break
        layers.append(text)
    return layers


@lru_cache(maxsize=4096)
def _decode(escape: str) -> str:
    if escape.startswith("%"):
        return unquote(escape, errors="surrogateescape")
    if escape.startswith("&#"):
        code = int(escape.strip("&#xX;"), 16 if escape[2] in "xX" else 10)
        return chr(code) if code <= sys.maxunicode else escape
    if escape.startswith("&"):
        return html5.get(escape[1:], escape)
    if escape.startswith("\\x"):
        return chr(int(escape[-2:], 16))
    return "'" if escape == "\\'" else str(json.loads(f'"{escape}"'))


def _map_to_escaped(spans: Sequence[Span], escaped: str) -> list[Span]:
    """Return the places in `escaped` of spans that were found after one layer of its escapes was removed."""
    ends, removed = [], [0]
    for match in _ESCAPE.finditer(escaped):
        removed.append(removed[-1] + len(match[0]) - len(_decode(match[0])))
        ends.append(match.end() - removed[-1])
    return [
        (start + removed[bisect_right(ends, start)], end + removed[bisect_right(ends, end)]) for start, end in spans
    ]


def _merge(spans: Iterable[Span]) -> list[Span]:
    merged: list[Span] = []
    for start, end in sorted(spans):
        if merged and start < merged[-1][1]:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        else:
            merged.append((start, end))
    return merged


def _compile(secrets: Iterable[str], marker: str) -> re.Pattern[str]:
    """Return a pattern in which each character may be encoded or not, since every encoder leaves others alone."""
    ordered = sorted(secrets, key=len, reverse=True)  # one secret may contain another
    return re.compile("|".join([re.escape(marker), *("".join(map(_match_character, secret)) for secret in ordered)]))


@cache
def _match_character(character: str) -> str:
    if character.isascii() and character.isalnum():
        return character
    # A page without a charset is read as Windows-1252, and sends its forms in it.
    errors = "surrogateescape" if "\udc80" <= character <= "\udcff" else "surrogatepass"
    utf_8, legacy = character.encode("utf-8", errors), character.encode("cp1252", "xmlcharrefreplace")
    in_json, code = json.dumps(character)[1:-1], ord(character)
    forms = {character, in_json, json.dumps(in_json)[1:-1], f"\\{character}", html.escape(character)}
    forms |= {f"&#{code};", f"&#x{code:x};", f"\\u{code:04x}", quote_plus(legacy), quote_plus(utf_8)}
    for raw in (utf_8, legacy):
        in_url = "".join(f"%{byte:02X}" for byte in raw)
        forms |= {in_url, in_url.lower()}
    if not character.isascii():
        forms |= {utf_8.decode("cp1252", "replace"), *(legacy.decode("utf-8", how) for how in _UNDECODABLE)}
        forms |= {utf_8.decode("latin-1"), legacy.decode("latin-1")}  # as Base64 is decoded here
    return f"(?:{'|'.join(map(re.escape, sorted(forms, key=lambda form: (-len(form), form))))})"
