"""Compares values with critical, warning and recovery thresholds.

https://docs.datadoghq.com/monitors/guide/recovery-thresholds/
"""

import operator
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import number_of
from sightline_datadog.evaluate.states import Evaluation, State

if TYPE_CHECKING:
    from sightline_datadog.query.tree import Comparator

# The comparator of the recovery threshold. There is none for `==` and `!=`.
RECOVERY: dict[Comparator, Comparator] = {">": "<=", ">=": "<", "<": ">=", "<=": ">"}

OPERATORS: dict[Comparator, tuple[Callable[[Any, float], Any], str]] = {
    ">": (operator.gt, "above"),
    ">=": (operator.ge, "at or above"),
    "<": (operator.lt, "below"),
    "<=": (operator.le, "at or below"),
    "==": (operator.eq, "equal to"),
    "!=": (operator.ne, "different from"),
}
"""The function of each comparator, which also takes an array, and its name in words."""


@dataclass(frozen=True, slots=True)
class Thresholds:
    """The thresholds of a monitor; None for those that are not set."""

    comparator: Comparator
    critical: float
    warning: float | None = None
    critical_recovery: float | None = None
    warning_recovery: float | None = None

    def find_state(self, *values: float) -> State:
        """Return the worst state whose threshold all values pass, regardless of recovery thresholds."""
        for state, threshold in ((State.ALERT, self.critical), (State.WARN, self.warning)):
            if threshold is not None and all(passes(value, self.comparator, threshold) for value in values):
                return state
        return State.OK


def read_thresholds(comparator: Comparator, number: float, options: Mapping[str, Any]) -> Thresholds:
    """Read the thresholds of a monitor. Without a critical one in the options, the query's number is used.

    Raises:
        NotEvaluatedError: one of them is not a number.
    """
    given = options.get("thresholds") or {}

    def of(key: str) -> float | None:
        return None if given.get(key) is None else number_of(given[key], f"the threshold `{key}`")

    critical = of("critical")
    return Thresholds(
        comparator,
        number if critical is None else critical,
        of("warning"),
        of("critical_recovery"),
        of("warning_recovery"),
    )


def evaluate_value(thresholds: Thresholds, value: float) -> Evaluation:
    """Compare a value with the thresholds."""
    sign, critical = thresholds.comparator, thresholds.critical
    known = {"value": value, "threshold": critical}
    reason = f"{value:.6g} (threshold: {describe_comparator(sign)} {critical:g})"
    state = thresholds.find_state(value)
    if state is State.ALERT:
        return Evaluation(state, reason, known)
    holds = held_states(thresholds, value)
    return Evaluation(state, reason, known, holds=holds - {state})


def held_states(thresholds: Thresholds, value: float) -> frozenset[State]:
    """Return the states whose recovery threshold a value has not passed."""
    back = RECOVERY.get(thresholds.comparator)
    pairs = ((State.ALERT, thresholds.critical_recovery), (State.WARN, thresholds.warning_recovery))
    return frozenset(
        state
        for state, threshold in pairs
        if back is not None and threshold is not None and not passes(value, back, threshold)
    )


def passes(value: float, comparator: Comparator, threshold: float) -> bool:
    """Whether `value comparator threshold` holds."""
    return bool(OPERATORS[comparator][0](value, threshold))


def describe_comparator(comparator: Comparator) -> str:
    """Return a comparator in words, such as `above`."""
    return OPERATORS[comparator][1]
