"""Answers a question, or explains alerts, from the traces and counters of one environment."""

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from sightline_core.errors import SightlineError
from sightline_core.quantities import join_names
from sightline_core.suggestions import suggestion
from sightline_investigation.alert_groups import Alert, Group, ask_about, explain_alerts, group_by_episode, place_groups
from sightline_investigation.episode_choice import list_candidates
from sightline_investigation.history import History
from sightline_investigation.model import Gap, Question, Report, Window
from sightline_investigation.output.phrases import format_time
from sightline_investigation.sources.jaeger.claims import Sample, limit_claims
from sightline_investigation.sources.jaeger.onsets import correct_onsets
from sightline_investigation.sources.jaeger.searches import (
    MAX_SEARCHES,
    MAX_SERVICES,
    Search,
    Searched,
    find_entries,
    load_slices,
)
from sightline_investigation.sources.jaeger.slices import list_strata, slice_episodes, slice_evenly
from sightline_investigation.sources.jaeger.stack import Stack
from sightline_investigation.sources.jaeger.weights import TracedRequest, weigh_traces
from sightline_investigation.sources.prometheus.counters import Counter, find_history, read_counters
from sightline_investigation.sources.prometheus.slos import name_service
from sightline_investigation.spans.activity import read_history
from sightline_investigation.spans.analysis import Past, compare, write_report
from sightline_investigation.spans.comparison import Comparison
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database, open_scratch
from sightline_investigation.spans.periods import DEFAULT_WINDOW, choose_env
from sightline_investigation.spans.sample import SPAN_ERROR

ARRIVAL_MS = 15_000
"""The newest traces are left out, because exporters and collectors still hold parts of them."""
_MAX_COUNTED = 10
"""Of a project with more services, only the counters of those in question are read."""
_REQUESTS = f"""
SELECT trace_lo, service, resource, start_ns // {MS}, duration_ns / {MS}, error OR coalesce(status_code, 0) >= 500,
    bool_or(CASE WHEN error THEN {SPAN_ERROR} <> '' ELSE false END) OVER (PARTITION BY trace_lo, service)
FROM input_spans WHERE {IN_ENV} QUALIFY entry AND kind <> 'client' ORDER BY start_ns
"""
_INCOMPLETE = f"""
SELECT min(start_ns) // {MS} FROM (FROM input_spans WHERE NOT entry AND {IN_ENV}) s
ANTI JOIN input_spans p ON p.trace_lo = s.trace_lo AND p.span_id = s.parent_id GROUP BY s.trace_lo
"""
_WEIGH = "INSERT INTO input_weights SELECT unnest($traces::UBIGINT[]), unnest($weights::DOUBLE[])"


def investigate(stack: Stack, question: Question, now: int, slos: Collection[str] = ()) -> Report:
    """Return the report. `slos` are the keys of those in question, whose counters are preferred to their service's.

    Raises:
        SightlineError: Jaeger does not answer, or does not know the service or the environment.
    """
    with _read_past(stack, question, [question], slos, now) as (past, sample):
        asked = replace(question, end=past.history.data.end)
        with compare(past, asked, live=True) as comparison:
            return _Analysis(stack, comparison, sample).write_report(asked)


def explain(stack: Stack, alerts: Sequence[Alert], now: int, slos: Collection[str]) -> list[Group]:
    """Group alerts by their cause; errors as in `investigate`."""
    env = stack.env
    questions = [replace(ask_about([alert], env), still_fires=False) for alert in alerts]
    groups = []
    with _read_past(stack, ask_about(alerts, env), questions, slos, now) as (past, sample):
        for own, episodes in group_by_episode(alerts, env, past.history, still_fire=False):
            asked = replace(ask_about(own, env), end=past.history.data.end)
            with compare(past, asked, episodes, live=True) as comparison:
                onset = None if episodes else comparison.periods.onset
                groups += place_groups(
                    explain_alerts(own, env, onset, _Analysis(stack, comparison, sample)), own, alerts
                )
    return groups


def count_impact(stack: Stack, alerts: Sequence[Alert], now: int, slos: Collection[str], why: str) -> Report | None:
    """Return what Prometheus says about alerts whose traces cannot be read; None if that is nothing."""
    question = ask_about(alerts, stack.env)
    try:
        counters, history = _read_counters(stack, question, question.services, slos, end=now - ARRIVAL_MS, now=now)
    except SightlineError:
        return None
    episodes = list_candidates(history, question) if history else []
    if history is None or not episodes:
        return None
    periods = history.frame_episodes(question, episodes[:1])
    report = Report("unknown", stack.env, periods.window, None, periods.onset)
    return limit_claims(report, question, Sample(Searched(1, unread=1, problem=why), counters=counters), periods)


@dataclass(frozen=True, slots=True)
class _Analysis:
    stack: Stack
    comparison: Comparison
    sample: Sample
    reports: dict[Question, Report] = field(default_factory=dict)

    def find_first_cause(self, question: Question) -> str | None:
        return next((cause.service for cause in self.write_report(question).causes), None)

    def write_report(self, question: Question) -> Report:
        if question not in self.reports:
            report = limit_claims(
                write_report(self.comparison, question), question, self.sample, self.comparison.periods
            )
            link = self.stack.jaeger.link
            causes = (
                replace(cause, trace=cause.trace and replace(cause.trace, link=link(cause.trace)), charts=())
                for cause in report.causes
            )
            self.reports[question] = replace(report, causes=tuple(causes), env=report.env or self.stack.env)
        return self.reports[question]


