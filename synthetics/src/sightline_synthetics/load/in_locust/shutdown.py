"""Shuts a locust process down: signals, the deadline, the report and the exit code."""

import math
import os
import signal
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, NoReturn

import psutil
from gevent import monkey  # type: ignore[import-untyped] # ships no types
from locust import log
from locust.runners import MasterRunner, WorkerRunner

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_synthetics.load import report, report_files
from sightline_synthetics.load.in_locust.generator import ON_STOP_S, Generator
from sightline_synthetics.load.verdict import Run, evaluate

if TYPE_CHECKING:
    from locust.env import Environment

    from sightline_synthetics.load.in_locust.controller import Controller
    from sightline_synthetics.load.locust_socket import Channel
    from sightline_synthetics.load.visit_ledger import Ledger


CTRL_C_S = 10.0
"""The longest time that visits get to finish after Ctrl-C: somebody is waiting."""
_SLACK_S = ON_STOP_S + 6.0
_CLEAN_UP_S = 60.0
"""The time that the listeners of a locustfile get after the run, unless there is a signal."""
_SAME_SIGNAL_S = 0.5
"""`timeout` signals both its child and the group, which is not a second Ctrl-C."""


@dataclass
class ProcessState:
    """The parts of a run in this process. The shop's `ledger` is where the controller is."""

    channel: Channel
    environment: Environment = None
    controller: Controller | None = None
    generator: Generator | None = None
    ledger: Ledger | None = None

    def finish(self, patience_s: float, *, left: str) -> None:
        """Start to shut the run down; `left` is the reason that a worker sends to its master."""
        if self.controller is not None:
            self.controller.finish(patience_s)
        elif self.generator is not None:
            self.generator.close(patience_s, left=left)


def start_thread(function: Callable[[], None]) -> None:
    """Run a function in an OS thread, which runs even if a greenlet never yields, and does not delay the exit."""
    monkey.get_original("_thread", "start_new_thread")(function, ())


class _Watchdog:
    """Calls `expire` at a deadline. The command learns each deadline, in case even this thread cannot run."""

    def __init__(self, expire: Callable[[], None], channel: Channel) -> None:
        self._expire = expire
        self._channel = channel
        self._deadline = math.inf

    def start(self) -> None:
        """Start watching; threads do not survive the fork of a worker, so call it after that."""
        start_thread(self._watch)

    def allow(self, seconds: float | None) -> None:
        """Set the deadline; None removes it."""
        self._deadline = math.inf if seconds is None else time.monotonic() + seconds
        self._channel.send(within=seconds)

    def _watch(self) -> None:
        sleep = monkey.get_original("time", "sleep")
        while time.monotonic() < self._deadline:
            sleep(0.2)
        self._expire()


