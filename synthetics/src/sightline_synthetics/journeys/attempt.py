"""One try of a journey, in the worker: prepares a context, runs the code, and reports what it sees."""

from __future__ import annotations

import os
import pkgutil
import time
from contextlib import nullcontext, suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import without_credentials
from sightline_synthetics.journeys import diagnosis, failures
from sightline_synthetics.journeys.api_requests import ApiRequests
from sightline_synthetics.journeys.capture import capture_evidence
from sightline_synthetics.journeys.certificates import pin_keys
from sightline_synthetics.journeys.discovery import IMPORT_TIMEOUT_S, JourneyFiles
from sightline_synthetics.journeys.failures import OverBudgetError
from sightline_synthetics.journeys.logins import KeptLogin
from sightline_synthetics.journeys.messages import Done
from sightline_synthetics.journeys.network import Network
from sightline_synthetics.journeys.observations import ErrorAnswer, Failure, Kind, Observation, Role
from sightline_synthetics.journeys.session import strip_login
from sightline_synthetics.journeys.tracing import Origins
from sightline_synthetics.journeys.verdicts import judge_try
from sightline_synthetics.journeys.visit import BrowserVisit
from sightline_synthetics.results import Cause
from sightline_synthetics.secret_values import Redactor, guess_secrets

if TYPE_CHECKING:
    from sightline_synthetics.journeys.channel import Channel
    from sightline_synthetics.journeys.messages import Order
    from sightline_synthetics.journeys.model import Journey
    from sightline_synthetics.journeys.session import Session
    from sightline_synthetics.journeys.watchdog import Limit, Watchdog

REPORT_EVERY_S = 1.0
START_TIMEOUT_S = 30.0
PING_TIMEOUT_S = 2.0
CLOSE_TIMEOUT_S = 10.0
FROZEN = "the browser did not respond and was stopped"


