"""The steps of an investigation: the alerts, all services in outline, the nearest ones in detail, then examples."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_datadog.names import normalize_service, normalize_tag_value
from sightline_datadog.settings import resolve
from sightline_datadog.sites import find_app
from sightline_datadog.transport import ClientTransport
from sightline_investigation.alert_groups import Alert, Group, ask_about, explain_alerts
from sightline_investigation.change_events import LOOK_BACK_MS
from sightline_investigation.history import BASELINE_MS
from sightline_investigation.journeys.questions import add_failed_run, choose_period
from sightline_investigation.metrics.analysis import abridge, analyse
from sightline_investigation.metrics.series import Metrics
from sightline_investigation.model import ChangeEvent, Question, Report, Window
from sightline_investigation.ranking import find_paths
from sightline_investigation.sources.datadog import examples
from sightline_investigation.sources.datadog.alerts import Subject, add_subjects, find_subjects, resolve_alerts
from sightline_investigation.sources.datadog.api import RETRY, TIMEOUT_S, Api, Endpoint
from sightline_investigation.sources.datadog.deployments import read_changes
from sightline_investigation.sources.datadog.journey_runs import find_failed_run
from sightline_investigation.sources.datadog.kpis import read_losses
from sightline_investigation.sources.datadog.trace_metrics import (
    MAX_LISTED,
    Reader,
    assign_roles,
    count_hits,
    list_metrics,
)
from sightline_slo.suggestions.discovery import is_production

type _Hits = Mapping[str, Mapping[str, Mapping[str, float]]]

_SERVICES = Endpoint("/api/v2/apm/services", "names of services")
_DELAY_MS = 60_000
"""Newer points may still be on their way, and would look like a loss of traffic."""
_DAY_MS = 86_400_000
_MAX_DAYS = 7  # with its baseline, a longer window needs steps of more than two hours
_MAX_POINTS = 300  # for each series: answers stay small, and two hours have steps of 30 s
_MAX_SUSPECTS = 10  # the services that are read by host, which may be thousands of series each
_STEPS_MS = (30_000, 60_000, 120_000, 300_000, 600_000, 1_800_000, 7_200_000)


def investigate(
    question: Question, *, monitor: int | None, slo: str | None, environ: Mapping[str, str], now_ms: int
) -> Report:
    """Answer a question about a monitor, an SLO, services or a time; without any of them, about what fires now.

    Raises:
        SightlineError: Datadog cannot be reached, something in the question is unknown, or the window is too long.
    """
    target = resolve(environ)
    api = Api(ClientTransport(target, timeout_s=TIMEOUT_S, retry=RETRY))
    services = tuple(map(normalize_service, question.services))
    question = given = replace(question, services=services, env=normalize_tag_value(question.env) or question.env)
    about_alerts = monitor is not None or slo or not (services or question.start or question.end)
    subjects: list[Subject] = []
    if about_alerts:
        subjects = find_subjects(api, question, monitor, slo)
        question = add_subjects(api, question, subjects)
    question = _drop_other_alerts(api, question, now_ms)
    grid = _choose_grid(api, question, now_ms)
    names = list_metrics(api, grid.start)
    hits = count_hits(api, grid, names)
    if not question.journeys:  # their site need not be traced
        _check_names(api, given, hits, subjects)
    question = replace(question, env=question.env or _choose_env(api, question.services, hits))
    app = find_app(target.host, environ.get("DD_SITE") or environ.get("DATADOG_SITE", ""))
    if question.env in hits:
        # Otherwise alerts only add to the question: they choose neither its environment nor its time.
        question = question if about_alerts else resolve_alerts(api, question, None, None)
        roles = {service: assign_roles(service, counts) for service, counts in hits[question.env].items()}
        question = replace(question, reported_changes=_read_changes(api, question.env, grid, now_ms))
        metrics = _read_metrics(Reader(api, grid, question.env, roles), question, names)
        report = add_context(api, app, _analyse_with_run(api, metrics, question, now_ms), metrics)
    else:
        report = _link_run(app, _analyse_with_run(api, grid, question, now_ms))
    return read_losses(api.transport, _add_gaps(api, report), question.kpis, now_ms - _DELAY_MS)


def explain(api: Api, alerts: Sequence[Alert], env: str, now_ms: int) -> list[Group]:
    """Group alerts by their cause, from one reading of the metrics. `add_context` completes a report.

    Raises:
        SightlineError: Datadog cannot be reached.
    """
    question = _drop_other_alerts(api, replace(ask_about(alerts, env), percentile=None, slow_ms=None), now_ms)
    grid = _choose_grid(api, question, now_ms)
    names = list_metrics(api, grid.start)
    hits = count_hits(api, grid, names)
    env = env or _choose_env(api, question.services, hits)
    roles = {service: assign_roles(service, counts) for service, counts in hits.get(env, {}).items()}
    reader = Reader(api, grid, env, roles)
    changes = _read_changes(api, env, grid, now_ms) if roles else None
    metrics = _read_metrics(reader, replace(question, env=env, reported_changes=changes), names) if roles else grid
    groups = explain_alerts(alerts, env, None, _MetricAnalysis(reader, metrics, changes, now_ms))
    return [replace(group, report=_add_gaps(api, group.report)) for group in groups]


@dataclass(slots=True)
class _MetricAnalysis:
    reader: Reader
    metrics: Metrics
    changes: tuple[ChangeEvent, ...] | None
    now_ms: int
    _reports: dict[Question, Report] = field(default_factory=dict)

    def find_first_cause(self, question: Question) -> str | None:
        return next((cause.service for cause in self.write_report(question).causes), None)

    def write_report(self, question: Question) -> Report:
        if question not in self._reports:
            series = (*self.metrics.series, *self.reader.read_symptom(question))
            metrics = replace(self.metrics, series=series)
            asked = replace(question, reported_changes=self.changes, still_fires=False)
            self._reports[question] = _analyse_with_run(self.reader.api, metrics, asked, self.now_ms)
        return self._reports[question]


def _analyse_with_run(api: Api, metrics: Metrics, question: Question, now_ms: int) -> Report:
    run = find_failed_run(api, question.env, question.journeys, choose_period(question, question.end or now_ms))
    return add_failed_run(analyse(metrics, question), run, question)


def _link_run(app: str, report: Report) -> Report:
    if report.failed_run is None:
        return report
    run = examples.link_run(app, report.failed_run)
    causes = (replace(cause, trace=run.deepest_error) if cause.trace else cause for cause in report.causes)
    return replace(report, failed_run=run, causes=tuple(causes))


def _read_changes(api: Api, env: str, grid: Metrics, now_ms: int) -> tuple[ChangeEvent, ...]:
    # A pipeline may report a change after its first effects, and a later change may have undone it.
    end = min(grid.time_at(grid.size) + _DAY_MS, now_ms)
    return tuple(read_changes(api, env, Window(grid.start - LOOK_BACK_MS, end)))


def _add_gaps(api: Api, report: Report) -> Report:
    verdict = report.verdict if report.causes or api.complete else "unknown"
    unread = {gap.signal for gap in api.gaps}
    searched = tuple(place for place in report.searched if place not in unread)
    return replace(
        report, verdict=verdict, searched=searched, missing=tuple(dict.fromkeys([*api.gaps, *report.missing]))
    )


def _drop_other_alerts(api: Api, question: Question, now_ms: int) -> Question:
    end = min(question.end or now_ms, now_ms)
    if question.start is None and any(event.at < end - _DAY_MS for event in question.events):
        api.report("onset", "the alert is older than a day; give its time with --from and --to", needed=True)
    first = 0 if question.start else end - _DAY_MS
    last = end + BASELINE_MS
    return replace(question, events=tuple(event for event in question.events if first <= event.at <= last))


def _choose_grid(api: Api, question: Question, now_ms: int) -> Metrics:
    """Return the complete intervals of the window and the time before it, without series."""
    end = min(question.end or now_ms, now_ms - _DELAY_MS)
    alerts = [event.at for event in question.events if event.kind == "alert"]
    if question.start is None:
        start = min([end, *alerts]) - 2 * BASELINE_MS
    elif end - question.start > _MAX_DAYS * _DAY_MS:
        raise SightlineError(f"the window is longer than {_MAX_DAYS} days", where="--from", help="use a shorter one")
    else:
        start = min(question.start, end) - max(BASELINE_MS, end - question.start)
    step = next(step for step in _STEPS_MS if (end - start) / step <= _MAX_POINTS)
    if end != question.end:
        left_out = (now_ms - end + end % step) // 1000
        too_new = bool(alerts) and min(alerts) > end - end % step
        api.report("newest data", f"the last {left_out} s may be incomplete, and were left out", needed=too_new)
    return Metrics(start - start % step, step, end // step - start // step)


def _check_names(api: Api, given: Question, hits: _Hits, subjects: Sequence[Subject]) -> None:
    """Refuse an environment or service that Datadog does not know.

    One without recent requests is no mistake, and neither is an untraced one that the alert or the SLO names.
    """
    in_env = [subject for subject in subjects if not given.env or given.env in subject.envs]
    active = {service for env, services in hits.items() if given.env in {env, ""} for service in services}
    active.update(service for subject in in_env for service in subject.services)
    knows_env = bool(active or in_env or not given.env)
    if not api.complete or (knows_env and active.issuperset(given.services)):
        return
    listed = api.read(
        _SERVICES, lambda body: list(body["data"]["attributes"]["services"] or ()), {"filter[env]": given.env or "*"}
    )
    known = sorted(active.union(listed or ()))
    if not knows_env and not known:
        fix = suggestion(given.env, hits, f"with trace metrics: {abridge(sorted(hits)) or 'none'}")
        raise SightlineError(f"unknown environment `{given.env}`", where="--env", help=fix)
    for service in given.services:
        if service not in known:
            fix = suggestion(service, known, f"with trace metrics: {abridge(known) or 'none'}")
            place = f" in `{given.env}`" if given.env else ""
            raise SightlineError(f"unknown service `{service}`{place}", where="--service", help=fix)


def _choose_env(api: Api, services: Collection[str], hits: _Hits) -> str:
    def order(env: str) -> tuple[bool, float, str]:
        return not is_production(env), -sum(sum(counts.values()) for counts in hits[env].values()), env

    envs = sorted([env for env in hits if hits[env].keys() & services] or hits, key=order)
    if envs[1:]:
        api.report("other environments", f"{abridge(envs[1:])}; select one with --env")
    return envs[0] if envs else ""


def _read_metrics(reader: Reader, question: Question, names: Collection[str]) -> Metrics:
    metrics = reader.read_overview()
    metrics = replace(metrics, series=(*metrics.series, *reader.read_symptom(question)))
    outline = analyse(metrics, question)
    suspects = [*(service for cause in outline.causes for service in reversed(cause.path)), *outline.affected]
    asked = [service for service in question.services if service in metrics.requests]
    busiest = sorted(metrics.requests, key=lambda service: -metrics.requests[service].hits.sum())
    related = find_paths(metrics.calls, metrics.find_upstream(asked)) if asked and metrics.calls else busiest
    nearest = dict.fromkeys([*suspects, *asked, *find_paths(metrics.calls, asked), *related, *busiest])
    services = [service for service in nearest if service in metrics.requests]
    # The unrelated ones are only read since they may be clients of the same database.
    if others := [service for service in services[MAX_LISTED:] if service in related]:
        reader.api.report("resources, versions, CPU and memory", f"not read for {abridge(others)}")
    metrics = reader.add_details(metrics, services[:MAX_LISTED], services[:_MAX_SUSPECTS])
    if not any(series.peer for series in metrics.series):
        reason = "no calls have peer tags with a name (Agent 7.60 or later), so they count as their caller"
        reader.api.report("databases, caches and third parties", reason)
    gauges = tuple(reader.read_gauges(services[:MAX_LISTED], names))
    if not gauges:
        reader.api.report("CPU and memory", "no metrics with the tags `env` and `service` were read")
    reader.api.report("logs", "only fetched as examples")
    return replace(metrics, gauges=gauges)


def add_context(api: Api, app: str, report: Report, metrics: Metrics | None = None) -> Report:
    """Return a report with examples and links. Each of its causes takes one span search."""
    report = _link_run(app, report)
    causes = []
    for cause in report.causes:
        callers = metrics.list_callers(cause.service)[:MAX_LISTED] if metrics else []
        # Metrics have no spans, so only a cause that a failed run has shown has its example already.
        causes.append(
            cause if cause.trace else examples.add_examples(api, app, report, cause, callers or cause.path[-2:-1])
        )
    shown = [impact.service for impact in report.impact]
    link = examples.link_traces(app, examples.select_services(report.env, shown), report.window)
    return _add_gaps(api, replace(report, causes=tuple(causes), link=link))
