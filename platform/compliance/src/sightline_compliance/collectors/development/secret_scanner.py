"""Finds credentials in text. Only their kinds and lines are returned, never their values."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise

# The group of each pattern is the random part.
_FORMS = {
    "a private key": r"-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----"
    r"(?:\\[nr]|[\s\"',+#]|[\w-]{1,20}: .{0,60}\n){0,80}+([A-Za-z0-9+/]{40})",
    "an AWS access key": r"A[KS]IA([A-Z2-7]{16})\b",
    "an Azure storage key": r"AccountKey=([A-Za-z0-9+/]{86})==",
    "a GitHub token": r"g(?:h[pousr]_|ithub_pat_)(\w{36,255})",
    "a GitLab token": r"gl(?:pat|dt|rt)-([\w-]{20,255})",
    "a Google API key": r"AIza([\w-]{35})(?![\w-])",
    "an npm token": r"npm_([A-Za-z0-9]{36})\b",
    "a PyPI token": r"pypi-AgE([\w-]{50,255})",
    "a Slack token": r"xox[abprs]-[0-9]{1,13}-([A-Za-z0-9-]{20,255})",
    "a Slack webhook": r"hooks\.slack\.com/services/T\w{1,20}/B\w{1,20}/(\w{24})",
    "a Stripe key": r"[sr]k_live_([A-Za-z0-9]{24,255})",
    "a SendGrid key": r"SG\.[\w-]{22}\.([\w-]{43})",
    "an API key of a model provider": r"sk-(?:ant-api[0-9]{2}|proj|svcacct)-([\w-]{40,255})",
    "a Vault token": r"hv[sbr]\.([\w-]{24,255})",
    "an age key": r"AGE-SECRET-KEY-1([A-Z0-9]{58})",
}
_PATTERNS = {kind: re.compile(form, re.ASCII) for kind, form in _FORMS.items()}
_IN_URL = re.compile(r"://[\w.%+-]{0,64}:([\w.~%+!=-]{8,255})@([\w.-]{1,255})", re.ASCII)
_LOCAL_HOST = re.compile(r"[^.]*|127\.[0-9.]+|(.*\.)?(example(\.\w+)?|test|invalid|localhost)")
_ASSIGNED = re.compile(
    r"(?:password|passwd|secret|token|(?:api|app|access|secret)[_-]?key)[\"']?[ \t]{0,8}(?:=>|:=|[:=])[ \t]{0,8}"
    r"(?:[\"']([a-z0-9+/_=!@#%^&*~-]{16,128})[\"']|([a-z0-9+/_=-]{16,128})[ \t]{0,8}$)",
    re.MULTILINE,
)
"""Applied to the text in lower case, which is several times faster than ignoring case."""
_MIN_DISTINCT_CHARACTERS = 8
_MIN_CHANGES_PER_CHARACTER = 0.35
_LOWER = str.maketrans("ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz")
_PLACEHOLDER = re.compile(r"example|sample|dummy|fake|placeholder|changeme|redacted|xxxx|123456|abcdef", re.IGNORECASE)


def find_secrets(text: str, *, by_name: bool = True) -> list[tuple[int, str]]:
    """Return the line and the kind of each credential; one for a line, the most specific.

    `by_name` also finds values of no known form that are assigned to a name such as `password`.
    """
    kinds: dict[int, str] = {}
    line, counted = 1, 0
    for position, kind in sorted([*_search_forms(text), *(_search_names(text) if by_name else ())]):
        line, counted = line + text.count("\n", counted, position), position
        if line not in kinds or kind in _PATTERNS:
            kinds[line] = kind
    return list(kinds.items())


def _search_forms(text: str) -> Iterator[tuple[int, str]]:
    for kind, pattern in _PATTERNS.items():
        for match in pattern.finditer(text):
            inside_word = match.start() and text[match.start() - 1].isalnum() and text[match.start() - 2] != "\\"
            if not inside_word and len(set(match[1])) >= _MIN_DISTINCT_CHARACTERS and not _PLACEHOLDER.search(match[1]):
                yield match.start(), kind
    for match in _IN_URL.finditer(text):
        if not _LOCAL_HOST.fullmatch(match[2]) and _is_random(match[1]):
            yield match.start(), "a password in a URL"


def _search_names(text: str) -> Iterator[tuple[int, str]]:
    for match in _ASSIGNED.finditer(text.lower() if text.isascii() else text.translate(_LOWER)):
        if _is_random(text[slice(*match.span(match.lastindex or 0))]):
            yield match.start(), "a random value that is named like a secret"


def _is_random(value: str) -> bool:
    """Whether it changes between digits, capitals and small letters more often than names and phrases do."""
    kinds = [(character.isdigit(), character.isupper()) for character in value if character.isalnum()]
    changes = sum(one != other for one, other in pairwise(kinds))
    varied = len(set(value)) >= _MIN_DISTINCT_CHARACTERS and any(map(str.isdigit, value))
    return varied and changes >= _MIN_CHANGES_PER_CHARACTER * len(value) and not _PLACEHOLDER.search(value)
