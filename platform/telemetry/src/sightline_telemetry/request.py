"""A request that is being served, with its metrics and its access log: the same for each framework and mode."""

import threading
import time
from collections.abc import Callable
from functools import cache, partial
from typing import Any, cast

from sightline_telemetry import load_runs, request_scope, scrub, signals, traffic_tokens
from sightline_telemetry.access_log import AccessLog
from sightline_telemetry.health_checks import HealthChecks
from sightline_telemetry.logs import get_logger
from sightline_telemetry.metrics import Metrics
from sightline_telemetry.settings import CALLER_TIMEOUT_S, Settings
from sightline_telemetry.span_values import HEALTH_CHECK
from sightline_telemetry.tracing import SpanHandle, Tracing

_GATEWAY_TIMEOUT = 504
_LOGGER = "sightline.request"

OTHER_ROUTES = "other"
MAX_ROUTES = cast("signals.RuntimeValues", signals.HTTP_REQUESTS.attributes["http.route"]).limit - 1


class Reporter:
    """Records the finished requests of a process."""

    def __init__(
        self,
        tracing: Tracing,
        metrics: Metrics,
        traffic_key: str,
        caller_timeout_s: float = CALLER_TIMEOUT_S,
        *,
        health_checks: HealthChecks | None = None,
    ) -> None:
        self.caller_timeout_s = caller_timeout_s
        self.tracing = tracing
        self.traffic_key = traffic_key
        self.health_checks = health_checks or HealthChecks(Settings(""))
        self.has_app = False
        self.metrics = metrics
        self._find_series = cache(self._bind_series)
        self._routes: set[str] = set()
        self._lock = threading.Lock()
        self._access_log = AccessLog()
        self._log = get_logger(_LOGGER)

    def report(self, request: Request, seconds: float, *, access_log: bool) -> None:
        """Record the metrics of a request and log it."""
        route = request.route or signals.UNMATCHED
        status = _GATEWAY_TIMEOUT if request.timed_out else request.status
        count, record = self._find_series(
            route if route in self._routes else self._admit(route),
            request.method if request.method in signals.METHODS else "_OTHER",
            min(max(status // 100, 2), 5),
            request.traffic,
        )
        record(seconds)
        count(1)
        if access_log:
            self._access_log.write(
                request, method=request.method, route=route, path=request.path, status=status, seconds=seconds
            )

    def _bind_series(self, route: str, method: str, hundreds: int, kind: str) -> tuple[Callable[[float], None], ...]:
        common = {"http.route": route, "http.request.method": method, "status_class": f"{hundreds}xx", "traffic": kind}
        return (
            self.metrics.bind(signals.HTTP_REQUESTS, {**common, "outcome": "bad" if hundreds == 5 else "good"}),
            self.metrics.bind(signals.HTTP_DURATION, common),
        )

    def _admit(self, route: str) -> str:
        """Return the tag of a new route. Beyond the limit they share one, because their requests must still count."""
        with self._lock:
            if len(self._routes) >= MAX_ROUTES and route not in self._routes:
                if OTHER_ROUTES not in self._routes:
                    self._log.warning("too many routes: metrics tag further ones `other`", limit=MAX_ROUTES)
                route = OTHER_ROUTES
            self._routes.add(route)
        return route


class Request(request_scope.Scope):
    """A request in progress. `mount` is the route of the mounts that it has passed so far."""

    status = 500  # if the app raises before it responds
    mount = ""
    routed = False
    finished = False
    timed_out = False
    is_asgi = False
    owns_span = False

    def __init__(self, reporter: Reporter, method: str, path: str, token: str | None, baggage: str) -> None:
        traffic = traffic_tokens.verify(token, reporter.traffic_key, time.time())
        super().__init__(traffic, traced=not reporter.health_checks.has_path(method, path))
        self.method = method
        self.path = path
        self.route_finders: list[Callable[[], str | None]] = []
        self._baggage = baggage
        self.reporter = reporter
        self._reported = threading.Lock()
        self._started = time.perf_counter()

    @property
    def elapsed_s(self) -> float:
        """The time since its arrival."""
        return time.perf_counter() - self._started

    @property
    def is_late(self) -> bool:
        """Whether it has taken so long that a caller who has gone counts as timed out."""
        # A caller that leaves during a quick request is no failure, because people also just close a page.
        return self.elapsed_s >= self.reporter.caller_timeout_s

    def adopt(self, entry: SpanHandle | None) -> None:
        """Take `entry` as the span of the request, unless it has one."""
        if self.entry is None and entry is not None and self.traced:
            self.entry, self.ids = entry, entry.ids
            entry.set_attribute("sightline.traffic", self.traffic)
            if self._baggage and (run_id := load_runs.read_run_id(self._baggage)):
                entry.set_attribute(load_runs.KEY, run_id)

    def take_server_span(self, span: SpanHandle | None) -> None:
        """Adopt a span that a tracer has opened for this very request; that of a health check is not sent."""
        if self.traced:
            self.adopt(span)
        elif span is not None:
            span.set_attribute(HEALTH_CHECK, value=True)

    def set_route(self, route: str) -> None:
        """Set the route. The first one counts: a view may call another app in this process."""
        if not self.routed:
            self.route, self.routed = self.mount + route, True
            if self.entry is None:  # a span that is not sampled has not announced its start
                self.adopt(self.reporter.tracing.entry())
            self._check_route()

    def _check_route(self) -> None:
        """Learn what only the route tells: a secret in the path, and `/shop/healthz` from `/:user/healthz`."""
        scrub.add_route(self.route)
        if self.traced and self.reporter.health_checks.has_route(self.method, self.route):
            self.exclude()

    def exclude(self) -> None:
        """Neither count, trace nor log the request, as for a health check."""
        self.traced = False
        self.take_server_span(self.entry)

    def offer_route(self, find: Callable[[Any], str | None] | None, source: Any) -> None:
        """Ask `find(source)` for the route if no router has set one by the start of the response."""
        if find is not None and not self.mount:
            self.route_finders.append(partial(find, source))

    def _find_route(self) -> None:
        for find in self.route_finders[::-1]:
            try:
                if not self.routed and (route := find()):
                    self.route, self.routed = route, True
                    self._check_route()
            except Exception:  # noqa: BLE001 - telemetry must not fail a request
                get_logger(__name__).exception("cannot find the route of the request")

    def name_span(self) -> None:
        """Settle the route and name the span by it. Spans of the team's own setup keep the names that monitors use."""
        if not self.routed:
            self._find_route()
        self.route_finders.clear()  # they refer to the environment, which refers to this request
        if self.owns_span and self.entry is not None:
            self.owns_span = False
            method = self.method if self.method in signals.METHODS else "HTTP"
            self.reporter.tracing.rename(self.entry, f"{method} {self.route}".rstrip())
            if self.route:
                self.entry.set_attribute("http.route", self.route)

    def fail(self, error: BaseException) -> None:
        """Count the request as failed, also if its status has been sent."""
        self.status = 500
        vars(error)["sightline_ids"] = self.ids  # the server logs it after the request

    def finish(self, *, access_log: bool) -> None:
        """End the request, and report it unless that is done."""
        if self.finished:
            return
        self.finished = True
        if self.traced:
            self.name_span()
            self._report(access_log=access_log)

    def time_out(self, *, access_log: bool) -> None:
        """Report the request now as a gateway timeout, though its view may go on. Any thread may call it."""
        self.timed_out = True
        with request_scope.enter(self):
            self._find_route()
            self._report(access_log=access_log)

    def _report(self, *, access_log: bool) -> None:
        if self.traced and self._reported.acquire(blocking=False):
            self.reporter.report(self, self.elapsed_s, access_log=access_log)


def current_request() -> Request | None:
    """Return the request that is being served, if any."""
    current = request_scope.current()
    return current if isinstance(current, Request) and not current.finished else None
