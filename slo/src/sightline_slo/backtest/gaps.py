"""Finds where a history may lack data. An answer without points looks the same as a time without events."""

from collections.abc import Iterator

from sightline_core.outputs.times import format_elapsed, format_time
from sightline_slo.evaluate.engine import intervals
from sightline_slo.evaluate.history import History

MAX_QUIET_S = 1800
"""A shorter gap is not reported: the metrics of cloud providers are normally 15 minutes late."""
_RECURRENCES = 3
"""A gap of a length that occurs so often is a night, a weekend, or the pause of a quiet service."""


def describe_gaps(history: History) -> Iterator[str]:
    """Yield a phrase for each time without events that is more than twice as long as the recurring ones."""
    gaps = list(intervals(history.total == 0))
    lengths = sorted((after - first for first, after in gaps), reverse=True)
    recurring = max(lengths[_RECURRENCES - 1 :], default=0)
    for first, after in gaps:
        length_s = (after - first) * history.step_s
        if length_s <= MAX_QUIET_S or after - first <= 2 * recurring:
            continue
        if after == len(history.total):
            yield f"no events in the last {format_elapsed(length_s)} of the history"
        else:
            yield f"no events for {format_elapsed(length_s)} from {format_time(history.start + first * history.step_s)}"
