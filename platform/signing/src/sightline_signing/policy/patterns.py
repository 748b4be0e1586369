"""Patterns for repositories, file names and identities: `*` is any text without a slash, and `**` is any text."""

import re

from sightline_core.spec import ParseError

_WILDCARD = re.compile(r"(\*\*|\*)")
_SPECIAL = re.compile(r"([\\.+?()|\[\]{}^$])")
_HOST = re.compile(r"(\*\.)?[a-z0-9.-]+(:[0-9]{1,5})?")
_PATH = re.compile(r"[a-z0-9._*-]+(/[a-z0-9._*-]+)*")


def matches(pattern: str, text: str) -> bool:
    """Whether the whole text matches. The time is linear in the text, which may come from a forged certificate."""
    if "\n" in text:
        return False
    tokens = re.findall(r"\*\*|.", pattern, re.DOTALL)
    states = _skip_wildcards(tokens, {0})
    for character in text:
        reached = set()
        for state in states - {len(tokens)}:
            token = tokens[state]
            if token == "**" or (token == "*" and character != "/"):  # noqa: S105 - a token of the pattern
                reached.add(state)
            elif token == character:
                reached.add(state + 1)
        if not reached:
            return False
        states = _skip_wildcards(tokens, reached)
    return len(tokens) in states


def _skip_wildcards(tokens: list[str], states: set[int]) -> set[int]:
    """Add the positions behind wildcards that match nothing."""
    reached = set(states)
    for position, token in enumerate(tokens):
        if position in reached and token.startswith("*"):
            reached.add(position + 1)
    return reached


def to_regex(pattern: str) -> str:
    """Return the pattern as an anchored regular expression for Go."""
    wildcards = {"**": ".*", "*": "[^/]*"}
    return "^" + "".join(wildcards.get(part) or _SPECIAL.sub(r"\\\1", part) for part in _WILDCARD.split(pattern)) + "$"


def parse_repositories(text: str) -> str:
    """Check a pattern for repositories, which names its registry, and return it with Docker Hub as `docker.io`.

    Raises:
        ParseError: It has no registry, a wildcard that could match another owner's registry, a tag or a digest.
    """
    if text == "**":
        return text
    host, _, path = text.partition("/")
    if not path or not _HOST.fullmatch(host) or not ("." in host or ":" in host or host == "localhost"):
        fix = "begin with the registry in lower case, as in ghcr.io/acme/* or docker.io/library/nginx"
        raise ParseError("the pattern names no registry", help=fix)
    if not _PATH.fullmatch(path):
        raise ParseError("not a pattern for repositories", help="use lower case, without a tag or a digest")
    if host not in {"docker.io", "index.docker.io", "registry-1.docker.io"}:
        return text
    return f"docker.io/{path}" if "/" in path or "**" in path else f"docker.io/library/{path}"
