"""Answers a question from `duckdb_tables.TABLES`."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from functools import cache, lru_cache
from typing import Any

from sightline_investigation.actions import add_action
from sightline_investigation.change_events import list_events, list_nearby, list_suspects
from sightline_investigation.episode_choice import EpisodeChooser, add_episodes, list_candidates
from sightline_investigation.history import History, Periods
from sightline_investigation.model import (
    Cause,
    ChangeEvent,
    Episode,
    Event,
    ExampleSpan,
    Gap,
    Impact,
    Question,
    Report,
    Window,
)
from sightline_investigation.onset import find_split
from sightline_investigation.ranking import (
    HIGH_ERROR_RATIO,
    MIN_SCORE,
    Ranking,
    decide,
    find_paths,
    list_doubts,
    list_roots,
)
from sightline_investigation.spans.activity import read_history
from sightline_investigation.spans.charts import chart_finding, chart_requests
from sightline_investigation.spans.comparison import Comparison, Explanation, compare_periods
from sightline_investigation.spans.duckdb_tables import MS, Database, open_scratch
from sightline_investigation.spans.durations import NOISE_MS
from sightline_investigation.spans.endpoints.analysis import find_bottleneck
from sightline_investigation.spans.examples import (
    find_error,
    find_log,
    find_request,
    find_span,
    find_statement,
    find_tags,
)
from sightline_investigation.spans.explanation import explain
from sightline_investigation.spans.facts import locate_finding
from sightline_investigation.spans.findings import Finding, score_shares
from sightline_investigation.spans.periods import choose_env, guess_periods
from sightline_investigation.spans.precedence import Evidence, read_evidence
from sightline_investigation.spans.sample import list_stores
from sightline_investigation.stores import name_stores
from sightline_investigation.triggers import choose_surge, choose_trigger

MIN_REQUESTS = 10
"""With fewer in the window or the baseline, "nothing changed" would be a guess."""
_MAX_TRAFFIC_FACTOR = 3
"""Traffic varies by less within an hour."""
_MAX_LATENCY_FACTOR = 2
"""A mean that has doubled is not "as before", even if no route has become slower."""
_MAX_IMPACTS = 3
_MAX_CHARTS = 2
_MIN_ALIKE = 1 / 3
"""Changes with this share of the best one's score give examples, too. Much weaker ones would blur its tags."""
_MIN_TITLE_SCORE = 0.8
"""Changes with this share of the best one's score mostly describe the same requests."""
_MAX_ONSET_STEPS = 2
"""An onset is exact to about a step of its chart, so one within two is the same."""
_MEMORY = "400MB"


def investigate(connection: Any, question: Question) -> Report:
    """Return the report, without links.

    Raises:
        SightlineError: the environment or a service is unknown.
    """
    with compare(read_past(connection, question), question) as comparison:
        return write_report(comparison, question)


@dataclass(frozen=True, slots=True)
class Past:
    """The telemetry of one environment, with what was left out in choosing that, and its episodes."""

    source: Database
    gaps: tuple[Gap, ...]
    history: History


def read_past(connection: Any, question: Question) -> Past:
    """Read the episodes of the telemetry in `duckdb_tables.TABLES`.

    Raises:
        SightlineError: the environment or a service is unknown.
    """
    source = Database(connection)
    end = _find_end(source) if question.end is None else question.end
    env, gaps = choose_env(source, question, end)
    source = source.bind(env=env)
    return Past(source, gaps, read_history(source, question, max(end, (question.start or 0) + 1)))


@contextmanager
def compare(
    past: Past, question: Question, episodes: Sequence[Episode] | None = None, *, live: bool = False
) -> Iterator[Comparison]:
    """Compare a window with its baseline. The connection is only scanned, so it needs little memory.

    Without a start, the window is that of one of the `episodes`, by default those that the question may be about.
    Unless the data is `live`, it may begin or end inside the window, which is no change of traffic.
    """
    history = past.history
    with ExitStack() as stack:

        @lru_cache(maxsize=1)
        def run(periods: Periods) -> Comparison:
            stack.close()
            window = periods.window
            bound = past.source.bind(since=periods.since * MS, start=window.start * MS, end=window.end * MS)
            sample = Database(stack.enter_context(open_scratch(_MEMORY)), bound.parameters)
            comparison = compare_periods(bound, sample, question, history, periods, live=live)
            return replace(comparison, missing=[*past.gaps, *comparison.missing])

        @cache
        def find_causes(periods: Periods, asked: Question) -> Sequence[Cause]:
            return explain(run(periods), asked).ranking.causes

        def write_causes(periods: Periods, asked: Question) -> Sequence[Cause]:
            return write_report(run(periods), asked).causes

        if question.start is not None:
            yield run(history.frame(question, Window(question.start, history.data.end)))
            return
        candidates = list_candidates(history, question) if episodes is None else episodes
        periods = EpisodeChooser(history, question, find_causes, write_causes).choose(candidates)
        if periods is None:
            periods = _guess(past, question, run)
            if candidates and not find_causes(periods, question):
                periods = history.frame_episodes(question, candidates[:1])
        yield run(periods)


