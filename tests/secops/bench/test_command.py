import json

import pytest
from click.testing import CliRunner

from sightline_core.errors import SightlineError
from sightline_secops.commands.bench import command
from tests.secops.bench.kit import write_set


def run(*words):
    return CliRunner().invoke(command, list(map(str, words)), catch_exceptions=False).stdout


@pytest.mark.costly
@pytest.mark.slow
def test_generated_logs_are_scored(tmp_path):
    """`logs` reads what `generate` writes, and finds what `company` finds with the same seed."""
    written = json.loads(run("generate", tmp_path, "--events", 20_000, "--json"))["data"]
    read = json.loads(run("logs", tmp_path, "--json"))["data"]
    direct = json.loads(run("company", "--events", 20_000, "--seeds", 1, "--scenario", "normal", "--json"))["data"]
    assert read["events"] == written["events"] == direct["scenarios"]["normal"]["events"]
    assert read["total"]["found"] == direct["scenarios"]["normal"]["total"]["found"] > 0


@pytest.mark.costly
@pytest.mark.slow
def test_scenarios():
    """Several runs, in processes of their own, give a column for each scenario."""
    scenarios = ("--scenario", "threefold", "--scenario", "changes")
    table = run("company", "--events", 20_000, "--seeds", 1, "--budget", 2, *scenarios)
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
        pytest.importorskip(module, reason="the extra `baselines` is not installed")
    data = json.loads(run("cloudtrail", write_set(tmp_path), "--seeds", 2, "--json"))["data"]
    assert (data["half"], data["events"]) == ("first", 60)
    assert [row["seeds"] for row in data["rows"]] == [2, 1, 2, 1, 1, 1, 1]
    assert all(row["quality"].keys() == {"given", "corrected"} for row in data["rows"])


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("former", "name"), [("unseen", "development-2"), ("held-out", "development-3")])
def test_a_former_name_of_a_set_writes_the_same_attacks(tmp_path, former, name):
    """The help has only today's name."""
    for each in (former, name):
        run("generate", tmp_path / each, "--events", 20_000, "--episodes", each)
    assert (tmp_path / former / "truth.json").read_text() == (tmp_path / name / "truth.json").read_text()
    usage = run("generate", "--help")
    assert (name in usage, former in usage) == (True, False)


@pytest.mark.costly
@pytest.mark.slow
def test_the_json_repeats_a_former_name_of_a_set():
    """Scripts that read it find the name that they gave."""
    output = run("company", "--events", 20_000, "--seeds", 1, "--scenario", "normal", "--episodes", "unseen", "--json")
    assert json.loads(output)["data"]["episodes"] == "unseen"


def test_nothing_is_overwritten(tmp_path):
    """`generate` refuses a folder with files."""
    (tmp_path / "truth.json").write_text("mine")
    with pytest.raises(SightlineError, match="not empty"):
        run("generate", tmp_path, "--events", 20_000)
    assert (tmp_path / "truth.json").read_text() == "mine"
