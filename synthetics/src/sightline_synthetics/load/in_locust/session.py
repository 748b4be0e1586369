"""Connects the controller and the generator of this process to locust's events; importing it is all that is needed."""

import os
import sys
from collections.abc import Callable
from contextlib import nullcontext, suppress
from dataclasses import replace
from types import TracebackType
from typing import TYPE_CHECKING, Any, NoReturn
from urllib.parse import urljoin

import gevent  # type: ignore[import-untyped] # ships no types
from locust import TaskSet, clients, events
from locust.clients import HttpSession
from locust.contrib import fasthttp
from locust.contrib.fasthttp import LocustUserAgent
from locust.exception import CatchResponseError
from locust.runners import MasterRunner, WorkerRunner
from locust.user.task import DefaultTaskSet

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_synthetics.library_internals import UnsupportedVersionError, require_internals
from sightline_synthetics.load.in_locust import FINISH, REPORT, SHARE, START, scenarios
from sightline_synthetics.load.in_locust.controller import Controller, list_workers
from sightline_synthetics.load.in_locust.generator import WARM_UP_S, Generator
from sightline_synthetics.load.in_locust.shutdown import ProcessState, Shutdown
from sightline_synthetics.load.launcher import TRAFFIC_KEY, choose_traffic
from sightline_synthetics.load.locust_socket import Channel
from sightline_synthetics.load.pacer import LATE_S
from sightline_synthetics.load.report_files import remove_reports, require_folder
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.slos import Objectives, read_objectives
from sightline_synthetics.redirects import Redirect, find_redirect
from sightline_telemetry.secret_variables import read_secret

if TYPE_CHECKING:
    from locust.env import Environment
    from locust.rpc import Message


_EVENTS = (
    "init", "test_start", "spawning_complete", "worker_connect", "request", "user_error", "test_stopping", "test_stop",
)  # fmt: skip
_TICK_S = 0.05
_KEPT_HISTORY = 1000
_REDIRECT_STATUSES = frozenset({301, 302, 303, 307, 308})


