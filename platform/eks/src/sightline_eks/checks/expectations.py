"""Compares settings with tables of what they must be."""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.rules import Finding

if TYPE_CHECKING:
    from sightline_eks.checks.readers.yaml_node import Node

_MAX_VALUE_LENGTH = 80


@dataclass(frozen=True, slots=True)
class Want:
    """A condition for a value; `text` follows "must be"."""

    text: str
    holds: Callable[[Node], bool]


def _equals(node: Node, value: Any) -> bool:
    if isinstance(value, bool):
        return node.value is value
    return node.number == value if isinstance(value, int) else bool(node.value == value)


def _show(value: Any) -> str:
    text = value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False, default=str)
    if "\n" in text or (len(text) > _MAX_VALUE_LENGTH and not isinstance(value, str)):
        return "set"
    return f"`{text}`"


def one_of(*values: Any) -> Want:
    """Want one of some values; None allows that it is missing. "false" is not false: Helm takes it for true."""
    text = " or ".join("unset" if value is None else _show(value) for value in values)
    return Want(text, lambda node: any(_equals(node, value) for value in values))


def between(least: int, most: int | None = None) -> Want:
    """Want a whole number in a range."""
    text = f"at least {least}" if most is None else f"from {least} to {most}"
    return Want(text, lambda node: node.number is not None and least <= node.number <= (most or node.number))


def unless_unset(want: Want) -> Want:
    """Want a condition for a setting whose default is right."""
    return Want(f"unset or {want.text}", lambda node: node.value is None or want.holds(node))


def allow_unset(settings: Mapping[str, Any]) -> dict[str, Want]:
    """Want settings whose values are also the defaults."""
    return {path: one_of(None, value) for path, value in settings.items()}


EMPTY = Want("unset", lambda node: not node)
MODERN_TLS = Want(
    "a policy for TLS 1.2 or 1.3", lambda node: bool(re.match(r"ELBSecurityPolicy-TLS13-1-[23]", node.text))
)
SET = Want("set", bool)
OFF = one_of(None, False)  # noqa: FBT003 - a value, not a switch
NOT_OFF = one_of(None, True)  # noqa: FBT003 - as above


def require(node: Node, wanted: Mapping[str, Any]) -> Iterator[Finding]:
    """Report each setting below a node that is not as wanted: a `Want`, or a value. Keys have dots between steps."""
    for path, want in wanted.items():
        yield from expect(node[path], want)


def expect(node: Node, wanted: Any) -> Iterator[Finding]:
    """Report a value that is not as wanted."""
    want = wanted if isinstance(wanted, Want) else one_of(wanted)
    if not want.holds(node):
        actual = "missing" if node.value is None else _show(node.value)
        yield Finding(f"{node} is {actual}", node.span, help=f"it must be {want.text}")


def flag(node: Node, what: str, fix: str) -> Finding:
    """Return a finding whose message is a node, followed by what is wrong with it."""
    return Finding(f"{node} {what}", node.span, help=fix)
