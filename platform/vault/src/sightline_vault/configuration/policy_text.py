"""Converts policies between the spec (capabilities by path) and Vault's policy language."""

import json
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress

from sightline_vault.model.policy_rules import read_rules

_COMMENT = re.compile(r'("(?:\\.|[^"\\])*")|#[^\n]*|//[^\n]*|/\*.*?\*/', re.DOTALL)
_STRING = r'"((?:\\.|[^"\\])*)"'
_RULE = re.compile(
    rf'\s*path\s+{_STRING}\s*\{{\s*"?capabilities"?\s*=\s*\[((?:\s*{_STRING}\s*,?)*)\s*\]\s*,?\s*\}}', re.DOTALL
)


def to_text(paths: Mapping[str, Iterable[str]]) -> str:
    """Return a policy as HCL, sorted by path. The text is never empty, as Vault refuses that."""
    rules = []
    for path, capabilities in sorted(paths.items()):
        listed = ", ".join(json.dumps(capability) for capability in sorted(capabilities))
        rules.append(f"path {json.dumps(path)} {{\n  capabilities = [{listed}]\n}}\n")
    return "\n".join(rules) or "# allows nothing\n"


def has_comments(text: str) -> bool:
    """Return whether a policy has comments, which `from_text` drops."""
    return any(not match[1] for match in _COMMENT.finditer(text))


def from_text(text: str) -> dict[str, list[str]] | None:
    """Parse a policy in HCL or JSON. Return None if it has more than capabilities, such as parameters."""
    with suppress(ValueError):
        document = json.loads(text)
        return None if read_rules(text) is None else _from_json(document)
    rest = _COMMENT.sub(lambda comment: comment[1] or " ", text)
    paths: dict[str, list[str]] = {}
    position, end = 0, len(rest.rstrip())
    while position < end:
        match = _RULE.match(rest, position)
        if not match or match[1] in paths:
            return None
        try:
            paths[_plain(match[1])] = sorted({_plain(capability) for capability in re.findall(_STRING, match[2])})
        except ValueError:
            # HCL has escapes that JSON lacks.
            return None
        position = match.end()
    return paths


def _plain(text: str) -> str:
    return str(json.loads(f'"{text}"')) if "\\" in text else text


def _from_json(value: object) -> dict[str, list[str]] | None:
    rules = value.get("path") if isinstance(value, dict) and set(value) == {"path"} else None
    if not isinstance(rules, dict):
        return None
    if not all(isinstance(rule, dict) and set(rule) == {"capabilities"} for rule in rules.values()):
        return None
    return {str(path): sorted(rule["capabilities"]) for path, rule in rules.items()}
