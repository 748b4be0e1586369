"""The process that holds a browser and runs journeys in it, one at a time: `python -m … SOCKET SCRATCH`.

Journeys run here and not in the runner, so that whatever they or the browser do can be killed.
"""

from __future__ import annotations

import gc
import os
import sys
import time
from multiprocessing.connection import Connection
from pathlib import Path

from playwright.sync_api import sync_playwright

from sightline_core.errors import SightlineError
from sightline_synthetics.journeys.attempt import Attempt
from sightline_synthetics.journeys.channel import Channel
from sightline_synthetics.journeys.messages import Done
from sightline_synthetics.journeys.session import Session
from sightline_synthetics.journeys.watchdog import Watchdog


class Worker:
    """Carries out the runner's orders until the runner kills it or is gone."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self._playwright = sync_playwright().start()
        self._watchdog = Watchdog()
        self._attempt: Attempt | None = None
        self._sleep = time.sleep
        time.sleep = self._sleep_in_browser  # type: ignore[assignment] # see there

    def serve(self) -> None:
        """Take orders."""
        gc.freeze()  # Playwright's modules need not be searched for garbage again and again
        gc.set_threshold(20_000)
        session = None
        while True:
            order = self._channel.receive()
            try:
                session = session or Session(self._playwright, self._channel)
            except SightlineError as error:
                self._channel.send(Done(error=error))
                continue
            self._attempt = Attempt(order, session, self._channel, self._watchdog)
            self._watchdog.on_tick, self._watchdog.on_stuck = self._attempt.tick, self._attempt.give_up
            with self._watchdog.watching():
                done = self._attempt.carry_out()
            self._delete_artifacts()
            self._channel.send(done)

    def _delete_artifacts(self) -> None:
        """Delete Playwright's raw traces, which have the secrets, and which it keeps until the browser closes."""
        for folder in self._channel.scratch.glob("playwright-artifacts-*"):
            for parent, _, names in os.walk(folder):
                for name in names:
                    Path(parent, name).unlink(missing_ok=True)

    def _sleep_in_browser(self, seconds: float) -> None:
        """Replace `time.sleep`, during which the page's requests would wait for their headers."""
        visit = self._attempt and self._attempt.visit
        if visit and visit.context.pages and self._watchdog.is_in_main():
            visit.context.pages[0].wait_for_timeout(seconds * 1000)
        else:
            self._sleep(seconds)


if __name__ == "__main__":
    Worker(Channel(Connection(int(sys.argv[1])), Path(sys.argv[2]))).serve()
