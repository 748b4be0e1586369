"""Turns the parameters of `GET /investigation` and the body of `POST /incidents` into questions, and answers them."""

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from sightline_core.errors import SightlineError
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.slos import read_slo
from sightline_datadog.evaluate.tag_filters import by_key
from sightline_datadog.query.tree import MetricQuery
from sightline_investigation.alert_groups import AlertList, Symptom, ask_about, list_kpis
from sightline_investigation.model import MAX_TIME_MS, Gap, Report
from sightline_investigation.slo_lookup import find_slo
from sightline_local.api.responses import ApiError, invalid_parameter, read_shape, respond
from sightline_local.web import slo_figures
from sightline_local.web.alert_groups import Alert, Incident, Investigator, add_journeys, build_symptom
from sightline_local.web.kpis import add_stored_losses
from sightline_local.web.parameters import read_ms
from sightline_slo.kpi_tags import find_kpis

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def answer_request(
    request: Request, backend: Backend, investigator: Investigator, firing: Sequence[Alert], monitor: Symptom | None
) -> Report:
    """Return the report on an incident, a monitor, an SLO or a service; by default on the first incident.

    With a `monitor`, `firing` has only its alerts.

    Raises:
        ApiError: the subject is unknown, or the range is empty.
    """
    start, end = read_ms(request, "from"), read_ms(request, "to")
    if start is not None and start >= min(end or start + 1, backend.now_s() * 1000):
        raise invalid_parameter("from", "use a time before 'to' and before now")
    query = request.query_params
    env, gaps = query.get("env", ""), []
    try:
        subject, alerts = _read_subject(query, backend, firing, monitor)
        # The alerts of a monitor or SLO are the question itself, even if they began after the range.
        if end is not None and not (monitor or query.get("slo")):
            alerts = [alert for alert in alerts if alert.row["since"] <= end]
        if start is None and end is None and subject is None:
            incidents = [
                incident for incident in investigator.find_incidents(firing) if not env or incident.env in {env, ""}
            ]
            # The page of a journey recommends this question, and its incident may be the one without a cause.
            incidents.sort(key=_lacks_paging_journey)
            chosen = next(
                (incident for incident in incidents if query.get("incident") in {incident.id, "", None}), None
            )
            if query.get("incident") and chosen is None:
                raise ApiError(404, "Incident not found: it has ended or has another cause now; choose a time range")
            if others := [
                incident.service or incident.alerts[0].row["name"] for incident in incidents if incident is not chosen
            ]:
                gaps.append(Gap("other incidents", ", ".join(others[:5])))
            if chosen and chosen.report:
                report = replace(chosen.report, missing=(*chosen.report.missing, *gaps))
                return add_stored_losses(backend, report, list_kpis(alert.symptom for alert in chosen.alerts))
            alerts = list(chosen.alerts) if chosen else []
        env = env or next(filter(None, (alert.symptom.env for alert in alerts)), subject.env if subject else "")
        alerts = [alert for alert in alerts if alert.symptom.env in {env, ""}]
        question = ask_about(alerts, env)
        if subject and subject.service and not question.events:
            question = replace(question, services=(subject.service,), route=subject.route)
            question = replace(question, percentile=subject.percentile, slow_ms=subject.slow_ms)
        elif subject is None and (start or end):
            question = replace(question, services=(), route="", symptom="", percentile=None, slow_ms=None)
        journeys = subject.journeys if subject else question.journeys
        report = investigator.investigate(replace(question, start=start, end=end, journeys=journeys))
    except SightlineError as error:
        raise ApiError(404, f"{error.message}; {error.help}") from error
    kpis = list_kpis(filter(None, (subject, *(alert.symptom for alert in alerts))))
    return add_stored_losses(backend, replace(report, missing=(*report.missing, *gaps)), kpis)


async def group_alerts(investigator: Investigator, request: Request) -> Response:
    """Return the groups of the alerts that `investigate --watch` asks about."""
    asked = await read_shape(request, AlertList)
    if not asked.alerts or len(set(asked.alerts)) < len(asked.alerts):
        raise ApiError(400, "Invalid payload: `alerts` needs at least one alert, and each only once")
    for alert in asked.alerts:
        percentile, slow_ms = alert.symptom.percentile or 0, alert.symptom.slow_ms or 0
        if not (0 <= alert.since <= MAX_TIME_MS and 0 <= percentile <= 1 and 0 <= slow_ms <= MAX_TIME_MS):
            ranges = f"`since` and `slow_ms` must be between 0 and {MAX_TIME_MS}, and `percentile` between 0 and 1"
            raise ApiError(400, f"Invalid payload: {ranges}")
    groups = await run_in_threadpool(investigator.explain, asked.alerts, asked.env)
    return respond({"groups": [asdict(group) for group in groups]})


def _read_subject(
    query: Mapping[str, str], backend: Backend, firing: Sequence[Alert], monitor: Symptom | None
) -> tuple[Symptom | None, list[Alert]]:
    """Return what was asked about, and its alerts."""
    if monitor:
        return monitor, list(firing)
    if query.get("slo"):
        slo = find_slo(backend.objects.all("slo"), query["slo"])
        evidence: dict[str, Any] = {
            key: min(values) for key, values in by_key(slo["tags"]).items() if key in {"service", "env"} and values
        }
        queries: Sequence[MetricQuery] = ()
        with suppress(NotEvaluatedError):
            queries = slo_figures.list_queries(slo)
            evidence |= slo_figures.find_trace_filter(read_slo(slo), 0, 0)
        symptom = replace(build_symptom(evidence, queries), kpis=find_kpis(slo["tags"]))
        symptom = add_journeys(symptom, slo["tags"], queries)
        return symptom, [alert for alert in firing if _is_alert_of(alert, slo)]
    named = re.fullmatch(r"service:([^@]+)(?:@(.*))?", query.get("incident", ""))
    if named and (query.get("from") or query.get("to")):
        return build_symptom({"service": named[1], "env": named[2] or ""}), []
    if service := query.get("service"):
        return build_symptom({"service": service}), [alert for alert in firing if alert.symptom.service == service]
    return None, list(firing)


def _lacks_paging_journey(incident: Incident) -> bool:
    return not any(alert.symptom.journeys and "alert:failing" in alert.row["tags"] for alert in incident.alerts)


def _is_alert_of(alert: Alert, slo: Mapping[str, Any]) -> bool:
    """The query of a monitor on traffic names no SLO, but it has the SLO's tags."""
    if alert.row["slo_id"]:
        return bool(alert.row["slo_id"] == slo["id"])
    tags = slo_figures.find_slo_tags(slo)
    return bool(tags) and tags == slo_figures.find_slo_tags(alert.row)
