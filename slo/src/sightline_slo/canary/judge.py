"""Gives one SLO its verdict, from the events of each version.

If both versions are equally good, the new one's share of each minute's failures is its share of the requests, also in
an outage that hits both. One test bets against that, and a second bets that the difference is within the tolerance.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_slo.canary import sequential
from sightline_slo.canary.baseline import Baseline, estimate_baseline, is_outage
from sightline_slo.canary.model import HOUR_S, MINUTE_S, Counts, SloResult, Verdict, Versions, add_counts
from sightline_slo.canary.sequential import Minute

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sightline_slo.canary.rollout import Rollout

_UNEVEN_OUTAGE = 2
"""How much harder an outage may hit the new version's few pods."""
_RECENT_S = 3 * MINUTE_S
_COLD_GROWTH = 4
_COLD_REQUESTS = 20
"""A minute with so many times the earlier requests, and so many more than that, has cold pods."""
_MAX_SILENCE_S = 90
"""OpenTelemetry exports metrics once a minute."""
_USUAL_SHARE = 1 / 9
"""Requests of a canary for each of the stable version, for an estimate before it has had any."""


def find_baseline(versions: Versions, rollout: Rollout, tolerance: float) -> Baseline:
    """Return what was usual for the stable versions in the hour before a rollout."""
    hour = _list_minutes(versions, rollout.stable, rollout.first_seen - HOUR_S, rollout.first_seen)
    return estimate_baseline(hour, tolerance)


def judge(
    key: str, versions: Versions, rollout: Rollout, baseline: Baseline, tolerance: float, *, tests: int
) -> SloResult:
    """Return the verdict of an SLO.

    Args:
        key: its key.
        versions: its points. Those after the rollout's end may be incomplete, and only show outages.
        rollout: the versions and the time to compare.
        baseline: the result of `find_baseline`.
        tolerance: by how much the new version's share of bad events may be larger.
        tests: the number of SLOs that can call the version worse.
    """
    usual = baseline.counts.ratio
    burst = baseline.burst
    if usual + tolerance >= 1:
        why = f"the tolerance allows every event to be bad, as {usual:.0%} of the stable version's are"
        return SloResult(key, Verdict.NOT_JUDGED, why, tolerance, stable=baseline.counts)
    minutes = _pair_with_stable(versions, rollout, baseline, tolerance) + _pair_with_before(versions, rollout, baseline)
    new = add_counts(minute.new for minute in minutes)
    stable = add_counts(minute.stable for minute in minutes)
    outages = sum(is_outage(minute.stable, usual, tolerance, burst) for minute in minutes)
    result = SloResult(key, Verdict.TOO_LITTLE_DATA, "", tolerance, new, stable, round(burst, 1), outages)
    # Apart, because the many failures of an outage would hide those of the other minutes.
    calm = [minute for minute in minutes if minute.expected <= usual and not minute.is_cold]
    in_outage = [_allow_for_outage(minute) for minute in minutes if minute.expected > usual]
    if _is_worse(calm, tolerance, burst, tests) or _is_worse(in_outage, tolerance, burst, tests):
        return replace(result, verdict=Verdict.WORSE)
    evidence = sequential.weigh_within(minutes, tolerance, burst)
    doubt = _find_doubt(versions, rollout, baseline, tolerance)
    if evidence >= sequential.find_threshold():
        return replace(result, reason=doubt) if doubt else replace(result, verdict=Verdict.NO_WORSE)
    if not (minutes or doubt):
        doubt = "there are no requests of both versions to compare"
    new_per_stable = new.total / stable.total if minutes else _USUAL_SHARE
    needed = sequential.count_needed(evidence, usual, new_per_stable, tolerance, burst)
    return replace(result, reason=doubt, requests_needed=needed)


