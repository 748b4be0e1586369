"""A change with the spans that show it, and the weight of evidence."""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_investigation.model import Change

MIN_EVIDENCE = 8.0
"""The log-likelihood ratio that scores 1. Chance reaches it once in about 16,000 comparisons."""
MAX_SCORE = 10.0
SUPPORTING_SCORE = 0.5
"""The lowest score that is kept."""


@dataclass(frozen=True, slots=True)
class Finding:
    """A change and its observations.

    Attributes:
        observations: SQL on the sample for `id` (a span), `at_ns` (when it went wrong), `value` and `bad`.
        parameters: of that SQL.
        pattern: the log pattern that changed.
        title: says more than the title of the signal.
    """

    change: Change
    observations: str = ""
    parameters: Mapping[str, Any] = field(default_factory=dict)
    pattern: str = ""
    title: str = ""


def score_shares(before: float, of_before: float, after: float, of_after: float) -> float:
    """Return the score of the difference between two shares."""
    return score_evidence(weigh_shares(before, of_before, after, of_after))


def weigh_shares(before: float, of_before: float, after: float, of_after: float) -> float:
    """Return the log-likelihood ratio of a G-test for two shares."""
    apart = _log_likelihood(before, of_before) + _log_likelihood(after, of_after)
    return max(apart - _log_likelihood(before + after, of_before + of_after), 0)


def score_evidence(evidence: float) -> float:
    """Return the score of a log-likelihood ratio. It grows slowly beyond 1."""
    ratio = evidence / MIN_EVIDENCE
    return ratio if ratio < 1 else min(1 + 2 * math.log(ratio), MAX_SCORE)


def score_rates(before: float, before_s: float, after: float, after_s: float) -> float:
    """Return the score of the difference between two rates of events."""
    trials = 1000 * (before + after + 1) / min(before_s, after_s)
    return score_shares(before, before_s * trials, after, after_s * trials)


def _log_likelihood(hits: float, total: float) -> float:
    return sum(count * math.log(count / total) for count in (hits, total - hits) if count > 0)
