"""Ranks causes by their share of the symptom, and without one by their strength. All sources end here."""

from collections import defaultdict, deque
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from sightline_investigation.model import (
    Cause,
    Change,
    ChangeEvent,
    Gap,
    Measure,
    Question,
    Requests,
    Signal,
    Symptom,
    Verdict,
)

MAX_CAUSES = 3
MAX_CHANGES = 4
MAX_OTHER_CHANGES = 8
MIN_SCORE = 1.0
MAX_SCORE = 10.0
HIGH_ERROR_RATIO = 0.05
"""A healthy service has fewer failures, so this many forbid to say that all is well, even if they are not new."""
MIN_SHARE = 0.1
"""Smaller shares are within the noise of the division, and repairing them would end no incident."""
_LIKELY_SHARE = 0.5
"""A likely cause explains more than everything else together."""
_MIN_SHARE_OF_BEST = 0.25
"""Without shares, a much weaker change is more often chance or an effect than a second cause."""
_FAILURES = frozenset({"errors", "no_answer", "network"})
"""No release means to fail requests or to leave them waiting, so these are never just a release's changes."""
_SLOWNESS = frozenset({"self_time", "latency", "network"})
_MAX_SILENT = 0.25  # of the usual requests
_MAX_STALLED = 0.5  # of the usual requests
_MAX_UNEXPLAINED = 0.5
_MOSTLY_EARLIER = 0.75  # of a symptom: the rest is within the error of the division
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


@dataclass(frozen=True, slots=True)
class Share:
    """A part of a symptom that arises at `change.service`.

    Attributes:
        fraction: of the additional failures or time.
        certain: the change is clear, and the data leaves no doubt about whose it is.
        trigger: what was done to the system when this part began to grow.
    """

    change: Change
    measure: Measure
    fraction: float
    certain: bool = True
    trigger: ChangeEvent | None = None


@dataclass(frozen=True, slots=True)
class Division:
    """The symptoms that rose, the most important first, and their parts.

    Attributes:
        is_silent: see `is_silent_without_stall`.
        earlier: the causes of episodes that began earlier. What they explain is not ranked.
    """

    symptoms: tuple[Symptom, ...] = ()
    shares: tuple[Share, ...] = ()
    is_silent: bool = False
    earlier: tuple[Cause, ...] = ()


@dataclass(frozen=True, slots=True)
class Ranking:
    """The fields of a report with the same names. The causes have no examples yet."""

    causes: tuple[Cause, ...]
    affected: tuple[str, ...]
    symptoms: tuple[Symptom, ...]
    other_changes: tuple[Change, ...]


def rank(
    changes: Iterable[Change],
    calls: Collection[tuple[str, str]],
    question: Question,
    division: Division,
    released: Collection[str] = (),
) -> Ranking:
    """Return the causes, best first, and what only suffers from them or explains nothing.

    Args:
        changes: the measurements, in any order.
        calls: caller and callee, of baseline and window.
        question: its services and alerts are used.
        division: shares that add up to more than a whole symptom are scaled down.
        released: the services with a new version, flag or setting, which is meant to change what they do.
    """
    ordered = sorted(changes, key=lambda change: (-change.score, change.service, change.text))
    changed = {change.service for change in ordered if change.score >= MIN_SCORE}
    changed |= {share.change.service for share in division.shares if share.fraction >= MIN_SHARE}
    explained = {change for change in ordered if changed & set(change.suffers_from) - {change.service}}
    if not any(change.score >= MIN_SCORE for change in ordered if change not in explained) and not division.shares:
        explained = set()  # services that explain each other
    own = [change for change in ordered if change not in explained and not _is_earlier(change, division.earlier)]
    if division.is_silent and any(_is_unanswered(change, question) for change in own):
        # Others still send to it, so their calls and logs have changed because it is silent.
        own = [change for change in own if change.signal not in {"calls", "logs", "traffic"}]
    division = _without_earlier(replace(division, shares=tuple(_cap(division.shares))))
    shares = division.shares
    causes = _rank_by_share(own, division.symptoms, shares, question)
    if not causes or not _is_mostly_explained(division.symptoms, shares):
        # A release is suspect only if something is wrong, and nothing else accounts for it.
        is_suspect = not causes and (division.symptoms or question.is_alerting)
        excused = () if is_suspect else released
        strongest = _rank_by_strength(c for c in own if c.service not in excused or c.signal in _FAILURES)
        causes = _merge(strongest, causes)
    if question.symptom == "errors" and (division.is_silent or "errors" in _list_measures(division.symptoms)):
        failing = {
            share.change.service for share in shares if share.measure == "errors" and share.fraction >= MIN_SHARE
        }
        causes = [cause for cause in causes if cause.service in failing or not _is_only_slow(cause)]
        if division.is_silent and not any(cause.measure == "latency" for cause in causes):
            division = replace(division, symptoms=tuple(row for row in division.symptoms if row.measure != "latency"))
    named = {cause.service for cause in causes}
    paths = find_paths(calls, list_roots(calls))
    for number, cause in enumerate(causes):
        nearest = find_paths(calls, (name for name in question.services if name != cause.service))
        causes[number] = replace(cause, path=(paths | nearest).get(cause.service, (cause.service,)))
    # What follows from a change that explains nothing is no harm either.
    suffering = find_paths(((name, change.service) for change in explained for name in change.suffers_from), named)
    others = [c for c in own if c.service not in named and (c.score >= MIN_SCORE or c.signal == "version")]
    symptoms = []
    for symptom in division.symptoms:
        accounted = sum(s.fraction for s in shares if s.measure == symptom.measure and s.change.service in named)
        symptoms.append(replace(symptom, unexplained=round(max(1 - accounted, 0), 3)))
    return Ranking(
        tuple(causes),
        tuple(sorted(changed.intersection(suffering) - named)),
        tuple(symptoms),
        tuple(_vary(others, MAX_OTHER_CHANGES)),
    )


