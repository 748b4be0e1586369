"""Finds requests that stopped or multiplied, and decides whether the caller or the callee changed."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from sightline_investigation.metrics.degradation import SUPPORTING_SCORE, add_culprits
from sightline_investigation.metrics.series import Metrics, Split, Values
from sightline_investigation.metrics.shifts import Shift, compare_counts, compare_errors, compare_latency
from sightline_investigation.model import Change, Signal

_CERTAIN, _LIKELY, _POSSIBLE = 10.0, 5.0, 1.5  # scores
_MIN_SILENCE_MS = 60_000
_MIN_MISSED = 15
_MIN_WAIT_MS = 100


@dataclass(frozen=True)
class Volumes:
    """The numbers of requests in baseline and window. `asked` are the services with the symptom, if it is known."""

    metrics: Metrics
    split: Split
    asked: Collection[str]

    @cached_property
    def shifts(self) -> dict[str, Shift]:
        """The requests per second of the services where they changed."""
        shifts = {service: self._compare_rate(series.hits) for service, series in self.metrics.requests.items()}
        return {service: shift for service, shift in shifts.items() if shift.strength >= 1}

    @cached_property
    def silent(self) -> set[str]:
        """The services that lost most of their requests."""
        return {service for service, shift in self.shifts.items() if shift.excess < 0}

    def explain(self, scope: Collection[str], degradations: Sequence[Change]) -> Iterator[Change]:
        """Yield the changes of volume in `scope`, and the degradations with the silent callees that explain them."""
        degraded = {change.service for change in degradations}
        dead = self._find_dead(scope, degradations)
        for change in degradations:
            callers = {change.service, *change.suffers_from}
            yield add_culprits(change, [dead[caller] for caller in callers & dead.keys()])
        for service in scope:
            if service in dead.values():
                yield self._describe(service, "no_answer", "requests answered, while calls fail or wait", _CERTAIN)
            elif service in self.silent:
                yield from self._explain_silence(service, degraded)
            elif service in self.shifts:
                yield from self._explain_rise(service, degraded)
            elif not self.asked or service in self.asked:
                yield from self._find_stopped_consumers(service)

    def compare_operations(self, service: str) -> Iterator[Change]:
        """Yield the queries and calls that a service makes more or less often for each request."""
        for series in self.metrics.select(service, ("client", "producer", "other")):
            yield from self._compare_calls(service, f"calls of {series.operation}", series.hits, SUPPORTING_SCORE)

    def _find_dead(self, scope: Collection[str], degradations: Sequence[Change]) -> dict[str, str]:
        """Return, by caller, the silent server on which its calls fail or wait."""
        explained = {change.service for change in degradations if change.suffers_from}
        dead = {}
        # Of several, the busiest is taken: the later steps of a visit have fewer requests, and stop with the first.
        for service in sorted(self.silent.intersection(scope), key=lambda name: (self.shifts[name].before, name)):
            for caller in self.metrics.list_callers(service) if self.metrics.select(service, ["server"]) else ():
                if caller not in explained and self._has_bad_calls(caller, -self.shifts[service].excess):
                    dead[caller] = service
        return dead

    def _has_bad_calls(self, caller: str, missed: float) -> bool:
        """Whether enough calls fail or wait to account for the requests that a callee missed."""
        for series in self.metrics.select(caller, ["client"]) or [self.metrics.requests[caller]]:
            errors, latency = compare_errors(series, self.split), compare_latency(series, self.split)
            if errors.strength >= 1 and errors.excess >= missed / 10:
                return True
            if latency.strength >= 1 and latency.excess >= missed * _MIN_WAIT_MS:
                return True
        return False

    def _explain_silence(self, service: str, degraded: Collection[str]) -> Iterator[Change]:
        metrics = self.metrics
        callers = metrics.list_callers(service)
        active = [caller for caller in callers if caller not in self.silent]
        noticed = not self.asked or bool(self.silent.intersection(self.asked))
        if not metrics.select(service, ["server"]) and any(self._still_sends(name, degraded) for name in active):
            yield self._describe(service, "no_answer", "messages processed, while others still send", _LIKELY)
            return
        if not callers:
            share = self.shifts[service].before / max(self.shifts[name].before for name in self.silent)
            yield self._describe(service, "traffic", "requests answered", 1 + _LIKELY * share)
            return
        lost = self._describe(service, "traffic", "requests answered", 1 if noticed else SUPPORTING_SCORE)
        yield add_culprits(lost, metrics.find_upstream(callers))
        for caller in active:
            score = _POSSIBLE if noticed and caller not in degraded else SUPPORTING_SCORE
            yield from self._compare_calls(caller, f"calls to {service}", metrics.requests[service].hits, score)

    def _find_stopped_consumers(self, service: str) -> Iterator[Change]:
        """Yield the consumers whose silence the other requests of their service hide."""
        for series in self.metrics.select(service, ["consumer"]):
            if (shift := self._compare_rate(series.hits)).strength >= 1 and shift.excess < 0:
                text = f"messages of {series.operation}"
                change = Change(service, "traffic", text, shift.before, shift.after, "per_second", _POSSIBLE)
                yield add_culprits(change, self.metrics.find_upstream([service]))

    def _still_sends(self, service: str, degraded: Collection[str]) -> bool:
        sent = [
            self._compare_rate(series.hits - series.errors) for series in self.metrics.select(service, ["producer"])
        ]
        return all(shift.strength < 1 or shift.excess > 0 for shift in sent) if sent else service not in degraded

    def _explain_rise(self, service: str, degraded: Collection[str]) -> Iterator[Change]:
        callers, hits = self.metrics.list_callers(service), self.metrics.requests[service].hits
        noticed = service in self.metrics.find_upstream([*degraded, *self.asked]) or not (self.asked or callers)
        score = _POSSIBLE if noticed else SUPPORTING_SCORE
        if len(callers) == 1 and callers[0] not in self.shifts:
            yield from self._compare_calls(callers[0], f"calls to {service}", hits, score)
        elif self.shifts[service].before:
            yield add_culprits(self._describe(service, "traffic", "requests", score), self.shifts.keys() & callers)

    def _compare_calls(self, caller: str, text: str, hits: Values, score: float) -> Iterator[Change]:
        shift = compare_counts(hits, self.metrics.requests[caller].hits, self.split)
        if shift.strength >= 1:
            yield Change(caller, "calls", text, shift.before, shift.after, "per_request", score)

    def _compare_rate(self, hits: Values) -> Shift:
        """Compare the whole window, or the silence at its end if the baseline has no pause like it."""
        seconds, (before, after) = np.full(len(hits), self.metrics.step / 1000), self.split
        filled = np.flatnonzero(hits[: after.stop])
        since = max(int(filled.max(initial=-1)) + 1, after.start)
        pause = int(np.diff(np.flatnonzero(hits[before]), prepend=-1).max(initial=1)) - 1
        if after.stop - since >= max(3 * pause, _MIN_SILENCE_MS / self.metrics.step, 2):
            silence = compare_counts(hits, seconds, Split(before, slice(since, after.stop)))
            if -silence.excess >= _MIN_MISSED:
                return replace(silence, strength=max(silence.strength, 1))
        return compare_counts(hits, seconds, self.split)

    def _describe(self, service: str, signal: Signal, text: str, score: float) -> Change:
        shift = self.shifts[service]
        return Change(service, signal, text, shift.before, shift.after, "per_second", score)
