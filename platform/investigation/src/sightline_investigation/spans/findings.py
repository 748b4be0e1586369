"""A change with the spans that show it, and the weight of evidence."""

import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from sightline_investigation.model import Change
from sightline_investigation.ranking import MAX_SCORE, MIN_SCORE

MIN_EVIDENCE = 8.0
"""The log-likelihood ratio that scores 1. Chance reaches it once in about 16,000 comparisons."""
SUPPORTING_SCORE = 0.5
"""The lowest score that is kept. Chance reaches it once in about 200 comparisons."""
INVALID_STATUSES = (400, 405, 413, 415, 422)
"""These say that the request was wrong, so they belong to the caller."""
_TRIALS_PER_EVENT = 1000
"""With so many trials for each event, a share behaves like a rate."""


class Part(NamedTuple):
    """A service's own work, or its calls to a `callee`.

    The kind is what can grow: its failures, its time, how often it is repeated, or how long its messages wait.
    """

    kind: Literal["failure", "time", "repeats", "wait"]
    service: str
    callee: str = ""

    @property
    def owner(self) -> str:
        """Whose it is, unless something else explains it."""
        return self.service if self.kind == "repeats" else self.callee or self.service


@dataclass(frozen=True, slots=True)
class Finding:
    """A change and its observations.

    Attributes:
        observations: SQL on the sample for `id` (a span), `at_ns` (when it went wrong), `value` and `bad`.
        parameters: of that SQL.
        pattern: the log pattern that changed.
        title: says more than the title of the signal.
        part: what grew, if it can have a share of a symptom.
        clarity: the score of its evidence alone, where that of the change is limited by its size.
        step: the title of a changed call or log line that is no harm by itself.
        statement: the query that is repeated.
    """

    change: Change
    observations: str = ""
    parameters: Mapping[str, Any] = field(default_factory=dict)
    pattern: str = ""
    title: str = ""
    part: Part | None = None
    clarity: float = 0
    step: str = ""
    statement: str = ""

    @property
    def is_clear(self) -> bool:
        """Whether chance does not explain it."""
        return max(self.change.score, self.clarity) >= MIN_SCORE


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
    trials = _TRIALS_PER_EVENT * (before + after + 1) / min(before_s, after_s)
    return score_shares(before, before_s * trials, after, after_s * trials)


def _log_likelihood(hits: float, total: float) -> float:
    return sum(count * math.log(count / total) for count in (hits, total - hits) if count > 0)
