"""The form of a rule that finds marks in the parameters of a call to AWS.

Rules search parameters at any depth and in any case, because CloudTrail logs them neither as the API reference has them
nor alike in all services.
"""

import re
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple


class Call(NamedTuple):
    """A record's `requestParameters` and `userIdentity`, of any shape, and the account that was called."""

    parameters: Any
    identity: Any
    account: str


Rule = Callable[[Call], Iterator[str]]


class Rules:
    """Rules, each with the actions that it applies to."""

    def __init__(self) -> None:
        self._rules: list[tuple[str, Rule]] = []

    def apply_to(self, actions: str) -> Callable[[Rule], Rule]:
        """Return a decorator that adds a rule for the actions that match a regular expression."""

        def add(rule: Rule) -> Rule:
            self._rules.append((actions, rule))
            return rule

        return add

    def choose(self, action: str) -> list[Rule]:
        """Return the rules of an action."""
        return [rule for actions, rule in self._rules if re.fullmatch(actions, action)]
