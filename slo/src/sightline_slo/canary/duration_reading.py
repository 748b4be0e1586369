"""Reads the durations of a release's requests, which only a look that may end the waiting needs."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_slo.canary import durations
from sightline_slo.canary.indicators import Indicator, UnsplittableError
from sightline_slo.canary.model import DURATION, HOUR_S, Question, Signal, Verdict, add_between, list_versions
from sightline_slo.canary.reading import read_events
from sightline_slo.canary.rollout import Rollout

if TYPE_CHECKING:
    from sightline_slo.canary.release import Measured

_ONLY_MEAN = "only the mean duration was checked, because no bucket or percentile shows the slowest requests"


def read_duration_signal(slos: Sequence[Measured], rollout: Rollout, question: Question, now: int) -> Signal:
    """Return the signal `duration`. If the source fails, a pass has to wait."""
    if DURATION in question.ignored:
        return Signal(DURATION, Verdict.NOT_JUDGED, "it is switched off")
    rollout = replace(rollout, start=max(rollout.start, rollout.end - durations.WINDOW_S))
    signal = Signal(DURATION, Verdict.NOT_JUDGED, "no histogram of the requests' durations is known")
    for indicator in {tuple(slo.indicator.timed): slo.indicator for slo in slos if slo.indicator.timed}.values():
        try:
            signal = _judge_histogram(indicator, rollout, question, now)
        except UnsplittableError as error:
            if signal.verdict is Verdict.NOT_JUDGED:
                signal = replace(signal, reason=f"the histogram of durations cannot be used, because {error}")
        except SightlineError as error:
            reason = f"the durations could not be read: {error.why or error.message}"
            return Signal(DURATION, Verdict.TOO_LITTLE_DATA, reason)
        if signal.verdict is Verdict.TOO_LITTLE_DATA:
            break
    return signal


def _judge_histogram(indicator: Indicator, rollout: Rollout, question: Question, now: int) -> Signal:
    before = rollout.first_seen - HOUR_S
    summed = replace(indicator, bad=indicator.seconds, total=indicator.timed)
    events = read_events(summed, question, before if rollout.alone_from else min(rollout.start, now), now).events
    if not add_between([list_versions(events).get(rollout.version, {})], 0, now).total:
        raise UnsplittableError("it does not exist or has no data for the new version")
    if reason := durations.find_longer_mean(events, rollout):
        return Signal(DURATION, Verdict.TOO_LITTLE_DATA, reason)
    # The mean hides a few requests that stall, unless they take very long.
    slow = indicator.source.select_slow(indicator, rollout.first_seen, durations.find_slow_limit)
    if slow is None:
        return Signal(DURATION, Verdict.NO_WORSE, _ONLY_MEAN)
    events = read_events(replace(summed, bad=slow.terms), question, before, now).events
    if reason := durations.find_more_slow_requests(events, rollout, slow.limit_s):
        return Signal(DURATION, Verdict.TOO_LITTLE_DATA, reason)
    return Signal(DURATION, Verdict.NO_WORSE)
