"""What the runner saw in one try of a journey. `verdicts` evaluates it."""

from dataclasses import dataclass
from enum import Enum, auto


class Role(Enum):
    """What a request was for."""

    PAGE = auto()
    """The document of a tab."""
    API = auto()
    """A request of the journey itself, by `page.request`."""
    PART = auto()
    """What a page needs to work: a script, a style sheet, a frame, a call of its code."""
    ASSET = auto()
    """An image, a font and the like."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ErrorAnswer:
    """A status from 400 that the journey did not allow, or a request that failed.

    Args:
        error: if there is no status, the browser's error, such as `net::ERR_CONNECTION_REFUSED`.
        cors: whether the browser blocked it by the CORS policy.
        own: whether it came from the target, not from a third party.
        recent: whether it belongs to the last step or the last page.
        step: the name of the step in which it arrived.
    """

    method: str
    url: str
    role: Role
    status: int | None = None
    error: str = ""
    cors: bool = False
    own: bool = True
    recent: bool = True
    step: str | None = None

    def describe(self) -> str:
        """Return it as a sentence without a full stop."""
        if self.status is not None:
            return f"{self.method} {self.url} answered {self.status}"
        if self.cors:
            return f"{self.method} {self.url} was blocked by CORS" + (f": {self.error}" if self.error else "")
        return f"{self.method} {self.url} failed: {self.error}"


class Kind(Enum):
    """How a try ended early."""

    WAIT = auto()
    """An action or `expect` gave up, or the budget was used up."""
    ASSERTION = auto()
    """A check without waiting failed."""
    OWN_TIME = auto()
    """The budget ended while the journey's own code slept or computed."""
    MISUSE = auto()
    """The journey is wrong whatever the target does: an invalid selector, a missing secret."""
    EXCEPTION = auto()
    """The journey's own code raised an exception."""
    RUNNER = auto()
    """The browser, its driver or the runner's network failed."""
    SKIPPED = auto()
    """A test skipped itself while it ran."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Failure:
    """The error that ended a try.

    Args:
        element: the locator that was waited for.
        place: the line of the journey, as `file:line`.
        window_s: for how long the journey waited in vain.
        stopped_s: the part of that time in which a process of the runner was stopped.
        runner_slow: whether a known good page did not work in time either.
        waiting_s: the part of that time in which a request was unanswered.
        slowest_url: the request that took longest in that time.
        settled: whether the page, loaded and responsive, was still wrong when it was looked at again.
    """

    kind: Kind
    message: str
    element: str | None = None
    place: str | None = None
    window_s: float = 0.0
    stopped_s: float = 0.0
    runner_slow: bool = False
    waiting_s: float = 0.0
    slowest_url: str | None = None
    settled: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Observation:
    """A try, so far. Its texts have no secrets.

    Args:
        started: whether the journey's code was called.
        ended: whether it has returned or failed.
        sent: the number of HTTP requests to any server.
        traced: the number of requests that got the trace context.
        answered: the number of responses.
        only_elsewhere: whether no request went to the target.
        unanswered_by_target: whether no response shows how the target works; see `Network.has_visited_site`.
        last_page: the error answer of the last page, if it had one.
        kept_login: whether the try started with the state of an earlier login, or with shared fixtures.
        exception: the last uncaught exception of a page.
        fail_on: the journey's option.
        browser: the version of the browser.
    """

    started: bool = False
    ended: bool = False
    elapsed_s: float = 0.0
    stalled_s: float = 0.0
    sent: int = 0
    traced: int = 0
    answered: int = 0
    only_elsewhere: bool = False
    unanswered_by_target: bool = False
    errors: tuple[ErrorAnswer, ...] = ()
    last_page: ErrorAnswer | None = None
    failure: Failure | None = None
    kept_login: bool = False
    exception: str | None = None
    fail_on: tuple[str, ...] = ()
    browser: str = ""