class Shutdown:
    """Ends the process, whatever its users do."""

    def __init__(self, state: ProcessState) -> None:
        self._state = state
        self._watchdog = _Watchdog(self._force, state.channel)
        self._signals: list[tuple[int, float]] = []
        self._acted = 0
        self._interrupted = False
        self._code: int | None = None

    @property
    def signalled(self) -> bool:
        """Whether a signal has been acted on."""
        return self._acted > 0

    def start(self) -> None:
        """Take over the signals, and start the watchdog."""
        self.catch_signals()
        self._watchdog.start()
        self._state.channel.send(ready=True)

    def catch_signals(self) -> None:
        """Take over the signals; locust sets its handler of SIGTERM just before a test starts.

        By default, Ctrl-C is an exception in whichever greenlet runs, and several of locust's own swallow it.
        """
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, self._note_signal)

    def expect(self, seconds: float | None) -> None:
        """Expect the run to have ended in so many seconds; None: it has no planned end."""
        if not self._signals:
            self._watchdog.allow(None if seconds is None else seconds + _SLACK_S)

    def act_on_signals(self) -> None:
        """Finish the run after a signal, and at once after a second one."""
        if len(self._signals) > self._acted:
            self._acted, timeout_s = len(self._signals), self._find_stop_timeout()
            self._state.finish(timeout_s, left="it got a signal")
            if timeout_s and self._state.controller is not None:
                Console.detect().note(f"stopping: visits get up to {timeout_s:g} s to finish; Ctrl-C ends them now")

    def quit(self) -> None:
        """Let locust run the listeners of the locustfile, and end."""
        environment = self._state.environment
        self.expect(_CLEAN_UP_S)
        environment.runner.quit()
        if environment.web_ui is not None:
            environment.web_ui.stop()
        elif isinstance(environment.runner, MasterRunner) and self._state.controller is None:
            self._exit(self.conclude())  # locust would go on waiting for workers

    def conclude(self, problem: str = "") -> int:
        """Report the run, once; return the exit code."""
        if self._code is None:
            self._code = ExitCode.ERROR
            self.expect(_CLEAN_UP_S)
            code, output = self._evaluate(problem)
            self._code = int(code)
            if not self._state.channel.send(code=self._code, output=output):
                Console.detect().out(output, end="")
        return self._code

    def refuse(self, error: SightlineError) -> NoReturn:
        """End with an error."""
        if not self._state.channel.send(error=vars(error)):
            Console.detect().notes(error.frame())
        self._exit(ExitCode.ERROR)

    def _note_signal(self, number: int, _frame: object) -> None:
        # Only this is certain to run if a task never yields, so it sets the deadline.
        if not self._signals:
            controller = self._state.controller
            self._interrupted = controller is None or (controller.has_planned_end and not controller.ended)
        if not self._signals or time.monotonic() > self._signals[-1][1] + _SAME_SIGNAL_S:
            self._signals.append((number, time.monotonic()))
        self._watchdog.allow(self._find_stop_timeout() + _SLACK_S)

    def _find_stop_timeout(self) -> float:
        leader = self._state.controller or self._state.generator
        if leader is None or len(self._signals) > 1:
            return 0.0
        timeout = leader.settings.stop_timeout
        return min(timeout, CTRL_C_S) if self._signals[0][0] == signal.SIGINT else timeout

    def _evaluate(self, problem: str) -> tuple[ExitCode, str]:
        state = self._state
        if state.controller is not None:
            run = self._complete(state.controller.sum_up(), problem)
            try:
                report_files.write_reports(run, evaluate(run))
            except SightlineError as error:
                run = replace(run, faults=(*run.faults, f"{error.message}: {error.why}"))
            verdict = evaluate(run)
            if any(worker.lost for worker in run.workers):
                self._kill_workers()
            return verdict.code, report.render(run, verdict)
        if self._signals:
            # The master that has forked a worker would log its 130 as an error.
            return (ExitCode.OK if state.channel.muted else ExitCode.INTERRUPTED), ""
        if not isinstance(state.environment.runner, WorkerRunner):
            Console.detect().error("no test was run")
            return ExitCode.ERROR, ""
        problem = problem or (state.generator.left if state.generator else "")
        if problem:
            Console.detect().error(f"this worker failed: {problem}")
        return (ExitCode.ERROR if problem else ExitCode.OK), ""

    def _complete(self, run: Run, problem: str) -> Run:
        ledger, own_code = self._state.ledger, self._state.environment.process_exit_code
        faults = [problem] if problem else []
        if ledger is not None and ledger.lost:
            faults.append(f"{ledger.lost} entries could not be written to the ledger: its totals are too low")
        if log.unhandled_greenlet_exception and not run.tally.exceptions.found:
            faults.append("a listener or a constructor in the locustfile raised an exception; see the log above")
        return replace(
            run,
            interrupted=self._interrupted,
            faults=tuple(faults),
            objections=(f"the locustfile set the exit code {own_code}",) if own_code else (),
            bought=None if ledger is None else ledger.totals,
        )

    def _force(self) -> None:
        code: int = ExitCode.ERROR
        try:
            code = self.conclude(
                "locust had to be ended by force: a task or listener blocks it; look for an endless loop"
            )
        finally:
            self._exit(code)

    def _exit(self, code: int) -> NoReturn:
        try:
            self._kill_workers()
            sys.stdout.flush()
        finally:
            os._exit(code)

    def _kill_workers(self) -> None:
        """Kill the workers that locust forked; under the command, it kills all that is left."""
        environment = self._state.environment
        if environment and environment.parsed_options.processes and self._state.channel.descriptor is None:
            for child in psutil.Process().children():
                with suppress(psutil.Error):
                    child.kill()
