"""Gives one SLO its verdict for the whole service, from the events of each version.

If both versions are equally good, the new one's share of each minute's failures is its share of the requests, also in
an outage that hits both. One test bets against that, and a second bets that the difference is within the tolerance.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.times import format_elapsed
from sightline_slo.canary import sequential
from sightline_slo.canary.baseline import ASSUMED_BURST, Baseline, estimate_baseline, is_outage
from sightline_slo.canary.model import HOUR_S, MINUTE_S, Counts, SloResult, Verdict, Versions, add_between, add_counts
from sightline_slo.canary.pairing import Stratum, list_minutes, pair_minutes
from sightline_slo.canary.sequential import Minute

if TYPE_CHECKING:
    from sightline_slo.canary.rollout import Rollout

USUAL_SHARE = 1 / 9
"""Requests of a canary for each of the stable version, for an estimate before it has had any."""
RECENT_S = 3 * MINUTE_S
_UNEVEN_OUTAGE = 2
"""How much harder an outage may hit the new version's few pods."""
_MAX_SILENCE_S = 90
"""OpenTelemetry exports metrics once a minute."""
_MAX_MISSED_REQUESTS = 5
"""A version with little traffic may be silent for longer: for the usual time of so many requests."""


def find_baseline(versions: Versions, rollout: Rollout, tolerance: float, assumed: float = ASSUMED_BURST) -> Baseline:
    """Return what was usual for the stable version in the hour before a rollout; see `estimate_baseline`."""
    hour = list_minutes(versions.get(rollout.stable, {}), rollout.first_seen - HOUR_S, rollout.first_seen)
    return estimate_baseline(hour, tolerance, assumed)


def judge(
    key: str,
    versions: Versions,
    rollout: Rollout,
    baseline: Baseline,
    tolerance: float,
    *,
    tests: int,
    strata: Sequence[Stratum] = (),
    spread: float = 0,
) -> SloResult:
    """Return the verdict of an SLO.

    Args:
        key: its key.
        versions: its points.
        rollout: the versions and the time to compare.
        baseline: the result of `find_baseline`.
        tolerance: by how much the new version's share of bad events may be larger.
        tests: the number of SLOs that can call the version worse.
        strata: the same points in parts, if the versions get different mixes of routes.
        spread: by how much the stable instances differ. It adds to the tolerance for "worse", never for a pass.
    """
    usual = baseline.counts.ratio
    burst = baseline.burst
    if usual + tolerance >= 1:
        why = f"the tolerance allows every request to miss the SLO, as {usual:.0%} of the stable version's do"
        return SloResult(key, Verdict.NOT_JUDGED, why, tolerance, stable=baseline.counts)
    strata = strata or [Stratum(versions, baseline)]
    minutes = pair_minutes(strata, rollout, tolerance)
    new = add_counts(minute.new for minute in minutes)
    stable = add_counts(minute.stable for minute in minutes)
    outages = {one.start for one in minutes if one.in_outage and is_outage(one.stable, usual, tolerance, burst)}
    result = SloResult(key, Verdict.TOO_LITTLE_DATA, "", tolerance, new, stable, round(burst, 1), len(outages))
    all_tests = tests / sequential.SERVICE_SHARE
    if is_worse(minutes, tolerance, burst, all_tests):
        if spread and not is_worse(minutes, tolerance + spread, burst, all_tests):
            why = "it is beyond the tolerance, but the stable instances also differ from each other"
            return replace(result, reason=why)
        return replace(result, verdict=Verdict.WORSE)
    evidence = sequential.weigh_within(minutes, tolerance, burst)
    doubt = find_obstacle(versions, rollout, baseline, tolerance)
    if not doubt and count_recent_excess(strata, rollout, tolerance) > 0:
        doubt = "the last minutes of the new version were beyond the tolerance"
    if evidence >= sequential.find_threshold():
        return replace(result, reason=doubt) if doubt else replace(result, verdict=Verdict.NO_WORSE)
    if not (minutes or doubt):
        doubt = "there are no requests of both versions to compare"
    return replace(result, reason=doubt, requests_needed=count_needed(minutes, baseline, tolerance))


