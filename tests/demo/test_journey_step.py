"""The browser step says why it did not run."""

from pathlib import Path
from typing import Any

import pytest

from sightline_core.errors import SightlineError
from sightline_core.json_output import dumps, envelope
from sightline_demo import summary
from sightline_demo.steps import s4_journey
from sightline_demo.supervisor import Completed, Supervisor
from tests.demo.stage import Backend, Clock, stage


def test_a_journey_that_cannot_run_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the command returns no data, its message is the reason."""

    def run(*_arguments: Any, **_named: Any) -> Completed:
        return Completed(2, '{"version": 1, "data": null, "diagnostics": []}', "error: browser not found")

    monkeypatch.setattr(Supervisor, "run", run)
    with stage(Backend(Clock()), tmp_path) as (context, _):
        result = s4_journey.run(context)
    assert result.why_not == "the journey runs: error: browser not found"


@pytest.mark.parametrize("message", ["Chromium not found", "Chromium lacks system libraries"])
def test_without_a_browser_the_step_is_skipped(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, message: str) -> None:
    """The other steps run; the summary says what to install."""
    error = SightlineError(message, help="install Chromium")
    answer = dumps(envelope(None, [error.diagnostic()]))
    monkeypatch.setattr(Supervisor, "run", lambda *_arguments, **_named: Completed(2, answer, error.frame()))
    with stage(Backend(Clock()), tmp_path) as (context, _):
        result = s4_journey.run(context)
    assert result.held
    assert "install Chromium" in summary.as_text([result], {})
