"""Divides the additional failures or time of a service among the services and dependencies where they arise.

Totals add up along calls, however often a service is called. So each call takes the excess that it has itself and
passes it on, and the rest stays with the caller, unless the caller evidently waits for a call.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import cache

import numpy as np

from sightline_investigation.change_events import list_changed
from sightline_investigation.metrics.calls import Call, count_refusals, list_calls, list_statuses
from sightline_investigation.metrics.parts import MEASURES, MIN_EXPLAINED, Part, Rise, describe, measure_rise, scale
from sightline_investigation.metrics.seen_changes import locate_shift
from sightline_investigation.metrics.series import RESOURCE, Metrics, Peer, Series, Split, add_series
from sightline_investigation.metrics.shifts import Shift, compare, compare_counts, find_worst
from sightline_investigation.metrics.silence import MIN_TIMEOUT_MS, list_silent
from sightline_investigation.model import Change, ChangeEvent, Measure, Signal, Unit
from sightline_investigation.triggers import MIN_SURGE, choose_trigger, coincides, is_convincing

_NEARLY_ALL = 0.8  # leaves room for the noise of the other requests
_MIN_BUSY = 0.5  # of the time of one connection or worker: with less, nothing queues for them
_STALLED = 3  # a call that takes this many times as long fills pools and workers that were sized for its usual time
_MIN_HELD = 0.1  # a queue for a pool or workers is rarely more than ten times the time for which they are held
_MAX_REMAINING = 0.6  # of the calls for each request: the mix of requests varies by less
_MIN_LOAD = 0.25  # of a callee's calls: fewer additional ones do not overload it


def _has_stopped(change: Change) -> bool:
    return change.after <= (1 - _NEARLY_ALL) * (change.before or 0)


class Divider:
    """Divides within one baseline and window. `tolerances` scale the smallest rises that matter.

    `changes` are what was done to the system in the window or shortly before it.
    """

    def __init__(
        self, metrics: Metrics, split: Split, tolerances: dict[Measure, float], changes: Sequence[ChangeEvent] = ()
    ) -> None:
        self.changes = changes
        self.metrics = metrics
        self.split = split
        self.tolerances = tolerances
        self.list_calls = cache(lambda service: list_calls(metrics, service))
        self.find_rise = cache(self._find_rise)
        self._parts: dict[tuple[str, Measure], list[Part]] = {}
        self._refusing: set[str] = set()

    def divide(self, service: str, measure: Measure) -> list[Part]:
        """Return the parts of the excess of all requests of a service. They add up to 1 at most."""
        if (service, measure) not in self._parts:
            # Services that call each other get this answer meanwhile.
            self._parts[service, measure] = [self.blame(service, measure)]
            self._parts[service, measure] = self.divide_excess(
                service, measure, self.find_rise(service, measure).excess
            )
        return self._parts[service, measure]

    def divide_excess(self, service: str, measure: Measure, excess: float) -> list[Part]:
        """Return the parts of an excess that some requests of a service have."""
        if excess <= 0:
            return []
        claims = [(call, *self._claim(call, measure, excess)) for call in self._list_distinct_calls(service)]
        credible = [(call, amount, weight) for call, amount, weight in claims if weight]
        passed = min(sum(amount for _, amount, _ in credible) / excess, 1)
        weights = sum(weight for _, _, weight in credible)
        parts = [
            part
            for call, _, weight in credible
            for part in scale(self._follow(call, measure), passed * weight / weights)
        ]
        # What calls may have by chance is nobody's.
        rest = excess - sum(amount for _, amount, _ in claims)
        if rest > 0:
            parts += scale(self._explain_rest(service, measure, rest), rest / excess)
        merged: dict[tuple[Change, bool], Part] = {}
        for part in parts:
            same = merged.get((part.change, part.certain))
            merged[part.change, part.certain] = replace(part, fraction=part.fraction + (same.fraction if same else 0))
        return list(merged.values())

    def blame(self, service: str, measure: Measure) -> Part:
        """Return the rise of a service as its own."""
        rise = self.find_rise(service, measure)
        resource = rise.series.value
        return Part(describe(service, measure, resource or "all requests", rise.shift, resource), rise.series)

    def blame_refusals(self, service: str) -> Part:
        """Return the rise of a service's answers with status 4xx."""
        series = count_refusals(self.metrics, service)
        change = describe(service, "errors", "", self.compare(series, "errors"))
        return Part(replace(change, text="requests with status 4xx"), series)

    def explain_refusals(self, service: str) -> list[Part]:
        """Return the parts of the failed calls that a service hides as 4xx; none if it has too few of them."""
        refused = self._count_more_refusals(service)
        claims = [(call, *self._claim(call, "errors", refused)) for call in self._list_distinct_calls(service)]
        failed = max((amount for _, amount, weight in claims if weight), default=0)
        if not refused or failed < MIN_EXPLAINED * refused or service in self._refusing:
            return []
        self._refusing.add(service)  # services may call each other
        parts = self.divide_excess(service, "errors", failed)
        self._refusing.remove(service)
        return parts

    def list_clients(self, name: str) -> list[Call]:
        """Return the calls of all services to a service or dependency, as far as the callers measure them."""
        calls = (call for service in self.metrics.requests for call in self.list_calls(service))
        return [call for call in calls if call.peer.name == name and call.measured]

    def compare(self, series: Series, measure: Measure) -> Shift:
        """Return the rise of a series."""
        return compare(series, measure, self.split, self.tolerances[measure])

    def find_trigger(
        self, series: Series, measure: Measure, *direct: str, around: Collection[str] = ()
    ) -> ChangeEvent | None:
        """Return the change with which a series began to rise: see `triggers.choose_trigger`."""
        if not self.changes:
            return None
        onset = locate_shift(self.metrics, self.split, series, measure)
        suspects = [change for change in self.changes if not self._is_cleared(change, measure, onset.end)]
        return choose_trigger(suspects, onset, direct, around)

    def _is_cleared(self, change: ChangeEvent, measure: Measure, began_at: int) -> bool:
        """Whether an earlier version ran beside a release, and got worse too."""
        earlier = self.metrics.group(change.service, "version").get(change.previous)
        if change.kind != "release" or earlier is None or change.ended_at <= began_at + self.metrics.step:
            return False
        return self.compare(earlier, measure).strength >= 1

    def _is_callers_change(self, call: Call, measure: Measure) -> bool:
        """Whether a call got worse with a change of its caller, and with none of its callee."""
        trigger = self.find_trigger(call.series, measure, call.peer.name, call.caller)
        return trigger is not None and trigger.service == call.caller

    def _find_rise(self, service: str, measure: Measure) -> Rise:
        resources = self.metrics.group(service, RESOURCE).values()
        return measure_rise(self.metrics.requests[service], resources, measure, self.split, self.tolerances[measure])

    def _list_distinct_calls(self, service: str) -> list[Call]:
        """Leave out foreign addresses if a callee without a known address got worse: they may be the same."""
        calls = self.list_calls(service)
        unmeasured = (call.peer.name for call in calls if not call.measured)
        if any(self.find_rise(name, measure).shift.strength >= 1 for name in unmeasured for measure in MEASURES):
            return [call for call in calls if call.peer.kind != "external"]
        return calls

    def _claim(self, call: Call, measure: Measure, excess: float) -> tuple[float, float]:
        """Return how much of its caller's excess a call can account for, and its weight among the calls."""
        shift = self.compare(call.series, measure)
        amount = shift.excess
        if not call.measured and (rise := self.find_rise(call.peer.name, measure)).shift.strength > shift.strength:
            shift, amount = rise.shift, rise.excess
        if measure == "errors" and call.peer.kind == "service":
            # A 4xx that the caller passes on is none of its failures.
            amount -= min(self._count_more_refusals(call.peer.name), self._count_more_refusals(call.caller))
        amount = min(max(amount, 0), excess)
        return amount, amount * shift.credibility

    def _count_more_refusals(self, service: str) -> float:
        shift = self.compare(count_refusals(self.metrics, service), "errors")
        return shift.excess if shift.strength >= 1 else 0

    def _follow(self, call: Call, measure: Measure) -> list[Part]:
        """Return the parts of the excess of a call. A callee that a flood has made slow also fails from it."""
        is_slow = measure == "latency" or self.compare(call.series, "latency").strength >= 1
        if is_slow and (flood := self._find_flood(call.peer)):
            return scale([self._blame_count(flood)], certain=False)
        if call.peer.kind != "service":
            return [self._blame_link(call, measure)]
        callee = call.peer.name
        excess = self.compare(call.series, measure).excess
        rise = self.find_rise(callee, measure)
        passed = min(rise.excess / excess, 1) if excess > 0 else 0
        if passed >= MIN_EXPLAINED or (measure == "latency" and not call.measured):
            return self.divide(callee, measure)
        if passed <= 0 or not rise.shift.credibility:
            return self._explain_gap(call, measure, excess)
        gap = self._explain_gap(call, measure, excess * (1 - passed))
        return scale(self.divide(callee, measure), passed) + scale(gap, 1 - passed)

    def _explain_gap(self, call: Call, measure: Measure, gap: float) -> list[Part]:
        """Return the parts of an excess that a call has, and its callee has not."""
        callee = call.peer.name
        if measure == "errors":
            if self.compare(count_refusals(self.metrics, callee), "errors").excess >= MIN_EXPLAINED * gap:
                # A callee that refuses a new version more often has a reason than a fault.
                if self._is_callers_change(call, measure):
                    return [replace(self._blame_call(call, measure, call.caller), certain=False)]
                return self.explain_refusals(callee) or [self.blame_refusals(callee)]
            if self._times_out(callee, gap):
                return self.divide(callee, "latency")
        return [self._blame_link(call, measure)] if call.measured else self.divide(callee, measure)

    def _explain_rest(self, service: str, measure: Measure, rest: float) -> list[Part]:
        """Return the parts of an excess that no call of a service has."""
        # These may go to any callee or dependency.
        unnamed = [series for series in self.metrics.select(service, ["client"]) if not series.peer]
        is_in_calls = sum(max(self.compare(series, measure).excess, 0) for series in unnamed) >= MIN_EXPLAINED * rest
        found = self._follow_timeouts(service, rest) if measure == "errors" else []
        found = found or self._blame_silence(service, measure, rest, is_in_calls=is_in_calls)
        if not found and measure == "latency":
            found = self._blame_library(service, rest) or self._explain_wait(service, rest)
        elif not found:
            found = self._blame_lost_store(service)
        own = self.blame(service, measure)
        if is_in_calls:
            outcome = "fail" if measure == "errors" else "are slow"
            own = replace(own, title=f"The calls of {service} to an unnamed host {outcome}")
        return found or scale([own], certain=not is_in_calls and not self._is_flooded(service))

    def _blame_lost_store(self, service: str) -> list[Part]:
        """Return the store that a service hardly reaches, and whose calls fail. Few drivers trace connecting."""
        for call in self.list_calls(service):
            used = self._count_calls(call)
            if call.peer.kind not in {"database", "cache"} or used.after > _MAX_REMAINING * used.before:
                continue
            for client in self.list_clients(call.peer.name):
                if self.compare(client.series, "errors").strength >= 1:
                    return [
                        replace(self._blame_call(client, "errors", call.peer.name), kind=call.peer.kind, certain=False)
                    ]
        return []

    def _follow_timeouts(self, service: str, failures: float) -> list[Part]:
        """Return where the time went, if a service gives up on slow callees: `orders` fails as `cart` takes 10 s."""
        parts = self.divide(service, "latency") if self._times_out(service, failures) else []
        own = self.blame(service, "errors")
        if sum(part.fraction for part in parts if part.change.service != service) < MIN_EXPLAINED:
            return []
        return [replace(own, fraction=part.fraction) if part.change.service == service else part for part in parts]

    def _blame_silence(self, service: str, measure: Measure, rest: float, *, is_in_calls: bool) -> list[Part]:
        """Return the callee that gets no more requests, while the calls of a service fail or wait."""
        silent = list_silent(self.metrics, self.split, self.list_calls(service), measure, rest)
        if silent and is_in_calls:
            return [self._choose_silent(service, measure, silent)]
        if silent and not self.metrics.select(service, ["client"]) and _has_stopped(silent[0]):
            return scale([self._choose_silent(service, measure, silent)], certain=False)
        return []

    def _blame_library(self, service: str, rest: float) -> list[Part]:
        """Return the library without a known user that has about this much more time, such as a `mysql`."""
        own = self.metrics.requests[service]
        for name in sorted(self.metrics.libraries & self.metrics.requests.keys() - {service}):
            rise = self.find_rise(name, "latency")
            fits = rise.shift.strength >= 1 and MIN_EXPLAINED * rest <= rise.excess <= rest / MIN_EXPLAINED
            if fits and not self.metrics.list_callers(name) and not self.find_trigger(own, "latency", service):
                return [Part(describe(name, "latency", f"calls from {service}", rise.shift), own, kind="external")]
        return []

    def _is_flooded(self, service: str) -> bool:
        """Metrics do not show who sends more requests, which may be the true cause."""
        hits = self.metrics.requests[service].hits
        traffic = compare_counts(hits, np.ones_like(hits), self.split)
        return bool(traffic.credibility) and traffic.after >= MIN_SURGE * traffic.before

    def _explain_wait(self, service: str, rest: float) -> list[Part]:
        """Return the parts of time that goes into waiting for the connections that stalled calls hold."""
        rises = [
            (call, Rise(shift := self.compare(call.series, "latency"), call.series, shift.excess))
            for call in self._list_distinct_calls(service)
        ]
        for call, rise in sorted(rises, key=lambda pair: -pair[1].excess):
            if self._is_stalled(rise, rest):
                return scale(self._follow(call, "latency"), certain=False)
        return []

    def _is_stalled(self, rise: Rise, waited_ms: float) -> bool:
        """Whether requests or calls have become so slow that the time waited may be a queue behind them."""
        window_ms = (self.split.after.stop - self.split.after.start) * self.metrics.step
        holds = rise.excess >= max(_MIN_HELD * waited_ms, _MIN_BUSY * window_ms)
        return holds and rise.shift.strength >= 1 and rise.shift.after >= _STALLED * rise.shift.before

    def _times_out(self, service: str, failures: float) -> bool:
        rise = self.find_rise(service, "latency")
        return rise.shift.strength >= 1 and rise.excess >= failures * MIN_TIMEOUT_MS

    def _find_flood(self, peer: Peer) -> Call | None:
        """Return the calls that a client has multiplied or begun, if they are a good part of a callee's load.

        A database with a new client is itself the cause, which names that client.
        """
        clients = self.list_clients(peer.name)
        after = self.split.after
        hits = sum(call.series.hits[after].sum() for call in clients)
        time_ms = sum(np.nansum(call.series.time_ms[after]) for call in clients)
        for call in clients:
            more = self._count_calls(call)
            if more.strength >= 1 and more.before and more.excess >= _MIN_LOAD * hits:
                return call
            is_new = peer.kind == "service" and not call.series.hits[self.split.before].any()
            if is_new and np.nansum(call.series.time_ms[after]) > _MIN_LOAD * time_ms:
                return call
        return None

    def _choose_silent(self, service: str, measure: Measure, silent: Sequence[Change]) -> Part:
        """Return the one that was changed, of a service and its silent callees; else the callee that fits best.

        The later steps of a request stop with the first, so silence alone proves nothing if several are silent.
        """
        names = [change.service for change in silent]
        trigger = self.find_trigger(self.metrics.requests[service], measure, *names, service)
        onset = locate_shift(self.metrics, self.split, self.metrics.requests[service], measure)
        if trigger and trigger.service == service:
            return replace(self.blame(service, measure), certain=coincides(trigger, onset), trigger=trigger)
        if trigger and trigger.service in names:
            dead = silent[names.index(trigger.service)]
            return Part(
                dead, self.metrics.requests[dead.service], certain=is_convincing(trigger, onset), trigger=trigger
            )
        counts = (self._count_calls(call) for call in self.list_calls(service) if call.peer.kind == "service")
        is_alone = sum(shift.strength >= 1 and shift.excess < 0 for shift in counts) == 1
        return Part(silent[0], self.metrics.requests[names[0]], certain=is_alone)

    def _blame_link(self, call: Call, measure: Measure) -> Part:
        """Return an excess that only the caller measures: as the caller's if others are well, else as the peer's."""
        name = call.peer.name
        if self._is_from_one_host(call, measure):
            return self._blame_call(call, measure, call.caller)
        released = self._is_callers_change(call, measure)
        if call.peer.kind == "service":
            shift = self.compare(call.series, "errors")
            missed = -compare_counts(self.metrics.requests[name].hits, call.series.hits, self.split).excess
            is_missed = missed >= MIN_EXPLAINED * shift.excess
            # Calls that their clients have cancelled look the same, and the callee then serves nearly all others.
            unanswered = shift.strength >= 1 and is_missed and shift.after > 1 - _NEARLY_ALL
            if released:
                return replace(self._blame_call(call, measure, call.caller), certain=False)
            signal: Signal = "no_answer" if shift.strength >= 1 else "network"
            if not is_missed and self._count_more_server_errors(call) >= MIN_EXPLAINED * shift.excess > 0:
                signal = "errors"  # its own spans lack the status
            part = self._blame_call(call, measure, name)
            return replace(part, change=replace(part.change, signal=signal), certain=unanswered)
        others = [other.series for other in self.list_clients(name) if other.caller != call.caller]
        shared = bool(others) and self.compare(add_series(others), measure).strength >= 1
        if released and not shared:
            return replace(self._blame_call(call, measure, call.caller), certain=False)
        return replace(self._blame_call(call, measure, name), kind=call.peer.kind, certain=shared or not released)

    def _count_more_server_errors(self, call: Call) -> float:
        statuses = list_statuses(self.metrics, call)
        failed = sum((series.hits for series in statuses if series.value.startswith("5")), 0 * call.series.hits)
        return self.compare(replace(call.series, errors=failed), "errors").excess

    def _is_from_one_host(self, call: Call, measure: Measure) -> bool:
        """Whether only the calls from one host of the caller got worse."""
        groups = self.metrics.group(call.caller, "host", call.series.operation)
        return find_worst(groups, measure, self.split)[1] >= _NEARLY_ALL

    def _count_calls(self, call: Call) -> Shift:
        """Return the successful calls for each request. Retries of failed ones are an effect."""
        return compare_counts(
            call.series.hits - call.series.errors, self.metrics.requests[call.caller].hits, self.split
        )

    def _blame_call(self, call: Call, measure: Measure, name: str) -> Part:
        subject = f"calls to {call.peer.name}" if name == call.caller else f"calls from {call.caller}"
        return Part(describe(name, measure, subject, self.compare(call.series, measure)), call.series)

    def _blame_count(self, call: Call) -> Part:
        shift = self._count_calls(call)
        unit: Unit = "per_request"
        if not shift.before:
            seconds = np.full(self.metrics.size, self.metrics.step / 1000)
            shift, unit = compare_counts(call.series.hits, seconds, self.split), "per_second"
        text = f"calls to {call.peer.name}"
        change = Change(call.caller, "calls", text, shift.before, shift.after, unit, shift.strength)
        caches = [other.peer for other in self.list_calls(call.caller) if other.peer.kind == "cache"]
        was_spared = unit == "per_request" and shift.before <= MIN_EXPLAINED and call.peer not in caches
        if caches and was_spared and call.caller not in list_changed(self.changes):
            change = replace(
                change, service=caches[0].name, text=f"cache misses of {call.caller}, judged by its {text}"
            )
            return Part(change, call.series, certain=False, kind="cache")
        return Part(change, call.series)