def count_needed(minutes: Sequence[Minute], baseline: Baseline, tolerance: float) -> int:
    """Return the further requests after which a version as good as the stable one is expected to be in tolerance."""
    evidence = sequential.weigh_within(minutes, tolerance, baseline.burst)
    usual = baseline.counts.ratio
    new_per_stable = USUAL_SHARE
    if minutes:
        new_per_stable = sum(minute.new.total for minute in minutes) / sum(minute.stable.total for minute in minutes)
    if calm := [minute for minute in minutes if not minute.in_outage]:
        # On the new version's mix of routes.
        usual = add_counts(Counts(minute.expected * minute.new.total, minute.new.total) for minute in calm).ratio
    return sequential.count_needed(evidence, usual, new_per_stable, tolerance, baseline.burst)


def is_worse(
    minutes: Sequence[Minute], tolerance: float, burst: float, tests: float, *, if_broken: bool = False
) -> bool:
    """Whether the new version has more bad events, by more than the tolerance; see `sequential.weigh_worse`."""
    # Apart, because the many failures of an outage would hide those of the other minutes.
    calm = [minute for minute in minutes if not (minute.in_outage or minute.is_cold)]
    in_outage = [_allow_for_outage(minute) for minute in minutes if minute.in_outage]
    return any(
        _has_lasting_excess(some, tolerance)
        and sequential.weigh_worse(some, tolerance, burst, if_broken=if_broken) >= sequential.find_threshold(tests)
        for some in (calm, in_outage)
    )


def find_obstacle(versions: Versions, rollout: Rollout, baseline: Baseline, tolerance: float) -> str:
    """Return why nothing can be said for the version now, whatever it has shown before; empty if there is no reason."""
    if rollout.start >= rollout.end:
        return "the new version is warming up"
    new = versions.get(rollout.version, {})
    requests = add_between([new], rollout.first_seen, rollout.end).total
    last = max((second for second, counts in new.items() if counts.total and second < rollout.end), default=0)
    silence_s = _MAX_SILENCE_S
    if requests:
        silence_s = max(silence_s, round(_MAX_MISSED_REQUESTS * (last - rollout.first_seen) / requests))
    if last < rollout.end - silence_s:
        return f"the new version had no requests in the last {format_elapsed(silence_s)}"
    if last < rollout.start:
        return "the new version has had no request that counts yet"
    stable = _count_recent(versions, rollout.stable, rollout)
    if is_outage(stable, baseline.counts.ratio, tolerance, baseline.burst) and not baseline.ends_in_outage:
        return "the stable version has an outage, which the rollout may have caused"
    return ""


def count_recent_excess(strata: Iterable[Stratum], rollout: Rollout, tolerance: float) -> float:
    """Return the bad events of the new version's last minutes beyond the stable one's share and the tolerance."""
    excess = 0.0
    for stratum in strata:
        compared = stratum.baseline.counts.ratio
        if not rollout.alone_from:
            compared = max(compared, _count_recent(stratum.versions, rollout.stable, rollout).ratio)
        new = _count_recent(stratum.versions, rollout.version, rollout)
        excess += new.bad - (compared + tolerance) * new.total
    return excess


def count_alike(minutes: Sequence[Minute]) -> tuple[Counts, Counts]:
    """Return the events of both versions. The stable one has the share of bad events of the new one's requests."""
    new = add_counts(minute.new for minute in minutes)
    alike = add_counts(Counts(minute.stable.ratio * minute.new.total, minute.new.total) for minute in minutes)
    stable_total = sum(minute.stable.total for minute in minutes)
    return new, Counts(alike.ratio * stable_total, stable_total)


def _count_recent(versions: Versions, name: str, rollout: Rollout) -> Counts:
    return add_between([versions.get(name, {})], max(rollout.end - RECENT_S, rollout.start), rollout.end)


def _allow_for_outage(minute: Minute) -> Minute:
    """Return a minute as if the outage had hit the stable version harder."""
    ratio = min(_UNEVEN_OUTAGE * minute.expected, 1)
    return replace(minute, stable=Counts(ratio * minute.stable.total, minute.stable.total))


def _has_lasting_excess(minutes: Sequence[Minute], tolerance: float) -> bool:
    if _count_excess(minutes, tolerance) <= 0:
        return False
    # A single burst can be larger than any that the stable version has shown, so one minute never decides.
    times = group_by(minutes, lambda minute: minute.start)
    *others, _worst = sorted(_count_excess(parts, tolerance / 2) for parts in times.values())
    return sum(others) > 0


def _count_excess(minutes: Iterable[Minute], tolerance: float) -> float:
    """Return the bad events of the new version beyond the stable one's share and a tolerance."""
    return sum(minute.new.bad - (minute.stable.ratio + tolerance) * minute.new.total for minute in minutes)
