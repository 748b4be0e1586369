"""A plugin that records each test's outcome and time as soon as it ends, so that an interrupted run can go on.

Each run of pytest writes one file of JSON lines into the folder SIGHTLINE_TEST_RESULTS; `totals.py` sums them up.
With `--resume`, the tests that passed in that folder are not run again.
"""

import json
import os
import uuid
from dataclasses import dataclass, replace
from pathlib import Path
from types import SimpleNamespace

import pytest

# Removed from the environment, so that a pytest which a test starts is not counted.
FOLDER = os.environ.pop("SIGHTLINE_TEST_RESULTS", "")
OUTCOMES = ("deselected", "skipped", "passed", "not run", "failed")
"""If a test has several outcomes in different runs, the later one in this list counts."""


@dataclass(frozen=True)
class Result:
    test: str
    outcome: str = "not run"
    seconds: float = 0
    cpu_seconds: float = 0
    """Of pytest, and of the processes that ended during the test."""
    reason: str = ""
    """Why it was skipped, or the report of its failure, which pytest itself prints only at the end."""
    failed_before: bool = False


def read_results(folder):
    """Return the last result of each test in each run below a folder."""
    results = []
    for path in sorted(Path(folder).rglob("*.jsonl")):
        # What follows the last line break was cut off by a kill.
        rows = [Result(**json.loads(line)) for line in path.read_text().split("\n")[:-1]]
        results += {row.test: row for row in rows}.values()
    return results


def pytest_addoption(parser):
    parser.addoption("--resume", action="store_true", help="skip the tests that passed in SIGHTLINE_TEST_RESULTS")


def pytest_configure(config):
    config.pluginmanager.register(CpuClock())
    if hasattr(config, "workerinput"):
        config.pluginmanager.register(Selection(set(config.workerinput["passed"])))
        return
    earlier = read_results(FOLDER) if FOLDER and config.getoption("resume") else []
    selection = Selection({result.test for result in earlier if result.outcome == "passed"})
    config.pluginmanager.register(selection)
    if FOLDER:
        config.pluginmanager.register(Recorder(Path(FOLDER), selection, earlier))


class CpuClock:
    """Adds to each report the CPU time since the report before it."""

    def pytest_collection_finish(self):
        self.last = sum(os.times()[:4])

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self):
        report = yield
        now = sum(os.times()[:4])
        report.cpu_seconds = now - self.last
        self.last = now
        return report


class Selection:
    """Leaves out the tests that have passed, and learns from the workers of xdist which ones were deselected."""

    def __init__(self, passed):
        self.passed = passed
        self.deselected = set()

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items):
        items[:] = [item for item in items if item.nodeid not in self.passed]

    def pytest_deselected(self, items):
        self.deselected.update(item.nodeid for item in items)

    def pytest_sessionfinish(self, session):
        getattr(session.config, "workeroutput", {})["deselected"] = sorted(self.deselected)

    @pytest.hookimpl(optionalhook=True)
    def pytest_configure_node(self, node):
        node.workerinput["passed"] = sorted(self.passed)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node):
        self.deselected.update(getattr(node, "workeroutput", {}).get("deselected", ()))

    def pytest_terminal_summary(self, terminalreporter):
        if self.deselected:
            terminalreporter.stats.setdefault("deselected", [SimpleNamespace(nodeid=test) for test in self.deselected])


class Recorder:
    """Writes the results of one run. A resumed run takes over the file of the run before it."""

    def __init__(self, folder, selection, earlier):
        self.selection = selection
        self.failed_before = {result.test for result in earlier if result.outcome == "failed" or result.failed_before}
        self.results = {}
        replaced = list(folder.glob("*.jsonl")) if earlier else []
        self.file = (folder / f"{uuid.uuid4()}.jsonl").open("w")
        self.write(result for result in earlier if result.outcome == "passed")
        for path in replaced:
            path.unlink()

    def write(self, results):
        self.file.writelines(json.dumps(vars(result)) + "\n" for result in results)
        self.file.flush()

    def expect(self, tests):
        new = [Result(test, failed_before=test in self.failed_before) for test in tests if test not in self.results]
        self.results.update((result.test, result) for result in new)
        self.write(new)

    def pytest_collection_finish(self, session):
        self.expect(item.nodeid for item in session.items)

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, ids):
        self.expect(ids)

    def pytest_collectreport(self, report):
        if not report.passed:
            self.write([add_report(Result(report.nodeid), report)])

    def pytest_runtest_logreport(self, report):
        result = add_report(self.results.get(report.nodeid, Result(report.nodeid)), report)
        self.results[report.nodeid] = result
        # The last report is that of the teardown, or of a worker's crash.
        if report.when not in {"setup", "call"} or report.failed:
            self.write([result])

    def pytest_unconfigure(self):
        self.write(Result(test, "deselected") for test in sorted(self.selection.deselected))
        self.file.close()


def add_report(result, report):
    """Return a test's result after one more of its phases."""
    seconds = result.seconds + getattr(report, "duration", 0)
    cpu_seconds = result.cpu_seconds + getattr(report, "cpu_seconds", 0)
    result = replace(result, seconds=seconds, cpu_seconds=cpu_seconds)
    if result.outcome == "failed":
        return result
    if report.failed:
        return replace(result, outcome="failed", reason=report.longreprtext)
    if hasattr(report, "wasxfail"):
        return replace(result, outcome="skipped", reason=f"expected to fail: {report.wasxfail}")
    if report.skipped:
        return replace(result, outcome="skipped", reason=report.longrepr[2].removeprefix("Skipped: "))
    if report.when == "call":
        return replace(result, outcome="passed")
    return result
