"""Decides which runs a question is about, and what a failed one changes in the answer."""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from sightline_core.quantities import join_names
from sightline_investigation.actions import add_action
from sightline_investigation.journeys.runs import SERVICE
from sightline_investigation.model import Cause, Change, FailedRun, Gap, Question, Report, Window

_NAMES = re.compile(r"\bjourney(?::([\w-]+)| IN \(([^)]*)\))")
_FAILURES = re.compile(r"\bsightline\.journey\.(failing|runs)\b")
_RECENT_MS = 15 * 60_000
_ALERT_MS = 7 * 86_400_000  # a rare journey alerts until its next run
_MAX_CAUSES = 3
_GATEWAY_STATUSES = frozenset({502, 503, 504})


def name_journeys(tags: Collection[str], queries: Iterable[str]) -> tuple[str, ...]:
    """Return the journeys and probes whose failures a monitor or an SLO is about."""
    if "alert:blind" in tags:
        return ()
    texts = [query for query in queries if _FAILURES.search(query)]
    if f"service:{SERVICE}" in tags and "alert:failing" in tags:
        texts += tags  # the query of a composite has only IDs
    lists = (one or several for text in texts for one, several in _NAMES.findall(text))
    return tuple(sorted({name.strip() for names in lists for name in names.split(",")}))


def choose_period(question: Question, end: int) -> Window:
    """Return the time in which the failed run is sought."""
    look_back = _ALERT_MS if _is_journey_alert(question) else _RECENT_MS
    return Window(question.start or max(end - look_back, 0), end)


def reorder_causes(causes: Sequence[Cause], run: FailedRun | None, question: Question) -> tuple[Cause, ...]:
    """Return first the causes that can have failed the run; without any, the service of its deepest error.

    If only failures are in question, what just made requests slower is no cause.
    """
    if run is None:
        return tuple(causes)
    causes = [cause for cause in causes if cause.service != SERVICE]  # the runner only reports the failure
    first = [cause for cause in causes if _can_fail(cause, run)] or _blame_deepest_error(run, causes)
    others = [cause for cause in causes if all(cause.service != chosen.service for chosen in first)]
    if question.symptom == "errors":
        others = [cause for cause in others if cause.measure != "latency"]
    return (*first, *others)[:_MAX_CAUSES]


def add_failed_run(report: Report, run: FailedRun | None, question: Question) -> Report:
    """Return a report that begins with a failed run, or says that none of the journeys in question was found."""
    if run is None and question.journeys:
        names = join_names(question.journeys)
        report = replace(report, missing=(Gap("failed runs", f"no record of {names} was found"), *report.missing))
        run = FailedRun(join_names(question.journeys, 1)) if _is_journey_alert(question) else None
    if run is None:
        return report
    causes = reorder_causes(report.causes, run, question)
    dropped = [cause for cause in report.causes if cause not in causes]
    triggers = {cause.trigger for cause in causes}
    nearby = [cause.trigger for cause in dropped if cause.trigger and cause.trigger not in triggers]
    return replace(
        report,
        verdict="cause" if causes else "unknown",
        failed_run=run,
        causes=causes,
        affected=tuple(name for name in report.affected if all(name != cause.service for cause in causes)),
        other_changes=(*(change for cause in dropped for change in cause.changes[:1]), *report.other_changes),
        nearby_changes=tuple(dict.fromkeys([*nearby, *report.nearby_changes])),
    )


def _is_journey_alert(question: Question) -> bool:
    """Beside other alerts, that of a journey may be the ticket for a failure that has long ended."""
    return bool(question.journeys) and question.is_alerting and question.symptom == "errors" and not question.services


def _can_fail(cause: Cause, run: FailedRun) -> bool:
    if cause.measure == "errors" or cause.changes[0].signal in {"errors", "no_answer"} or run.reason == "slowness":
        return True
    # A proxy without spans may have given up on a slow service.
    return run.deepest_error is None and (not run.reason or run.status in _GATEWAY_STATUSES)


def _blame_deepest_error(run: FailedRun, causes: Sequence[Cause]) -> list[Cause]:
    """One trace is no comparison, so its cause is only possible. Little traffic leaves no other evidence."""
    span = run.deepest_error
    if span is None or not run.in_step:
        return []
    change = Change(
        span.service, "errors", f"failures in the last failed run of {run.journey}", None, 1, "per_request", 0
    )
    trigger = next((cause.trigger for cause in causes if cause.service == span.service), None)
    cause = Cause(span.service, f"Errors in {span.service}", 0, (change,), (span.service,), trace=span, trigger=trigger)
    return [add_action(cause)]
