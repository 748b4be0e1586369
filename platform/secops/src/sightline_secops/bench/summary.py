"""What several trials of the detector add up to."""

import math
import statistics
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np

from sightline_secops.bench.generator import POISONING
from sightline_secops.bench.trial import EpisodeResult, Trial


class Figure(NamedTuple):
    """A measured value and its 95 % interval."""

    value: float
    low: float
    high: float


@dataclass(frozen=True, slots=True)
class Tally:
    """Of some episodes: how many there are, were found, and led their incident; the median delay of those found."""

    episodes: int
    found: int
    leading: int
    delay_s: float | None


@dataclass(frozen=True, slots=True)
class Summary:
    """Trials added up; see `Trial`.

    Attributes:
        found: The share of episodes that were found, without slow poisoning.
        per_100k: Incidents per 100,000 events after the shadow period.
        roll_out: The mean and the largest share of a day's budget that the roll-out took.
    """

    runs: int
    events: int
    budget: int
    total: Tally
    found: Figure
    kinds: dict[str, Tally]
    raised: int
    false: int
    per_100k: float
    busiest_day: int
    explained: int
    halved: int
    roll_out: tuple[float, float] | None
    poisoning: Tally | None
    sessions: int = 0
    sessions_raised: int = 0


def summarise(trials: Sequence[Trial], budget: int) -> Summary:
    """Add up trials of one scenario."""
    by_run = [[finding for finding in trial.findings if finding.kind != POISONING] for trial in trials]
    findings = [finding for run in by_run for finding in run]
    poisonings = [finding for trial in trials for finding in trial.findings if finding.kind == POISONING]
    shares = [trial.roll_out / budget for trial in trials if trial.roll_out is not None]
    raised, kinds = sum(trial.raised for trial in trials), sorted({finding.kind for finding in findings})
    return Summary(
        runs=len(trials),
        events=sum(trial.events for trial in trials),
        budget=budget,
        total=_tally(findings),
        found=_estimate_found([_tally(run) for run in by_run]),
        kinds={kind: _tally([finding for finding in findings if finding.kind == kind]) for kind in kinds},
        raised=raised,
        false=sum(trial.false for trial in trials),
        per_100k=100_000 * raised / max(sum(trial.watched for trial in trials), 1),
        busiest_day=max(trial.busiest_day for trial in trials),
        explained=sum(trial.explained for trial in trials),
        halved=sum(trial.halved for trial in trials),
        roll_out=(statistics.fmean(shares), max(shares)) if shares else None,
        poisoning=_tally(poisonings) if poisonings else None,
        sessions=sum(trial.sessions for trial in trials),
        sessions_raised=sum(trial.sessions_raised for trial in trials),
    )


def _tally(findings: Sequence[EpisodeResult]) -> Tally:
    delays = [finding.delay_s for finding in findings if finding.delay_s is not None]
    return Tally(
        len(findings),
        len(delays),
        sum(finding.leads for finding in findings),
        statistics.median(delays) if delays else None,
    )


def _estimate_found(runs: Sequence[Tally]) -> Figure:
    """Return Wilson's interval, widened by a bootstrap over the runs, whose episodes compete for one budget."""
    found, episodes = np.array([(run.found, run.episodes) for run in runs]).T
    plain = estimate_share(int(found.sum()), int(episodes.sum()))
    drawn = np.random.default_rng(0).integers(len(runs), size=(1000, len(runs)))
    low, high = np.quantile(found[drawn].sum(axis=1) / np.maximum(episodes[drawn].sum(axis=1), 1), [0.025, 0.975])
    return Figure(plain.value, min(plain.low, float(low)), max(plain.high, float(high)))


def estimate_share(hits: int, total: int) -> Figure:
    """Return a share with Wilson's interval; of no trials, 0 with the interval from 0 to 1."""
    if not total:
        return Figure(0.0, 0.0, 1.0)
    z, share = 1.96, hits / total
    middle = (hits + z * z / 2) / (total + z * z)
    half = z * math.sqrt(total * share * (1 - share) + z * z / 4) / (total + z * z)
    return Figure(share, max(0.0, middle - half), min(1.0, middle + half))
