import json

import numpy as np
import pytest

from benchmarks.detector import baseline_comparison
from benchmarks.detector.baseline_comparison import compute_features, format_comparison
from benchmarks.detector.public_dataset import load, rename
from sightline_core.errors import SightlineError
from tests.secops.bench.kit import build_record, name_run, write_set


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return write_set(tmp_path_factory.mktemp("set"))


def test_labels(folder):
    """The corrected labels drop a lone login check and add S3's brackets; Terraform's preparation is in neither."""
    labels = load(folder, "whole").labels
    marked = {name: {number: run for number, run in enumerate(runs) if run} for name, runs in labels.items()}
    assert marked["given"] == {10: name_run(1), 20: name_run(2), 21: name_run(2), 90: name_run(3)}
    assert marked["corrected"] == {20: name_run(2), 21: name_run(2), 90: name_run(3), 91: name_run(3)}


def test_halves(folder):
    """The halves are in order of time. The first has nothing of the second, which has the first as its past."""
    first, second = load(folder, "first"), load(folder, "second")
    assert [event.id for event in first.events] == [f"event-{number}" for number in range(60)]
    assert [event.id for event in second.events] == [record["eventID"] for record in second.records]
    assert (first.start, second.start, len(second.events)) == (0, 60, 120)


def test_other_folder(tmp_path):
    """Logs without the attack tool are refused, with the place where the set is."""
    (tmp_path / "a.json").write_text(json.dumps({"Records": [build_record(1, "ListRoles")]}))
    with pytest.raises(SightlineError, match="not the labelled") as raised:
        load(tmp_path, "first")
    assert "invictus-ir/aws_dataset" in raised.value.help


def test_renaming(folder):
    """No name is left, and a name is replaced alike in parameters and ARNs."""
    records, count = rename(load(folder, "whole").records)
    text = json.dumps(records).lower()
    assert count == 4
    assert [word for word in ("stratus", "terraform", "lab-", "user-17") if word in text] == []
    assert records[31]["requestParameters"]["policyArn"].endswith("/" + records[30]["requestParameters"]["roleName"])


def test_features_come_from_the_past(folder):
    """Later events change no feature of the baselines, and neither does the user agent."""
    events = load(folder, "whole").events
    disguised = [event._replace(agent="") for event in events[:50]]
    assert np.array_equal(compute_features(events)[:50], compute_features(disguised))


@pytest.mark.slow
def test_table_without_the_other_detectors(folder, monkeypatch):
    """Only the chosen half is judged, and the rows of missing libraries say so."""
    monkeypatch.setattr(baseline_comparison, "find_spec", lambda _: None)
    comparison = baseline_comparison.compare(load(folder, "second"), seeds=2)
    assert (comparison.events, comparison.attacks, comparison.changed) == (60, {"given": 1, "corrected": 2}, 0)
    text = format_comparison(comparison)
    assert text.count("not installed") == 6
    assert "--group baselines" in text


def test_renaming_exposes_a_detector_that_reads_names(folder, monkeypatch):
    """A detector that reads the tool's name fails the renaming."""
    monkeypatch.setattr(baseline_comparison, "find_spec", lambda _: None)
    monkeypatch.setattr(baseline_comparison, "measure", lambda *_: None)
    monkeypatch.setattr(
        baseline_comparison, "_score", lambda events, _: np.array(["stratus" in event.target for event in events])
    )
    assert baseline_comparison.compare(load(folder, "first"), seeds=1).changed == 1
