"""The `Visit` that a journey gets: its steps, their time limits, and its secrets."""

import os
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from typing import TYPE_CHECKING, Any

from playwright.sync_api import BrowserContext, Page, expect

from sightline_synthetics.journeys.addresses import find_page_url
from sightline_synthetics.journeys.failures import OverBudgetError, summarise
from sightline_synthetics.journeys.model import check_budget, list_fixtures
from sightline_synthetics.journeys.playwright_traces import MIN_PASSWORD_LENGTH
from sightline_synthetics.journeys.worker_messages import Channel, StepBegan
from sightline_synthetics.results import StepResult
from sightline_synthetics.secret_values import Redactor, read_secret

if TYPE_CHECKING:
    from sightline_synthetics.journeys.network import Network
    from sightline_synthetics.journeys.own_headers import OwnHeaders
    from sightline_synthetics.journeys.watchdog import Limit, Watchdog

MIN_WAIT_S = 10.0
WAIT_SHARE = 1 / 3
"""An action or `expect` may wait for this share of the journey's budget, and at least `MIN_WAIT_S`."""
WAIT_ON_ERROR_PAGE_S = 1.0
_PLAYWRIGHT_TIMEOUT_MS = 30_000


class BrowserVisit:
    """One try of a journey in a page. `exhausted` is the limit that ended it, if one did."""

    page: Page
    context: BrowserContext
    own_headers: OwnHeaders
    block: tuple[str, ...]

    def __init__(
        self,
        contexts: Sequence[BrowserContext],
        *,
        target: str,
        headers: Mapping[str, str],
        channel: Channel,
        watchdog: Watchdog,
        network: Network,
        redactor: Redactor,
    ) -> None:
        self._contexts, self.target = contexts, target
        self._before: dict[Callable[[Any], None], float | None] = {}
        self.secrets: dict[str, str] = {}
        self.current_step: str | None = None
        self.traced = 0
        self.started = time.monotonic()
        self.exhausted: Limit | None = None
        self._headers = dict(headers)
        self._channel, self._watchdog, self.network, self._redactor = channel, watchdog, network, redactor
        self._wait_s = self._max_wait_s = float("inf")

    def url(self, path: str) -> str:
        """Return the URL of `path` at the target."""
        return find_page_url(self.target, path)

    def is_target(self, base_url: str) -> bool:
        """Whether a `base_url` is the target. Any other one works as it does in Playwright."""
        return base_url.rstrip("/") == self.target.rstrip("/")

    def secret(self, name: str) -> str:
        """Return a secret, and redact it from now on."""
        self.secrets[name] = read_secret(name, os.environ)
        self._redactor.add(self.secrets[name])
        return self.secrets[name]

    def hide(self, typed: str) -> None:
        """Redact a password from now on."""
        if len(typed) >= MIN_PASSWORD_LENGTH:
            self._redactor.add(typed)

    def allow_status(self, *statuses: int) -> None:
        """Declare that these HTTP statuses are expected."""
        self.network.allowed.update(map(int, statuses))

    @contextmanager
    def step(self, name: str, *, budget_s: float | None = None) -> Iterator[None]:
        """Run the block as a step."""
        if budget_s is not None:
            check_budget(budget_s)
        name = self._redactor.text(str(name))
        outer = self.current_step, self._headers
        self._headers = self._channel.ask(StepBegan(name))
        began = self.network.step_started = time.monotonic()
        self.current_step = self.network.step = name
        error = None
        try:
            with nullcontext() if budget_s is None else self.budget(f"the step `{name}`", budget_s, wait_s=budget_s):
                yield
        except BaseException as problem:
            error = summarise(problem, self._redactor.text)
            raise
        finally:
            self.current_step, self._headers = outer
            self.network.step = self.current_step
            duration_ms, start_ms = (round(span * 1000, 1) for span in (time.monotonic() - began, began - self.started))
            self._channel.send(StepResult(name, duration_ms, error, start_ms))

    @contextmanager
    def budget(self, subject: str, budget_s: float, *, wait_s: float = float("inf")) -> Iterator[None]:
        """Fail the block if it takes longer than `budget_s`; each of its calls may wait for `wait_s`, if given."""
        outer_wait_s = self._wait_s
        with self._watchdog.limit(budget_s, f"{subject} took longer than its budget of {budget_s:g} s") as limit:
            self._wait_s = wait_s
            self.update_timeouts(always=True)
            try:
                yield
                if self._watchdog.compute_left(limit) < 0:
                    raise OverBudgetError(limit.message)  # noqa: TRY301 - noted below like any other
            except BaseException:
                if self.exhausted is None and time.monotonic() - limit.started >= budget_s:
                    self.exhausted = limit
                raise
            finally:
                self._wait_s = outer_wait_s
        self.update_timeouts(always=True)

    def update_timeouts(self, *, always: bool = False) -> None:
        """Let no call wait beyond a budget. Until that is near, timeouts that the journey has set are left alone."""
        limit, wait_s = self._watchdog.find_nearest(), min(self._wait_s, self._max_wait_s)
        if limit is None or wait_s == float("inf"):
            self.restore_timeouts()
        elif (left_s := self._watchdog.compute_left(limit)) < wait_s or always:
            timeout_ms = max(round(min(left_s, wait_s) * 1000), 1)  # 0 would mean none
            # Playwright has no public way to read a timeout.
            self._before.setdefault(_set_expect_timeout, getattr(expect, "_timeout", None))
            for context in list(self._contexts):
                self._before.setdefault(context.set_default_timeout, _PLAYWRIGHT_TIMEOUT_MS)
            for set_timeout in list(self._before):
                set_timeout(timeout_ms)

    def restore_timeouts(self) -> None:
        """Undo `update_timeouts`, for the rest of a test and for the next ones."""
        before, self._before = self._before, {}
        for set_timeout, timeout_ms in before.items():
            set_timeout(timeout_ms)

    def stop_waiting(self) -> None:
        """Let the next calls fail soon, because the verdict is certain; they still name what is missing."""
        self._max_wait_s = WAIT_ON_ERROR_PAGE_S
        self.update_timeouts(always=True)

    def resume_waiting(self) -> None:
        """Undo `stop_waiting`."""
        self._max_wait_s = float("inf")
        self.update_timeouts(always=True)

    def take_headers(self) -> dict[str, str]:
        """Return the headers for a request to the target, and count it."""
        self.traced += 1
        return self._headers

    def call(self, function: Callable[..., object]) -> None:
        """Call a journey or a login with what it asks for."""
        fixtures = {"visit": self, "page": self.page, "context": self.context, "base_url": self.target}
        function(*(fixtures[name] for name in list_fixtures(function)))


def _set_expect_timeout(timeout_ms: float | None) -> None:
    expect.set_options(timeout=timeout_ms)
