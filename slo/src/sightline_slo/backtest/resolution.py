"""Histories whose rows cover more than a minute.

If all events of such a row were put in its first minute, short windows would be empty between the rows, and one outage
would page again and again.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import NDArray

from sightline_core.durations import format_duration
from sightline_slo.evaluate.engine import intervals
from sightline_slo.evaluate.history import History
from sightline_slo.model import Backend, Slo, TimeSlice

_JITTER_S = 15
"""Intervals that differ by less count as equal."""
_MIN_RUN = 12
"""So many equal intervals in a row are no coincidence, also if the other rows are finer."""
_PARTS = 2**16
"""Shares of a row are binary fractions, so that its sum and its error ratio are not rounded."""


def spread_rows(history: History, seconds: NDArray[np.float64]) -> History:
    """Spread the events of regular, coarse rows evenly over the steps that they cover.

    `seconds` are the times at which the rows of `history` start. Irregular gaps are times without events.
    """
    step_s = history.step_s
    occupied = np.bincount(((seconds - history.start) // step_s).astype(np.int64))
    resolution_s = 0 if occupied.all() else _find_resolution(np.diff(np.unique(seconds)), step_s)
    if not resolution_s:
        return history
    starts, width = np.flatnonzero(occupied), round(resolution_s / step_s)
    gaps = np.diff(starts)
    gaps = np.append(gaps, gaps[-1])
    # With jitter, the next row can start one step later.
    widths = np.where(gaps <= width + 1, gaps, width)
    source, size = np.repeat(starts, widths), np.repeat(widths, widths)
    offset = np.arange(len(source)) - np.repeat(np.cumsum(widths) - widths, widths)
    share = (_PARTS * (offset + 1) // size - _PARTS * offset // size) / _PARTS
    bad, total = (
        np.bincount(source + offset, counts[source] * share, len(counts)).astype(np.float64)
        for counts in (history.bad, history.total)
    )
    return replace(history, bad=bad, total=total, resolution_s=resolution_s)


def _find_resolution(gaps: NDArray[np.float64], step_s: int) -> int:
    """Return the regular interval of rows in seconds; 0 if there is none that is longer than a step."""
    wide = np.sort(gaps[gaps > step_s + _JITTER_S])
    if len(wide) < 2:
        return 0
    usual = _JITTER_S * round(float(wide[len(wide) // 2]) / _JITTER_S)
    regular = np.abs(gaps - usual) < _JITTER_S
    longest_run = max(end - start for start, end in intervals(regular))
    return usual if regular.mean() > 0.5 or longest_run >= _MIN_RUN else 0


def list_warnings(slo: Slo, history: History, backends: Sequence[Backend]) -> Iterator[str]:
    """Yield what a replay cannot tell, because the history is too coarse for the windows."""
    if history.resolution_s:
        yield (
            f"the history has rows of {format_duration(history.resolution_s)}, whose events are spread evenly: "
            "short bursts may be missed, and times are approximate; rows of 1m, also without events, are exact"
        )
        if slo.traffic_alert is not None and slo.traffic_alert.within_s < 2 * history.resolution_s:
            yield f"{slo.key}: the history is too coarse to show each gap of {slo.traffic_alert.within} in its traffic"
    for backend in backends:
        # A rate needs two samples.
        rates = backend is Backend.PROMETHEUS and not isinstance(slo.sli[backend], TimeSlice)
        shortest_s = max(history.resolution_s, history.step_s * (2 if rates else 1))
        if names := [f"`{window.name}`" for window in slo.alerting_windows if window.short_s < shortest_s]:
            yield (
                f"{slo.key} ({backend}): the history is too coarse for windows below {format_duration(shortest_s)}, "
                f"so alerts of {', '.join(names)} may be missing"
            )
