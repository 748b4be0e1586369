"""Runs a function with `@journey`, in a warm browser and a fresh context."""

from __future__ import annotations

from contextlib import nullcontext
from typing import TYPE_CHECKING, Any

from playwright._impl import _assertions
from playwright.sync_api import sync_playwright

from sightline_core.errors import SightlineError
from sightline_synthetics.journeys import browser as browsers
from sightline_synthetics.journeys.attempt import FROZEN
from sightline_synthetics.journeys.discovery import IMPORT_TIMEOUT_S, JourneyFiles
from sightline_synthetics.journeys.failures import OverBudgetError
from sightline_synthetics.journeys.logins import KeptLogin
from sightline_synthetics.journeys.visit import SHORTEST_WAIT_S, WAIT_SHARE

if TYPE_CHECKING:
    from playwright.sync_api import Browser

    from sightline_synthetics.journeys.attempt import Attempt
    from sightline_synthetics.journeys.messages import Done, Order
    from sightline_synthetics.journeys.model import Journey
    from sightline_synthetics.journeys.session import Session
    from sightline_synthetics.journeys.watchdog import Watchdog

START_TIMEOUT_S = 30.0
# pytest-playwright gathers the errors of `expect.soft` in the same way; there is no public one.
_gather_soft_errors = getattr(_assertions, "_soft_scope", nullcontext)


class Functions:
    """Starts its browser for the first try, and again if a try needs other options."""

    _browser: Browser

    def __init__(self, session: Session, watchdog: Watchdog) -> None:
        self._session, self._watchdog = session, watchdog
        self._playwright = sync_playwright().start()
        self._arguments: list[str] = []

    def run(self, attempt: Attempt) -> Done:
        """Run a try to its end. Its file is read anew."""
        order, files = attempt.order, JourneyFiles(attempt.order.file.parent)
        with files.importing():
            try:
                journey = self._load(files, order)
                login = KeptLogin.of(journey, order)
                state = login.read() if journey.login and order.keep_login else None
                with self._watchdog.limit(START_TIMEOUT_S, FROZEN):
                    attempt.begin(journey, files, kept_login=state is not None)
                    self._open(attempt, {"storage_state": state} if state else {})
            except (Exception, OverBudgetError) as error:  # noqa: BLE001 - errors of the browser are part of the result
                return attempt.refuse(error)
            _call(attempt, login if state is None else None)
        attempt.conclude()
        if not attempt.passed:
            login.forget()
        return attempt.finish(list(self._session.contexts))

    def _load(self, files: JourneyFiles, order: Order) -> Journey:
        try:
            with self._watchdog.limit(IMPORT_TIMEOUT_S):
                journeys, findings = files.read_file(order.file)
        except OverBudgetError:
            raise SightlineError(f"the import of {order.file.name} does not end") from None
        for journey in journeys:
            if journey.name == order.name:
                return journey
        raise SightlineError(findings[0].message if findings else f"it is no longer in {order.file.name}")

    def _open(self, attempt: Attempt, state: dict[str, Any]) -> None:
        journey, device = attempt.journey, {}
        if journey.device:
            browsers.require_device(journey.device, self._playwright.devices)
            device = self._playwright.devices[journey.device]
        if self._arguments != self._session.arguments:
            if self._arguments:
                self._browser.close()
            self._browser, self._arguments = self._playwright.chromium.launch(), self._session.arguments
        attempt.visit.context = self._browser.new_context(**{**device, **journey.context, **state})
        attempt.visit.page = attempt.visit.context.new_page()


def _call(attempt: Attempt, login: KeptLogin | None) -> None:
    journey, visit = attempt.journey, attempt.visit
    attempt.start()
    try:
        with _gather_soft_errors() as errors, attempt.running(max(SHORTEST_WAIT_S, journey.budget_s * WAIT_SHARE)):
            if journey.login and login:
                with visit.step("log in"):
                    visit.call(journey.login)
                if not attempt.order.observer:
                    login.write(visit.context.storage_state())
            visit.call(journey.steps)
    except BaseException as error:  # noqa: BLE001 - the journey's code may raise anything
        errors = [*(errors or ()), error]
    if errors:
        attempt.fail(BaseExceptionGroup("failures", errors))