def _guess(past: Past, question: Question, run: Callable[[Periods], Comparison]) -> Periods:
    """Return the periods of a change that is no episode, such as one of logs or calls."""
    # A step without a cause, such as the end of a warm-up, must not hide another change.
    for guessed in guess_periods(past.source, past.history, question, past.history.data.end):
        if find_first_cause(comparison := run(guessed), question):
            break
    if onset := _correct_onset(comparison, explain(comparison, question)):
        window = Window(onset, guessed.window.end)
        corrected = past.history.frame_guess(question, window, is_onset=True, since=guessed.since)
        if find_first_cause(run(corrected), question):
            return corrected
    return guessed


def find_first_cause(comparison: Comparison, question: Question) -> str | None:
    """Return the `service` of the best cause, without the work for examples."""
    causes = explain(comparison, question).ranking.causes
    return causes[0].service if causes else None


def write_report(comparison: Comparison, question: Question) -> Report:
    """Rank the causes, and add the impact, examples and the timeline."""
    explanation = explain(comparison, question)
    ranking = explanation.ranking
    stores = list_stores(comparison.sample)
    causes = tuple(_illustrate(comparison, cause, explanation.findings, stores) for cause in ranking.causes)
    periods, baseline = comparison.periods, comparison.coverage.get(False)
    impact = [
        Impact(
            service,
            comparison.count_requests(service, during=False) if baseline else None,
            comparison.count_requests(service),
        )
        for service in _list_subjects(comparison, question, ranking, causes)
    ]
    doubts = [] if causes else [*list_doubts(ranking, question), *_list_doubts(impact, ranking)][:_MAX_IMPACTS]
    missing = [*doubts, *comparison.missing]
    if any(row.after.abandoned for row in impact[:1]):
        missing.append(Gap("requests", "those whose clients gave up before they were late do not count as failed"))
    if explanation.elsewhere:
        missing.append(Gap("other services", f"{', '.join(explanation.elsewhere)} changed, outside of these requests"))
    changes = [*comparison.changes, *comparison.restarts]
    onset = periods.onset if causes or doubts else None
    events = [*(event for event in question.events if event.kind == "alert"), *list_events(changes)]
    if onset is not None:
        events.append(Event(onset, "onset", "The change begins"))
    events += [
        Event(cause.trace.at, "error", f"{cause.title}: {cause.trace.error}", cause.service)
        for cause in causes
        if cause.trace and cause.trace.error
    ]
    affected = {*ranking.affected, *(name for cause in causes if cause.share for name in cause.path)}
    report = Report(
        verdict=decide(causes, doubts),
        env=comparison.env,
        window=periods.window,
        baseline=_bound_baseline(comparison),
        onset=onset,
        impact=tuple(replace(row, charts=chart_requests(comparison, row.service)) for row in impact[:_MAX_IMPACTS]),
        causes=causes,
        affected=tuple(sorted(affected - {cause.service for cause in causes})),
        missing=tuple(missing),
        timeline=tuple(sorted(events, key=lambda event: event.at)),
        symptoms=ranking.symptoms,
        other_changes=ranking.other_changes,
        nearby_changes=list_nearby(changes, causes, periods.window.start),
        searched=comparison.searched,
    )
    return add_episodes(report, comparison.history, periods)


def _bound_baseline(comparison: Comparison) -> Window | None:
    """Return the time from the first to the last healthy data before the window."""
    covered = comparison.coverage.get(False)
    if covered is None:
        return None
    periods = comparison.periods
    return Window(covered.start, min(covered.end, periods.healthy_end) if periods.left_out else covered.end)


