"""Decides on a release by all its SLOs, routes and signals. Any one can stop it, and a pass needs all."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import zip_longest
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_slo.canary import outlook, remarks, sequential
from sightline_slo.canary.comparison import Comparison, compare
from sightline_slo.canary.judge import RECENT_S, judge
from sightline_slo.canary.model import (
    DEFAULT_WAIT_S,
    MINUTE_S,
    RESTARTS,
    SILENT_ROUTES,
    STATUSES,
    Endpoint,
    Process,
    Question,
    Report,
    Signal,
    SloResult,
    Verdict,
)
from sightline_slo.canary.restarts import judge_restarts
from sightline_slo.canary.rollout import NoRolloutError, Rollout, find_rollout
from sightline_slo.canary.routes import find_broken_route, find_most_different
from sightline_slo.canary.silent_routes import judge_silent_routes
from sightline_slo.canary.statuses import judge_status
from sightline_slo.canary.summary import summarize
from sightline_slo.canary.text import name_route

if TYPE_CHECKING:
    from sightline_slo.canary.release import Measured, Release

_MIN_ROUTE_TOLERANCE = 0.05
"""A route is worse by itself beyond twice the tolerance, and this much."""
_MAX_LATE_S = 120
_MIN_WATCHED_S = 4 * MINUTE_S
"""A busy service has enough requests within seconds, before a leak of connections or memory can show."""


def decide(release: Release, question: Question, *, is_last: bool) -> tuple[Report, Rollout | None]:
    """Return the report without the evidence that needs a source, and the rollout if there is one."""
    if not release.slos:
        reasons = (slo.reason for slo in release.skipped if slo.verdict is Verdict.TOO_LITTLE_DATA)
        why = next(reasons, "no SLO can be split by version")
        return make_undecided(question, why, release.skipped, is_final=release.is_hopeless), None
    try:
        rollout = find_rollout([slo.versions for slo in release.slos], question, release.end, release.step)
    except NoRolloutError as error:
        return _decide_without_rollout(release, question, error), None
    # A restart also counts in the warm-up, and stays unsettled across the steps.
    restarts = _judge_restarts(release, question, rollout.stable, rollout.first_seen)
    wait = ""
    if rollout.end - rollout.start < _MIN_WATCHED_S:
        wait = "a pass needs four minutes after the warm-up"
    if question.step_since is not None:
        own_start = question.step_since // release.step * release.step + release.step + question.warm_up_s
        # Until the step has traffic of its own, the earlier steps can still show that the version is worse.
        if own_start < rollout.end:
            rollout = replace(rollout, start=max(rollout.start, own_start))
        if rollout.end < max(own_start + 1, question.step_since + RECENT_S):
            wait = "this step of the rollout has just begun, and only its own requests can pass it"
    comparisons = [
        compare(slo.reading.events, rollout, question.scale_tolerance(slo.indicator.budget)) for slo in release.slos
    ]
    statuses = [_judge_status(status, release, question, comparisons) for status in STATUSES]
    signals = (restarts, *statuses, _judge_silence(release, question, comparisons))
    report = _make_report(release, comparisons, signals, question, wait)
    if report.verdict is Verdict.TOO_LITTLE_DATA:
        report = _add_outlook(report, release, comparisons, question)
        if question.deadline is None and rollout.end + _MAX_LATE_S < rollout.first_seen + DEFAULT_WAIT_S:
            wait = "without --wait, the time is over 30 minutes after the version's first request"
        if is_last and question.pass_on_timeout:
            report = _pass_if_harmless(report, release, comparisons, wait)
    return replace(report, summary=summarize(report)), rollout


def add_signal(report: Report, signal: Signal) -> Report:
    """Return a report of `decide` with one more signal, which takes a pass back if it is unsettled."""
    report = replace(report, signals=(*report.signals, signal))
    if signal.verdict is Verdict.TOO_LITTLE_DATA and report.verdict is not Verdict.WORSE:
        # More traffic or a larger tolerance would not help, so there is no forecast.
        report = replace(report, verdict=Verdict.TOO_LITTLE_DATA, is_final=False, forecast="")
    return replace(report, summary=summarize(report))


def make_undecided(question: Question, why: str, skipped: Iterable[SloResult], *, is_final: bool) -> Report:
    """Return the report on a version that cannot be compared."""
    summary = f"Version {question.version} of {question.service} cannot be judged: {why}."
    report = Report(question.service, question.version, Verdict.TOO_LITTLE_DATA, summary, question.tolerance, is_final)
    return replace(report, slos=tuple(skipped))


def _decide_without_rollout(release: Release, question: Question, error: NoRolloutError) -> Report:
    why = str(error)
    is_final = error.is_final
    is_silent = not any(question.version in slo.versions for slo in release.slos)
    if is_silent and any(group.version == question.version for slo in release.slos for group in slo.reading.probes):
        why = "only health checks and scrapes have called it; send it traffic"
    elif is_silent and (layouts := [slo.reading.layout for slo in release.slos if slo.reading.layout.is_hopeless]):
        why += f"; {layouts[0].advice}"
        is_final = release.is_hopeless
    report = make_undecided(question, why, release.skipped, is_final=is_final)
    if is_final or not is_silent:
        return report
    # A version that dies before its first request.
    born = min((process.first for process in release.processes if process.version == question.version), default=0)
    if born >= question.since:
        signal = _judge_restarts(release, question, None, born + MINUTE_S)
        if signal.verdict is Verdict.WORSE:
            summary = f"Version {question.version} of {question.service} is worse: {signal.reason}."
            return replace(report, verdict=Verdict.WORSE, summary=summary, is_final=True, signals=(signal,))
    return replace(report, forecast=outlook.forecast_before_traffic(release, question))


def _make_report(
    release: Release, comparisons: Sequence[Comparison], signals: tuple[Signal, ...], question: Question, wait: str
) -> Report:
    """Return the report without its summary. `wait` is a reason why no SLO can pass yet."""
    rollout = comparisons[0].rollout
    results = []
    for slo, comparison in zip(release.slos, comparisons, strict=True):
        result = replace(_judge_slo(slo, comparison, len(release.slos)), counted=slo.indicator.counted)
        if wait and result.verdict is Verdict.NO_WORSE:
            result = replace(result, verdict=Verdict.TOO_LITTLE_DATA, reason=wait)
        results.append(result)
    verdict = _combine([*results, *release.skipped], signals)
    return Report(
        question.service,
        question.version,
        verdict,
        "",
        question.tolerance,
        is_final=verdict is not Verdict.TOO_LITTLE_DATA,
        slos=(*results, *release.skipped),
        first_seen=rollout.first_seen,
        start=rollout.start,
        end=rollout.end,
        stable_versions=(rollout.stable,),
        compared_with_before=rollout.alone_from is not None,
        notes=tuple(remarks.list_notes(release, comparisons, results)),
        signals=signals,
    )


def _judge_slo(slo: Measured, comparison: Comparison, slos: int) -> SloResult:
    key = slo.indicator.key
    tolerance = comparison.tolerance
    if not slo.versions:
        why = "no version has any events; check it with `sightline doctor`, or choose the others with --slo"
        return SloResult(key, Verdict.TOO_LITTLE_DATA, why, tolerance)
    whole = (comparison.versions, comparison.rollout, comparison.baseline)
    result = judge(key, *whole, tolerance, tests=slos, strata=comparison.strata, spread=comparison.spread)
    result = replace(result, endpoint=find_most_different(comparison))
    if result.verdict in {Verdict.WORSE, Verdict.NOT_JUDGED}:
        return result
    verdict, route = _judge_routes(comparison, slos)
    if route is None:
        return result
    if verdict is Verdict.WORSE:
        reason = f"{name_route(route.name)} is worse by itself"
        return replace(result, verdict=verdict, reason=reason, endpoint=route, requests_needed=None)
    reasons = filter(None, (result.reason, f"{name_route(route.name)} may be broken"))
    return replace(result, verdict=verdict, reason="; ".join(reasons), endpoint=route)


def _judge_routes(comparison: Comparison, slos: int) -> tuple[Verdict, Endpoint | None]:
    tolerance = max(2 * comparison.tolerance, _MIN_ROUTE_TOLERANCE)
    return find_broken_route(comparison, tolerance, slos / sequential.ROUTES_SHARE)


def _judge_restarts(release: Release, question: Question, stable: str | None, start: int) -> Signal:
    if RESTARTS in question.ignored:
        return Signal(RESTARTS, Verdict.NOT_JUDGED, "it is switched off")
    versions: dict[str | None, list[Process]] = group_by(release.processes, lambda process: process.version)
    new = versions.pop(question.version, None)
    if not new:
        return Signal(RESTARTS, Verdict.NOT_JUDGED, "the source does not show the processes of the new version")
    others = [process for own in versions.values() for process in own]
    return judge_restarts(new, versions.get(stable, others), start, release.end)


def _judge_status(status: str, release: Release, question: Question, comparisons: Sequence[Comparison]) -> Signal:
    if status in question.ignored:
        return Signal(status, Verdict.NOT_JUDGED, "it is switched off")
    if not release.statuses:
        return Signal(status, Verdict.NOT_JUDGED, "the events have no status")
    slo_tolerance = min(comparison.tolerance for comparison in comparisons)
    return judge_status(status, release.statuses[status], comparisons[0].rollout, slo_tolerance)


def _judge_silence(release: Release, question: Question, comparisons: Sequence[Comparison]) -> Signal:
    if SILENT_ROUTES in question.ignored:
        return Signal(SILENT_ROUTES, Verdict.NOT_JUDGED, "it is switched off")
    if not any(route for comparison in comparisons for route in comparison.routes):
        return Signal(SILENT_ROUTES, Verdict.NOT_JUDGED, "the events have no route")
    return judge_silent_routes(zip((slo.reading.events for slo in release.slos), comparisons, strict=True))


def _combine(results: Iterable[SloResult], signals: Iterable[Signal]) -> Verdict:
    of_slos = {result.verdict for result in results} - {Verdict.NOT_JUDGED}
    verdicts = of_slos | {signal.verdict for signal in signals}
    if Verdict.WORSE in verdicts:
        return Verdict.WORSE
    return Verdict.NO_WORSE if of_slos and Verdict.TOO_LITTLE_DATA not in verdicts else Verdict.TOO_LITTLE_DATA


def _add_outlook(report: Report, release: Release, comparisons: Sequence[Comparison], question: Question) -> Report:
    """Add what the undecided SLOs have ruled out, and what the one that is furthest from a pass can still show."""
    results = list(report.slos)
    for number, own in enumerate(comparisons):
        if results[number].verdict is Verdict.TOO_LITTLE_DATA:
            margin = outlook.find_margin(own.minutes, own.baseline, own.tolerance)
            results[number] = replace(results[number], ruled_out=margin)
    judged = zip(results, comparisons, release.slos, strict=False)
    furthest, comparison, slo = max(judged, key=lambda parts: parts[0].requests_needed or 0)
    forecast = outlook.forecast(slo.indicator, comparison, release, question) if furthest.requests_needed else ""
    return replace(report, slos=tuple(results), requests_needed=furthest.requests_needed, forecast=forecast)


def _pass_if_harmless(report: Report, release: Release, comparisons: Sequence[Comparison], wait: str) -> Report:
    """Return the weaker pass for an undecided report, or the report with the reason against it."""
    objections = [wait] if wait else []
    objections += [signal.reason for signal in report.signals if signal.verdict is Verdict.TOO_LITTLE_DATA]
    for result, comparison in zip_longest(report.slos, comparisons):
        if result.verdict is not Verdict.TOO_LITTLE_DATA:
            continue
        if comparison is None or _judge_routes(comparison, len(comparisons))[1]:
            objections.append(f"in {result.key}, {result.reason}")
        elif harm := outlook.find_harm(comparison):
            objections.append(f"in {result.key}, {harm}")
        elif result.ruled_out is None:
            objections.append(f"{result.key} has too few events to rule anything out")
    if release.may_count_probes:
        objections.append("its requests have no route, so all may be health checks")
    if not any(result.ruled_out for result in report.slos):
        objections.append("no SLO has ruled anything out")
    if objections:
        return replace(report, notes=(*report.notes, f"--pass-on-timeout does not apply: {objections[0]}."))
    return replace(report, verdict=Verdict.NO_HARM_FOUND, is_final=True, forecast="")
