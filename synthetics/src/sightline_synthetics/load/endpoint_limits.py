"""Finds the endpoints that clearly exceed a limit for many requests, among which a rare one would go unnoticed."""

import math
from collections.abc import Iterable, Mapping
from dataclasses import replace

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs import shell
from sightline_synthetics.load.measurements import OTHER, Timings, mask_ids
from sightline_synthetics.load.thresholds import EACH, FAIL_RATIO, Check, Limit

_FALSE_ALARMS = 0.01
"""The chance that a limit fails a run in which each endpoint just keeps it; the endpoints share it (Bonferroni)."""

type Endpoints = Mapping[tuple[str, str], Timings]


def check_endpoints(limit: Limit, endpoints: Endpoints, thresholds: Iterable[Limit]) -> list[Check]:
    """Return the results that fail a percentile or a share of failures by more than chance.

    An endpoint is left out if one of the `thresholds` gives it a limit of its own for failures or times, respectively.
    """
    is_about_failures = limit.measure == FAIL_RATIO
    excepted = {own.endpoint for own in thresholds if (own.measure == FAIL_RATIO) == is_about_failures}
    judged = {
        (method, name): timings
        for (method, name), timings in sorted(endpoints.items())
        # An endpoint that was always diverted has a reason of its own.
        if excepted.isdisjoint({EACH, name, f"{method} {name}"}) and not 0 < timings.diverted == timings.requests
    }
    groups = _group(judged)
    checks = []
    reported: set[tuple[str, str]] = set()
    for name, members in groups:
        timings = Timings()
        for member in members:
            timings.merge(judged[member])
        bad, total, share = limit.count_bad(timings)
        if not reported.isdisjoint(members) or not _is_unlikely(bad, total, share, _FALSE_ALARMS / len(groups)):
            continue
        if (check := limit.apply(name, timings)) and check.reason:
            reported.update(members)
            advice = _advise(limit, name, is_group=len(members) > 1 or OTHER in name)
            checks.append(replace(check, reason=f"{check.reason}; {bad} of {total} requests; {advice}"))
    return checks


def _group(endpoints: Endpoints) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return the endpoints that differ only in IDs, then each by itself, then those that differ in another segment."""
    by_id = group_by(endpoints, lambda key: f"{key[0]} {mask_ids(key[1])}")
    by_segment: dict[str, list[tuple[str, str]]] = {}
    for name, members in by_id.items():
        segments = name.split("/")
        for index in range(2, len(segments)):
            by_segment.setdefault("/".join([*segments[:index], "*", *segments[index + 1 :]]), []).extend(members)
    return [
        *((name, members) for name, members in by_id.items() if len(members) > 1),
        *((" ".join(key).strip(), [key]) for key in endpoints),
        *((name, members) for name, members in by_segment.items() if len(members) > 1),
    ]


def _is_unlikely(bad: int, total: int, share: float, chance: float) -> bool:
    """Whether so many bad requests have less than that chance, if `share` of all are bad. A single one never has."""
    if bad <= max(1, share * total):
        return False
    if share <= 0:
        return True
    ways = math.lgamma(total + 1) - math.lgamma(bad + 1) - math.lgamma(total - bad + 1)
    exactly = math.exp(ways + bad * math.log(share) + (total - bad) * math.log1p(-share))
    # The further terms of the binomial distribution fall at least as fast as a geometric series.
    ratio = (total - bad) / (bad + 1) * share / (1 - share)
    return exactly / (1 - ratio) < chance


def _advise(limit: Limit, endpoint: str, *, is_group: bool) -> str:
    if is_group:
        return "if that is expected, name these requests with `name=`, and give that name a --threshold"
    value = "SHARE" if limit.measure == FAIL_RATIO else "TIME"
    return f"if that is expected, add {shell.command('--threshold', f'{endpoint}: {limit.measure} <= {value}')}"