class Session(ProcessState):
    """Listens to locust's events. `defaults` are the settings of the locustfile, which the environment overrides."""

    def __init__(self) -> None:
        super().__init__(Channel.take(os.environ))
        self.defaults = LoadSettings()
        self._shutdown = Shutdown(self)
        self._objectives = Objectives()
        self._stopping = False
        self._traffic_key = ""

    @property
    def settings(self) -> LoadSettings:
        """The settings of the locustfile and the environment; a worker uses the master's instead."""
        return LoadSettings.from_env(os.environ, self.defaults, from_options=self.channel.descriptor is not None)

    def listen(self) -> None:
        """Add the listeners; with a locust that lacks one of the names they need, end the process with an error."""
        try:
            require_internals("locust", LocustUserAgent, "_urlopen")
            require_internals("locust", events, "quitting._handlers")
        except UnsupportedVersionError as error:
            self.refuse(error)
        # Locust has no events for the start of a task and the sending of a request.
        for tasks in (TaskSet, DefaultTaskSet):
            tasks.execute_task = self._wrap_task(tasks.execute_task)
        # Both are also called for each redirect, which may lead to a third party.
        HttpSession.send = self._wrap_request(HttpSession.send)
        LocustUserAgent._urlopen = self._wrap_request(LocustUserAgent._urlopen)  # noqa: SLF001 - it has no public one
        for responses in (clients.ResponseContextManager, fasthttp.ResponseContextManager):
            responses.success = _wrap_success(responses.success)
        for name in _EVENTS:
            getattr(events, name).add_listener(getattr(self, f"_on_{name}"))
        # These listeners run in reverse order, and the verdict must come after those that set an exit code.
        events.quitting._handlers.insert(0, self._on_quitting)  # noqa: SLF001 - there is no public way

    def refuse(self, error: SightlineError) -> NoReturn:
        """End the process with an error."""
        if "--worker" not in sys.argv:
            with suppress(SightlineError):  # the settings themselves may be the error
                remove_reports(self.settings)
        self._shutdown.refuse(error)

    def _wrap_task(self, execute: Callable[..., None]) -> Callable[..., None]:
        def execute_task(task_set: Any, task: Any) -> None:
            # A nested task set runs until it is interrupted; its tasks are the visits.
            with self.generator.visit() if self.generator and not hasattr(task, "tasks") else nullcontext():
                execute(task_set, task)

        return execute_task

    def _wrap_request(self, send: Callable[..., Any]) -> Callable[..., Any]:
        def send_request(client: Any, request: Any, **options: Any) -> Any:
            with self.generator.request(str(request.url), request.headers) if self.generator else nullcontext():
                return send(client, request, **options)

        return send_request

    def _on_init(self, environment: Environment, **_: object) -> None:
        self.environment, runner = environment, environment.runner
        # The workers that a master forks leave the talking to it.
        self.channel.muted = isinstance(runner, WorkerRunner) and "--worker" not in sys.argv
        for kind in (START, SHARE, FINISH, REPORT):
            runner.register_message(kind, self._on_message)
        try:
            self._traffic_key = read_secret(os.environ, TRAFFIC_KEY)
            if not isinstance(runner, WorkerRunner):
                remove_reports(self.settings)
                scenarios.choose_users(environment, self.settings)
                choose_traffic(self.settings, os.environ)
                require_folder(self.settings)
                if self.settings.slos:
                    self._objectives = read_objectives(self.settings)
                if environment.parsed_options.headless:
                    scenarios.require_feasible(self._plan(), None, 1)
        except SightlineError as error:
            self.refuse(error)
        gevent.get_hub().loop.update_now()  # or locust's -t would count from before the files were read
        self._shutdown.start()
        gevent.spawn(self._watch)

    def _plan(self) -> LoadSettings:
        settings = replace(self.settings, traffic=choose_traffic(self.settings, os.environ))
        environment = self.environment
        if settings.duration or environment.shape_class is not None:
            return settings
        return replace(settings, duration=float(environment.parsed_options.run_time or 0))

    def _on_test_start(self, environment: Environment, **_: object) -> None:
        runner = environment.runner
        self._shutdown.catch_signals()
        if isinstance(runner, WorkerRunner):
            if self.generator is None:
                self.refuse(SightlineError("the master does not run Sightline", help="give it the same locustfile"))
            return
        users = None if environment.shape_class else runner.target_user_count
        try:
            scenarios.require_feasible(self._plan(), users, len(list_workers(runner)))
            self.controller = Controller(runner, self._plan(), users, self._objectives)
        except SightlineError as error:
            self.refuse(error)
        Console.detect().note(f"run {self.controller.settings.run_id} has started")
        self._expect_end(self.controller.settings)
        self.controller.start()

    def _on_message(self, msg: Message, **_: object) -> None:
        if msg.type == START:
            self.generator = Generator(self.environment.runner, msg.data, self._traffic_key)
            self._expect_end(self.generator.settings)
        elif msg.type == REPORT and self.controller is not None:
            self.controller.receive(msg.node_id, msg.data)
        elif msg.type == SHARE and self.generator is not None:
            self.generator.share(**msg.data)
        elif msg.type == FINISH and self.generator is not None:
            self.generator.close(**msg.data)

    def _expect_end(self, settings: LoadSettings) -> None:
        whole = WARM_UP_S + settings.duration + LATE_S + settings.stop_timeout
        self._shutdown.expect(whole if settings.duration else None)

    def _on_spawning_complete(self, **_: object) -> None:
        if self.generator is not None:
            self.generator.spawned = True

    def _on_worker_connect(self, client_id: str, **_: object) -> None:
        if self.controller is not None:
            self.controller.admit(client_id)

    def _on_request(
        self, request_type: object, name: object, response_time: float | None, exception: object = None, **more: Any
    ) -> None:
        if self.generator is not None:
            error = _describe(exception) if exception else ""
            method = str(request_type or "")
            redirect = _read_redirect(method, more.get("url"), more.get("response"))
            self.generator.add_request(method, str(name), response_time, error, redirect)

    def _on_user_error(self, exception: BaseException, tb: TracebackType | None, **_: object) -> None:
        if self.generator is not None:
            self.generator.tally.exceptions.add(scenarios.locate(tb), _describe(exception))

    def _on_test_stopping(self, environment: Environment, **_: object) -> None:
        """Finish the run before locust stops: it would kill visits, and wait only half a second for last reports."""
        self._stopping, runner = True, environment.runner
        leader = self.controller or self.generator
        if leader is None or self._has_ended():
            return
        if self.generator is not None:
            self.generator.release_caller()
        self.finish(leader.settings.stop_timeout, left="its locustfile stopped it, or it lost the master")
        self._shutdown.expect(leader.settings.stop_timeout)
        # A listener for messages that stops the run keeps the master from reading the reports.
        blocks_listener = (
            isinstance(runner, MasterRunner) and getattr(gevent.getcurrent(), "_run", None) == runner.client_listener
        )
        readers = [gevent.spawn(runner.client_listener)] if blocks_listener else []
        while not self._has_ended():
            gevent.sleep(_TICK_S)
        gevent.killall(readers)

    def _on_test_stop(self, **_: object) -> None:
        self._stopping = False

    def _on_quitting(self, environment: Environment, **_: object) -> None:
        self._on_test_stopping(environment)
        environment.process_exit_code = self._shutdown.conclude()

    def _has_ended(self) -> bool:
        if self.controller is not None:
            return self.controller.ended
        return self.generator is None or self.generator.ended.is_set()

    def _watch(self) -> None:
        """Act on signals and lost workers, and stop locust when the run has ended."""
        environment, runner = self.environment, self.environment.runner
        stopped = None
        while True:
            gevent.sleep(_TICK_S)
            self._shutdown.act_on_signals()
            if self.controller is not None:
                self.controller.check_workers()
                self.controller.abort_if_failed()
            if self.channel.descriptor is not None:
                del runner.stats.history[:-_KEPT_HISTORY]  # it grows with the time, for locust's own charts
            leader = self.controller or self.generator
            if not self._has_ended() or self._stopping:
                continue
            if self._shutdown.signalled or (self.controller is not None and environment.web_ui is None):
                self._shutdown.quit()
                return
            if leader is not stopped:
                # A worker waits for its master, and the web page for the next run.
                stopped = leader
                self._shutdown.expect(None)
                if self.controller is not None:
                    gevent.spawn(runner.stop)


