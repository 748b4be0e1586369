"""The timer, and the files that are watched."""

import datetime as dt
from pathlib import Path

import pytest

from sightline_synthetics.journey_files import Watcher
from sightline_synthetics.schedule.timer import Timer
from tests.support.waiting import wait_until


@pytest.mark.slow
@pytest.mark.parametrize("days", [1, -10_000])
def test_the_timer_outlasts_a_jump_of_the_clock_and_an_error(days: int) -> None:
    """White-box: after a jump, the time that APScheduler waits for is that far ahead or behind."""
    errors: list[Exception] = []
    timer = Timer(errors.append)
    timer.add("tick", lambda: 1 / 0, 1)
    timer._scheduler.modify_job("tick", next_run_time=dt.datetime.now(dt.UTC) + dt.timedelta(days=days))
    timer.start()
    try:
        timer.recover()
        wait_until(lambda: len(errors) >= 2)
    finally:
        timer.stop()


def test_an_edit_is_noticed_once_when_it_has_settled(tmp_path: Path) -> None:
    (tmp_path / "pages").mkdir()
    watcher = Watcher(tmp_path)
    (tmp_path / "schedule.db").write_text("state")
    assert [watcher.has_changed() for _ in range(2)] == [False, False]
    (tmp_path / "pages/cart.py").write_text("X = 1")
    assert [watcher.has_changed() for _ in range(3)] == [False, True, False]
