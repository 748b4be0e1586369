"""The signal `restarts`: whether the processes of the new version die more often than the stable ones."""

import math
from collections.abc import Iterable, Sequence
from dataclasses import replace

from sightline_core.quantities import count_of
from sightline_slo.canary import sequential
from sightline_slo.canary.labels import read_hash
from sightline_slo.canary.model import HOUR_S, MINUTE_S, RESTARTS, Process, Signal, Verdict

_SETTLED_S = 10 * MINUTE_S
"""Kubernetes also forgets a container's crashes after it has run so long."""
_MAX_REPORT_GAP_S = 90
_MAX_BACK_OFF_S = 7 * MINUTE_S
"""Kubernetes waits up to five minutes, and the process must start and report."""
_MAX_SUSPECT_CHANCE = 0.3
_ASSUMED_QUIET_S = 2 * HOUR_S
"""Restarts are rare, so a stable version without any counts as if one more pod had run so long."""


def judge_restarts(new: Sequence[Process], stable: Sequence[Process], start: int, end: int) -> Signal:
    """Return the signal for the time from `start` to `end`.

    It is worse if an instance has restarted twice, and the stable version's rate does not explain the restarts.
    """
    stable = _join_successors(stable, end - _MAX_REPORT_GAP_S)
    signal = _weigh(_join_successors(new, end - _MAX_REPORT_GAP_S), stable, start, end)
    if signal.verdict is not Verdict.NO_WORSE:
        return signal
    # An instance that has just fallen silent may only be about to report.
    possible = _weigh(_join_successors(new, math.inf), stable, start, end)
    if possible.verdict is not Verdict.NO_WORSE:
        return Signal(RESTARTS, Verdict.TOO_LITTLE_DATA, "an instance of the new version may just have restarted")
    return signal


def _weigh(new: Sequence[Process], stable: Sequence[Process], start: int, end: int) -> Signal:
    restarts = [[second for second in process.restarts if second >= start] for process in new]
    count = sum(map(len, restarts))
    if not count:
        return Signal(RESTARTS, Verdict.NO_WORSE)
    stable_count, stable_s = _measure(stable, start, end)
    longer_count, longer_s = _measure(stable, start - HOUR_S, end)
    # A cause that restarts all pods now must not be diluted by the quiet hour before.
    others = max(longer_count, round(stable_count * longer_s / max(stable_s, 1)))
    if not others:
        longer_s += _ASSUMED_QUIET_S
    new_s = max(_measure(new, start, end)[1], MINUTE_S)
    chance = _find_chance(count, count + others, new_s / (new_s + max(longer_s, 1)))
    times = count_of(count, "time")
    reason = f"the new version has restarted {times}, and the stable one {count_of(stable_count, 'time')}"
    is_repeated = max(map(len, restarts)) > 1
    if is_repeated and chance <= sequential.ALPHA * sequential.SIGNAL_SHARE:
        return Signal(RESTARTS, Verdict.WORSE, reason)
    is_recent = max(max(own, default=0) for own in restarts) > end - _SETTLED_S
    if (is_recent or is_repeated) and (chance <= _MAX_SUSPECT_CHANCE or not others):
        return Signal(RESTARTS, Verdict.TOO_LITTLE_DATA, reason)
    return Signal(RESTARTS, Verdict.NO_WORSE, reason)


def _join_successors(processes: Iterable[Process], ended_by: float) -> list[Process]:
    """Count a process that begins soon after another has ended as its restart: OpenTelemetry may give it a new ID.

    One in another pod is no restart, because pods also come and go by scaling.
    """
    joined: list[Process] = []
    for process in sorted(processes, key=lambda process: process.first):
        of_pod = [one for one in joined if _find_pod(one) == _find_pod(process)]
        ended = [one for one in of_pod if one.last < min(process.first, ended_by)]
        before = max(ended, key=lambda one: one.last, default=None)
        if before and process.first - before.last <= _MAX_BACK_OFF_S:
            restarts = (*before.restarts, process.first, *process.restarts)
            joined[joined.index(before)] = replace(before, last=process.last, restarts=restarts)
        else:
            joined.append(process)
    return joined


def _find_pod(process: Process) -> str:
    return next((word for word in process.name.split() if read_hash(word)), "")


def _measure(processes: Sequence[Process], start: int, end: int) -> tuple[int, int]:
    """Return the restarts from `start`, and the seconds for which the processes have existed."""
    count = sum(second >= start for process in processes for second in process.restarts)
    return count, sum(max(min(process.last, end) - max(process.first, start), 0) for process in processes)


def _find_chance(least: int, trials: int, share: float) -> float:
    """Return the probability of at least so many successes in a binomial distribution."""

    def find_term(count: int) -> float:
        ways = math.lgamma(trials + 1) - math.lgamma(count + 1) - math.lgamma(trials - count + 1)
        return math.exp(ways + count * math.log(share) + (trials - count) * math.log1p(-share))

    return sum(map(find_term, range(least, trials + 1)))
