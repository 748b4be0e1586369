"""Finds out what an exception of a journey means, by the time that led to it and by a second look at the page."""

from __future__ import annotations

import time
from dataclasses import replace
from typing import TYPE_CHECKING

from playwright.sync_api import Locator

from sightline_synthetics.journeys import failures
from sightline_synthetics.journeys.observations import Failure, Kind
from sightline_synthetics.journeys.site_data_errors import is_about_site
from sightline_synthetics.journeys.verdicts import explain_by_runner

if TYPE_CHECKING:
    from playwright.sync_api import Page

    from sightline_synthetics.journeys.network import Network
    from sightline_synthetics.journeys.visit import BrowserVisit
    from sightline_synthetics.journeys.watchdog import Limit, Watchdog

LOOK_AGAIN_S = 4.0
_EXPECT = ("to_", "not_to_")
_OWN_SHARE = 1 / 3
"""If the journey asked the browser nothing in this last share of its budget, it was not polling the page."""


def describe_failure(error: BaseException, visit: BrowserVisit, network: Network, watchdog: Watchdog) -> Failure:
    """Return the failure that an exception is, without its texts."""
    kind = failures.classify(error)
    limit = visit.exhausted
    if kind is Kind.EXCEPTION and is_about_site(error, watchdog.calls, network):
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
    """If the runner might explain a wait in vain, find out whether the page is wrong nevertheless."""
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
