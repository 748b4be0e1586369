"""Runs the tests that the runner requests, one at a time and in any order, within one pytest session."""

import dis
import inspect
import signal
import sys
import time
from collections.abc import Callable, Generator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from playwright.sync_api import APIResponse, BrowserContext, Response, Route, expect

from sightline_core.errors import SightlineError
from sightline_synthetics.journeys.failures import OverBudgetError
from sightline_synthetics.journeys.model import Suite
from sightline_synthetics.journeys.observations import ErrorAnswer
from sightline_synthetics.journeys.patches import wrap
from sightline_synthetics.journeys.visit import MIN_WAIT_S
from sightline_synthetics.journeys.worker_messages import Done, TryRequest
from sightline_synthetics.pytest_plugin import VISIT
from sightline_synthetics.suites.collection import is_own_fixture
from sightline_synthetics.suites.session import SuiteSession

if TYPE_CHECKING:
    from sightline_synthetics.journeys.attempt import Attempt
    from sightline_synthetics.journeys.watchdog import Watchdog
    from sightline_synthetics.journeys.worker import Worker


SETUP_TIMEOUT_S = 120
TEARDOWN_TIMEOUT_S = 30
BUSY_AFTER = 5
IDLE_S = 1.0
"""Recording costs a quarter of the throughput. It pauses after `BUSY_AFTER` tests have passed without such a break."""
_GONE = "pytest no longer collects this test; if its parameters are random, give them fixed `ids`"


class _Expectations:
    """Infers the error answers that a test without `visit.allow_status` expects: those that it reads or mocks."""

    def __init__(self, watchdog: Watchdog, find_attempt: Callable[[], Attempt | None]) -> None:
        self._watchdog, self._find_attempt = watchdog, find_attempt
        self._statuses: set[int] = set()
        wrap(Route, "fulfill", self._fulfill)
        for kind in (Response, APIResponse):
            for name in ("status", "ok"):
                setattr(kind, name, self._watch(getattr(kind, name)))

    def clear(self) -> None:
        """Begin a test."""
        self._statuses.clear()

    def accept(self, function: Callable[..., object]) -> None:
        """After a test has passed, forget the answers that it knew of. A 5xx that it has not noticed stays."""
        asserts = any(code.opname == "RAISE_VARARGS" for code in dis.get_instructions(inspect.unwrap(function)))

        def is_expected(arrived: float, answer: ErrorAnswer) -> bool:
            checked = asserts or self._watchdog.last_call > arrived
            return answer.status in self._statuses or (checked and ((answer.status or 500) < 500 or not answer.own))

        if attempt := self._find_attempt():
            attempt.network.forget_errors(is_expected)

    def _watch(self, original: Any) -> property:
        def read(response: Response | APIResponse) -> Any:
            caller = sys._getframe(1).f_globals.get("__name__", "")  # noqa: SLF001 - documented
            # A listener that logs all responses checks nothing.
            if not caller.startswith("sightline_") and self._watchdog.is_in_main():
                self._statuses.add(response.status)
                if attempt := self._find_attempt():
                    attempt.visit.resume_waiting()
            return original.fget(response)

        return property(read)

    def _fulfill(self, fulfill: Callable[..., None], route: Route, **options: Any) -> None:
        if (attempt := self._find_attempt()) and not options.get("response"):
            attempt.network.mocked.add(route.request)
        fulfill(route, **options)


