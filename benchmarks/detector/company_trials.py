"""Trials on the generated company, for many seeds."""

import multiprocessing
import os
import signal
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from typing import Literal, NamedTuple

from benchmarks.detector.attacks import ATTACK_SETS
from sightline_secops.bench.generator import generate
from sightline_secops.bench.trial import Trial, run_trial
from sightline_secops.model.settings import Settings

Scenario = Literal["normal", "threefold", "changes"]
"""`changes` has a roll-out and slow poisoning besides the episodes."""


class TrialJob(NamedTuple):
    """One run to generate and to try."""

    scenario: Scenario
    seed: int
    events: int
    episodes: str
    settings: Settings


def run_jobs(jobs: Sequence[TrialJob]) -> Iterator[Trial]:
    """Yield the trial of each job, in order, from one process for each CPU, and at most eight."""
    workers = min(len(jobs), os.cpu_count() or 1, 8)
    if workers < 2:
        yield from map(run_job, jobs)
        return
    # Ctrl-C reaches the workers too, and ends them without a traceback each.
    pool = ProcessPoolExecutor(
        workers, multiprocessing.get_context("spawn"), signal.signal, (signal.SIGINT, signal.SIG_DFL)
    )
    try:
        yield from pool.map(run_job, jobs)
    finally:
        pool.shutdown(cancel_futures=True)


def run_job(job: TrialJob) -> Trial:
    """Generate a run and try the detector on it."""
    threefold, changes = job.scenario == "threefold", job.scenario == "changes"
    run = generate(
        job.seed,
        events=job.events,
        attacks=ATTACK_SETS[job.episodes],
        threefold=threefold,
        roll_out=changes,
        poisoning=changes,
    )
    return run_trial(run.batches(), run.episodes, job.settings, run.roll_out, run.sessions)
