"""Passes runs and skipped slots on: to the operator, and to the outbox."""

import json
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.outputs import log
from sightline_synthetics.results import RunResult
from sightline_synthetics.run_metrics import label_run
from sightline_synthetics.schedule import output
from sightline_synthetics.schedule.slots import Slot
from sightline_telemetry.signals import JOURNEY_SKIPPED

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_synthetics.check_model import Check
    from sightline_synthetics.delivery import Outbox
    from sightline_synthetics.schedule.database import UnavailableError
    from sightline_synthetics.telemetry import Recorder

REPEAT_S = 60
"""A problem that lasts is printed this often."""


class Reporter:
    """The scheduler's `Observer`. Results go to stdout, and problems of the runner to stderr.

    Args:
        recorder: sends the metrics of runs, if the outbox does not.
    """

    def __init__(self, console: Console, outbox: Outbox, recorder: Recorder | None, *, as_json: bool) -> None:
        self._console, self._outbox, self._recorder, self._as_json = console, outbox, recorder, as_json
        self._lock = threading.Lock()
        self._warned: dict[str, float] = {}

    def report_run(self, check: Check, slot: Slot, result: RunResult) -> None:
        """Spool and print the result of a slot."""
        history = self._outbox.history
        self._outbox.add(check, result, earlier=history(check.name, slot.location) if history else None)
        if self._recorder is not None:
            self._recorder.record_run(result)
        self._print(_as_line(slot, result) if self._as_json else output.format_run(slot, result))

    def report_skipped(self, check: Check | None, slots: Sequence[Slot]) -> None:
        """Spool and print slots that did not run."""
        for slot in slots:
            count = len(slot.times)
            if check is not None:
                self._outbox.add_skipped(check, slot.location, slot.times[-1], slot.state.value, count)
            if self._recorder is not None:
                labels = label_run(slot.journey, slot.location, state=slot.state.value)
                self._recorder.telemetry.metrics.count(JOURNEY_SKIPPED.name, count, labels)
            self._print(_as_line(slot) if self._as_json else output.format_skipped(slot))

    def report_queued(self, check: Check, location: str) -> None:
        """Spool that a check waits for its turn, so that no monitor takes it for lost."""
        self._outbox.add_queued(check, location)

    def report_database(self, error: UnavailableError | None) -> None:
        """Print that the database is down, or back."""
        if error is None:
            self._console.note("the database is back")
        else:
            self._console.warn(f"{describe_error(error)}; trying again")

    def report_error(self, error: Exception) -> None:
        """Print an error that the runner outlasts."""
        if self._is_due(type(error).__name__):
            self._console.error(describe_error(error))

    def flush(self, *, final: bool = False) -> None:
        """Send what is due in the outbox, and print its problems."""
        report = self._outbox.flush(final=final)
        for line in report.describe():
            if final or line not in report.problems or self._is_due(line):
                self._console.warn(line)

    def _is_due(self, topic: str) -> bool:
        now = time.monotonic()
        if now < self._warned.get(topic, now):
            return False
        self._warned = {**{old: due for old, due in self._warned.items() if due > now}, topic: now + REPEAT_S}
        return True

    def _print(self, line: str) -> None:
        # A log on a full disk, or a reader that has left, must not end the monitoring.
        with self._lock, suppress(OSError):
            self._console.out(line)


def describe_error(error: Exception) -> str:
    """Return an error on one line."""
    if isinstance(error, SightlineError):
        return ": ".join(filter(None, (error.message, error.where, error.why)))
    return f"internal error, please report it: {type(error).__name__}: {error}"


def _as_line(slot: Slot, result: RunResult | None = None) -> str:
    return log.json_text(json.dumps(output.describe_slot(slot, result), ensure_ascii=False))
