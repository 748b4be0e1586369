"""The master's part of a run: it gives each worker its share, adds up their reports, and notices lost ones."""

import secrets
import time
from dataclasses import replace
from typing import Any

from locust.runners import STATE_MISSING, MasterRunner, Runner

from sightline_synthetics.load.baseline import read_baseline
from sightline_synthetics.load.in_locust import FINISH, SHARE, START
from sightline_synthetics.load.launcher import describe_target
from sightline_synthetics.load.measurements import SETUP, Tally
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.slos import Objectives
from sightline_synthetics.load.verdict import Run, Worker, find_clear_failure

_SILENT_S = 15.0
_LOCAL = "local"
"""The sender of the messages that a single process sends to itself."""


def list_workers(runner: Runner) -> list[str]:
    """Return the IDs of the processes that run users."""
    if not isinstance(runner, MasterRunner):
        return [_LOCAL]
    return sorted(client.id for client in runner.clients.all if client.state != STATE_MISSING)


class Controller:
    """Leads one run. It reads the baseline first, and raises a `SightlineError` if that is unusable.

    Attributes:
        settings: those of the run, with its ID.
        finishing: whether the workers were told to finish.
    """

    def __init__(self, runner: Runner, settings: LoadSettings, users: int | None, objectives: Objectives) -> None:
        self.settings = replace(settings, run_id=settings.run_id or secrets.token_hex(6))
        self.finishing = False
        self._runner = runner
        self._tally = Tally(frozenset(limit.endpoint for limit in settings.limits))
        self._workers: dict[str, Worker] = {}
        self._last_seen: dict[str, float] = {}
        """When each worker that is not done was last heard."""
        self._started_at, self._seconds, self._users = time.time(), 0.0, 0
        # An ID that is given twice, as by a repeated CI job, must not repeat the idempotency keys.
        self._nonce = secrets.token_hex(4)
        environment = runner.environment
        hosts = [environment.host] if environment.host else [user.host for user in environment.user_classes]
        self._targets = sorted({describe_target(str(host)) for host in hosts if host})
        self._objectives = objectives
        self._baseline = read_baseline(settings, users, ", ".join(self._targets)) if settings.baseline else None
        self._aborted, self._next_check = "", settings.abort_after

    @property
    def ended(self) -> bool:
        """Whether each worker has sent its last report or is lost."""
        return not self._last_seen

    @property
    def has_planned_end(self) -> bool:
        """Whether the run ends without a signal."""
        return bool(self.settings.duration or self.settings.visits or self._runner.environment.shape_class)

    def start(self) -> None:
        """Give each worker its share."""
        names = list_workers(self._runner)
        for name in names:
            self._order(name, len(names), late_s=None)

    def admit(self, name: str) -> None:
        """Give a share to a worker that connects during the run, to which locust will move users."""
        if name in self._workers or self.ended:
            return
        workers = len(self._workers) + 1
        if not self.settings.visits:
            self._send_all(SHARE, {"workers": workers})
        self._order(name, workers, late_s=self._seconds)
        # A number of visits has been shared out already.
        if self.finishing or self.settings.visits:
            self._runner.send_message(FINISH, {"patience_s": 0}, name)

    def receive(self, name: str, report: dict[str, Any]) -> None:
        """Add a worker's report."""
        if name not in self._last_seen:
            return
        before = self._tally.visits.started
        self._tally.merge_packed(report["tally"])
        visits = self._workers[name].visits + self._tally.visits.started - before
        self._workers[name] = Worker(name, visits, report["cpu"], report["deserted"])
        self._seconds = max(self._seconds, report["seconds"])
        self._users = max(self._users, self._runner.target_user_count)
        self._last_seen[name] = time.monotonic()
        if report["last"]:
            del self._last_seen[name]
            # Ctrl-C in a terminal reaches the master and its forked workers at once.
            if report["left"] and not self.finishing:
                self._lose(name, report["left"])

    def check_workers(self) -> None:
        """End the run if a worker is lost: its load and its measurements are missing."""
        if not isinstance(self._runner, MasterRunner):
            return
        connected = set(list_workers(self._runner))
        for name, heard in list(self._last_seen.items()):
            if name not in connected:
                self._lose(name, "it was killed, cut off or blocked; see its log, and run the test again")
            elif time.monotonic() > heard + _SILENT_S:
                self._lose(name, "it sends no measurements; start it with `sightline load worker`")

    def abort_if_failed(self) -> None:
        """End the run if the settings ask for that and a threshold is clearly exceeded."""
        over = self.finishing or self.ended or 0 < self.settings.duration <= self._seconds
        if over or not self.settings.abort_on_fail or self._seconds < self._next_check:
            return
        began = time.process_time()
        if reason := find_clear_failure(self.sum_up()):
            self._aborted = f"ended early, after {self._seconds:.1f} s: {reason}"
            self.finish(self.settings.stop_timeout)
        # Evaluating delays the visits of this process, so it gets at most a 500th of the time.
        self._next_check = self._seconds + max(1.0, 500 * (time.process_time() - began))

    def finish(self, patience_s: float) -> None:
        """Tell the workers to start no more visits, and how long to wait for the running ones."""
        self.finishing = True
        self._send_all(FINISH, {"patience_s": patience_s})

    def sum_up(self) -> Run:
        """Return what is known of the run."""
        workers, target = tuple(self._workers.values()), ", ".join(self._targets)
        tally = self._tally
        if self.ended and not tally.endpoints and tally.left_out.keys() == {SETUP}:
            # Its tasks send nothing, so the set-up is what it tests.
            tally = tally.judge_setup()
        run = Run(self.settings, tally, target, self._users, self._started_at, self._seconds, workers)
        return replace(run, aborted=self._aborted, objectives=self._objectives, baseline=self._baseline)

    def _order(self, name: str, workers: int, *, late_s: float | None) -> None:
        share = {"index": len(self._workers), "workers": workers, "late_s": late_s}
        self._workers[name], self._last_seen[name] = Worker(name), time.monotonic()
        run = {"settings": self.settings.as_env(), "nonce": self._nonce, "targets": self._targets}
        self._runner.send_message(START, {**run, **share}, name)

    def _send_all(self, kind: str, data: dict[str, Any]) -> None:
        for name in list(self._last_seen):
            self._runner.send_message(kind, data, name)

    def _lose(self, name: str, why: str) -> None:
        self._last_seen.pop(name, None)
        self._workers[name] = replace(self._workers[name], lost=why)
        self.finish(self.settings.stop_timeout)
