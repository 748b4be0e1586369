"""Finds the error answers that a test expects. It was not written with `visit.allow_status` in mind."""

from __future__ import annotations

import dis
import inspect
import sys
from typing import TYPE_CHECKING, Any

from playwright.sync_api import APIResponse, Response, Route

from sightline_synthetics.journeys.patches import wrap

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_synthetics.journeys.attempt import Attempt
    from sightline_synthetics.journeys.observations import ErrorAnswer
    from sightline_synthetics.journeys.watchdog import Watchdog


class Expectations:
    """Notes the statuses that the tests of this process read, or make up with `route.fulfill`."""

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
        if (attempt := self._find_attempt()) and options.get("status") and not options.get("response"):
            attempt.network.mocked.add(route.request)
        fulfill(route, **options)
