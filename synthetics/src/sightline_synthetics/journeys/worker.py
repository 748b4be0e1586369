"""The process that holds a browser and runs journeys in it, one at a time: `python -m … SOCKET SCRATCH`.

Journeys run here and not in the runner, so that whatever they or the browser do can be killed.
"""

import gc
import http.client
import os
import socket
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

from sightline_synthetics.journeys.attempt import Attempt
from sightline_synthetics.journeys.browser_monitor import Session
from sightline_synthetics.journeys.function_runner import FunctionRunner
from sightline_synthetics.journeys.patches import wrap
from sightline_synthetics.journeys.watchdog import Watchdog
from sightline_synthetics.journeys.worker_messages import Channel, Done, TryRequest


class Worker:
    """Serves the runner's requests until the runner has no more, kills it or is gone."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self.watchdog = Watchdog()
        self.session = Session(channel, self.watchdog)
        self.attempt: Attempt | None = None
        wrap(time, "sleep", self._sleep_in_browser)
        wrap(socket, "getaddrinfo", self._resolve)
        wrap(http.client.HTTPConnection, "putrequest", self._request)
        wrap(http.client.HTTPConnection, "getresponse", self._receive)

    def serve(self, request: TryRequest | None, run: Callable[[Attempt], Done]) -> None:
        """Serve this request and the following ones."""
        gc.freeze()  # the modules need not be searched for garbage again and again
        gc.set_threshold(20_000)
        while request is not None:
            self.attempt = Attempt(request, self.session, self._channel, self.watchdog)
            self.watchdog.on_tick, self.watchdog.on_stuck = self.attempt.tick, self.attempt.give_up
            with self.watchdog.watching():
                done = run(self.attempt)
            if not self.session.recording:
                self._delete_traces()
            self._channel.send(done)
            request = self._channel.receive()

    def _delete_traces(self) -> None:
        """Delete Playwright's raw traces, which have the secrets, and which it keeps until the browser closes."""
        for folder in self._channel.scratch.glob("playwright-artifacts-*"):
            for parent, _, names in os.walk(folder):
                for name in names:
                    may_be_download = self.session.contexts and parent == str(folder) and "." not in name
                    if not may_be_download:
                        Path(parent, name).unlink(missing_ok=True)

    def _sleep_in_browser(self, sleep: Callable[[float], None], seconds: float) -> None:
        """Replace `time.sleep`, during which the page's requests would wait for their headers."""
        until = time.monotonic() + seconds
        if self.watchdog.is_in_main() and self.attempt and (page := self.session.find_page()):
            with suppress(Exception):  # the page may close meanwhile
                page.wait_for_timeout(seconds * 1000)
        sleep(max(until - time.monotonic(), 0))

    def _resolve(self, resolve: Callable[..., Any], host: Any, port: Any, *args: Any, **options: Any) -> Any:
        self._note_contact(host, port)
        return resolve(host, port, *args, **options)

    def _request(
        self, put: Callable[..., None], client: http.client.HTTPConnection, *args: Any, **options: Any
    ) -> None:
        self._note_contact(client.host, client.port)  # on a connection that may be open already
        put(client, *args, **options)

    def _receive(
        self, receive: Callable[..., http.client.HTTPResponse], client: http.client.HTTPConnection
    ) -> http.client.HTTPResponse:
        response = receive(client)
        if self.attempt and self.watchdog.is_in_main():
            self.attempt.network.note_client_status(
                response.status, own=_is_site(self.attempt, client.host, client.port)
            )
        return response

    def _note_contact(self, host: object, port: object) -> None:
        if self.attempt and self.watchdog.is_in_main():
            self.attempt.network.contacted |= _is_site(self.attempt, host, port)


def _is_site(attempt: Attempt, host: object, port: object) -> bool:
    return any(attempt.network.origins.contains(f"{scheme}://{host}:{port}") for scheme in ("http", "https"))


def connect() -> Channel:
    """Return the channel that the command line names."""
    return Channel(Connection(int(sys.argv[1])), Path(sys.argv[2]))


if __name__ == "__main__":
    runner = connect()
    worker = Worker(runner)
    worker.serve(runner.receive(), FunctionRunner(worker.session, worker.watchdog).run)
