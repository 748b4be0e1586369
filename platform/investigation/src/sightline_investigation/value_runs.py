"""Finds when each version of a service, or each variant of a flag, came into use and went out of use."""

from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

type Counts = NDArray[np.float64]

_MIN_MISSED = 10
"""A value is out of use if others have served this many of the requests that it would have had."""
_MIN_PAUSE_MS = 15_000
_MIN_RETURNING_SHARE = 0.5
"""A value that comes back with less is that of a canary or of a tenant, whose requests come in bursts."""


class ValueRun(NamedTuple):
    """The first and the last interval in which a value was used without a pause.

    Attributes:
        previous: the value that was used last when it began; None for the first one.
        previous_last: the last interval of that value before it went out of use.
        successor: the value that took over; None if it is still in use.
        returns: it was in use before.
    """

    value: str
    first: int
    last: int
    previous: str | None = None
    previous_last: int = 0
    successor: str | None = None
    returns: bool = False


def list_runs(counts: Mapping[str, Counts], step: int) -> list[ValueRun]:
    """Return the runs by their start, given the requests of each value in intervals of `step` milliseconds."""
    total = np.sum(list(counts.values()), axis=0)
    runs = [run for value, own in counts.items() if own.any() for run in _split(value, own, total, step)]
    runs.sort(key=lambda run: (run.first, run.last, run.value))
    return [_add_neighbours(run, runs, counts, total, step) for run in runs]


def _is_pause(own: Counts, total: Counts, used: slice, pause: slice, step: int) -> bool:
    missed = total[pause].sum() * own[used].sum() / total[used].sum()
    return bool(missed >= _MIN_MISSED and (pause.stop - pause.start) * step >= _MIN_PAUSE_MS)


def _split(value: str, own: Counts, total: Counts, step: int) -> Iterator[ValueRun]:
    used = np.flatnonzero(own)
    whole = slice(used[0], used[-1] + 1)
    gaps = np.flatnonzero(np.diff(used) > 1) + 1
    starts = [at for at in gaps.tolist() if _is_pause(own, total, whole, slice(used[at - 1] + 1, used[at]), step)]
    run = None
    for begin, stop in pairwise([0, *starts, len(used)]):
        first = int(used[begin])
        last = int(used[stop - 1])
        if run is None:
            run = ValueRun(value, first, last)
        elif own[first : last + 1].sum() >= _MIN_RETURNING_SHARE * total[first : last + 1].sum():
            yield run
            run = ValueRun(value, first, last, returns=True)
        else:
            run = run._replace(last=last)
    if run:
        yield run


def _add_neighbours(
    run: ValueRun, runs: list[ValueRun], counts: Mapping[str, Counts], total: Counts, step: int
) -> ValueRun:
    others = [other for other in runs if other.value != run.value]
    if earlier := [other for other in others if other.first <= run.first]:
        previous = max(earlier, key=lambda other: (other.first < run.first, other.last, other.value))
        run = run._replace(previous=previous.value, previous_last=previous.last)
    after = slice(run.last + 1, len(total))
    is_followed = any(other.value == run.value and other.first > run.first for other in runs)
    if is_followed or _is_pause(counts[run.value], total, slice(run.first, after.start), after, step):
        successor = min((other for other in others if other.last > run.last), key=lambda other: other.first)
        run = run._replace(successor=successor.value)
    return run
