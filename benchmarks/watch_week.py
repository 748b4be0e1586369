"""Measures the memory of `sightline investigate --watch` over a simulated week.

The watcher polls every 30 s. Every two hours, twenty new groups of a monitor alert for 20 minutes, and one group
alerts all week. A stand-in lists that monitor; all other requests go to a local backend, in which `bank` fails.
One receiver takes the messages, and one always fails.
"""

import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import psutil

sys.path.insert(0, str(Path(__file__).parents[1]))
from sightline_datadog.transport_protocol import Answer, Transport
from sightline_investigation.alert_groups import Alert, Group
from sightline_investigation.watch.command import Loop
from sightline_investigation.watch.outbox import Sender
from sightline_investigation.watch.receivers import open_url
from sightline_investigation.watch.sources import DatadogSource
from sightline_investigation.watch.state_folder import STATE, StateFolder
from sightline_investigation.watch.watcher import connect
from tests.investigation.watch.conftest import store_faults
from tests.local.kit import Clock, running

DAY_S, CYCLE_S, OUTAGE_S, POLL_S = 86_400, 7200, 1200, 30
QUERY = "sum(last_5m):sum:trace.flask.request.errors{service:web,env:prod} by {pod_name}.as_count() > 5"
START = int(time.time())


class Monitors:
    """Lists the monitor as it is at the simulated time, and passes other requests on."""

    def __init__(self, backend: Transport, clock: Clock) -> None:
        self.backend, self.clock = backend, clock

    def request(self, method: str, path: str, **options: Any) -> Answer:
        """Answer a request."""
        if path != "/api/v1/monitor":
            return self.backend.request(method, path, **options)
        cycle, age = divmod(int(self.clock.now) - START, CYCLE_S)
        group = {"status": "Alert" if age < OUTAGE_S else "OK", "last_triggered_ts": START + cycle * CYCLE_S}
        groups = {f"pod_name:web-{cycle}-{number}": group for number in range(20)}
        groups["pod_name:stuck"] = {"status": "Alert", "last_triggered_ts": START}
        monitor = {"id": 1, "name": "web", "type": "query alert", "query": QUERY, "priority": 1, "message": "@pager"}
        return Answer(200, [{**monitor, "state": {"groups": groups}}], {})


class SameOutage(DatadogSource):
    """Asks about the one outage that the backend has."""

    def explain(self, alerts: Sequence[Alert], env: str, _now: int) -> list[Group]:
        """Group the alerts."""
        return super().explain([replace(alert, since=START * 1000) for alert in alerts], env, (START + 120) * 1000)


def watch(host: str, folder: Path) -> None:
    """Print a row for each day."""
    clock, warnings = Clock(START), set()
    watcher = connect({"DD_HOST": host})
    watcher.transport.transport = Monitors(watcher.transport.transport, clock)
    watcher.transport.clock = clock
    watcher = replace(watcher, tracker=replace(watcher.tracker, source=SameOutage(watcher.transport, "")))
    state, files = watcher.tracker.state, StateFolder(folder, warnings.add)
    receivers = [open_url(f"{host}/api/v1/events", "working"), open_url(f"{host}/missing", "failing")]
    loop = Loop(watcher, Sender(receivers, partial(files.save, STATE, state), warnings.add), files, POLL_S, clock)
    print("| day | RSS | open incidents | undelivered messages | state file |\n|---|---|---|---|---|")
    for day in range(1, 8):
        while clock.now < START + day * DAY_S:
            loop.step(lambda: False)
            loop.sender.finish(state.outbox, clock.now, lambda: False)
            clock.now += POLL_S
        sizes = psutil.Process().memory_info().rss / 2**20, (folder / STATE).stat().st_size / 1024
        print(
            f"| {day} | {sizes[0]:.1f} MiB | {len(state.incidents)} | {len(state.outbox)} | {sizes[1]:.0f} KiB |",
            flush=True,
        )


def main() -> int | None:
    """Start the backend, and the watcher beside it."""
    if len(sys.argv) > 1:
        return watch(sys.argv[1], Path(sys.argv[2]))
    with tempfile.TemporaryDirectory() as folder, running(Path(folder, "data")) as backend:
        store_faults(backend.store, START // 30 * 30 - 180)
        # In a process of its own, so that the backend's memory does not count.
        return subprocess.call([sys.executable, __file__, backend.addresses["api"], folder])


if __name__ == "__main__":
    sys.exit(main())
