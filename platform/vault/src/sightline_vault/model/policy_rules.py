"""Reads the capabilities in the text of a policy, for checks. Vault always gets the text itself.

Format: `parsePaths` in Vault's `vault/policy.go`.
"""

import json
from typing import Any

from sightline_vault.model import hcl

_WRITE = ("create", "read", "update", "delete", "list")
_DEPRECATED = {"deny": ("deny",), "read": ("read", "list"), "write": _WRITE, "sudo": (*_WRITE, "sudo")}
"""The capabilities for each value of the old field `policy`."""
_NO_CONSTRAINTS = {"capabilities", "policy", "comment"}


def read_rules(text: str, *, constraints: bool = False) -> dict[str, tuple[str, ...]] | None:
    """Return the capabilities by path, with `constraints` as `NAME=VALUE`; None if the text is no policy."""
    try:
        is_json = text.lstrip().startswith("{")
        document = json.loads(text, object_pairs_hook=_refuse_duplicates) if is_json else hcl.parse(text).value
        rules: dict[str, tuple[str, ...]] = {}
        for block in _list_blocks(document.get("path", [])):
            for path, bodies in block.items():
                for body in _list_blocks(bodies):
                    rules[path] = (*rules.get(path, ()), *_list_capabilities(body))
                    if constraints:
                        rules[path] += tuple(f"{name}={body[name]}" for name in body.keys() - _NO_CONSTRAINTS)
    except TypeError, ValueError, RecursionError:
        return None
    return rules if set(document) <= {"name", "path"} else None


def _refuse_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    # Vault uses both values, and Python only the last.
    if len(dict(pairs)) != len(pairs):
        raise ValueError("duplicate key")
    return dict(pairs)


def _list_blocks(value: Any) -> list[dict[str, Any]]:
    blocks = value if isinstance(value, list) else [value]
    if not all(isinstance(block, dict) for block in blocks):
        raise ValueError("not a block")
    return blocks


def _list_capabilities(body: dict[str, Any]) -> tuple[str, ...]:
    capabilities = body.get("capabilities", [])
    if not isinstance(capabilities, list):
        raise TypeError("not a list")
    return (*map(str, capabilities), *_DEPRECATED.get(str(body.get("policy")), ()))
