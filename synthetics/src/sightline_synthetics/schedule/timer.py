"""APScheduler as a timer: no jitter, which adds up to hours a day, and no job store, which hosts cannot share."""

import datetime as dt
import logging
import time
from collections.abc import Callable

from apscheduler.executors.pool import ThreadPoolExecutor  # type: ignore[import-untyped,unused-ignore]  # no types
from apscheduler.schedulers.background import BackgroundScheduler  # type: ignore[import-untyped,unused-ignore]  # same
from apscheduler.triggers.base import BaseTrigger  # type: ignore[import-untyped,unused-ignore]  # same

SILENT_S = 120
"""A job that has not returned for this long is stuck."""


class _Every(BaseTrigger):  # type: ignore[misc]  # its base has no types
    """Fires at the next multiple of an interval. `IntervalTrigger` would list each time that a clock jumped over."""

    def __init__(self, seconds: int) -> None:
        self.seconds = seconds

    def get_next_fire_time(self, _previous: dt.datetime | None, now: dt.datetime) -> dt.datetime:
        return dt.datetime.fromtimestamp((now.timestamp() // self.seconds + 1) * self.seconds, dt.UTC)


class Timer:
    """Calls functions at intervals, each in its own thread and never twice at once.

    Args:
        on_error: takes what a function raises; it is called again at its next time.
    """

    def __init__(self, on_error: Callable[[Exception], None]) -> None:
        self._on_error = on_error
        self._returned: dict[str, float] = {}
        # It would warn of each call that it leaves out while the previous one is busy.
        quiet = logging.getLogger(__name__)
        quiet.setLevel(logging.ERROR)
        self._scheduler = BackgroundScheduler(
            timezone=dt.UTC,
            logger=quiet,
            executors={"default": ThreadPoolExecutor(8)},
            job_defaults={"coalesce": True, "max_instances": 1, "misfire_grace_time": None},
        )

    def add(self, name: str, function: Callable[[], object], every_s: int) -> None:
        """Call a function at each multiple of `every_s`, from `start` on."""

        def call() -> None:
            try:
                function()
            except Exception as error:  # noqa: BLE001 - one failure must not end the schedule
                self._on_error(error)
            else:
                self._returned[name] = time.monotonic()

        self._returned[name] = time.monotonic()
        self._scheduler.add_job(call, _Every(every_s), id=name)

    def start(self) -> None:
        """Start the thread of the timer."""
        self._scheduler.start()

    def stop(self) -> None:
        """Call nothing more, and wait for the calls in progress."""
        if self._scheduler.running:
            self._scheduler.shutdown()

    def is_alive(self, name: str) -> bool:
        """Whether a function has returned lately."""
        return time.monotonic() - self._returned[name] < SILENT_S

    def recover(self) -> None:
        """Bring the next calls forward if the clock went back: APScheduler would wait until it has caught up."""
        now = dt.datetime.now(dt.UTC)
        for job in self._scheduler.get_jobs():
            if (job.next_run_time - now).total_seconds() > job.trigger.seconds + 1:
                job.modify(next_run_time=now)
