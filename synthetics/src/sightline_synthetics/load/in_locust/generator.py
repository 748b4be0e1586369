"""One process's part of a run: it starts the visits, measures them, reports to the controller, and ends them."""

import math
import re
import time
from collections import deque
from collections.abc import Iterator, MutableMapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any
from weakref import WeakKeyDictionary

import gevent  # type: ignore[import-untyped] # ships no types
from gevent.event import Event  # type: ignore[import-untyped] # as above
from gevent.lock import Semaphore  # type: ignore[import-untyped] # as above
from locust.exception import StopUser
from locust.runners import STATE_RUNNING, Runner

from sightline_synthetics.load.in_locust import REPORT
from sightline_synthetics.load.measurements import ON_TIME_S, SETUP, WARM_UP, Tally
from sightline_synthetics.load.pacer import Pacer
from sightline_synthetics.load.request_headers import RunHeaders
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.redirects import Redirect, is_allowed
from sightline_telemetry import traffic_tokens

WARM_UP_S = 5.0
"""The clock starts with the first task, so that logging in misses no visits; but it waits no longer than this."""
ON_STOP_S = 2.0
_TICK_S = 0.05
_REPORT_S = 0.5
_TOKEN_LIFE_S = 24 * 3600


@dataclass(slots=True)
class UserState:
    """What a user is doing. `visit` is the number of its visit, `since` the start of its last one."""

    visit: int | None = None
    since: float | None = None
    requests: int = 0
    trace: str = ""
    stopped: bool = False
    abandoned: bool = False
    delay_s: float | None = None
    """How late its visit started, until the first request has counted that."""
    due: float | None = None
    """When its latest visit was due; None before the first."""