def _list_minutes(versions: Versions, names: Iterable[str], start: int, end: int) -> list[Counts]:
    """Return the events of some versions in each minute from `start`; the last may be shorter."""
    parts: defaultdict[int, list[Counts]] = defaultdict(list)
    for name in names:
        for second, counts in versions.get(name, {}).items():
            if start <= second < end:
                parts[(second - start) // MINUTE_S].append(counts)
    return [add_counts(parts[number]) for number in range(len(range(start, end, MINUTE_S)))]


def _pair_with_stable(versions: Versions, rollout: Rollout, baseline: Baseline, tolerance: float) -> list[Minute]:
    """Return the minutes in which both versions ran. One that lacks the events of either joins the next."""
    end = rollout.alone_from or rollout.end
    usual = baseline.counts.ratio
    new = _list_minutes(versions, [rollout.version], rollout.start - MINUTE_S, end)
    stable = _list_minutes(versions, rollout.stable, rollout.start - MINUTE_S, end)
    # Processes report at different times, so one version can show an outage a minute before the other.
    around = _list_minutes(versions, rollout.stable, rollout.start - MINUTE_S, end + 2 * MINUTE_S)
    outages = [counts.ratio if is_outage(counts, usual, tolerance, baseline.burst) else usual for counts in around]
    minutes = []
    first = 1
    for last in range(1, len(new)):
        own, other = (add_counts(counts[first : last + 1]) for counts in (new, stable))
        if own.total and other.total:
            most = max(counts.total for counts in new[:first])
            is_cold = new[last].total >= _COLD_GROWTH * most + _COLD_REQUESTS
            minutes.append(Minute(own, other, max(outages[first - 1 : last + 2]), is_cold))
            first = last + 1
    return minutes


def _pair_with_before(versions: Versions, rollout: Rollout, baseline: Baseline) -> list[Minute]:
    """Return the minutes in which the new version ran alone, each with its share of the hour before."""
    before = baseline.counts
    if rollout.alone_from is None or not before.total:
        return []
    minutes = _list_minutes(versions, [rollout.version], max(rollout.start, rollout.alone_from), rollout.end)
    total = add_counts(minutes).total
    return [
        Minute(new, Counts(before.bad * new.total / total, before.total * new.total / total), before.ratio)
        for new in minutes
        if new.total
    ]


def _allow_for_outage(minute: Minute) -> Minute:
    """Return a minute as if the outage had hit the stable version harder."""
    ratio = min(_UNEVEN_OUTAGE * minute.expected, 1)
    return replace(minute, stable=Counts(ratio * minute.stable.total, minute.stable.total))


def _is_worse(minutes: Sequence[Minute], tolerance: float, burst: float, tests: int) -> bool:
    if sum(_count_excess(minute, tolerance) for minute in minutes) <= 0:
        return False
    # A single burst can be larger than any that the stable version has shown, so one minute never decides.
    *others, _worst = sorted(_count_excess(minute, tolerance / 2) for minute in minutes)
    return sum(others) > 0 and sequential.weigh_worse(minutes, tolerance, burst) >= sequential.find_threshold(tests)


def _count_excess(minute: Minute, tolerance: float) -> float:
    """Return the bad events of the new version beyond the stable one's share and a tolerance."""
    return minute.new.bad - (minute.stable.ratio + tolerance) * minute.new.total


def _find_doubt(versions: Versions, rollout: Rollout, baseline: Baseline, tolerance: float) -> str:
    """Return why the version cannot pass now, whatever it has shown before; empty if it can."""

    def count_last(names: Iterable[str], seconds: int) -> Counts:
        return add_counts(_list_minutes(versions, names, max(rollout.end - seconds, rollout.start), rollout.end))

    if rollout.start >= rollout.end:
        return "the new version is warming up"
    if not count_last([rollout.version], _MAX_SILENCE_S).total:
        return f"the new version had no requests in the last {_MAX_SILENCE_S} seconds"
    usual = baseline.counts.ratio
    stable = count_last(rollout.stable, _RECENT_S)
    if is_outage(stable, usual, tolerance, baseline.burst) and not baseline.ends_in_outage:
        return "the stable version has an outage, which the rollout may have caused"
    compared = usual if rollout.alone_from else max(usual, stable.ratio)
    if count_last([rollout.version], _RECENT_S).ratio > compared + tolerance:
        return "the last minutes of the new version were beyond the tolerance"
    return ""
