"""Injected faults get the right cause. `make test-long ARGS="-s -n0 tests/synthetics/journeys"` prints the matrix."""

import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import psutil
import pytest

from sightline_synthetics.results import Cause, Reason
from tests.synthetics.journeys.faults import FAULTS, inject

pytestmark = [pytest.mark.browser, pytest.mark.slow]

BY_NAME = {fault.name: fault for fault in FAULTS}
OF_THE_RUNNER = ("runner starved", "browser frozen or killed")


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "cause", "reason"),
    [
        ("/api/items answers 503", Cause.FAILED, Reason.STATUS),
        ("preflight refused, own API", Cause.FAILED, Reason.CORS),
        ("503, frozen", Cause.FAILED, Reason.STATUS),
        ("stop browser after open", Cause.RUNNER_FAULT, None),
        ("kill driver after open", Cause.RUNNER_FAULT, None),
        ("endless loop", Cause.SCRIPT_ERROR, None),
    ],
)
def test_a_fault_has_its_cause_and_leaves_no_process(name, cause, reason, recorder, tmp_path):
    before = set(psutil.Process().children(recursive=True))
    result = inject(BY_NAME[name], recorder, tmp_path)
    assert (result.cause, result.reason) == (cause, reason), result.error
    assert set(psutil.Process().children(recursive=True)) <= before


@pytest.mark.e2e
@pytest.mark.long
@pytest.mark.timeout(3600)
def test_a_hundred_faults(recorder, tmp_path):
    """No fault of the site is hidden, and at least 95 % of the runner's own are not blamed on the site."""
    assert len(BY_NAME) == 100

    def run(fault):
        return fault, inject(fault, recorder, tmp_path / str(FAULTS.index(fault)))

    with ThreadPoolExecutor(2) as threads:
        runs = list(threads.map(run, [fault for fault in FAULTS if not fault.burners]))
    runs += [run(fault) for fault in FAULTS if fault.burners]
    matrix = Counter((fault.group, result.cause) for fault, result in runs)
    lines = [f"{fault.name}: {result.cause} {result.reason or ''} {result.error!r:.150}" for fault, result in runs]
    lines.append(f"| fault | {' | '.join(Cause)} |")
    groups = dict.fromkeys(fault.group for fault in FAULTS)
    lines += [f"| {group} | {' | '.join(str(matrix[group, cause]) for cause in Cause)} |" for group in groups]
    sys.stdout.write("\n".join(["", *lines, ""]))

    of_site = [(fault, result) for fault, result in runs if fault.group not in {*OF_THE_RUNNER, "script bug"}]
    assert [fault.name for fault, result in of_site if result.cause is not Cause.FAILED] == []
    of_runner = [result for fault, result in runs if fault.group in OF_THE_RUNNER]
    assert sum(result.cause is not Cause.FAILED for result in of_runner) >= 0.95 * len(of_runner)
    assert matrix["script bug", Cause.SCRIPT_ERROR] == 10