class Generator:
    """Makes a share of the visits; `order` is the controller's message `START`.

    Attributes:
        tally: what was measured since the last report.
        key_prefix: differs from that of every other run and worker.
        ended: set when the last report has been sent.
        left: why it ended before the master asked for it; empty if it did not.
        spawned: whether locust has started all users.
    """

    def __init__(self, runner: Runner, order: dict[str, Any], traffic_key: str) -> None:
        self.settings = settings = LoadSettings.from_env(order["settings"])
        self.tally = Tally(frozenset(limit.endpoint for limit in settings.limits))
        # Servers commonly take keys of up to 64 such characters.
        self.key_prefix = f"{re.sub('[^A-Za-z0-9_.:-]', '_', settings.run_id)[:40]}-{order['nonce']}-{order['index']}"
        self.ended = Event()
        self.left = ""
        self.spawned = False
        self._runner = runner
        self._users: WeakKeyDictionary[Any, UserState] = WeakKeyDictionary()
        self._openings: deque[tuple[str, str, float]] = deque(maxlen=100)
        """Method, name and milliseconds of the first requests of recent visits."""
        self._stalled_until = 0.0
        self._visited = False
        self._turn, self._closed = Semaphore(), Event()
        self._deadline, self._seconds, self._deserted = math.inf, 0.0, False
        self._created, self._cpu = time.monotonic(), _measure_cpu()
        self._zero = self._created + WARM_UP_S if order["late_s"] is None else self._created - order["late_s"]
        self._pacer = Pacer(settings.schedule, settings.duration, settings.visits, order["index"], order["workers"])
        self._pacer.warm_up_s = settings.warm_up
        if order["late_s"] is not None:
            self.share(order["workers"])
        self._headers, self._marked_at = RunHeaders(settings.run_id, tuple(order["targets"])), -math.inf
        self._traffic_key = traffic_key
        if settings.traffic not in {None, "customer"} and not traffic_key:
            advice = "give it the key, or use `--as customer`"
            self.close(0, left=f"it has no SIGHTLINE_TRAFFIC_KEY to mark its traffic as `{settings.traffic}`; {advice}")
        gevent.spawn(self._run)

    @property
    def user(self) -> UserState:
        """The state of the calling user."""
        return self._users.setdefault(gevent.getcurrent(), UserState())

    def now(self) -> float:
        """Return the seconds since the start."""
        return max(time.monotonic() - self._zero, 0.0)

    def share(self, workers: int) -> None:
        """Share the visits among more workers."""
        self._pacer.share(workers, self.now())

    @contextmanager
    def visit(self) -> Iterator[None]:
        """Wait until a visit is due, and count the block as that visit.

        Raises:
            StopUser: the run is over.
        """
        user = self.user
        if user.visit is not None:  # a task that runs another one
            yield
            return
        self._release(user)
        self._zero = min(self._zero, time.monotonic())
        free = self.now()
        self._wait_for_visit()
        user.since = now = self.now()
        due = self._pacer.find_due(now)
        if now - max(due, free) > ON_TIME_S:
            self._stalled_until = now  # this user was free, so the process did not run
        self._count_missed()
        user.visit, user.delay_s = self._pacer.take(), now - due
        user.due = due
        self._visited = True
        self.tally.add_visit(now, now - due, stalled=due < self._stalled_until)
        if due < self.settings.warm_up:
            self.tally.visits.warming_up += 1
        try:
            yield
        finally:
            user.visit = user.delay_s = None

    def add_request(self, method: str, name: str, ms: float | None, error: str, redirect: Redirect | None) -> None:
        """Count a request of the caller. The first of a visit also gets the time by which the visit was late."""
        user, greenlet = self.user, gevent.getcurrent()
        trace, user.trace = user.trace, ""
        in_hook = greenlet in self._runner.user_greenlets or not self._visited
        # A task may send its requests from greenlets of its own.
        while user.visit is None and (parent := getattr(greenlet, "spawning_greenlet", None)) and parent() is not None:
            greenlet = parent()
            user = self._users.get(greenlet, user)
            # What `on_start` has spawned is set-up only until the first task: it may go on to receive messages.
            in_hook |= greenlet in self._runner.user_greenlets and user.due is None
        phase = self._find_phase(user, in_hook=in_hook)
        diverted = False
        if redirect:
            self.tally.redirects.add(f"{method} {name}", redirect.destination)
            diverted = redirect.diverted and self._must_arrive(method, name, redirect.destination, phase)
            if diverted:
                error = error or f"redirected to {redirect.destination}"
                ms = None  # it is the time of another page
        if user.delay_s is not None and ms is not None and ms >= 0:
            ms, user.delay_s = float(ms) + user.delay_s * 1000, None
            if not phase:
                self._openings.append((method, name, ms))
        self.tally.add_request(self.now(), method, name, ms, error=error, trace=trace, phase=phase, diverted=diverted)

    @contextmanager
    def request(self, url: str, headers: MutableMapping[str, str]) -> Iterator[None]:
        """Mark the request that the block sends."""
        user = self.user
        if user.abandoned:
            # It has swallowed the exception that should end it, and would swallow another.
            Event().wait()
        user.trace = self._refresh_headers().apply(url, headers)
        # Later requests are not waited for: a user that has no tasks would send them forever.
        awaited = not self._closed.is_set()
        user.requests += awaited
        try:
            yield
        finally:
            user.requests -= awaited

    def close(self, patience_s: float, *, left: str = "") -> None:
        """Start no more visits, and give the running ones so many seconds; `left` is why, if the master did not ask."""
        if not self._closed.is_set():
            self._pacer.wait(self.now())
            self._seconds, self.left = min(self.now(), self.settings.duration or math.inf), left
            self._closed.set()
        self._deadline = min(self._deadline, time.monotonic() + patience_s)

    def release_caller(self) -> None:
        """Neither wait for the calling user nor kill it: it is stopping the run, and would be killed half way."""
        self._users.pop(gevent.getcurrent(), None)
        self._runner.user_greenlets.discard(gevent.getcurrent())

    def _find_phase(self, user: UserState, *, in_hook: bool) -> str:
        """Return why a request is left out of the thresholds; empty if it counts."""
        if user.visit is None and in_hook and not self.settings.count_setup:
            return SETUP
        due = self.now() if user.visit is None or user.due is None else user.due
        return WARM_UP if due < self.settings.warm_up else ""

    def _must_arrive(self, method: str, name: str, destination: str, phase: str) -> bool:
        """Whether it is a failure that a request was diverted. Logging in often takes such redirects."""
        if phase == SETUP and self.tally.named.isdisjoint({name, f"{method} {name}"}):
            return False
        return not is_allowed(self.settings.allowed_redirects, method, name, destination)

    def _count_missed(self) -> None:
        # Left out, the visits that waited longest would improve the percentiles. Their tasks were never chosen, so
        # each stands in for a recent first request, and takes at least as long.
        for due, count in self._pacer.collect_missed():
            if self._openings:
                self._openings.rotate()
                method, name, ms = self._openings[0]
                self.tally.add_missed(self.now(), method, name, max(ms, (self.now() - due) * 1000), count)

    def _wait_for_visit(self) -> None:
        # Only the first in the queue waits for the clock, so no visit is promised to a user that may be gone by then.
        with self._turn:
            while not self._closed.is_set():
                wait = self._pacer.wait(self.now())
                if wait is None:
                    self.close(self.settings.stop_timeout)
                elif wait:
                    self._closed.wait(min(wait, _REPORT_S))
                else:
                    return
        self._count_missed()
        self.user.stopped = True
        raise StopUser

    def _release(self, user: UserState) -> None:
        if user.since is not None:
            seconds, user.since = self.now() - user.since, None
            self.tally.visits.occupied_s += seconds
            self.tally.visits.longest_s = max(self.tally.visits.longest_s, seconds)

    def _refresh_headers(self) -> RunHeaders:
        kind, key = self.settings.traffic, self._traffic_key
        if kind != "customer" and key and time.time() > self._marked_at + _TOKEN_LIFE_S / 2:
            self._marked_at = time.time()
            token = traffic_tokens.create_token(
                "synthetic" if kind == "synthetic" else "load", key, int(time.time()) + _TOKEN_LIFE_S
            )
            self._headers = replace(self._headers, token=token)
        return self._headers

    def _run(self) -> None:
        reported = -math.inf
        while not self._closed.is_set() or (self._count_busy() and time.monotonic() < self._deadline):
            if time.monotonic() > reported + _REPORT_S:
                reported = time.monotonic()
                self._report()
            gevent.sleep(_TICK_S)
            if not self._closed.is_set():
                self._close_if_over()
        self.tally.visits.unfinished += self._count_busy()
        self._count_missed()
        self._end_users()
        self._report(last=True)
        self.ended.set()

    def _close_if_over(self) -> None:
        runner = self._runner
        # A worker that got no users would never make its share of a number of visits.
        expected = runner.target_user_count or (self.spawned and self.settings.visits)
        gone = runner.state == STATE_RUNNING and expected and not runner.user_count
        if self._pacer.wait(self.now()) is None:
            self.close(self.settings.stop_timeout)
        elif gone and runner.environment.shape_class is None:
            self._deserted = True
            self._pacer.abandon(self.now())
            self.close(0)

    def _count_busy(self) -> int:
        return sum(user.visit is not None or user.requests > 0 for user in self._users.values())

    def _end_users(self) -> None:
        for user in self._users.values():
            self._release(user)
        greenlets = list(self._runner.user_greenlets)
        # Not `killall`: between its call and its effect, a user may stop by itself.
        for greenlet in greenlets:
            gevent.get_hub().loop.run_callback(self._interrupt, greenlet)
        gevent.joinall(greenlets, timeout=ON_STOP_S)
        for greenlet in greenlets:
            if not greenlet.dead:
                # Locust would wait for it forever.
                self._runner.user_greenlets.discard(greenlet)
                self._users.setdefault(greenlet, UserState()).abandoned = True
        gevent.killall([greenlet for greenlet in greenlets if not greenlet.dead], block=False)

    def _interrupt(self, greenlet: Any) -> None:
        """Kill a user, unless it was told to stop: it may be in `on_stop`, which another exception would cut short."""
        if not greenlet.dead and not self._users.get(greenlet, UserState()).stopped:
            greenlet.throw(gevent.GreenletExit)

    def _report(self, *, last: bool = False) -> None:
        tally, self.tally = self.tally, Tally(self.tally.named)
        tally.visits.missed, self._pacer.missed = self._pacer.missed, 0
        cpu = (_measure_cpu() - self._cpu) / max(time.monotonic() - self._created, _TICK_S)
        state = {"last": last, "left": self.left, "deserted": self._deserted, "cpu": cpu}
        seconds = self._seconds if self._closed.is_set() else self.now()
        self._runner.send_message(REPORT, {"tally": tally.pack(), "seconds": seconds, **state})


def _measure_cpu() -> float:
    """Return the seconds that this process used a CPU or, where Linux tells, waited for one on a busy machine."""
    with suppress(OSError, IndexError, ValueError):
        return time.process_time() + int(Path("/proc/self/schedstat").read_bytes().split()[1]) / 1e9
    return time.process_time()