class Attempt:
    """A try. It reports each error answer at once, so that the runner has it whatever happens to this process."""

    network: Network

    def __init__(self, order: Order, session: Session, channel: Channel, watchdog: Watchdog) -> None:
        self.visit: BrowserVisit | None = None
        self._order, self._session, self._channel, self._watchdog = order, session, channel, watchdog
        self._files = JourneyFiles(order.file.parent)
        self._redactor = Redactor([*guess_secrets(os.environ), unquote(urlsplit(order.target).password or "")])
        self._seen = Observation()
        self._crashed = False
        self._reported = 0.0
        self._login: KeptLogin | None = None
        self._observed: object = None

    def carry_out(self) -> Done:
        """Run the try to its end."""
        with self._files.importing():
            try:
                journey = self._load()
                with self._watchdog.limit(START_TIMEOUT_S, FROZEN):
                    visit = self._open(journey)
            except (Exception, OverBudgetError) as error:  # noqa: BLE001 - errors of the browser are part of the result
                wrong = isinstance(error, SightlineError | TypeError) or "new_context: " in str(error)
                wrong = wrong and "closed" not in str(error) and not failures.RUNNER_NETWORK.search(str(error))
                message = failures.summarise(error, self._redactor.text)
                self._end(Failure(kind=Kind.MISUSE if wrong else Kind.RUNNER, message=message))
                return Done(reusable=wrong and not self._watchdog.interrupted)
            if not self._run(journey, visit):
                return Done(evidence_error="the browser was gone")
        return self._finish(visit)

    def report(self) -> None:
        """Send what has been seen so far; from any thread."""
        with self._channel.lock:  # or an older observation could overtake a newer one
            self._reported = time.monotonic()
            self._channel.send(self._observe())

    def tick(self) -> None:
        """Do what is due while the main thread is busy."""
        if self.visit is not None and not self._seen.ended:
            self.visit.update_timeouts()
        if time.monotonic() - self._reported >= REPORT_EVERY_S:
            self.report()

    def give_up(self, limit: Limit) -> None:
        """End a try whose main thread cannot be interrupted; the runner then kills this process."""
        if self.visit is None:
            self._end(Failure(kind=Kind.RUNNER, message=limit.message))
        elif not self._seen.ended:
            kind = diagnosis.classify_overrun(limit, self._watchdog)
            failure = diagnosis.measure_wait(kind, limit.started, self.network, self._watchdog)
            self._end(replace(failure, message=limit.message))
        self._channel.send(Done(evidence_error="the journey had to be killed"))

    def _load(self) -> Journey:
        try:
            with self._watchdog.limit(IMPORT_TIMEOUT_S):
                journeys, findings = self._files.read_file(self._order.file)
        except OverBudgetError:
            raise SightlineError(f"the import of {self._order.file.name} does not end") from None
        for journey in journeys:
            if journey.name == self._order.name:
                return journey
        raise SightlineError(findings[0].message if findings else f"it is no longer in {self._order.file.name}")

    def _open(self, journey: Journey) -> BrowserVisit:
        order, session = self._order, self._session
        origins = Origins.of([order.target, *journey.origins])
        self.network = Network(origins, self._on_error)
        options = session.build_options(journey, order.target, origins)
        keys, self.network.refused_certificates = pin_keys(origins, journey.ca_file) if journey.ca_file else ([], {})
        session.launch(order.target, keys)
        self._login = KeptLogin.of(journey, order) if journey.login else None
        state = self._login.read() if self._login and order.keep_login else None
        self._seen = replace(self._seen, browser=session.browser.version, kept_login=state is not None)
        context = session.browser.new_context(**{**options, **({"storage_state": state} if state else {})})
        with suppress(Exception):  # evidence is optional, and saving it will say what is wrong
            context.tracing.start(snapshots=True, screenshots=False, title=journey.name)
        self.network.watch(context)
        context.on("page", lambda page: page.on("crash", self._on_crash))
        visit = BrowserVisit(
            context.new_page(),
            target=strip_login(order.target),
            headers=order.headers,
            channel=self._channel,
            watchdog=self._watchdog,
            network=self.network,
            redactor=self._redactor,
        )
        session.injection.start(origins, visit.take_headers)
        ApiRequests(context.request, visit.target, origins, self.network, visit.take_headers)
        return visit

    def _run(self, journey: Journey, visit: BrowserVisit) -> bool:
        """Run the journey's code; return whether the browser still answers."""
        observer: Any = pkgutil.resolve_name(self._order.observer)(visit) if self._order.observer else None
        self.visit, visit.started = visit, time.monotonic()
        self.report()
        try:
            with visit.budget("the journey", journey.budget_s), observer or nullcontext():
                if journey.login and self._login and not self._seen.kept_login:
                    with visit.step("log in"):
                        visit.call(journey.login)
                    if observer is None:
                        self._login.write(visit.context.storage_state())
                visit.call(journey.steps)
        except BaseException as error:  # noqa: BLE001 - the journey's code may raise anything
            return self._diagnose(error, visit)
        self._end(None)
        self._observed = observer and observer.data()
        return True

    def _diagnose(self, error: BaseException, visit: BrowserVisit) -> bool:
        failure = diagnosis.describe_failure(error, visit, self.network, self._watchdog)
        message = failures.summarise(error, self._redactor.text)
        if visit.exhausted and failure.window_s and visit.exhausted.message not in message:
            message = f"{message}\n{visit.exhausted.message}"
        span = self._files.locate_exception(error)
        place = f"{span.file}:{span.line}" if span else None
        failure = replace(failure, message=message, element=failures.find_element(error), place=place)
        self._end(failure)
        try:
            with self._watchdog.limit(PING_TIMEOUT_S):
                self._session.ping()
        except (Exception, OverBudgetError) as silence:  # noqa: BLE001 - a lost driver raises a plain `Exception`
            why = FROZEN if isinstance(silence, OverBudgetError) else "the browser has crashed or was killed"
            if failure.kind is not Kind.ASSERTION or failures.find_call(error):
                self._end(Failure(kind=Kind.RUNNER, message=why, place=place))
            return False
        if "ERR_ABORTED" in message and visit.context.pages:
            # A page that crashes aborts its navigation first, and is reported as crashed a moment later.
            with suppress(Exception, OverBudgetError), self._watchdog.limit(PING_TIMEOUT_S):
                visit.context.pages[-1].evaluate("0")
        if self._crashed:
            self._end(Failure(kind=Kind.RUNNER, message="the page has crashed or was killed", place=place))
        elif visit.context.pages:
            with suppress(Exception, OverBudgetError), self._watchdog.limit(2 * diagnosis.LOOK_AGAIN_S):
                self._end(diagnosis.look_again(failure, error, visit.context.pages[-1], self.network))
        return True

    def _finish(self, visit: BrowserVisit) -> Done:
        done = Done(observed=self._observed)
        if judge_try(self._observe()).cause is not Cause.PASSED:
            if self._login:
                self._login.forget()
            if self.network.waits:
                files, error = capture_evidence(
                    visit.context,
                    self.network,
                    self._redactor,
                    self._watchdog,
                    scratch=self._channel.scratch,
                    directory=self._order.evidence,
                )
                done = Done(evidence=files, evidence_error=error)
                self.report()  # without the secrets that were found in the trace
        with suppress(Exception, OverBudgetError), self._watchdog.limit(CLOSE_TIMEOUT_S):
            # Otherwise Playwright writes the rest of the raw trace after the worker has deleted it.
            with suppress(Exception):
                visit.context.tracing.stop()
            visit.context.close()
            return replace(done, reusable=not self._watchdog.interrupted and not self._crashed)
        return done

    def _end(self, failure: Failure | None) -> None:
        self._seen = replace(self._collect(), failure=failure, ended=True)
        self.report()

    def _collect(self) -> Observation:
        if self._seen.ended or self.visit is None:
            return self._seen
        return replace(
            self._seen,
            started=True,
            elapsed_s=time.monotonic() - self.visit.started,
            stalled_s=self._watchdog.stalls.sum_since(self.visit.started),
            sent=len(self.network.waits),
            traced=self.visit.traced,
            answered=self.network.answered,
            errors=tuple(self.network.list_errors()),
            last_page=self.network.last_page,
        )

    def _observe(self) -> Observation:
        seen, redact = self._collect(), self._redactor.text
        failure = seen.failure and replace(
            seen.failure,
            message=redact(seen.failure.message),
            element=seen.failure.element and redact(seen.failure.element),
            slowest_url=seen.failure.slowest_url and self._redact_url(seen.failure.slowest_url),
        )
        errors = tuple(self._redact_answer(answer) for answer in seen.errors)
        last_page = seen.last_page and self._redact_answer(seen.last_page)
        return replace(seen, failure=failure, errors=errors, last_page=last_page)

    def _redact_answer(self, answer: ErrorAnswer) -> ErrorAnswer:
        return replace(answer, url=self._redact_url(answer.url), error=self._redactor.text(answer.error))

    def _redact_url(self, url: str) -> str:
        return without_credentials(self._redactor.text(url))[:500]

    def _on_error(self, answer: ErrorAnswer) -> None:
        if self.visit and not self._seen.ended and answer.role is Role.PAGE and (answer.status or 500) >= 500:
            self.visit.stop_waiting()
        if answer.role is not Role.ASSET:
            self.report()

    def _on_crash(self, _page: object) -> None:
        self._crashed = True