def _illustrate(comparison: Comparison, cause: Cause, findings: Iterable[Finding], stores: Mapping[str, str]) -> Cause:
    sample, name = comparison.sample, cause.service
    own = {item.change.text: item for item in comparison.evidence if item.change.service == name}
    for finding in findings:
        if finding.change.service == name and finding.change.text not in own:
            own[finding.change.text] = read_evidence(sample, finding)
    listed = [own[change.text] for change in cause.changes]
    shown = next((evidence for evidence in listed if evidence.spans), None)
    span = find_span(sample, shown) if shown else None
    if cause.measure == "errors" or cause.changes[0].signal in {"errors", "no_answer"}:
        span = find_error(sample, _list_failures(comparison, name, own.values())) or span
    alike = [
        evidence
        for evidence in own.values()
        if shown
        and evidence.change.signal == shown.change.signal
        and evidence.change.score >= shown.change.score * _MIN_ALIKE
    ]
    involved = {name, *(service for evidence in alike for service in evidence.services)}
    calls = [call for call in comparison.calls if involved.issuperset(call)]
    paths = find_paths(calls, list_roots(calls))
    path = paths.get(name, cause.path)
    part = shown.finding.part if shown else None
    if part and part.service != name and part.service in paths:
        path = (*paths[part.service], name)  # through the caller that it spoils
    kind = comparison.attribution.kinds.get(name, "service")
    load = comparison.attribution.facts.loads.get(name)
    is_store = kind in {"database", "cache"}
    trigger = cause.trigger if cause.share else _find_trigger(comparison, listed[0].finding)
    # Without a symptom, a restart is more often routine.
    if cause.share and trigger is None and (trigger := _find_restart(comparison, listed[0].finding)):
        cause = replace(cause, confidence="possible")
    released = [trigger.service] if trigger and trigger.kind == "release" else []
    is_slow = cause.measure == "latency" and part is not None and part.kind in {"time", "repeats"}
    # A place is its own tag, and what does not answer has none.
    has_tags = kind not in {"node", "zone", "tenant"} and cause.changes[0].signal != "no_answer"
    cause = replace(
        cause,
        kind=kind,
        path=path,
        title=_choose_title(cause, own.values()),
        trace=span or _find_effect(comparison, name) or find_request(sample, name),
        log=find_log(sample, name, list(own.values()), span),
        tags=find_tags(comparison.source, sample, name, alike, released) if has_tags else (),
        charts=tuple(chart for item in listed[:_MAX_CHARTS] for chart in chart_finding(comparison, item.finding)),
        statement=find_statement(sample, name, alike) if is_store else listed[0].finding.statement,
        client=load.client if load and is_store else "",
        trigger=trigger,
        bottleneck=find_bottleneck(sample, shown.spans) if shown and is_slow else None,
    )
    return add_action(name_stores(cause, stores), comparison.changes)


def _list_failures(comparison: Comparison, name: str, own: Iterable[Evidence]) -> list[Evidence]:
    """Return the bad spans of a cause, and those of the failures that were followed to it."""
    attribution = comparison.attribution
    followed = [
        read_evidence(comparison.sample, attribution.facts.parts[part])
        for part, origin in attribution.origins.items()
        if part.kind == "failure" and part.owner != name and origin.finding.change.service == name
    ]
    return [*(evidence for evidence in own if evidence.finding.part), *followed]


def _find_trigger(comparison: Comparison, finding: Finding) -> ChangeEvent | None:
    """Return the trigger of a cause that has no share, and so no failing path but its own service."""
    changes = comparison.attribution.facts.changes
    if not changes:
        return None
    onset = locate_finding(comparison.sample, finding, comparison.periods)
    service = finding.change.service
    surge = choose_surge(changes, onset, [service]) if finding.change.signal == "traffic" else None
    return surge or choose_trigger(changes, onset, [service])


def _find_restart(comparison: Comparison, finding: Finding) -> ChangeEvent | None:
    """Return the replacement of a cause's instances with which its fault began."""
    restarts = list_suspects(comparison.restarts, comparison.periods)
    own = [restart for restart in restarts if restart.service == finding.change.service]
    if not own:
        return None
    return choose_trigger(own, locate_finding(comparison.sample, finding, comparison.periods), [own[0].service])


def _find_effect(comparison: Comparison, name: str) -> ExampleSpan | None:
    """Return a span that suffers from a cause which has no bad spans itself, such as a flood."""
    for part, origin in comparison.attribution.origins.items():
        if origin.finding.change.service == name:
            return find_span(
                comparison.sample, read_evidence(comparison.sample, comparison.attribution.facts.parts[part])
            )
    return None


