"""One look at a release: reads the SLOs of its service, judges each, and adds the evidence."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import count_of, join_names
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_datadog.names import normalize_tag_value
from sightline_slo.canary.environments import OtherEnvironmentError
from sightline_slo.canary.evidence import add_evidence, choose_range
from sightline_slo.canary.indicators import Indicator, UnsplittableError, read_events
from sightline_slo.canary.judge import find_baseline, judge
from sightline_slo.canary.model import HOUR_S, Question, Report, SloResult, Verdict, Versions
from sightline_slo.canary.rollout import NoRolloutError, Rollout, find_rollout, name_version

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

MAX_POINTS = 1490
"""Datadog makes a series with more than 1,500 points coarser."""
MAX_AGE_S = 23 * HOUR_S
"""Of a rollout, so that it and the hour before it have a point for each minute."""
_MAX_SURPLUS = 0.01
_MAX_SURPLUS_EVENTS = 20
"""Good events can be counted a little later than their total."""
_WEAKER = (
    "No other version has much traffic now, so the hour before the rollout is compared. This is weaker: "
    "an outage of a dependency or a change of the traffic counts against the new version."
)


def select_indicators(indicators: Sequence[Indicator], question: Question) -> list[Indicator]:
    """Return the SLOs of the service that the question asks for.

    Raises:
        SightlineError: the service is misspelt, a named SLO is unknown, or they belong to several environments.
    """
    service = normalize_tag_value(question.service)
    own = [indicator for indicator in indicators if service in map(normalize_tag_value, indicator.services)]
    services = sorted({name for indicator in indicators for name in indicator.services})
    if not own and (near := did_you_mean(question.service, services)):
        raise SightlineError(f"no SLO has the service `{question.service}`", help=f"did you mean `{near}`?")
    by_key = group_by(own, lambda indicator: indicator.key)
    for key in question.slos:
        if key not in by_key:
            fix = suggestion(key, by_key, f"use one of: {join_names(sorted(by_key)) or 'none'}")
            raise SightlineError(f"{question.service} has no SLO `{key}`", where="--slo", help=fix)
    chosen = [indicator for indicator in own if not question.slos or indicator.key in question.slos]
    places = sorted({indicator.place for indicator in chosen} - {""})
    if len(places) > 1:
        message = f"{question.service} has SLOs in several places"
        raise SightlineError(message, why=f"in {join_names(places)}", help="choose one with --env or --project")
    return sorted(chosen, key=lambda indicator: indicator.key)


def analyse(indicators: Sequence[Indicator], question: Question, now: int, *, is_last: bool) -> Report:
    """Return the verdict by some SLOs. Endpoints and traces are only read for a decision, or at the last look.

    Raises:
        SightlineError: a source failed.
    """
    if not indicators:
        why = f"no SLO of {question.service} was found; push its SLOs, or check --env and --project"
        return _make_undecided(question, why, (), is_final=True)
    times = choose_range(question.since - HOUR_S, now, MAX_POINTS)
    end = (now - max(indicator.source.late_s for indicator in indicators)) // times.step * times.step
    events: dict[int, Versions] = {}
    skipped = []
    for number, indicator in enumerate(indicators):
        try:
            _require_queries(indicator)
            versions = read_events(indicator, question.version, times).get("", {})
            _require_one_counter(versions)
            events[number] = versions
        except OtherEnvironmentError as error:
            skipped.append(SloResult(indicator.key, Verdict.TOO_LITTLE_DATA, str(error)))
        except UnsplittableError as error:
            skipped.append(SloResult(indicator.key, Verdict.NOT_JUDGED, str(error)))
    for number in _find_foreign(indicators, events, question.version):
        del events[number]
        skipped.append(SloResult(indicators[number].key, Verdict.NOT_JUDGED, "it counts the events of another service"))
    if not events:
        is_final = all(indicator.problem for indicator in indicators)
        reasons = (result.reason for result in skipped if result.verdict is Verdict.TOO_LITTLE_DATA)
        return _make_undecided(question, next(reasons, "no SLO can be split by version"), skipped, is_final=is_final)
    try:
        rollout = find_rollout(events.values(), question, end, times.step)
    except NoRolloutError as error:
        return _make_undecided(question, str(error), skipped, is_final=error.is_final)
    judged = [indicators[number] for number in events]
    results = _judge_all(judged, list(events.values()), rollout, question)
    notes = [_WEAKER] if rollout.alone_from else []
    if is_last or _combine(results) is not Verdict.TOO_LITTLE_DATA:
        results = [add_evidence(*pair, rollout, question, notes.append) for pair in zip(results, judged, strict=True)]
    return _make_report(question, rollout, [*results, *skipped], notes)


def _require_queries(indicator: Indicator) -> None:
    if indicator.problem:
        raise UnsplittableError(indicator.problem)
    if not indicator.bad:
        raise UnsplittableError("its good events are all its events, so none can be bad")
    if indicator.budget <= 0:
        raise UnsplittableError("it has no error budget")
    if len(indicator.measured) > 1 or "*" in "".join(indicator.measured):
        raise UnsplittableError(f"it counts the events of several services: {join_names(sorted(indicator.measured))}")


def _require_one_counter(versions: Versions) -> None:
    for points in versions.values():
        surplus = -sum(counts.bad for counts in points.values())
        if surplus > _MAX_SURPLUS * sum(counts.total for counts in points.values()) + _MAX_SURPLUS_EVENTS:
            raise UnsplittableError("its good events exceed its total for one version, so another service counts them")


def _find_foreign(indicators: Sequence[Indicator], events: Mapping[int, Versions], version: str) -> list[int]:
    """Return the SLOs that cannot get the version, by the names and versions of the SLOs that have got it."""
    own = [number for number, versions in events.items() if version in versions]
    names = {name for number in own for name in (*indicators[number].measured, *indicators[number].services)}
    known = {name for number in own for name in events[number]}
    return [
        number
        for number, versions in events.items()
        if own and versions and (indicators[number].measured - names or known.isdisjoint(versions))
    ]


def _judge_all(
    indicators: Sequence[Indicator], events: Sequence[Versions], rollout: Rollout, question: Question
) -> list[SloResult]:
    results = []
    for indicator, versions in zip(indicators, events, strict=True):
        tolerance = round(question.tolerance * indicator.budget, 12)
        if versions:
            baseline = find_baseline(versions, rollout, tolerance)
            results.append(judge(indicator.key, versions, rollout, baseline, tolerance, tests=len(indicators)))
        else:
            why = "no version has any events; check it with `sightline doctor`, or choose the others with --slo"
            results.append(SloResult(indicator.key, Verdict.TOO_LITTLE_DATA, why, tolerance))
    return results


def _combine(results: Iterable[SloResult]) -> Verdict:
    verdicts = {result.verdict for result in results} - {Verdict.NOT_JUDGED}
    if Verdict.WORSE in verdicts:
        return Verdict.WORSE
    return Verdict.NO_WORSE if verdicts == {Verdict.NO_WORSE} else Verdict.TOO_LITTLE_DATA


def _make_undecided(question: Question, why: str, skipped: Iterable[SloResult], *, is_final: bool) -> Report:
    summary = f"Version {question.version} of {question.service} cannot be judged: {why}."
    report = Report(question.service, question.version, Verdict.TOO_LITTLE_DATA, summary, question.tolerance, is_final)
    return replace(report, slos=tuple(skipped))


def _make_report(question: Question, rollout: Rollout, results: Sequence[SloResult], notes: Sequence[str]) -> Report:
    verdict = _combine(results)
    needed = None
    if verdict is Verdict.TOO_LITTLE_DATA:
        needed = max((result.requests_needed for result in results if result.requests_needed), default=None)
    return Report(
        question.service,
        question.version,
        verdict,
        _summarize(question, rollout, results, needed),
        question.tolerance,
        is_final=verdict is not Verdict.TOO_LITTLE_DATA,
        slos=tuple(results),
        first_seen=rollout.first_seen,
        start=rollout.start,
        end=rollout.end,
        stable_versions=rollout.stable,
        compared_with_before=rollout.alone_from is not None,
        requests_needed=needed,
        notes=tuple(dict.fromkeys(notes)),
    )


def _summarize(question: Question, rollout: Rollout, results: Sequence[SloResult], needed: int | None) -> str:
    subject = f"Version {question.version} of {question.service}"
    stable = join_names([name_version(version) for version in rollout.stable])
    by_verdict = group_by(results, lambda result: result.verdict)
    verdict = _combine(results)
    if verdict is Verdict.WORSE:
        keys = join_names([result.key for result in by_verdict[verdict]])
        return f"{subject} has more bad events than {stable} in {keys}."
    if verdict is Verdict.NO_WORSE:
        skipped = len(by_verdict.get(Verdict.NOT_JUDGED, ()))
        rest = f"; {skipped} more could not be judged" if skipped else ""
        return f"{subject} is within the tolerance of {stable} in {count_of(len(by_verdict[verdict]), 'SLO')}{rest}."
    # The SLO that is furthest from a pass.
    open_slo = max(by_verdict.get(verdict, results), key=lambda slo: (bool(slo.reason), slo.requests_needed or 0))
    reasons = [open_slo.reason] if open_slo.reason else []
    if open_slo.new.total:
        reasons.append(f"{open_slo.new.bad:,.0f} of {open_slo.new.total:,.0f} events are bad in {open_slo.key}")
    if needed:
        reasons.append(f"to pass, it needs about {needed:,} more requests that are as good as those of {stable}")
    return f"{subject} cannot be judged yet: {'; '.join(reasons)}."
