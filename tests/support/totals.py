"""Counts tests over several runs of pytest.

As a plugin, it writes the outcomes of a run into the folder SIGHTLINE_TEST_RESULTS. As a program, it sums up a folder.
"""

import json
import os
import sys
import uuid
from collections import Counter
from pathlib import Path
from types import SimpleNamespace

import pytest

# Removed from the environment, so that a pytest which a test starts is not counted.
FOLDER = os.environ.pop("SIGHTLINE_TEST_RESULTS", "")
DESELECTED = set()


def pytest_deselected(items):
    DESELECTED.update(item.nodeid for item in items)


def pytest_sessionfinish(session):
    """Only the workers of xdist know what was deselected."""
    getattr(session.config, "workeroutput", {})["deselected"] = sorted(DESELECTED)


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node):
    DESELECTED.update(getattr(node, "workeroutput", {}).get("deselected", ()))


def pytest_terminal_summary(terminalreporter):
    stats = terminalreporter.stats
    if DESELECTED:
        stats.setdefault("deselected", [SimpleNamespace(nodeid=test) for test in DESELECTED])
    if FOLDER:
        run = {
            "passed": [report.nodeid for report in stats.get("passed", ())],
            "failed": [report.nodeid for name in ("failed", "error") for report in stats.get(name, ())],
            "skipped": {report.nodeid: report.longrepr[2] for report in stats.get("skipped", ())},
            "deselected": sorted(DESELECTED),
        }
        Path(FOLDER, f"{uuid.uuid4()}.json").write_text(json.dumps(run))


def summarize(folder):
    """Count each test once: as failed if it ever failed, and as skipped or deselected only if it never ran."""
    runs = [json.loads(path.read_text()) for path in folder.glob("*.json")]
    order = ("deselected", "skipped", "passed", "failed")
    outcomes = {test: outcome for outcome in order for run in runs for test in run[outcome]}
    skipped = {test: why for run in runs for test, why in run["skipped"].items() if outcomes[test] == "skipped"}
    counts = Counter(outcomes.values())
    return [
        *(f"{count} skipped: {why.removeprefix('Skipped: ')}" for why, count in Counter(skipped.values()).items()),
        f"{counts['deselected']} deselected",
        f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped",
    ]


if __name__ == "__main__":
    sys.stdout.write("\n".join(summarize(Path(sys.argv[1]))) + "\n")
