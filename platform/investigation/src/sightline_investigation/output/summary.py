"""Words the three parts with which every output begins. They have text from telemetry, so outputs must escape them."""

from collections.abc import Iterator, Sequence

from sightline_core.outputs.markdown import flat
from sightline_core.quantities import join_names
from sightline_investigation.losses import describe_loss
from sightline_investigation.model import Cause, FailedRun, Impact, Loss, Report, Summary, Symptom
from sightline_investigation.output import phrases
from sightline_investigation.output.changes import describe_change_event, name_subject
from sightline_investigation.ranking import HIGH_ERROR_RATIO, is_of_first_cause

_MAX_ITEMS = 2
"""Of symptoms and of losses, each: a part must fit a phone's screen."""
_MAX_LENGTH = 300


def write_headline(report: Report) -> str:
    """Return the first line: the best cause and how sure it is, or why there is none."""
    if not report.causes:
        return phrases.VERDICTS[report.verdict]
    cause = report.causes[0]
    headline = f"{phrases.HEADLINES[cause.confidence]}: {flat(cause.title, _MAX_LENGTH)}"
    if cause.trigger is None or cause.trigger.kind == "traffic":
        return headline
    deed = {"release": "the release", "restart": "the replacement"}.get(cause.trigger.kind, "a change")
    return f"{headline}, after {deed} of {name_subject(cause.trigger)}"


def summarize(report: Report, alerts: Sequence[str] = ()) -> Summary | None:
    """Return what users suffer, the cause and what to do; None if there is nothing to explain.

    `alerts` are the names of those that fire, if the report's timeline lacks them.
    """
    if report.verdict == "unchanged":
        return None
    names = alerts or [event.text for event in report.timeline if event.kind == "alert"]
    impact = " ".join(_describe_impact(report, list(dict.fromkeys(names))))
    if not report.causes:
        return Summary(impact, f"Unknown. {_describe_search(report)}".rstrip(), _advise_without_cause(report))
    cause = report.causes[0]
    return Summary(impact, _describe_cause(cause, report), flat(cause.action, 2 * _MAX_LENGTH))


def split_losses(report: Report) -> tuple[list[Loss], list[Loss]]:
    """Return the KPIs that the summary has, and the others, such as those that rose."""
    shown = [loss for loss in report.losses if loss.shortfall > 0 and report.verdict != "unchanged"][:_MAX_ITEMS]
    return shown, [loss for loss in report.losses if loss not in shown]


def _describe_impact(report: Report, alerts: Sequence[str]) -> Iterator[str]:
    symptoms = tuple(row for row in report.symptoms if is_of_first_cause(row, report.causes))
    if run := report.failed_run:
        yield from _describe_run(run, report.window.end)
        symptoms = tuple(row for row in symptoms if row.measure == "errors" or run.reason == "slowness")
    yield from map(_describe_symptom, symptoms[:_MAX_ITEMS])
    unmeasured = [text for row in report.impact[:1] for text in _describe_other_outcomes(row)]
    yield from unmeasured
    if not symptoms and not run and not unmeasured:
        yield next(filter(None, map(_describe_drop, report.impact)), "") or _describe_no_symptom(report, alerts)
    yield from (f"{flat(describe_loss(loss), _MAX_LENGTH)}." for loss in split_losses(report)[0])


def _describe_other_outcomes(impact: Impact) -> Iterator[str]:
    """Yield the rises of requests that did not succeed, and are no failures."""
    name = flat(impact.service)
    if shares := phrases.describe_rise(impact, "refused"):
        yield f"Answers of {name} with status 4xx rose from {shares}."
    if shares := phrases.describe_rise(impact, "abandoned"):
        yield f"Requests of {name} that their clients gave up, though they were not late, rose from {shares}."


