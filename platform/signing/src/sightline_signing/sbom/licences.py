"""Gives licences a form that does not depend on the format of their SBOM."""

import re
from functools import cache
from typing import Any

from license_expression import ExpressionError, Licensing

_MAX_EXPRESSION_LENGTH = 10_000


def list_terms(licences: frozenset[str]) -> dict[str, str]:
    """Return the licences that all apply, each by a key without its brackets, order and spelling.

    CycloneDX lists them, and SPDX joins them with AND.
    """
    return {key: text for licence in sorted(licences) for key, text in _split(licence)}


def to_reference(name: str) -> str:
    """Return the ID that syft gives to a licence that is not in SPDX's list."""
    return "LicenseRef-" + re.sub(r"[^A-Za-z0-9.]", "-", re.sub("^(LicenseRef-|sha256:)", "", name))


@cache
def _split(text: str) -> list[tuple[str, str]]:
    try:
        parsed = Licensing().parse(text, simple=True) if len(text) <= _MAX_EXPRESSION_LENGTH else None
        terms = [] if parsed is None else [(_identify(term), str(term)) for term in _flatten(parsed, "AND")]
    except ExpressionError, IndexError, AssertionError, RecursionError:
        terms = []
    return terms or [(to_reference(text).lower(), text)]


def _flatten(node: Any, operator: str) -> list[Any]:
    if node.isliteral or node.operator.strip() != operator:
        return [node]
    return [term for argument in node.args for term in _flatten(argument, operator)]


def _identify(node: Any) -> str:
    if node.isliteral:
        return to_reference(str(node)).lower()
    return f"({node.operator.join(sorted(set(map(_identify, _flatten(node, node.operator.strip())))))})"
