"""Classifies an exception of a journey, by the time that led to it and by a second look at the page.

It also distinguishes an exception on the site's data, such as `int("NaN")`, from a mistake in the journey's own data.
"""

import dis
import inspect
import os
import re
import time
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from playwright.sync_api import Locator, Page

from sightline_synthetics.journeys import failures
from sightline_synthetics.journeys.failures import find_call
from sightline_synthetics.journeys.observations import Failure, Kind
from sightline_synthetics.journeys.verdicts import explain_by_runner

if TYPE_CHECKING:
    import asyncio

    from sightline_synthetics.journeys.network import Network
    from sightline_synthetics.journeys.visit import BrowserVisit
    from sightline_synthetics.journeys.watchdog import Limit, Watchdog

LOOK_AGAIN_S = 4.0
_EXPECT = ("to_", "not_to_")
_OWN_SHARE = 1 / 3
"""If the journey asked the browser nothing in this last share of its budget, it was not polling the page."""

_CLIENTS = frozenset({"requests", "httpx", "urllib", "urllib3", "http"})
_DATA = (str, bytes, dict, list, tuple, set)
_WRONG_TYPE = re.compile(
    r"\bNoneType\b|indices must be|not (?:subscriptable|iterable)|'(?:list|str)' .* attribute 'get'"
)
_LIBRARIES = ("<", str(Path(os.__file__).parent), str(Path(__file__).parents[1]))
_WORD = re.compile(r"\w+")


def describe_failure(error: BaseException, visit: BrowserVisit, network: Network, watchdog: Watchdog) -> Failure:
    """Return the failure that an exception is, without its texts."""
    kind = failures.classify(error)
    limit = visit.exhausted
    if kind is Kind.EXCEPTION and _is_about_site(error, watchdog.calls, network):
        kind = Kind.ASSERTION
    if kind is not Kind.WAIT:
        return Failure(kind=kind, message="")
    if limit is None:
        timeout_s = failures.read_timeout(error)
        since = max(time.monotonic() - timeout_s, visit.started) if timeout_s else visit.started
        return measure_wait(kind, since, network, watchdog)
    call = failures.find_call(error)
    in_own_code = call is None or call.method == "wait_for_timeout"
    return measure_wait(classify_overrun(limit, watchdog) if in_own_code else kind, limit.started, network, watchdog)


def classify_overrun(limit: Limit, watchdog: Watchdog) -> Kind:
    """Return what it is if a budget ends outside of a call to the browser."""
    return Kind.OWN_TIME if time.monotonic() - watchdog.last_call > limit.seconds * _OWN_SHARE else Kind.WAIT


def measure_wait(kind: Kind, since: float, network: Network, watchdog: Watchdog) -> Failure:
    """Return a failure with the times from a monotonic moment until now."""
    now = time.monotonic()
    waiting_s, slowest_url = network.measure_waiting(since, now)
    stopped_s = watchdog.stalls.sum_since(since, only_stops=True)
    return Failure(
        kind=kind, message="", window_s=now - since, stopped_s=stopped_s, waiting_s=waiting_s, slowest_url=slowest_url
    )


def look_again(failure: Failure, error: BaseException, page: Page, network: Network) -> Failure:
    """If the runner might explain a timeout, find out whether the page is wrong nevertheless."""
    call = failures.find_call(error)
    if failure.kind is not Kind.WAIT or call is None or not explain_by_runner(failure):
        return failure
    if not call.method.startswith(_EXPECT) and "locator resolved to" in str(error):
        return failure  # the action has found its element, and may have left the page by now
    began = time.monotonic()
    if not (network.is_idle_since(began) and _is_responsive(page) and _fails_again(call, page)):
        return failure
    return replace(failure, settled=_is_responsive(page) and network.is_idle_since(began))


def _is_responsive(page: Page) -> bool:
    began = time.monotonic()
    state = page.evaluate("new Promise(done => requestAnimationFrame(() => done(document.readyState)))")
    return bool(state == "complete") and time.monotonic() - began < LOOK_AGAIN_S / 2


def _fails_again(call: failures.Call, page: Page) -> bool:
    """Repeat an `expect`; of an action, which must not happen twice, only the search for its element."""
    if call.method.startswith(_EXPECT):
        try:
            getattr(call.receiver, call.method)(**{**call.arguments, "timeout": LOOK_AGAIN_S * 1000})
        except AssertionError:
            return True
        return False
    selector = call.arguments.get("selector")
    locator = call.receiver if isinstance(call.receiver, Locator) else selector and call.receiver.locator(selector)
    if not locator:
        return False
    page.wait_for_timeout(LOOK_AGAIN_S * 1000)
    return bool(locator.count() == 0)


def _is_about_site(error: BaseException, calls: Iterable[asyncio.Task[Any]], network: Network) -> bool:
    """Whether the expression that failed uses the page, or a value that may stem from the result of one of `calls`."""
    if network.contacted and (
        type(error).__module__.partition(".")[0] in _CLIENTS or isinstance(error, ConnectionError)
    ):
        return True
    of_type = isinstance(error, TypeError | AttributeError) and _WRONG_TYPE.search(str(error))
    if not (of_type or isinstance(error, ValueError | LookupError | ArithmeticError | StopIteration)):
        return False
    frames = inspect.getinnerframes(error.__traceback__, 0) if error.__traceback__ else []
    own = [info for info in frames if not info.filename.startswith(_LIBRARIES) and "-packages" not in info.filename]
    raiser = frames[-1].frame.f_globals.get("__name__", "") if frames else ""
    if not own or find_call(error) or raiser.partition(".")[0] in {"os", "playwright", "sightline_synthetics"}:
        return False
    results = [call.result() for call in calls if call.done() and not call.cancelled() and not call.exception()]
    read = [repr(result) for result in results if isinstance(result, (*_DATA, int, float))]
    words = {word for text in (*read, *(wait.url for wait in network.waits)) for word in _WORD.findall(text.lower())}

    def may_be_read(value: object) -> bool:
        own_words = _WORD.findall(repr(value).lower()) if isinstance(value, _DATA) else []
        return network.contacted or (network.answered > 0 and (not own_words or not words.isdisjoint(own_words)))

    operands = _list_operands(own[-1])
    return bool(read or network.contacted) if operands is None else any(map(may_be_read, operands))


def _list_operands(info: inspect.FrameInfo) -> list[object] | None:
    """Return the local variables of the expression that failed; None for a `raise` or an unpacking, which have none."""
    first, last, start, end = (number or 0 for number in info.positions or (0, 0, 0, 0))
    names: list[str] = []
    for code in dis.get_instructions(info.frame.f_code):
        line, _, column, _ = (number or 0 for number in code.positions or (0, 0, 0, 0))
        if code.positions == info.positions and code.opname.startswith(("RAISE", "UNPACK")):
            return None
        if (first, start) <= (line, column) <= (last, end) and re.search("LOAD_(FAST|DEREF)", code.opname):
            names += [code.argval] if isinstance(code.argval, str) else code.argval
    return [info.frame.f_locals.get(name) for name in names]
