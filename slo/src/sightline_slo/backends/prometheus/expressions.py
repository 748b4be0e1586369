"""The PromQL of recording rules. Without traffic, expressions return no result instead of NaN."""

from __future__ import annotations

import re
from functools import lru_cache

from sightline_slo.model import Events, Query, Slo, TimeSlice
from sightline_slo.windows.notation import format_window

_WINDOW = re.compile(r"\{\{ *\.window *\}\}")

ERRORS, TOTAL, RATIO = "slo:sli_errors:rate", "slo:sli_total:rate", "slo:sli_error:ratio_rate"
SLICE, MAINTENANCE = "slo:sli_slice:error", "slo:maintenance:active"
PERIOD = "slo:period_error:ratio"
BASE_S = 300
GROUP_RETENTION_S = 86400
"""How long a group without events alerts; the same as at Datadog."""


def base_s(slo: Slo) -> int:
    """Return the shortest window, whose results are combined for longer ones."""
    return min((window.short_s for window in slo.windows), default=BASE_S)


def recorded(slo: Slo, name: str, window_s: int | None = None) -> str:
    """Return the selector of a series that a rule of this SLO records."""
    return f"{name}{format_window(window_s) if window_s else ''}{_selector(slo.service, slo.name)}"


@lru_cache(maxsize=16)
def _selector(service: str, name: str) -> str:
    return f'{{service="{service}",slo="{service}-{name}"}}'


def at(query: Query, window_s: int) -> str:
    """Return a query with `{{.window}}` replaced."""
    return format_window(window_s).join(_parts(query.text))


@lru_cache(maxsize=16)
def _parts(text: str) -> list[str]:
    """Split a query at `{{.window}}`; cached, because it is needed for each window."""
    text = text.strip()
    # What follows on the same line as a comment would belong to it.
    return _WINDOW.split(f"{text}\n" if "#" in text.rpartition("\n")[2] else text)


def total(sli: Events, window_s: int) -> str:
    """Return the rate of all events."""
    return at(sli.total, window_s)


def errors(sli: Events, window_s: int) -> str:
    """Return the rate of bad events: 0 if there are events but no series of bad ones, as before the first failure."""
    every = at(sli.total, window_s)
    if sli.bad is not None:
        return f"({at(sli.bad, window_s)})\nor\n({every}) * 0"
    good = at(sli.good or sli.total, window_s)
    # Series that are scraped at different times can show more good events than events.
    return f"clamp_min(\n  ({every})\n  -\n  (({good}) or ({every}) * 0),\n  0\n)"


def silence(sli: Events, within_s: int, *, grouped: bool) -> str:
    """Return a result if no event was counted for `within_s`, because the counters are flat, stale or absent."""
    # A rate also needs the sample before its first increase, which may be a minute older.
    recent = f"({total(sli, within_s + 60)}) > 0"
    if not grouped:
        return f"absent({recent})"
    known = f"({total(sli, within_s + GROUP_RETENTION_S)}) > 0"
    return f"({known}\nunless\n{recent})\nor\nabsent({known})"


def share(slo: Slo, window_s: int) -> str:
    """Return the error ratio, computed from the recorded rates."""
    return f"{recorded(slo, ERRORS, window_s)}\n/\n({recorded(slo, TOTAL, window_s)} > 0)"


def raw(query: Query, window_s: int) -> str:
    """Return the error ratio of a `raw` query. The comparison drops NaN, the result of 0/0."""
    return f"({at(query, window_s)}) > -Inf"


def slice_error(sli: TimeSlice) -> str:
    """Return 1 for a bad slice and 0 for a good one; no result without data, which counts as good."""
    return f"1 - (\n  (({at(sli.query, sli.slice_s)}) > -Inf) {sli.comparator} bool {sli.threshold:g}\n)"


def chained(slo: Slo, name: str, window_s: int) -> str:
    """Return the average of a recorded series over a longer window; it leaves out maintenance, as the series does."""
    return f"avg_over_time({recorded(slo, name, base_s(slo))}[{format_window(window_s)}])"


def period(slo: Slo, *, exact: bool, sliced: bool) -> str:
    """Return the error ratio of the period: the ratio of all events if `exact`, else the mean of the ratios."""
    length, base = format_window(slo.period_s), base_s(slo)
    if sliced:
        return f"avg_over_time({recorded(slo, SLICE)}[{length}])"
    if not exact:
        return f"avg_over_time({recorded(slo, RATIO, base)}[{length}])"
    bad, every = recorded(slo, ERRORS, base), recorded(slo, TOTAL, base)
    return f"sum_over_time({bad}[{length}])\n/\n(sum_over_time({every}[{length}]) > 0)"