@contextmanager
def _read_past(
    stack: Stack, whole: Question, questions: Sequence[Question], slos: Collection[str], now: int
) -> Iterator[tuple[Past, Sample]]:
    """Yield the traces that some questions need, with the episodes. `whole` is all of them together."""
    end = min(whole.end or now, now - ARRIVAL_MS)
    if whole.start is not None and whole.start >= end:
        raise SightlineError("the traces of this time are still arriving", help="wait, or give an earlier --from")
    services, gaps = _choose_services(stack, whole, end)
    try:
        counters, history = _read_counters(stack, whole, services, slos, end=end, now=now)
    except SightlineError as error:
        counters, history = [], None
        gaps.append(Gap("Prometheus", error.describe()))
    budget = MAX_SEARCHES // len(services)
    if history:
        per_second = min(counter.count([history.data]).total for counter in counters) / history.data.seconds
        slices = slice_episodes(history, questions, per_second, budget)
    else:
        slices = slice_evenly(whole.start, end, budget)
        if slices[-1].end < end:
            gaps.append(Gap("window", f"the traces after {format_time(slices[-1].end, beside=end)} UTC were not read"))
    with open_scratch("500MB") as connection:
        searched = load_slices(connection, stack.jaeger, [Search(name, part) for name in services for part in slices])
        source = Database(connection)
        env, others = _choose_env(source, stack, replace(whole, services=()), end)
        source = source.bind(env=env)
        requests = [TracedRequest(*row) for row in source.rows(_REQUESTS)]
        history = history and correct_onsets(history, counters, requests)
        weights = weigh_traces(counters, requests, list_strata(slices, history, whole.start)) if history else {}
        source.rows(_WEIGH, traces=list(weights), weights=list(weights.values()))
        past = Past(source, (*gaps, *others), history or read_history(source, whole, slices[-1].end))
        yield past, Sample(searched, requests, counters, weights, [at for (at,) in source.rows(_INCOMPLETE)])


def _choose_services(stack: Stack, question: Question, end: int) -> tuple[list[str], list[Gap]]:
    """Return those in question; else those with SLOs, if they are few; else those at which traces begin."""
    known = stack.jaeger.list_services()
    services = [name for name in question.services if name in known]
    unknown = [name for name in question.services if name not in known]
    if not known or (unknown and not services):
        message = f"Jaeger has no traces of `{unknown[0]}`" if unknown else "Jaeger has no traces"
        fix = f"it has those of {join_names(known)}" if known else "check that the services send their traces to it"
        raise SightlineError(
            message, where=stack.jaeger.address, help=suggestion(unknown[0], known, fix) if unknown else fix
        )
    if not services:
        services = sorted({name_service(slo) for slo in stack.slos}.intersection(known))
        if not 0 < len(services) <= MAX_SERVICES:
            others = [name for name in services or known if not name.startswith("jaeger")]  # it traces itself
            start = end - DEFAULT_WINDOW if question.start is None else question.start - DEFAULT_WINDOW
            services = find_entries(stack.jaeger, others, Window(start, end)) or others or known
    gaps = [Gap("traces", f"Jaeger has none of {join_names(unknown)}")] if unknown else []
    if rest := services[MAX_SERVICES:]:
        gaps.append(Gap("traces", f"those of {join_names(rest)} were not searched; ask with --service"))
    return services[:MAX_SERVICES], gaps


def _read_counters(
    stack: Stack, question: Question, services: Sequence[str], slos: Collection[str], *, end: int, now: int
) -> tuple[list[Counter], History | None]:
    """Return the counters of the services and the episodes until `end`, if each service has a counter.

    Raises:
        SightlineError: Prometheus has not answered.
    """
    # A fault of another service is no healthy time, and its rollback is no trigger.
    counted = {name_service(slo) for slo in stack.slos}
    if len(counted) > _MAX_COUNTED:
        counted.intersection_update(services)
    if stack.prometheus is None or not counted.issuperset(services):
        return [], None
    chosen = sorted((slo for slo in stack.slos if name_service(slo) in counted), key=lambda slo: slo.key not in slos)
    counters = read_counters(stack.prometheus, chosen, question, end, now)
    own = [counter for counter in counters if counter.service in services]
    if {counter.service for counter in own} != set(services):
        return [], None
    history = find_history(counters, end)
    return (own, history) if (question.start or history.data.start) < history.data.end else ([], None)


def _choose_env(source: Database, stack: Stack, question: Question, end: int) -> tuple[str, tuple[Gap, ...]]:
    """Like `choose_env`. The only environment of a project often has no name in spans, or another one."""
    found = {env for (env,) in source.rows("SELECT DISTINCT env FROM input_spans WHERE env <> ''")}
    if question.env in found or (found and not stack.is_alone):
        return choose_env(source, replace(question, events=()), end)
    env, gaps = choose_env(source, replace(question, env=""), end)
    if question.env and not stack.is_alone:
        gaps += (Gap("environments", "no span names its own, so the traces may be those of another one"),)
    return env, gaps
