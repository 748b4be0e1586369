"""`sightline journeys spool`."""

import json
import time
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.cli import run
from sightline_synthetics.results import Cause
from tests.synthetics.delivery.kit import BUY, HOUR, Clock, Intake, make_result

if TYPE_CHECKING:
    import pytest


def test_it_names_what_waits_and_what_stays_local(
    intake: Intake, path: Path, clock: Clock, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """After two hours the log is still accepted, and the metrics are not."""
    command = ["journeys", "spool", "--state", str(path.parent)]
    monkeypatch.setenv("DD_HOST", intake.url)
    clock.now = time.time()
    result = make_result(Cause.PASSED, clock.now - 2 * HOUR)
    with intake.open(path) as outbox:
        assert run(command) == 0
        outbox.add(BUY, result)
    assert run(command) == 1
    assert "waiting for the intake\n  buy: 1 count, 1 log, 1 duration, from " in capsys.readouterr().out
    assert run([*command, "--flush", "--json", "--limit=1"]) == 1
    data = json.loads(capsys.readouterr().out)["data"]
    assert [(each["state"], each["kind"]) for each in data["totals"]] == [("expired", "count"), ("expired", "duration")]
    assert ([item["run_ids"] for item in data["items"]], data["more_items"]) == ([[result.run_id]], True)
    assert (len(intake.logs), intake.points) == (1, {})
    assert run(command) == 1
    assert f"count of buy at local, run {result.run_id}: older than 1 h" in capsys.readouterr().out


def test_a_missing_or_damaged_spool_is_an_error(path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    command = ["journeys", "spool", "--state", str(path.parent)]
    assert (run(command), path.exists()) == (2, False)
    path.write_text("no database\n" * 100)
    assert run(command) == 2
    assert "cannot read the send queue" in capsys.readouterr().err
