"""Ranks services by their changes. All sources end here."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Collection, Iterable, Sequence

from sightline_investigation.model import Cause, Change, Signal

MAX_CAUSES = 3
MAX_CHANGES = 4
MIN_SCORE = 1.0
_FURTHER_SIGNAL = 0.25
"""The weight of a service's other signals: they often measure the same requests."""
_MIN_SHARE_OF_BEST = 0.25
_TITLES: dict[Signal, str] = {
    "errors": "Errors in {}",
    "no_answer": "{} does not answer",
    "self_time": "Slow requests in {}",
    "latency": "Slow requests in {}",
    "network": "Calls wait on their way to {}",
    "calls": "The calls of {} changed",
    "logs": "The logs of {} changed",
    "cpu": "High CPU usage in {}",
    "memory": "High memory usage in {}",
    "traffic": "The traffic of {} changed",
    "version": "New version of {}",
}


def rank(
    changes: Iterable[Change], calls: Collection[tuple[str, str]], services: Sequence[str] = ()
) -> tuple[tuple[Cause, ...], tuple[str, ...]]:
    """Return the causes, best first and without examples, and the services that only suffer from one.

    Args:
        changes: in any order.
        calls: caller and callee, of baseline and window.
        services: those with the symptom.
    """
    ordered = sorted(changes, key=lambda change: (-change.score, change.service, change.text))
    changed = {change.service for change in ordered if change.score >= MIN_SCORE}
    explained = {change for change in ordered if changed & set(change.suffers_from) - {change.service}}
    if not any(change.score >= MIN_SCORE for change in ordered if change not in explained):
        explained = set()  # services that explain each other
    own: dict[str, list[Change]] = defaultdict(list)
    for change in ordered:
        if change not in explained:
            own[change.service].append(change)
    causes = [_build_cause(listed, calls, services) for listed in own.values() if listed[0].score >= MIN_SCORE]
    causes.sort(key=lambda cause: (-cause.score, cause.service))
    named = tuple(cause for cause in causes[:MAX_CAUSES] if cause.score >= causes[0].score * _MIN_SHARE_OF_BEST)
    return named, tuple(sorted(changed - {cause.service for cause in causes}))


def list_roots(calls: Collection[tuple[str, str]]) -> list[str]:
    """Return the callers that no service calls."""
    return sorted({caller for caller, _ in calls} - {callee for _, callee in calls})


def find_paths(calls: Iterable[tuple[str, str]], starts: Iterable[str]) -> dict[str, tuple[str, ...]]:
    """Return the shortest path of calls to each service that one of `starts` reaches."""
    callees = defaultdict(list)
    for caller, callee in sorted(calls):
        callees[caller].append(callee)
    paths: dict[str, tuple[str, ...]] = {start: (start,) for start in starts}
    pending = deque(paths)
    while pending:
        caller = pending.popleft()
        for callee in callees[caller]:
            if callee not in paths:
                paths[callee] = (*paths[caller], callee)
                pending.append(callee)
    return paths


def _build_cause(changes: Sequence[Change], calls: Collection[tuple[str, str]], services: Sequence[str]) -> Cause:
    best = changes[0]
    by_signal: dict[Signal, Change] = {}
    for change in changes:
        by_signal.setdefault(change.signal, change)
    score = best.score + _FURTHER_SIGNAL * (sum(change.score for change in by_signal.values()) - best.score)
    shown = tuple(dict.fromkeys([*by_signal.values(), *changes]))[:MAX_CHANGES]
    paths = find_paths(calls, list_roots(calls)) | find_paths(
        calls, (name for name in services if name != best.service)
    )
    path = paths.get(best.service, (best.service,))
    return Cause(best.service, _TITLES[best.signal].format(best.service), round(score, 2), shown, path)