def _describe_run(run: FailedRun, now: int) -> Iterator[str]:
    if run.at is None:
        yield f"The alert of {flat(run.journey)} fires, but no record of a failed run was found."
        return
    step = f' in the step "{flat(run.step)}"' if run.step else ""
    error = f": {flat(run.error, _MAX_LENGTH).rstrip('.')}" if run.error else ""
    yield f"{flat(run.journey)} failed{step} at {phrases.format_time(run.at, beside=now)} UTC{error}."
    if span := run.deepest_error:
        place = flat(span.service) if run.in_step else f"{flat(span.service)}, perhaps of another step"
        yield f"Deepest error, in {place}: {flat(span.error or f'{span.resource} failed', _MAX_LENGTH).rstrip('.')}."
    elif run.traced:
        yield "No error was found in its trace."
    else:
        yield "No spans of the target were found in its trace."


def _describe_drop(impact: Impact) -> str:
    before, after = impact.before, impact.after
    if before is None or not before.count or after.per_second > before.per_second / 2:
        return ""
    if not after.count:
        return f"No requests of {flat(impact.service)} are seen any more."
    rates = (phrases.format_value(requests.per_second, "per_second") for requests in (before, after))
    return f"Requests of {flat(impact.service)} fell from {' to '.join(rates)}."


def _describe_no_symptom(report: Report, alerts: Sequence[str]) -> str:
    for row in report.impact:
        if row.after.errors >= HIGH_ERROR_RATIO * row.after.count > 0:
            share = phrases.format_value(row.after.errors / row.after.count, "ratio")
            return f"Failed requests of {flat(row.service)}: {share}."
    if alerts:
        return f"Alerting: {join_names([flat(name.removeprefix('Alert: ')) for name in alerts], 1)}."
    if report.causes:
        return "No rise of failures or latency was measured."
    return "Whether users suffer could not be measured."


def _describe_symptom(symptom: Symptom) -> str:
    text = flat(symptom.text)
    subject = text if text[1:2].isdigit() else text[0].upper() + text[1:]
    after = phrases.format_value(symptom.after, symptom.unit)
    if symptom.before is None or symptom.after <= symptom.before:
        return f"{subject}: {after}."
    return f"{subject} rose from {phrases.format_value(symptom.before, symptom.unit)} to {after}."


def _describe_cause(cause: Cause, report: Report) -> str:
    title = f"{flat(cause.title, _MAX_LENGTH)} ({cause.confidence})."
    if cause.trigger:
        return f"{title} {describe_change_event(cause.trigger, beside=report.window.end)}."
    if not cause.score and report.failed_run:
        nearest = [describe_change_event(row, beside=report.window.end) for row in report.nearby_changes[:1]]
        return " ".join([title, "Only the trace of this run shows it.", *(f"Nearby: {text}." for text in nearest)])
    # Some faults show only a while after their change, so the reader must hear of one in the same service.
    earlier = [row for row in report.nearby_changes if row.service == cause.service and row.at < report.window.start]
    if earlier:
        change = describe_change_event(earlier[0], beside=report.window.end)
        doubt = "the fault did not begin with that" if earlier[0].seen else "it is not known when that took effect"
        return f"{title} {change}, but {doubt}."
    return f"{title} {_describe_search(report)}".rstrip()


def _describe_search(report: Report) -> str:
    if not report.searched:
        return ""
    *others, last = report.searched
    places = f"{', '.join(others)} or {last}" if others else last
    return f"No trigger was found in {places}."


def _advise_without_cause(report: Report) -> str:
    if report.failed_run and report.failed_run.step and not report.nearby_changes:
        return "Open the failed run, and try its step by hand."
    if report.nearby_changes and report.nearby_changes[0].kind == "restart":
        return f"Check why {name_subject(report.nearby_changes[0])} were replaced, which is the nearest change."
    if report.nearby_changes:
        return f"Check whether {name_subject(report.nearby_changes[0])}, the nearest change, is related."
    if not report.symptoms and any(phrases.describe_rise(row, "abandoned") for row in report.impact[:1]):
        return "Check why clients leave early, such as a shorter time-out in an app or a load balancer."
    if report.symptoms:
        return "Open some failed or slow requests, and see where they differ from the others."
    return "Check by hand whether users are affected; what could not be compared is listed under Missing."