def is_silent_without_stall(
    asked: Collection[str], silent: Collection[str], requests: Mapping[str, tuple[Requests, Requests]]
) -> bool:
    """Return whether a service in question has lost its requests, and slowness has not produced that.

    It has if a service is as busy as before with far fewer requests. Each has those of baseline and window.
    The `silent` ones are known to have lost theirs, though a worker may still poll.
    """
    is_silent = any(service in silent for service in asked)
    for service, (before, after) in requests.items():
        if not before.count or after.per_second > _MAX_STALLED * before.per_second:
            continue
        if after.per_second * (after.latency_ms or 0) >= before.per_second * (before.latency_ms or 0) > 0:
            return False
        is_silent |= service in asked and after.per_second <= _MAX_SILENT * before.per_second
    return is_silent


def is_of_first_cause(symptom: Symptom, causes: Sequence[Cause]) -> bool:
    """Return false for what another cause explains, or nothing does, beside a symptom that the first cause has."""
    if not causes or causes[0].measure in {None, symptom.measure}:
        return True
    return symptom.unexplained <= _MAX_UNEXPLAINED and all(cause.measure != symptom.measure for cause in causes)


def list_doubts(ranking: Ranking, question: Question) -> list[Gap]:
    """Return what forbids to say that nothing changed: a symptom or an alert without a cause, or a slow release."""
    if ranking.causes:
        return []
    if ranking.symptoms:
        return [Gap("cause", f"{symptom.text} rose, and nothing explains it") for symptom in ranking.symptoms]
    if question.is_alerting:
        return [Gap("cause", "an alert fires, but what was compared does not show why")]
    slower = sorted({change.service for change in ranking.other_changes if change.signal in {"self_time", "latency"}})
    return [Gap("cause", f"{name} is much slower, though not for these requests") for name in slower]


def decide(causes: Collection[Cause], doubts: Collection[Gap]) -> Verdict:
    """Return the verdict."""
    if causes:
        return "cause"
    return "unknown" if doubts else "unchanged"


def name_effect(effect: Change, trigger: ChangeEvent) -> str:
    """Return the title of a fault that shows in one service, and began with a change of another."""
    return f"{_TITLES[effect.signal].format(effect.service)} since a change of {trigger.service}"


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


def _cap(shares: Sequence[Share]) -> list[Share]:
    totals: dict[Measure, float] = defaultdict(float)
    for share in shares:
        totals[share.measure] += share.fraction
    return [replace(share, fraction=share.fraction / max(totals[share.measure], 1)) for share in shares]


def _list_measures(symptoms: Iterable[Symptom]) -> list[Measure]:
    return [symptom.measure for symptom in symptoms]


def _is_unanswered(change: Change, question: Question) -> bool:
    return change.service in question.services and change.signal == "no_answer" and change.score >= MIN_SCORE


def _is_only_slow(cause: Cause) -> bool:
    return all(change.signal in _SLOWNESS for change in cause.changes if change.score >= MIN_SCORE) and (
        cause.measure == "latency" or cause.changes[0].signal in _SLOWNESS
    )


def _is_earlier(change: Change, earlier: Iterable[Cause], trigger: ChangeEvent | None = None) -> bool:
    """Return whether an earlier cause has a change. One of other requests, with a trigger of its own, is new."""
    known = [row for cause in earlier if cause.service == change.service for row in cause.changes]
    return any(row.signal == change.signal and (trigger is None or row.text == change.text) for row in known)


