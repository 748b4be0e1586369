"""Histories with rows of more than a minute, and with blank lines."""

import json

import numpy as np
import pytest

from sightline_core.cli import run
from sightline_slo.backtest import incidents
from sightline_slo.backtest.resolution import spread_rows
from sightline_slo.backtest.sources import open_source
from sightline_slo.evaluate.history import from_columns
from tests.slo.native.texts import compiled, slo

START = 1_800_000_000


@pytest.mark.parametrize("interval", [60, 90, 120, 300, 900, 3600])
def test_one_outage_is_one_page(tmp_path, capsys, interval):
    """On both backends, with a warning unless the rows are minutes."""
    rows = [f"{START + at},1000,{500 * (7200 <= at < 18_000)}" for at in range(0, 36_000, interval)]
    (tmp_path / "h.csv").write_text("\n".join(["time,total,bad", "   ", *rows, " ,\t, "]))
    (tmp_path / "a.yaml").write_text(slo())
    assert run(["slo", "backtest", str(tmp_path / "a.yaml"), "--history", str(tmp_path / "h.csv"), "--json"]) == 0
    out, err = capsys.readouterr()
    assert [replay["pages"] for replay in json.loads(out)["data"]["slos"]] == [1, 1]
    assert ("spread evenly" in err, "too coarse" in err) == (interval > 60, interval > 300)


@pytest.mark.parametrize("seed", range(10))
def test_spreading_keeps_every_event(seed):
    """With jitter, a missing row, and finer rows at the end."""
    random = np.random.default_rng(seed)
    interval = 60 * int(random.integers(4, 60))
    coarse = np.delete(np.arange(40) * interval + random.integers(-3, 4, 40), 30)
    seconds = START + np.append(coarse, 40 * interval + np.arange(100) * 60.0)
    total = random.integers(1, 1000, len(seconds)).astype(float)
    history = spread_rows(from_columns(seconds, total // 7, total), seconds)
    assert (history.resolution_s, history.total.sum(), history.bad.sum()) == (interval, total.sum(), (total // 7).sum())
    assert abs((history.total == 0).sum() - interval // 60) <= 1


@pytest.mark.parametrize("share", [0.02, 0.3, 0.9])
def test_minutes_without_events_stay_empty(share):
    """Exports of a quiet service leave them out."""
    seconds = START + 60.0 * np.flatnonzero(np.random.default_rng(1).random(5000) < share)
    history = from_columns(seconds, np.zeros(len(seconds)), np.ones(len(seconds)))
    assert spread_rows(history, seconds) is history


def test_a_value_of_query_range_covers_the_step_before_it(tmp_path):
    """Unlike a row of a table."""
    series = {"metric": {"count": "total"}, "values": [[START + at, "8"] for at in (240, 480, 720)]}
    (tmp_path / "h.json").write_text(json.dumps({"data": {"result": [series]}}))
    history = open_source(str(tmp_path / "h.json"), 0, 0).history(compiled(slo()).slos[0])
    assert (history.start, history.total.tolist()) == (START, [2] * 12)


def test_blank_lines_between_incidents_are_skipped(tmp_path):
    """As in histories."""
    (tmp_path / "i.csv").write_text("start,end\n \t\n1767268800,1767268860\n")
    assert incidents.read(tmp_path / "i.csv") == [incidents.Incident(1767268800, 1767268860)]
