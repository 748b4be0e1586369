"""What the master of a load test does: it reads thresholds, adds up the workers' reports, judges and writes."""

import random
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from growth_cases import CaseError, Workload
from sightline_synthetics.load.measurements import Tally
from sightline_synthetics.load.report_files import write_reports
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.verdict import Run, evaluate


@contextmanager
def prepare(folder: Path, count: int) -> Iterator[tuple[Path, int]]:
    yield folder, count


def time_run(folder: Path, *, seconds: int, endpoints: int) -> float:
    """Return the CPU seconds of a run in which each endpoint has a threshold, and a request each second."""
    rng, started = random.Random(1), time.process_time()  # noqa: S311 - response times, no secrets
    thresholds = "\n".join(f"GET /{number}: p99 <= 1m" for number in range(endpoints))
    settings = LoadSettings.from_env({"SIGHTLINE_LOAD_THRESHOLDS": thresholds, "SIGHTLINE_LOAD_REPORT": str(folder)})
    master = Tally(frozenset(limit.endpoint for limit in settings.limits))
    for second in range(seconds):
        worker = Tally(master.named)
        for number in range(endpoints):
            worker.add_request(second, "GET", f"/{number}", rng.lognormvariate(4, 1))
        master.merge_packed(worker.pack())
    run = Run(settings, master, seconds=seconds)
    verdict = evaluate(run)
    write_reports(run, verdict)
    if verdict.code or len(verdict.checks) != endpoints:
        raise CaseError(f"the run did not pass: {verdict.reasons[:1]}")
    return time.process_time() - started


WORKLOADS = [
    Workload(
        "seconds of a load test",
        1000,
        prepare,
        {"load run, verdict": lambda given: time_run(given[0], seconds=given[1], endpoints=10)},
    ),
    Workload(
        "endpoints with a threshold",
        200,
        prepare,
        {"load run, verdict": lambda given: time_run(given[0], seconds=5, endpoints=given[1])},
    ),
]
