import json
from functools import partial

import pytest
from click.testing import CliRunner

from benchmarks.detector.__main__ import main
from sightline_core.errors import SightlineError
from sightline_secops.commands.bench import command
from tests.secops.bench.kit import write_set


def run(*words, command=command):
    return CliRunner().invoke(command, list(map(str, words)), catch_exceptions=False).stdout


run_benchmark = partial(run, command=main)


@pytest.mark.costly
@pytest.mark.slow
def test_generated_logs_are_scored(tmp_path):
    """`logs` reads what `generate` writes, and finds what `company` finds with the same seed."""
    written = json.loads(run("generate", tmp_path, "--events", 20_000, "--json"))["data"]
    read = json.loads(run("logs", tmp_path, "--json"))["data"]
    direct = json.loads(run_benchmark("company", "--events", 20_000, "--seeds", 1, "--scenario", "normal", "--json"))[
        "data"
    ]
    assert read["events"] == written["events"] == direct["scenarios"]["normal"]["events"]
    assert read["total"]["found"] == direct["scenarios"]["normal"]["total"]["found"] > 0


@pytest.mark.costly
@pytest.mark.slow
def test_scenarios():
    """Several runs, in processes of their own, give a column for each scenario."""
    scenarios = ("--scenario", "threefold", "--scenario", "changes")
    table = run_benchmark("company", "--events", 20_000, "--seeds", 1, "--budget", 2, *scenarios)
    rows = {
        cells[1].strip(): [each.strip() for each in cells[2:-1]]
        for line in table.splitlines()
        if (cells := line.split("|"))[1:]
    }
    assert rows[""] == ["threefold", "changes"]
    assert rows["most on one day"] == ["3 of 2", "2 of 2"]  # grave actions notify beyond the budget
    assert [" of 1" in cell for cell in rows["slow poisoning found"]] == [False, True]


@pytest.mark.costly
@pytest.mark.slow
def test_all_detectors(tmp_path):
    """The table has seven detectors with both labels, and by default judges the first half."""
    for module in ("pyod", "river", "sklearn"):
        pytest.importorskip(module, reason="optional: the dependency group `baselines` is not installed")
    data = json.loads(run_benchmark("cloudtrail", write_set(tmp_path), "--seeds", 2, "--json"))["data"]
    assert (data["half"], data["events"]) == ("first", 60)
    assert [row["seeds"] for row in data["rows"]] == [2, 1, 2, 1, 1, 1, 1]
    assert all(row["quality"].keys() == {"given", "corrected"} for row in data["rows"])


def test_nothing_is_overwritten(tmp_path):
    """`generate` refuses a folder with files."""
    (tmp_path / "truth.json").write_text("mine")
    with pytest.raises(SightlineError, match="not empty"):
        run("generate", tmp_path, "--events", 20_000)
    assert (tmp_path / "truth.json").read_text() == "mine"