def _without_earlier(division: Division) -> Division:
    """Return a division without the shares of the earlier causes, and without the symptoms that are theirs."""
    inherited = [share for share in division.shares if _is_earlier(share.change, division.earlier, share.trigger)]
    if not inherited:
        return division
    symptoms = [
        symptom
        for symptom in division.symptoms
        if sum(share.fraction for share in inherited if share.measure == symptom.measure) < _MOSTLY_EARLIER
    ]
    shares = [
        share for share in division.shares if share not in inherited and share.measure in _list_measures(symptoms)
    ]
    return replace(division, symptoms=tuple(symptoms), shares=tuple(shares))


def _rank_by_share(
    changes: Sequence[Change], symptoms: Sequence[Symptom], shares: Sequence[Share], question: Question
) -> list[Cause]:
    measures = _list_measures(symptoms)
    leading = set()
    by_service = defaultdict(list)
    for share in sorted(shares, key=lambda s: (-s.fraction, s.change.service, s.change.text)):
        by_service[share.change.service].append(share)
    causes = []
    for service, parts in by_service.items():
        totals = {measure: sum(part.fraction for part in parts if part.measure == measure) for measure in measures}
        measure = max(totals, key=totals.__getitem__)
        if totals[measure] < MIN_SHARE:
            continue
        if measures[0] == question.symptom and totals[measures[0]] >= _LIKELY_SHARE:
            measure = measures[0]
            leading.add(service)
        weight = sum(totals.values()) / len(totals)
        main = [part for part in parts if part.measure == measure]
        listed = [part.change for part in [main[0], *parts] if part is main[0] or part.fraction >= MIN_SHARE]
        listed += [change for change in changes if change.service == service]
        likely = sum(part.fraction for part in main if part.certain) >= _LIKELY_SHARE
        causes.append(
            replace(
                _build_cause(listed, MIN_SCORE + (MAX_SCORE - MIN_SCORE) * weight),
                share=round(totals[measure], 3),
                measure=measure,
                confidence="likely" if likely else "possible",
                trigger=main[0].trigger or _find_surge(parts),
            )
        )
    # What explains most of what the alert measures comes first, and of equal causes that of the first symptom.
    causes.sort(key=lambda row: (row.service not in leading, -row.score, row.measure != measures[0], row.service))
    return causes[:MAX_CAUSES]


def _find_surge(shares: Iterable[Share]) -> ChangeEvent | None:
    """Return the rise of traffic that slows a cause. Its failures are then time-outs and refusals under that load."""
    triggers = (share.trigger for share in shares if share.fraction >= _LIKELY_SHARE)
    return next((trigger for trigger in triggers if trigger and trigger.kind == "traffic"), None)


def _is_mostly_explained(symptoms: Sequence[Symptom], shares: Sequence[Share]) -> bool:
    """Return whether changes that are strong by themselves have most of a symptom. Else it may be noise."""
    strong = [share for share in shares if share.change.score >= MIN_SCORE]
    return any(sum(s.fraction for s in strong if s.measure == symptom.measure) >= _LIKELY_SHARE for symptom in symptoms)


def _merge(strongest: Sequence[Cause], divided: Sequence[Cause]) -> list[Cause]:
    """Return the strongest changes with the shares that they have, and then the other shares."""
    with_share = {cause.service: cause for cause in divided}
    causes = [replace(with_share.pop(cause.service, cause), score=cause.score) for cause in strongest]
    causes += [replace(cause, score=MIN_SCORE) if strongest else cause for cause in with_share.values()]
    return causes[:MAX_CAUSES]


def _rank_by_strength(changes: Iterable[Change]) -> list[Cause]:
    by_service = defaultdict(list)
    for change in changes:
        by_service[change.service].append(change)
    causes = [_build_cause(listed, listed[0].score) for listed in by_service.values() if listed[0].score >= MIN_SCORE]
    causes.sort(key=lambda cause: (-cause.score, cause.service))
    return [cause for cause in causes[:MAX_CAUSES] if cause.score >= causes[0].score * _MIN_SHARE_OF_BEST]


def _build_cause(changes: Sequence[Change], score: float) -> Cause:
    best = changes[0]
    return Cause(
        best.service, _TITLES[best.signal].format(best.service), round(score, 2), tuple(_vary(changes, MAX_CHANGES))
    )


def _vary(changes: Sequence[Change], limit: int) -> list[Change]:
    """Return the first changes, those of another service or signal before further ones of the same."""
    first: dict[tuple[str, Signal], Change] = {}
    for change in changes:
        first.setdefault((change.service, change.signal), change)
    distinct: dict[tuple[str, str], Change] = {}
    for change in [*first.values(), *changes]:
        distinct.setdefault((change.service, change.text), change)
    return list(distinct.values())[:limit]
