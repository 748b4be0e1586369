"""Finds the callees that may be dead: calls that do not say where they go fail, and these get fewer requests."""

import math
from collections.abc import Iterable

import numpy as np

from sightline_investigation.metrics.calls import Call
from sightline_investigation.metrics.series import Metrics, Split
from sightline_investigation.metrics.shifts import compare, compare_counts
from sightline_investigation.model import Change, Measure

MIN_TIMEOUT_MS = 100  # hardly a client gives up sooner
_MAX_TIMEOUT_MS = 60_000  # or waits longer
_FAILURES_PER_CALL = (0.1, 2)  # a caller handles some failed calls, and skips some after the first


def list_silent(metrics: Metrics, split: Split, calls: Iterable[Call], measure: Measure, excess: float) -> list[Change]:
    """Return the callees without a known address whose missing requests fit an excess of their caller, the best first.

    That is the one which misses as many requests as calls of its protocol fail. The others may only be later steps.
    """
    # A missed request is one failure, or the time until the caller gives up.
    least, most = _FAILURES_PER_CALL if measure == "errors" else (MIN_TIMEOUT_MS, _MAX_TIMEOUT_MS)
    candidates = []
    for call in calls:
        if call.measured:
            continue
        shift = compare_counts(call.series.hits - call.series.errors, metrics.requests[call.caller].hits, split)
        missed = -shift.excess
        failed = _count_failed_calls(metrics, split, call)
        if shift.strength < 1 or not (missed * least <= max(excess, failed) and excess <= missed * most):
            continue
        text = f"requests answered for each of {call.caller}, whose calls fail or wait"
        change = Change(call.peer.name, "no_answer", text, shift.before, shift.after, "per_request", shift.strength)
        misfit = abs(math.log(missed / failed)) if failed >= 1 else math.inf
        candidates.append((_keeps_requests(metrics, split, call), misfit, -missed, change))
    return [candidate[-1] for candidate in sorted(candidates, key=lambda candidate: candidate[:-1])]


def _count_failed_calls(metrics: Metrics, split: Split, call: Call) -> float:
    """Return the additional failures of the caller's unnamed calls that could have been meant for a callee."""
    is_grpc = "grpc" in call.series.operation
    unnamed = (series for series in metrics.select(call.caller, ["client"]) if not series.peer)
    return sum(compare(series, "errors", split).excess for series in unnamed if ("grpc" in series.operation) == is_grpc)


def _keeps_requests(metrics: Metrics, split: Split, call: Call) -> bool:
    """Retries of a caller also lower the calls for each of its requests, but not the callee's own rate."""
    rate = compare_counts(call.series.hits, np.ones(metrics.size), split)
    return rate.after >= rate.before / 2
