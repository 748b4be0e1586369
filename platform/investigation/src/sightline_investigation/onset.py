"""Finds the time at which several series change their level."""

from collections.abc import Iterable, Sequence

import numpy as np

MIN_STEP = 0.4
"""The smallest change of level that counts: about half as much again, for logarithms. Healthy levels drift by less."""
_MIN_T = 5.0
"""The t-statistic from which a step counts. It is high because every split of every series is tried."""
_MIN_POINTS = 2  # on each side: a single point is a spike, not a level
_MAX_VOTE = 3  # larger steps weigh no more, so that one series cannot outvote many


def find_onset(series: Iterable[Sequence[float | None]], latest: int | None = None) -> int | None:
    """Return the index of the first point of the new level, at most `latest`; None if no series has one."""
    split = find_split(series, latest)
    return split[0] if split else None


def find_split(
    series: Iterable[Sequence[float | None]], latest: int | None = None, *, rises_only: bool = False
) -> tuple[int, float] | None:
    """Return the onset and its votes.

    All series have the same times, and a scale on which `MIN_STEP` matters, such as logarithms of durations.
    Each one votes for a split by the share of its variance that the split explains.
    """
    values = np.array(list(series), dtype=float)
    if values.ndim != 2 or values.shape[1] < 2 * _MIN_POINTS:
        return None
    known = np.isfinite(values)
    values = np.where(known, values, 0)
    counts, sums = known.cumsum(axis=1), values.cumsum(axis=1)
    count, total = counts[:, -1:], sums[:, -1:]
    with np.errstate(divide="ignore", invalid="ignore"):
        step = (total - sums) / (count - counts) - sums / counts
        explained = step**2 * counts * (count - counts) / count
        variance = (values**2).sum(axis=1, keepdims=True) - total**2 / count
        clear = explained * (count - 2) >= _MIN_T**2 * (variance - explained)
        clear &= ((step if rises_only else abs(step)) >= MIN_STEP) & (np.minimum(counts, count - counts) >= _MIN_POINTS)
        votes = np.where(clear, (explained / variance) ** 2 * np.minimum(abs(step), _MAX_VOTE), 0).sum(axis=0)
    votes = votes[: None if latest is None else max(latest, 0)]
    # Of equal splits, in a time without data, the last is taken.
    return (len(votes) - int(votes[::-1].argmax()), float(votes.max())) if votes.any() else None