def _wrap_success(success: Callable[[Any], None]) -> Callable[[Any], None]:
    """Mark the responses that a task accepts, since locust's event does not tell them from others."""

    def accept(response: Any) -> None:
        success(response)
        response.request_meta["response"].sightline_accepted = True

    return accept


def _read_redirect(method: str, url: object, response: Any) -> Redirect | None:
    """Return where a request of `HttpUser` or `FastHttpUser` ended, if that is another page."""
    if not url or not isinstance(response, clients.ResponseContextManager | fasthttp.FastResponse):
        return None
    # Not `response.url`, which `HttpUser` replaces by the endpoint's name.
    last_url = str(getattr(response.request, "url", url))
    location = response.status_code in _REDIRECT_STATUSES and response.headers.get("location")
    try:
        if not location:
            return find_redirect(method, str(url), last_url)
        redirect = find_redirect(method, str(url), urljoin(last_url, str(location)), followed=False)
    except ValueError:
        return Redirect("an invalid address", diverted=True)
    # Only here has the task seen the redirect. A check for status 200 would also accept a login page.
    if redirect and getattr(response, "sightline_accepted", False):
        return replace(redirect, diverted=False)
    return redirect


def _describe(error: object) -> str:
    if not isinstance(error, BaseException) or isinstance(error, CatchResponseError):
        return str(error) or "failed"
    # FastHttpUser has the URL in the text of an error, which would make each one distinct.
    if isinstance(status := getattr(error, "code", None), int) and hasattr(error, "url"):
        return f"status {status}"
    if status := getattr(getattr(error, "response", None), "status_code", None):
        return f"status {status}"
    return f"{type(error).__name__}: {error}".removesuffix(": ")


SESSION = Session()
SESSION.listen()
