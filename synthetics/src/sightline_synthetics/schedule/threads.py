"""The threads of a runner, from its start to its graceful stop."""

import threading
import time
import uuid
from http import HTTPStatus
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_synthetics.probes.model import HeartbeatProbe
from sightline_synthetics.results import Cause, RunResult
from sightline_synthetics.schedule.reporter import Reporter, describe_error
from sightline_synthetics.schedule.scheduler import Job, Lane, Scheduler
from sightline_synthetics.schedule.timer import Timer

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_synthetics.runner import Runner
    from sightline_synthetics.schedule.check_loader import Plan
    from sightline_synthetics.schedule.heartbeats import StoredHeartbeats

ROUND_S = 5
MAX_PROBE_THREADS = 128
AFTER_CLOSE_S = 3


class Service:
    """Runs the slots of a scheduler: as many journeys at once as there are browsers, and probes beside them."""

    def __init__(
        self, scheduler: Scheduler, runner: Runner, reporter: Reporter, heartbeats: StoredHeartbeats, console: Console
    ) -> None:
        self._scheduler, self._runner, self._reporter = scheduler, runner, reporter
        self._heartbeats, self._console = heartbeats, console
        self._probes: dict[str, HeartbeatProbe] = {}
        self._threads: dict[Lane, list[threading.Thread]] = {lane: [] for lane in Lane}
        self._closed = False
        self.timer = Timer(reporter.report_error)
        self.timer.add("tick", scheduler.tick, 1)
        self.timer.add("maintain", scheduler.maintain, ROUND_S)
        self.timer.add("flush", reporter.flush, ROUND_S)
        self.timer.add("prune", scheduler.prune, ROUND_S)

    def configure(self, plan: Plan) -> None:
        """Schedule the checks of a plan instead of the previous ones."""
        self._probes = {check.name: check for check in plan.checks if isinstance(check, HeartbeatProbe)}
        self._scheduler.configure(plan.checks, plan.windows)
        # A thread for each probe, so that none waits for those whose targets do not answer.
        probes = min(MAX_PROBE_THREADS, sum(check.kind != "journey" for check in plan.checks))
        for lane, count in ((Lane.BROWSER, self._runner.settings.browsers), (Lane.PROBE, probes)):
            while len(self._threads[lane]) < count:
                thread = threading.Thread(target=self._work, args=(lane,), name=lane.name.lower(), daemon=True)
                self._threads[lane].append(thread)
                thread.start()

    def start(self) -> None:
        """Run the slots that are due, and then each at its time."""
        self._scheduler.release("its runner was killed")
        self._scheduler.tick()
        self.timer.start()

    def stop(self, grace_s: float) -> None:
        """Start no more runs, give those in progress `grace_s` to finish, end the rest, and send the results."""
        self._scheduler.stop()
        if running := self._scheduler.active:
            wait = f"waiting up to {grace_s:g} s for {count_of(running, 'run')}"
            self._console.note(f"stopping: {wait}; a second signal ends at once")
        self._join(grace_s)
        self._closed = True
        self._runner.close()
        self._join(AFTER_CLOSE_S)
        self.timer.stop()
        self._scheduler.release("its runner was stopped")
        self._reporter.flush(final=True)

    def is_healthy(self) -> bool:
        """Whether the timer is running. A restart would not help against a database or an intake that is down."""
        return self.timer.is_alive("tick")

    def take_beat(self, name: str, token: str) -> HTTPStatus:
        """Record the beat of a heartbeat probe, and return the status of the answer."""
        probe = self._probes.get(name)
        if probe is None:
            return HTTPStatus.NOT_FOUND
        if not probe.accepts(token, self._runner.settings.environ):
            return HTTPStatus.UNAUTHORIZED
        try:
            self._heartbeats.record_beat(name)
        except SightlineError as error:
            self._reporter.report_error(error)
            return HTTPStatus.SERVICE_UNAVAILABLE
        return HTTPStatus.OK

    def _join(self, within_s: float) -> None:
        deadline = time.monotonic() + within_s
        for threads in self._threads.values():
            for thread in threads:
                thread.join(max(0.0, deadline - time.monotonic()))

    def _work(self, lane: Lane) -> None:
        while self._scheduler.wait(lane):
            try:
                if job := self._scheduler.take(lane):
                    self._run(job)
            except Exception as error:  # noqa: BLE001 - a thread that ended would leave its lane without a worker
                self._reporter.report_error(error)

    def _run(self, job: Job) -> None:
        started = time.time()
        try:
            result = self._runner.run(job.check)
        except Exception as error:  # noqa: BLE001 - the slot needs a state, whatever went wrong
            result = RunResult(
                journey=job.check.name,
                kind=job.check.kind,
                location=job.slot.location,
                target="",
                cause=Cause.RUNNER_FAULT,
                error=describe_error(error),
                duration_ms=0.0,
                run_id=uuid.uuid4().hex,
                started_at=started,
            )
        if self._closed and result.cause is Cause.RUNNER_FAULT:
            return  # we killed its browser; `stop` records the slot as interrupted
        ended = self._scheduler.conclude(job, result)
        try:
            # The spool first: a kill between the two loses no result.
            self._reporter.report_run(job.check, ended.slot, result)
        finally:
            self._scheduler.finish(ended)
