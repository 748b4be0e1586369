"""Replays a recorded night to the watcher on a simulated clock, and judges its messages. The folder is not changed."""

import argparse
import json
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any
from unittest import mock

from score import Sent, print_score

sys.path.insert(0, str(Path(__file__).parents[2]))
from sightline_datadog.transport_protocol import Answer, Transport
from sightline_investigation.watch import incidents
from sightline_investigation.watch.messages import describe_incident
from sightline_investigation.watch.model import Incident, Message
from sightline_investigation.watch.watcher import connect
from sightline_local.reads import investigation
from tests.local.kit import Clock, running

POLL_S = {"local": 5, "datadog": 30}
LAG_S = {"local": 0, "datadog": 60}
"""The newest data that a source leaves out. It can be asked for this long after the recording."""
EXPORT_S = 3
"""A span arrives this long after its end."""


class RecordedMonitors:
    """Lists the monitors as they were at the simulated time, and passes other requests on."""

    def __init__(self, backend: Transport, alerts: dict[str, Any], clock: Clock) -> None:
        self.backend = backend
        self.alerts = alerts
        self.clock = clock

    def request(self, method: str, path: str, **options: Any) -> Answer:
        """Answer a request."""
        if path != "/api/v1/monitor":
            return self.backend.request(method, path, **options)
        return Answer(200, [self._add_state(monitor) for monitor in self.alerts["monitors"]], {})

    def _add_state(self, monitor: dict[str, Any]) -> dict[str, Any]:
        group: dict[str, Any] = {"status": "OK"}
        for change in self.alerts["transitions"]:
            if change["monitor_id"] == monitor["id"] and change["at"] <= self.clock.now:
                group["status"] = {"ALERT": "Alert", "OK": "OK"}.get(change["to"].upper(), "No Data")
                if group["status"] != "No Data":
                    group["last_triggered_ts" if group["status"] == "Alert" else "last_resolved_ts"] = change["at"]
        return {**monitor, "overall_state": group["status"], "state": {"groups": {"*": group}}}


def hide_future(now: float) -> Any:
    """Let the analysis see only the spans that have arrived. Datadog's API is asked only about the past."""
    arrived = f"FROM spans WHERE start_ns + duration_ns < {int(now - EXPORT_S) * 10**9};"
    return mock.patch.object(investigation, "_VIEWS", investigation._VIEWS.replace("FROM spans;", arrived))  # noqa: SLF001


def replay(folder: Path, truth: dict[str, Any], source: str) -> list[Sent]:
    """Return the messages that open or change an incident."""
    sent = []

    def describe(incident: Incident, *arguments: Any) -> Message:
        sent.append(Sent(describe_incident(incident, *arguments), incident.report.window))
        return sent[-1].message

    clock = Clock(truth["start"])
    alerts = json.loads((folder / "alerts.json").read_text())
    with tempfile.TemporaryDirectory() as temporary:
        data = shutil.copytree(folder / "data", Path(temporary, "data"))
        with running(data, is_strict=True) as backend:
            object.__setattr__(backend.backend, "clock", clock)
            watcher = connect({"DD_HOST": backend.addresses["api"]}, source=source, warn=print)
            watcher.transport.transport = RecordedMonitors(watcher.transport.transport, alerts, clock)
            watcher.transport.clock = clock
            for now in range(int(truth["start"]), int(truth["end"]) + LAG_S[source], POLL_S[source]):
                clock.now = now
                with hide_future(now), mock.patch.object(incidents, "describe_incident", describe):
                    watcher.poll(now * 1000)
    return sent


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="written by record.py")
    parser.add_argument("--source", choices=list(POLL_S), help="default: both")
    parser.add_argument("--verbose", action="store_true", help="print each fault with its messages")
    options = parser.parse_args()
    truth = json.loads((options.folder / "truth.json").read_text())
    if truth["problems"]:
        parser.error("the recording has problems, so it does not count: see truth.json")
    for source in [options.source] if options.source else POLL_S:
        print(f"== {source}")
        print_score(truth, replay(options.folder, truth, source), verbose=options.verbose)


if __name__ == "__main__":
    main()
