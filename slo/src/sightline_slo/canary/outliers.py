"""Quick checks of whether some events differ from others. They choose what to compare, or make a pass wait."""

import math
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_slo.canary.model import HOUR_S, Counts, Events, Group, Points, add_between, add_by_key, add_counts
from sightline_slo.canary.pairing import list_minutes

if TYPE_CHECKING:
    from sightline_slo.canary.rollout import Rollout

MIN_EXCESS = 1.5
"""A single failure is a large share of few events, and says nothing."""
_MIN_Z_SCORE = 2
_SICK_BURST = 2
_MIN_PEER_SHARE = 0.1


def find_z_score(part: Counts, rest: Counts) -> float:
    """Return by how many standard deviations the first share of bad events is larger; 0 if nothing is known."""
    pooled = add_counts([part, rest]).ratio
    if not (part.total and rest.total and 0 < pooled < 1):
        return 0.0
    return (part.ratio - rest.ratio) / math.sqrt(pooled * (1 - pooled) * (1 / part.total + 1 / rest.total))


def stands_out(part: Counts, rest: Counts, margin: float, burst: float = 1, min_excess: float = MIN_EXCESS) -> bool:
    """Whether the first share of bad events is larger by `margin`, and bursts of this mean size hardly explain it."""
    excess = part.bad - (rest.ratio + margin) * part.total
    return excess >= min_excess and find_z_score(part, rest) >= _MIN_Z_SCORE * math.sqrt(2 * burst - 1)


def find_sick_instances(events: Events, rollout: Rollout, tolerance: float) -> list[str]:
    """Return the stable instances that were far worse than their peers for long, before or during the rollout."""
    stable = [group for group in events if group.version == rollout.stable and group.instance]
    instances = add_by_key((group.instance, events[group]) for group in stable)
    sick: set[str] = set()
    for start, end in ((rollout.first_seen - HOUR_S, rollout.first_seen), (rollout.first_seen, rollout.end)):
        if suspects := list(_list_sick(instances, start, end, tolerance)):
            sums = {group: add_between([events[group]], start, end) for group in stable}
            sick.update(name for name in suspects if _is_worse_by_route(name, sums, tolerance))
    return sorted(sick) if len(sick) < len(instances) else []


def find_spread(events: Events, rollout: Rollout, tolerance: float, burst: float) -> float:
    """Return the most by which a stable instance is clearly worse than its peers, and still within the tolerance.

    Instances differ by their nodes and their clients, so a canary's few instances may differ as much by chance.
    """
    stable = group_by((group for group in events if group.version == rollout.stable), lambda group: group.instance)
    start = rollout.first_seen - HOUR_S
    sums = [add_between((events[group] for group in groups), start, rollout.end) for groups in stable.values()]
    whole = add_counts(sums)
    spread = 0.0
    for own in sums:
        peers = Counts(whole.bad - own.bad, whole.total - own.total)
        if stands_out(own, peers, spread, burst) and own.ratio - peers.ratio <= tolerance:
            spread = own.ratio - peers.ratio
    return spread


def _list_sick(instances: Mapping[str, Points], start: int, end: int, tolerance: float) -> Iterator[str]:
    minutes = {name: list_minutes(points, start, end) for name, points in instances.items()}
    ranked = sorted((counts for counts in map(add_counts, minutes.values()) if counts.total), key=_get_ratio)
    healthy = ranked[: (len(ranked) + 1) // 2]
    if not healthy:
        return
    for name, own in minutes.items():
        # Without its worst quarter. If the stable version lost its short bursts, those of the new one would stand out.
        active = sorted((counts for counts in own if counts.total), key=_get_ratio)
        lasting = add_counts(active[: len(active) * 3 // 4])
        if stands_out(lasting, add_counts(healthy), tolerance + healthy[-1].ratio, _SICK_BURST):
            yield name


def _is_worse_by_route(instance: str, sums: Mapping[Group, Counts], tolerance: float) -> bool:
    """Whether an instance is worse on the routes that its peers serve too. It may have the only client of a bad one."""
    excess = 0.0
    for groups in group_by(sums, lambda group: group.route).values():
        own = add_counts(sums[group] for group in groups if group.instance == instance)
        peers = add_counts(sums[group] for group in groups if group.instance != instance)
        if peers.total >= _MIN_PEER_SHARE * own.total:
            excess += own.bad - (peers.ratio + tolerance / 2) * own.total
    return excess > 0


def _get_ratio(counts: Counts) -> float:
    return counts.ratio