def _choose_title(cause: Cause, listed: Collection[Evidence]) -> str:
    """Return the title of the strongest change; for calls and logs, that of a similar one which says more."""
    best = cause.changes[0]
    for evidence in listed:
        similar = best.signal in {"calls", "logs"} and evidence.change.score >= _MIN_TITLE_SCORE * best.score
        if evidence.finding.title and (
            evidence.change.text == best.text or (similar and not evidence.change.suffers_from and not cause.share)
        ):
            return evidence.finding.title
    return next((row.finding.step for row in listed if row.change.text == best.text and row.finding.step), cause.title)


def _list_subjects(comparison: Comparison, question: Question, ranking: Ranking, causes: Sequence[Cause]) -> list[str]:
    """Return the services that lead to a cause and those in question; else where traces begin, the busiest first."""
    if causes or question.services:
        entries = [cause.path[0] for cause in causes if cause.path[0] not in comparison.attribution.kinds]
        suffering = [symptom.service for symptom in ranking.symptoms]
        silent = [cause.service for cause in causes[:1] if cause.changes[0].unit == "per_second" and not cause.share]
        silent = [name for name in silent if (name, False) in comparison.totals]
        return list(dict.fromkeys([*suffering, *question.services[:1], *silent, *entries, *question.services]))
    rows = comparison.sample.rows(
        "SELECT service FROM requests GROUP BY ALL HAVING avg((parent IS NULL)::INT) > 0.5 "
        "ORDER BY round(sum(weight)) DESC, service"
    )
    return [service for (service,) in rows]


def _list_doubts(impact: Sequence[Impact], ranking: Ranking) -> Iterator[Gap]:
    """Yield the reasons not to say that nothing changed."""
    pairs = [(row.service, row.before, row.after) for row in impact if row.before]
    compared = [pair for pair in pairs if min(pair[1].count, pair[2].count) >= MIN_REQUESTS]
    if not compared:
        yield Gap("requests", f"fewer than {MIN_REQUESTS} in the window or its baseline")
    for service, before, after in () if ranking.symptoms else compared:
        # These figures include routes that have no baseline, and so no symptom.
        more_errors = after.errors / after.count > before.errors / before.count
        if more_errors and score_shares(before.errors, before.count, after.errors, after.count) >= MIN_SCORE:
            yield Gap("cause", f"more requests of {service} fail, perhaps because other routes are used")
        elif after.abandoned - before.abandoned / before.count * after.count >= HIGH_ERROR_RATIO * after.count:
            yield Gap("cause", f"many clients of {service} leave before their requests are late")
        elif after.errors >= HIGH_ERROR_RATIO * after.count:
            yield Gap("baseline", f"many requests of {service} already fail in it; try an earlier --from")
        elif (after.latency_ms or 0) > _MAX_LATENCY_FACTOR * ((before.latency_ms or 0) + NOISE_MS):
            yield Gap("cause", f"{service} is slower, perhaps because other routes are used")
        elif not 1 / _MAX_TRAFFIC_FACTOR < after.per_second / before.per_second < _MAX_TRAFFIC_FACTOR:
            yield Gap("cause", f"the traffic of {service} changed, or its spans are incomplete")


def _correct_onset(comparison: Comparison, explanation: Explanation) -> int | None:
    """Return the onset of the first cause, if the totals of the services gave none or another one."""
    if not explanation.ranking.causes:
        return None
    change = explanation.ranking.causes[0].changes[0]
    findings = [*explanation.findings, *(evidence.finding for evidence in comparison.evidence)]
    finding = next(
        item for item in findings if (item.change.service, item.change.text) == (change.service, change.text)
    )
    chart = next(chart_finding(comparison, finding), None)
    if chart is None:
        return None
    highest = max(filter(None, chart.values), default=1)
    scale = (2 if change.after > (change.before or 0) else -2) / highest
    split = find_split([[None if value is None else value * scale for value in chart.values]], rises_only=True)
    if split is None:
        return None
    onset, known = chart.start + split[0] * chart.step, comparison.periods.onset
    return onset if known is None or abs(onset - known) > _MAX_ONSET_STEPS * chart.step else None


def _find_end(source: Database) -> int:
    ((end,),) = source.rows(
        "SELECT coalesce((SELECT max(start_ns) FROM input_spans WHERE NOT reference), "
        "(SELECT max(at_ns) FROM input_logs WHERE NOT reference), "
        "(SELECT max(at_ns) FROM input_usage WHERE NOT reference), 0)"
    )
    return int(end) // MS + 1
