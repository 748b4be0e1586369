"""A late sample is a stall only for the time in which the process did not compute."""

from types import SimpleNamespace

import pytest

from sightline_synthetics.journeys import watchdog


@pytest.mark.parametrize(("computed_s", "paused_s"), [(0.0, 3.0), (1.0, 2.0), (2.9, 0.0), (5.0, 0.0)])
def test_computing_is_not_a_pause(monkeypatch, computed_s, paused_s):
    clock = SimpleNamespace(monotonic=lambda: 100.0, process_time=lambda: 7.0)
    monkeypatch.setattr(watchdog, "time", clock)
    monkeypatch.setattr(watchdog.StallMeter, "_measure", lambda *_: 0.0)  # the other processes of the test run
    meter = watchdog.StallMeter()
    clock.monotonic, clock.process_time = lambda: 103.0, lambda: 7.0 + computed_s
    assert meter.sum_since(100.0) == pytest.approx(paused_s)
    assert meter.sum_since(102.5) == pytest.approx(min(paused_s, 0.5))
    meter.sample()
    assert meter.total_s == pytest.approx(max(paused_s - watchdog.TICK_S, 0.0))
