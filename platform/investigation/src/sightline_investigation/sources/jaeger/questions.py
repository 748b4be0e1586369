"""Turns the options of the command into a question for Jaeger, with the pages that fire."""

from dataclasses import replace

from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_investigation.alert_groups import Alert, ask_about
from sightline_investigation.model import Gap, Question, Report
from sightline_investigation.sources.jaeger.investigation import investigate
from sightline_investigation.sources.jaeger.pages import list_keys, list_pages
from sightline_investigation.sources.jaeger.stack import Stack
from sightline_investigation.sources.prometheus.alertmanager import list_all
from sightline_investigation.sources.prometheus.slos import read_symptom


def answer(stack: Stack, question: Question, key: str | None, now: int) -> Report:
    """Return the report on an SLO, on the question's service, or else on what fires.

    Raises:
        SightlineError: the SLO is unknown, or as in `investigate`.
    """
    symptoms = {slo.key: read_symptom(slo, stack.env) for slo in stack.slos}
    if key and key not in symptoms:
        otherwise = "use the key of one of the project's SLOs for Prometheus, or ask with --service"
        raise SightlineError(f"unknown SLO `{key}`", where="--slo", help=suggestion(key, symptoms, otherwise))
    listing = list_all(stack.alertmanagers if question.start is None and question.end is None else ())
    alerts = [page.alert for page in list_pages(stack, listing.alerts) if page.alert.symptom.has_requests]
    if key:
        alerts = [alert for alert in alerts if key in list_keys(stack, [alert])]
    elif question.services:
        alerts = [alert for alert in alerts if alert.symptom.service in question.services]
    asked = question
    if alerts:
        asked = ask_about(alerts, question.env)
    elif key:
        about = ask_about([Alert(0, "", key, now, symptoms[key])], question.env)
        asked = replace(about, events=(), start=question.start, end=question.end)
    report = investigate(stack, asked, now, [key] if key else list_keys(stack, alerts))
    if not listing.problems:
        return report
    gaps = (Gap("alerts", problem) for problem in listing.problems)
    return replace(report, verdict="cause" if report.causes else "unknown", missing=(*gaps, *report.missing))
