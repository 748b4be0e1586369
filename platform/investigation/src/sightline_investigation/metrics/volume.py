"""Finds requests that stopped or multiplied, and decides whether the caller or the callee changed."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from sightline_investigation.metrics.calls import list_calls
from sightline_investigation.metrics.series import Metrics, Split, Values
from sightline_investigation.metrics.shifts import SUPPORTING_SCORE, Shift, compare_counts
from sightline_investigation.model import Change, Signal

_MIN_SILENCE_MS = 60_000  # a restart takes less
_MIN_MISSED = 15  # chance leaves out so many requests less than once in a million times
_USUAL_PAUSES = 3  # a silence is this many times as long as the longest in the baseline
_MAX_SERVED = 0.05  # of a consumer's requests, such as those to its administration routes
_STOPPED = 0.05  # of the usual requests: the time of day or lower sampling leaves more


@dataclass(frozen=True)
class Volumes:
    """The numbers of requests in baseline and window.

    Attributes:
        asked: the services in question, if there are any.
        is_alerting: without an alert, more or fewer users are no incident.
    """

    metrics: Metrics
    split: Split
    asked: Collection[str]
    is_alerting: bool

    @cached_property
    def shifts(self) -> dict[str, Shift]:
        """The requests per second of the services where they changed."""
        shifts = {service: self._compare_rate(series.hits) for service, series in self.metrics.requests.items()}
        return {service: shift for service, shift in shifts.items() if shift.strength >= 1}

    @cached_property
    def silent(self) -> set[str]:
        """The services that lost most of their requests."""
        return {service for service, shift in self.shifts.items() if shift.excess < 0}

    def explain(self, service: str, degraded: Collection[str]) -> Iterator[Change]:
        """Yield the changes behind the number of a service's requests. `degraded` services fail or are slow."""
        if service in self.silent:
            yield from self._explain_silence(service, degraded)
        elif service in self.shifts:
            callers = self.metrics.list_callers(service)
            if len(callers) == 1 and callers[0] not in self.shifts:
                yield from self._compare_calls(callers[0], service, matters=service in self.asked)
            elif self.shifts[service].before:
                change = _describe(service, "traffic", "requests", self.shifts[service], matters=self.is_alerting)
                yield replace(change, suffers_from=tuple(name for name in callers if name in self.shifts))
        elif not self.asked or service in self.asked:
            # The other requests of a service hide the silence of its consumers.
            for series in self.metrics.select(service, ["consumer"]):
                if (shift := self._compare_rate(series.hits)).strength >= 1 and shift.excess < 0:
                    change = _describe(service, "traffic", f"messages of {series.operation}", shift, matters=True)
                    yield replace(change, suffers_from=tuple(self.metrics.find_upstream([service])[1:]))

    def is_stopped_consumer(self, service: str, degraded: Collection[str]) -> bool:
        """Whether a service has stopped processing messages that others still send."""
        if service not in self.silent:
            return False
        served = sum(series.hits.sum() for series in self.metrics.select(service, ["server"]))
        senders = [caller for caller in self.metrics.list_callers(service) if caller not in self.silent]
        is_consumer = bool(served <= _MAX_SERVED * self.metrics.requests[service].hits.sum())
        return is_consumer and any(self._still_sends(sender, degraded) for sender in senders)

    def _explain_silence(self, service: str, degraded: Collection[str]) -> Iterator[Change]:
        metrics = self.metrics
        shift = self.shifts[service]
        callers = metrics.list_callers(service)
        active = [caller for caller in callers if caller not in self.silent]
        if self.is_stopped_consumer(service, degraded):
            yield _describe(service, "no_answer", "messages processed, while others still send", shift, matters=True)
            return
        noticed = not self.asked or bool(self.silent.intersection(self.asked))
        stopped = self.is_alerting or shift.after <= _STOPPED * shift.before
        # If calls to it succeed as before, only its telemetry is missing.
        answering = any(self._still_answers(caller, service) for caller in active)
        lost = _describe(
            service,
            "traffic",
            "requests answered",
            shift,
            matters=stopped and not answering and (noticed or not callers),
        )
        yield replace(lost, suffers_from=tuple(metrics.find_upstream([service])[1:]))
        for caller in () if answering else active:
            yield from self._compare_calls(caller, service, matters=noticed and caller not in degraded)

    def _still_sends(self, service: str, degraded: Collection[str]) -> bool:
        sent = [series.hits - series.errors for series in self.metrics.select(service, ["producer"])]
        return all(map(self._goes_on, sent)) if sent else service not in degraded

    def _still_answers(self, caller: str, service: str) -> bool:
        calls = (call for call in list_calls(self.metrics, caller) if call.measured and call.peer.name == service)
        return any(self._goes_on(call.series.hits - call.series.errors) for call in calls)

    def _goes_on(self, hits: Values) -> bool:
        shift = self._compare_rate(hits)
        return shift.strength < 1 or shift.excess > 0

    def _compare_calls(self, caller: str, callee: str, *, matters: bool) -> Iterator[Change]:
        shift = compare_counts(self.metrics.requests[callee].hits, self.metrics.requests[caller].hits, self.split)
        if shift.strength >= 1:
            yield replace(
                _describe(caller, "calls", f"calls to {callee}", shift, matters=matters),
                unit="per_request",
                operation=callee,
            )

    def _compare_rate(self, hits: Values) -> Shift:
        """Compare the whole window, or the silence at its end if the baseline has no pause like it."""
        seconds, (before, after) = np.full(len(hits), self.metrics.step / 1000), self.split
        filled = np.flatnonzero(hits[: after.stop])
        since = max(int(filled.max(initial=-1)) + 1, after.start)
        pause = int(np.diff(np.flatnonzero(hits[before]), prepend=-1).max(initial=1)) - 1
        if after.stop - since >= max(_USUAL_PAUSES * pause, _MIN_SILENCE_MS / self.metrics.step, 2):
            silence = compare_counts(hits, seconds, Split(before, slice(since, after.stop)))
            if -silence.excess >= _MIN_MISSED:
                return replace(silence, strength=max(silence.strength, 1))
        return compare_counts(hits, seconds, self.split)


def _describe(service: str, signal: Signal, text: str, shift: Shift, *, matters: bool) -> Change:
    score = shift.strength if matters else SUPPORTING_SCORE
    return Change(service, signal, text, shift.before, shift.after, "per_second", score)
