"""Sums up the results that `results.py` has recorded. Usage: totals.py FOLDER [--by-file | --by-area AREA…]."""

import argparse
import sys
from collections import Counter
from pathlib import Path

from tests.support.results import OUTCOMES, read_results

MIN_LISTED_S = 3
COLUMNS = ("passed", "failed", "skipped", "not run")


def merge(results):
    """Keep one result of each test: failed if any run failed it, and skipped or deselected only if none ran it."""
    ordered = sorted(results, key=lambda result: OUTCOMES.index(result.outcome))
    return list({result.test: result for result in ordered}.values())


def summarize(folder):
    """Return the skips by reason, the failed tests, and the numbers of tests."""
    results = merge(read_results(folder))
    counts = Counter(result.outcome for result in results)
    reasons = Counter(result.reason for result in results if result.outcome == "skipped")
    repeated = [result.test for result in results if result.outcome == "passed" and result.failed_before]
    return [
        *(f"{count} skipped: {reason}" for reason, count in reasons.most_common()),
        *(f"failed: {result.test}" for result in results if result.outcome == "failed"),
        *(f"passed only when it was run again: {test}" for test in repeated),
        *(f"{counts[outcome]} {outcome}" for outcome in ("not run", "deselected") if counts[outcome]),
        f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped",
    ]


def list_durations(folder):
    """Return the seconds of each file, the slowest last. A shared fixture counts for the first file that uses it."""
    seconds = Counter()
    cpu_seconds = Counter()
    for result in read_results(folder):
        file = result.test.partition("::")[0]
        seconds[file] += result.seconds
        cpu_seconds[file] += result.cpu_seconds

    def format_row(title, files):
        return f"{sum(seconds[file] for file in files):7.0f} {sum(cpu_seconds[file] for file in files):5.0f}  {title}"

    quick = [file for file in seconds if seconds[file] < MIN_LISTED_S]
    return [
        "seconds   CPU  file",
        format_row(f"{len(quick)} of less than {MIN_LISTED_S} s", quick),
        *(format_row(file, [file]) for file in sorted(seconds, key=seconds.get) if file not in quick),
        format_row("all", seconds),
    ]


def describe_area(folder):
    """Return the cells of an area of `.make/test-all`, which writes its files `attempts` and `verdict`."""
    counts = Counter(result.outcome for result in merge(read_results(folder)))
    attempts = [line.split() for path in folder.glob("*/attempts") for line in path.read_text().splitlines()]
    verdict = "unfinished" if attempts or counts else "not run"
    if (folder / "verdict").exists():
        verdict = (folder / "verdict").read_text().strip()
    return [
        *(counts[column] for column in COLUMNS),
        sum(int(seconds) for _, seconds in attempts),
        " ".join(dict.fromkeys(commit for commit, _ in attempts)),
        verdict,
    ]


def list_areas(folder, areas):
    """Return a table with a row for each area, also for those that have not run."""
    rows = [[area, *describe_area(folder / area)] for area in areas]
    sums = [sum(row[index] for row in rows) for index in range(1, len(COLUMNS) + 2)]
    table = [["area", *COLUMNS, "seconds", "commits", "result"], *rows, ["all", *sums, "", ""]]
    width = max(len(row[-2]) for row in table)
    return [
        f"{area:14}{''.join(f'{number:>9}' for number in numbers)}  {commits:{width}}  {verdict}".rstrip()
        for area, *numbers, commits, verdict in table
    ]


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("folder", type=Path)
    parser.add_argument("--by-file", action="store_true")
    parser.add_argument("--by-area", nargs="+")
    options = parser.parse_args()
    lines = summarize(options.folder)
    if options.by_file:
        lines = [*list_durations(options.folder), "", *lines]
    if options.by_area:
        lines = [*lines, "", *list_areas(options.folder, options.by_area)]
    sys.stdout.write("\n".join(lines) + "\n")
