"""Groups recorded statements into steps.

The recorder does not write that a click has loaded a page. So a step ends with what usually does, and with the
assertions after it: an address, a link, a button, the key Enter, or a popup.
"""

from __future__ import annotations

import ast
from collections import Counter
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from sightline_synthetics.recording.script import read_text, split_call

if TYPE_CHECKING:
    from collections.abc import Sequence

_LONGEST_NAME = 60


@dataclass(frozen=True, slots=True)
class Step:
    """A step of the journey."""

    name: str
    statements: Sequence[ast.stmt]


def group_steps(statements: Sequence[ast.stmt]) -> list[Step]:
    """Return the statements in steps with different names."""
    groups: list[list[ast.stmt]] = [[]]
    names = [""]
    for statement in statements:
        method = parts[1] if (parts := split_call(statement)) else ""
        follows = is_assertion(statement) or (isinstance(statement, ast.Assign) and not method)
        opens = method == "goto" and not all(isinstance(each, ast.Assign) for each in groups[-1])
        if opens or (names[-1] and not follows):
            groups.append([])
            names.append("")
        groups[-1].append(statement)
        names[-1] = names[-1] or _name_navigation(statement)
    seen: Counter[str] = Counter()
    steps = []
    for given, group in zip(names, groups, strict=True):
        printable = "".join(filter(str.isprintable, " ".join(given.split())))
        name = printable[:_LONGEST_NAME].strip() or "use the page"
        seen[name] += 1
        steps.append(Step(name if seen[name] == 1 else f"{name} ({seen[name]})", group))
    return steps


def is_assertion(statement: ast.stmt) -> bool:
    """Whether it is `expect(…).to_…()`."""
    parts = split_call(statement)
    return parts is not None and isinstance(parts[0], ast.Call) and getattr(parts[0].func, "id", "") == "expect"


def _name_navigation(statement: ast.stmt) -> str:
    """Return the name of the step that ends with this statement; empty if it stays on the page."""
    if isinstance(statement, ast.With):
        return _name_navigation(statement.body[-1]) or "open a window"
    parts = split_call(statement)
    if parts is None:
        return ""
    subject, method, call = parts
    if method == "goto" and call.args:
        return f"open {_find_address(call.args[0])}".strip()
    if method == "press" and call.args and read_text(call.args[0]) == "Enter":
        return f"submit {_find_role(subject)[1] or 'the form'}"
    role, label = _find_role(subject)
    return f"click {label or f'a {role}'}" if method == "click" and role in {"link", "button"} else ""


def _find_address(node: ast.expr) -> str:
    while isinstance(node, ast.Call | ast.BinOp):
        if isinstance(node, ast.Call) and (getattr(node.func, "attr", "") != "url" or not node.args):
            return ""
        node = node.left if isinstance(node, ast.BinOp) else node.args[0]
    try:
        parts = urlsplit(read_text(node) or "")
    except ValueError:
        return ""
    return (parts.hostname or "") + parts.path


def _find_role(locator: ast.expr) -> tuple[str, str]:
    """Return the role and the name of the last `get_by_role` of a locator."""
    while isinstance(locator, ast.Call | ast.Attribute):
        parts = split_call(locator)
        if parts and parts[1] == "get_by_role" and parts[2].args:
            name = next((keyword.value for keyword in parts[2].keywords if keyword.arg == "name"), None)
            return read_text(parts[2].args[0]) or "", read_text(name) or ""
        locator = locator.func if isinstance(locator, ast.Call) else locator.value
    return "", ""