class Execution:
    """The plugin of a worker's session."""

    _attempt: Attempt

    def __init__(self, worker: Worker, suite: Suite, request: TryRequest, scratch: Path) -> None:
        self._worker, self._first = worker, request
        self._session = SuiteSession(suite.directory, scratch)
        self._expectations = _Expectations(worker.watchdog, lambda: worker.attempt)
        self._items: dict[str, pytest.Item] | None = None
        self._ran: set[pytest.Item] = set()
        self._has_state = False
        self._streak, self._ended = 0, 0.0
        self._shared: set[BrowserContext] = set()
        self._left_open: dict[pytest.Item, set[BrowserContext]] = {}

    def run(self) -> None:
        """Serve requests until the runner has no more, and then tear the fixtures down."""
        expect.set_options(timeout=MIN_WAIT_S * 1000)  # before `conftest.py`, which may set its own
        self._session.run(self, self._first.target)
        if self._items is None:
            self._worker.serve(self._first, self._run_test)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Replace pytest's loop."""
        self._items = {item.nodeid: item for item in session.items}
        signal.signal(signal.SIGUSR2, lambda *_: self._worker.attempt.cancel() if self._worker.attempt else None)
        self._worker.serve(self._first, self._run_test)
        _tear_down(session, None)
        return True

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item, nextitem: pytest.Item) -> bool:
        """Run a test once, and report it to no other plugin."""
        from _pytest.runner import runtestprotocol  # `SuiteSession` has checked it

        runtestprotocol(item, log=False, nextitem=nextitem)
        return True

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_setup(self) -> Generator[None, Any, Any]:
        """Limit the time of the fixtures."""
        with self._attempt.visit.budget("the setup", max(SETUP_TIMEOUT_S, self._attempt.journey.budget_s)):
            return (yield)

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(self, fixturedef: pytest.FixtureDef[Any]) -> Generator[None, Any, Any]:
        """Leave shared fixtures, such as the browser and a login, out of the duration."""
        value = yield
        if fixturedef.scope != "function":
            self._has_state |= is_own_fixture(fixturedef)
            self._shared = set(self._worker.session.contexts)
            self._attempt.visit.started = time.monotonic()
        return value

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_call(self, item: pytest.Function) -> Generator[None, Any, Any]:
        """Run the test within its budget."""
        with self._attempt.running():
            result = yield
        self._expectations.accept(item.function)
        return result

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_teardown(self) -> Generator[None, Any, Any]:
        """Save the evidence while the pages are open."""
        self._attempt.conclude()
        with self._worker.watchdog.limit(TEARDOWN_TIMEOUT_S, "the teardown does not end"):
            return (yield)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, call: pytest.CallInfo[Any]) -> Generator[None, Any, Any]:
        """Classify a failure before the suite's hooks use the page; then take what they have made of it."""
        if call.excinfo:
            self._attempt.fail(call.excinfo.value)
        with self._worker.watchdog.limit(TEARDOWN_TIMEOUT_S):
            report = yield
        if report.skipped:
            self._attempt.skip(str(call.excinfo.value) if call.excinfo else "")
        elif report.failed:
            self._attempt.fail(call.excinfo.value if call.excinfo else AssertionError(report.longreprtext))
        return report

    def _run_test(self, attempt: Attempt) -> Done:
        self._attempt, journey = attempt, attempt.request.collected
        item = (self._items or {}).get(journey.test.node_id) if journey and journey.test else None
        if journey is None or item is None:
            return attempt.refuse(SightlineError("; ".join(error.message for error in self._session.errors) or _GONE))
        self._streak = self._streak + 1 if time.monotonic() - self._ended < IDLE_S else 0
        # A test with `retry=False` is always recorded, because it may not be repeated to get the evidence.
        may_pause = journey.retry and not (self._session.wants_traces or attempt.request.observer)
        self._worker.session.paused = may_pause and self._streak >= BUSY_AFTER
        try:
            with self._worker.watchdog.limit(TEARDOWN_TIMEOUT_S, "the teardown of the test before does not end"):
                self._prepare(item)
                self._expectations.clear()
                attempt.begin(journey, self._session.files, kept_login=self._has_state)
        except (Exception, OverBudgetError) as error:  # noqa: BLE001 - errors of the browser are part of the result
            return attempt.refuse(error)
        item.config.stash[VISIT] = attempt.visit
        self._shared = set(self._worker.session.contexts)
        attempt.start()
        try:
            # The next test is not known yet, so the fixtures of this one's class and file stay.
            item.ihook.pytest_runtest_protocol(item=item, nextitem=item.parent)
        except BaseException as error:  # noqa: BLE001 - the suite's hooks may raise anything
            attempt.fail(error)
            attempt.conclude()
        self._ended = time.monotonic()
        return attempt.finish(self._find_leaks(item))

    def _find_leaks(self, item: pytest.Item) -> set[BrowserContext]:
        """Return the contexts that a test leaves open again and again. After one run, they may be a cache."""
        opened = set(self._worker.session.contexts) - self._shared
        first = self._left_open.setdefault(item, opened) if opened else opened
        return set() if first is opened else opened

    def _prepare(self, item: pytest.Item) -> None:
        """Let a test that runs again find new fixtures of its class and file, and a new instance of its class."""
        again = item in self._ran
        _tear_down(item.session, item.session if again else item)
        self._ran = {item, *(() if again else self._ran)}
        if vars(item).pop("_instance", None):
            vars(item)["_obj"] = None


def _tear_down(session: pytest.Session, keep: Any) -> None:
    """Tear down the fixtures that the node `keep` does not share. Their errors belong to no run."""
    try:
        session._setupstate.teardown_exact(keep)  # noqa: SLF001 - pytest has no public way without the next test
    except (Exception, BaseExceptionGroup, pytest.fail.Exception) as error:  # noqa: BLE001 - the suite's code
        sys.stderr.write(f"warning: the teardown of a shared fixture raised {type(error).__name__}\n")
