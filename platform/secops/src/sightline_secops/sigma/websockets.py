"""Adapts rules to kubectl 1.30 and later, whose exec, attach and port-forward are logged with the verb `get`.

https://github.com/kubernetes/kubectl/issues/1761
"""

from typing import Any

from sigma.conditions import ConditionAND, ConditionFieldEqualsValueExpression, ConditionNOT, ConditionOR
from sigma.types import SigmaString

SUBRESOURCES = ("exec", "attach", "portforward")


def include_websockets(tree: Any, *, negated: bool = False) -> Any:
    """Return a condition in which such a request is a `create`, and is not excluded as a `get`."""
    if isinstance(tree, ConditionAND | ConditionOR | ConditionNOT):
        negated ^= isinstance(tree, ConditionNOT)
        return type(tree)([include_websockets(branch, negated=negated) for branch in tree.args])
    verb = str(tree.value).lower().strip("*") if getattr(tree, "field", None) == "verb" else ""
    connects = ConditionOR([_equals("objectRef.subresource", name) for name in SUBRESOURCES])
    if verb == "create":
        return ConditionOR([tree, ConditionAND([_equals("verb", "get"), connects])])
    return ConditionAND([tree, ConditionNOT([connects])]) if verb == "get" and negated else tree


def _equals(field: str, text: str) -> Any:
    return ConditionFieldEqualsValueExpression(field, SigmaString(text))
