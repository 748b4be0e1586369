"""Answers a question from trace metrics: chooses the window, divides the symptom and ranks the causes."""

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache

import numpy as np

from sightline_core.quantities import join_names
from sightline_investigation.change_events import (
    list_changed,
    list_events,
    list_nearby,
    list_searched,
    list_suspects,
    merge_changes,
)
from sightline_investigation.episode_choice import (
    ALERT_DELAY_MS,
    NO_HEALTHY_TIME,
    EpisodeChooser,
    add_episodes,
    list_candidates,
)
from sightline_investigation.history import Periods
from sightline_investigation.metrics import changes as found
from sightline_investigation.metrics import service_details
from sightline_investigation.metrics.calls import count_refusals
from sightline_investigation.metrics.causes import add_trigger, complete_cause
from sightline_investigation.metrics.division import Divider
from sightline_investigation.metrics.parts import MEASURES, Part
from sightline_investigation.metrics.periods import MIN_BASELINE_POINTS, MetricHistory, read_history, split_periods
from sightline_investigation.metrics.seen_changes import SEARCHED, find_releases, find_surges, measure_release
from sightline_investigation.metrics.series import ENTRIES, RESOURCE, Metrics, Split, divide
from sightline_investigation.metrics.shifts import MIN_REQUESTS
from sightline_investigation.metrics.symptoms import Watched, divide_symptom, find_window, gather_in_place, list_watched
from sightline_investigation.metrics.volume import Volumes
from sightline_investigation.model import Cause, Change, ChangeEvent, Event, Gap, Question, Report, Window
from sightline_investigation.onset import find_onset
from sightline_investigation.ranking import (
    HIGH_ERROR_RATIO,
    MAX_CAUSES,
    MAX_OTHER_CHANGES,
    MAX_SCORE,
    Division,
    Share,
    decide,
    find_paths,
    is_silent_without_stall,
    list_doubts,
    rank,
)

_RECENT_MS = (900_000, 120_000)
"""The windows that are compared besides those that begin at an onset: alerts look back about this far."""
_MIN_POINTS = 2  # a single one shows no spread
_MAX_NAMED = 3  # as many as fit into a line
_MIN_DOUBTFUL_STRENGTH = 0.5  # two standard deviations
_ALERT_TOLERANCE = 0.4
"""An alert says that a smaller rise of its measure matters, such as a fifth. The rise must be just as certain."""
_SEARCHED_STRENGTH = 1.25
"""A window that was chosen for its difference from the baseline needs a larger one: five standard deviations."""
_ONSET_PREFERENCE = 2  # a window with an onset is preferred, unless another shows something this much clearer
_FLOORS = {"requests": 3, "errors": 0.005, "refusals": 0.01, "ms": 10}
"""Added before taking logarithms, so that changes of tiny values do not count as an onset."""


def analyse(metrics: Metrics, question: Question) -> Report:
    """Return the report, without examples and links. The window ends with the series at the latest."""
    end = metrics.time_at(metrics.size)
    metrics = metrics.trim()
    if question.start is not None:
        position = (question.start - metrics.start) / metrics.step
        starts = [max(round(position), min(math.ceil(position), _MIN_POINTS))]
    else:
        alerts = [event.at for event in question.events if event.kind == "alert"]
        times = (min([end, *alerts]) - _RECENT_MS[0], end - max(_RECENT_MS[1], _MIN_POINTS * metrics.step))
        starts = [max((time - metrics.start) // metrics.step, metrics.size // 2) for time in times]
    windows = [slice(start, metrics.size) for start in starts if _MIN_POINTS <= start < metrics.size]
    if not windows or not metrics.requests:
        reason = "too few complete intervals in the window or before it" if metrics.requests else "none were read"
        window = Window(min(question.start or end - _RECENT_MS[0], end), end)
        return _give_up(question, window, Gap("trace metrics", reason))
    past = MetricHistory(metrics, read_history(metrics, question), end)
    if question.start is not None:
        return _compare(past, question, past.history.frame(question, past.locate(windows[0])))
    candidates = list_candidates(past.history, question)
    compare = cache(lambda periods, asked: _compare(past, asked, periods))

    def find_causes(periods: Periods, asked: Question) -> Sequence[Cause]:
        return compare(periods, asked).causes

    periods = EpisodeChooser(past.history, question, find_causes, find_causes).choose(candidates)
    if periods is None:
        report = _guess(past, question, windows)
        if report.causes or not candidates:
            return report
        periods = past.history.frame_episodes(question, candidates[:1])
    return compare(periods, question)


def _give_up(question: Question, window: Window, gap: Gap) -> Report:
    return add_events(Report("unknown", question.env, window, None, missing=(gap,)), question.events)


def _guess(past: MetricHistory, question: Question, windows: Iterable[slice]) -> Report:
    """Return the best report on the windows of changes that are no episode, and on the recent `windows`."""
    silence = _find_silence(past, question)
    if silence and (report := _compare_from_onset(past, question, silence, ongoing=True)).causes:
        return report
    watched = list_watched(past.metrics, question, _list_entries(past.metrics, question))
    for window in _find_rises(past, question, watched)[:1]:
        if (report := _compare_from_onset(past, question, window, ongoing=True)).symptoms:
            return report
    reports = [_compare(past, question, past.guess(question, window, is_onset=False)) for window in windows]
    reports += _search_changes(past, question)

    def order(report: Report) -> tuple[bool, bool, float]:
        score = report.causes[0].score if report.causes else 0
        return bool(report.causes), bool(report.symptoms), score * (_ONSET_PREFERENCE if report.onset else 1)

    return max(reports, key=order)


def add_events(report: Report, events: Iterable[Event]) -> Report:
    """Return a report with more events in its timeline."""
    timeline = sorted(dict.fromkeys([*report.timeline, *events]), key=lambda event: event.at)
    return replace(report, timeline=tuple(timeline))


def abridge(names: Sequence[str]) -> str:
    """Return the first names, and the number of the others."""
    return join_names(names, _MAX_NAMED)


def _compare_from_onset(past: MetricHistory, question: Question, window: slice, *, ongoing: bool = False) -> Report:
    """Return the report with its onset, or that on the recent part of a window that begins with another incident.

    The symptom is known to be `ongoing` in the recent part, even if that alone is too short to show its cause.
    """
    periods = past.guess(question, window, is_onset=True)
    report = _compare(past, question, periods)
    recent = past.metrics.time_at(_find_recent(past.metrics, question).start)
    if report.causes and periods.window.start < recent < periods.window.end:
        late = _compare(past, question, periods.cut(recent, past.metrics.step))
        if report.causes[0].service not in (cause.service for cause in late.causes) and (late.causes or not ongoing):
            return late
    return report


def _find_recent(metrics: Metrics, question: Question) -> slice:
    """Return the intervals that the incident reaches into. What began after the alerts is another one."""
    alerts = [event.at for event in question.events if event.kind == "alert" and event.at >= metrics.start]
    first = (min([metrics.time_at(metrics.size), *alerts]) - _RECENT_MS[0] - metrics.start) // metrics.step
    last = (max(alerts) - metrics.start) // metrics.step + _MIN_POINTS if alerts else metrics.size
    return slice(max(first, 0), max(min(last, metrics.size), 0))


def _find_silence(past: MetricHistory, question: Question) -> slice | None:
    """Return the time since an alerting service last had a request. How slow it was before is not why it alerts."""
    metrics = past.metrics
    starts = []
    for service in question.services if question.is_alerting else ():
        if service not in metrics.requests:
            continue
        start = int(np.flatnonzero(metrics.requests[service].hits).max(initial=-1)) + 1
        if MIN_BASELINE_POINTS <= start <= metrics.size - _MIN_POINTS and start < _find_recent(metrics, question).stop:
            volumes = Volumes(metrics, past.split(question, slice(start, metrics.size)), [service], is_alerting=True)
            starts += [start] if service in volumes.silent else []
    return slice(min(starts), metrics.size) if starts else None


def _find_rises(past: MetricHistory, question: Question, watched: Iterable[Watched]) -> list[slice]:
    """Return the windows of clear recent rises: first those of the measure in question, then the clearest."""
    metrics = past.metrics
    candidates = []
    for whole in watched:
        for subject in (whole, *(Watched(whole.measure, series) for series in whole.resources)):
            start, stop = find_window(metrics, subject, _find_recent(metrics, question)) or (0, 0)
            if start:
                # The last intervals do not show yet whether it has ended.
                stop = metrics.size if (metrics.size - stop) * metrics.step <= _RECENT_MS[1] else stop
                divider = _build_divider(metrics, question, past.split(question, slice(start, stop)))
                if (strength := subject.find_rise(divider).shift.strength) >= _SEARCHED_STRENGTH:
                    candidates.append((subject.measure == question.symptom, subject is whole, strength, start, stop))
    bounds = dict.fromkeys(candidate[-2:] for candidate in sorted(candidates, reverse=True))
    alerted = min((event.at for event in question.events if event.kind == "alert"), default=0)
    # A rise that had ended well before the alerts is not what they are about.
    return [
        slice(*pair)
        for pair in bounds
        if pair[1] == metrics.size or alerted <= metrics.time_at(pair[1]) + ALERT_DELAY_MS
    ]


def _search_changes(past: MetricHistory, question: Question) -> Iterator[Report]:
    """Yield the reports with a cause, for the windows in which any service changed."""
    scope = _find_scope(past.metrics, question.services)
    watched = (Watched(measure, past.metrics.requests[service]) for service in scope for measure in MEASURES)
    for window in [*_find_rises(past, question, watched)[:MAX_CAUSES], *_find_steps(past.metrics, question)]:
        if (report := _compare_from_onset(past, question, window)).causes:
            yield report


def _find_steps(metrics: Metrics, question: Question) -> list[slice]:
    """Return the windows in which any service changed."""
    starts = []
    for services in filter(None, (question.services, _find_scope(metrics, question.services))):
        levels = [level for service in services for level in _list_levels(metrics, service)]
        if (step := find_onset(levels)) is not None:
            starts.append(step)
    earliest = min(MIN_BASELINE_POINTS, metrics.size // 4)
    latest = _find_recent(metrics, question).stop
    return [slice(start, metrics.size) for start in dict.fromkeys(starts) if earliest <= start < latest]


def _list_levels(metrics: Metrics, service: str) -> Iterator[list[float]]:
    whole = [metrics.requests[service]] if service in metrics.requests else []
    for series in whole:
        yield np.log(divide(count_refusals(metrics, service).errors, series.hits) + _FLOORS["refusals"]).tolist()
    for series in whole + metrics.select(service, ["consumer"]) + metrics.select(service, ENTRIES, RESOURCE):
        yield np.log(series.hits + _FLOORS["requests"]).tolist()
        yield np.log(divide(series.errors, series.hits) + _FLOORS["errors"]).tolist()
        yield np.log(divide(series.time_ms, series.hits) + _FLOORS["ms"]).tolist()


def _find_scope(metrics: Metrics, services: Sequence[str]) -> list[str]:
    reached = find_paths(metrics.calls, services) if services and metrics.calls else metrics.requests
    return [service for service in reached if service in metrics.requests]


def _list_entries(metrics: Metrics, question: Question) -> list[str]:
    """Return the services in question, or else those that no service calls, the busiest first."""
    if question.services:
        return [service for service in question.services if service in metrics.requests]
    called = {callee for caller, callee in metrics.calls if caller in metrics.requests}
    roots = metrics.requests.keys() - called - metrics.libraries or metrics.requests
    return sorted(roots, key=lambda name: (-metrics.requests[name].hits.sum(), name))


def _build_divider(metrics: Metrics, question: Question, split: Split, changes: Sequence[ChangeEvent] = ()) -> Divider:
    tolerances = {name: _ALERT_TOLERANCE if name == question.symptom else 1 for name in MEASURES}
    return Divider(metrics, split, tolerances, changes)


def _divide(
    divider: Divider, question: Question, entries: Sequence[str], min_strength: float
) -> tuple[Division, list[Part]]:
    """Return the symptoms, that in question or else failures first, with their shares, and the parts behind those."""
    watched = list(list_watched(divider.metrics, question, entries))
    symptoms, measures, divided_parts = [], [], []
    for measure in sorted(MEASURES, key=lambda name: name != question.symptom):
        subjects = [subject for subject in watched if subject.measure == measure]
        if divided := divide_symptom(divider, question, subjects, min_strength):
            symptoms.append(divided[0])
            measures += [measure] * len(divided[1])
            divided_parts += divided[1]
    shares, parts = [], []
    # A place may show in one service's failures and in another's time.
    for measure, part in zip(measures, gather_in_place(divider, divided_parts), strict=True):
        joined = add_trigger(divider, part, measure, entries[0])
        change = replace(joined.change, score=min(part.change.score, MAX_SCORE))
        is_certain = joined.certain and change.score >= min_strength
        shares.append(Share(change, measure, part.fraction, is_certain, joined.trigger))
        parts.append(replace(joined, change=change))
    return Division(tuple(symptoms), tuple(shares)), parts


def _compare(past: MetricHistory, question: Question, periods: Periods) -> Report:
    metrics = past.metrics
    split = split_periods(metrics, periods)
    window = Window(metrics.time_at(split.after.start), min(metrics.time_at(split.after.stop), past.end))
    if not split.before.size:
        return _give_up(question, window, NO_HEALTHY_TIME)
    entries = _list_entries(metrics, question)
    asked = entries if question.services else []
    seen = [*find_releases(metrics, split), *find_surges(metrics, split)]
    done = merge_changes(question, seen, question.env, Window(window.start, past.end))
    suspects = list_suspects(done, periods)
    divider = _build_divider(metrics, question, split, suspects)
    min_strength = _SEARCHED_STRENGTH if question.start is None else 1
    division, parts = _divide(divider, question, entries, min_strength)
    requests = {name: service_details.count_requests(metrics, split, name) for name in metrics.requests if asked}
    is_silent = is_silent_without_stall(asked, periods.silent, requests)
    division = replace(division, is_silent=is_silent, earlier=periods.earlier)
    volumes = Volumes(metrics, split, asked, question.is_alerting)
    # The number of a service's requests is decided by its callers, unless their spans show that they still send.
    led = [name for name in asked if name in volumes.shifts and not volumes.is_stopped_consumer(name, metrics.requests)]
    scope = _find_scope(metrics, [*asked, *metrics.find_upstream(led)])
    degradations = found.find_degradations(divider, scope, entries, min_strength)
    changes = [part.change for part in degradations]
    changes += found.find_volume_changes(volumes, scope, entries, {change.service for change in changes})
    changes += found.find_usage_changes(metrics, split, scope)
    places = {(part.series.service, part.change.service) for part in parts if part.kind in {"node", "zone"}}
    changes = [_add_places(change, places) for change in changes]
    releases = [row for row in suspects if row.kind == "release" and row.seen and row.service in scope]
    listed = [*changes, *(measure_release(metrics, split, release) for release in releases)]
    for service in dict.fromkeys(change.service for change in [*changes, *(part.change for part in parts)]):
        listed += found.find_inner_changes(divider, service)
    parts += degradations
    calls = metrics.calls | {(part.series.service, part.change.service) for part in parts if part.kind != "service"}
    ranking = rank(listed, calls, question, division, list_changed(done))
    causes = tuple(complete_cause(divider, cause, parts, done) for cause in ranking.causes)
    harmed = {*ranking.affected, *(cause.service for cause in ranking.causes)}
    weak = [change for change in changes if change.service not in harmed and not change.suffers_from]
    suffering = {symptom.service for symptom in ranking.symptoms}
    shown = sorted(entries, key=lambda name: (name not in suffering, not asked and name not in harmed))
    del shown[_MAX_NAMED if asked else 1 :]
    doubts = list_doubts(ranking, question)
    if not ranking.causes and question.end is None and any(change.at >= window.end for change in done):
        doubts.append(Gap("changes", "the latest one is newer than the data that was compared; ask again in a minute"))
    if not ranking.causes and not ranking.symptoms:
        doubts += _list_doubts(divider, volumes, asked or shown)
        # An entry that is new, or has always failed, has no rise.
        for name in sorted(set(entries) - set(shown)):
            failed, count = (
                values[split.after].sum() for values in (metrics.requests[name].errors, metrics.requests[name].hits)
            )
            if failed >= max(HIGH_ERROR_RATIO * count, MIN_REQUESTS):
                doubts.append(Gap("errors", f"many requests of {name} fail, and the baseline shows no better time"))
    report = Report(
        decide(ranking.causes, [*doubts, *_find_gaps(metrics, split, question.services or shown)]),
        question.env,
        window,
        Window(metrics.time_at(int(split.before[0])), metrics.time_at(int(split.before[-1]) + 1)),
        periods.onset,
        impact=tuple(service_details.measure_impact(metrics, split, name) for name in shown),
        causes=causes,
        affected=ranking.affected,
        missing=(*doubts, *_find_gaps(metrics, split, list(dict.fromkeys([*question.services, *scope])))),
        symptoms=ranking.symptoms,
        other_changes=tuple(dict.fromkeys([*ranking.other_changes, *weak]))[:MAX_OTHER_CHANGES],
        nearby_changes=list_nearby(done, causes, window.start),
        searched=list_searched(question, SEARCHED),
    )
    events = [*question.events, *list_events(done)]
    if periods.onset is not None:
        events.append(Event(periods.onset, "onset", "The change began", "".join(row.service for row in causes[:1])))
    return add_episodes(add_events(report, events), past.history, periods)


def _add_places(change: Change, places: Iterable[tuple[str, str]]) -> Change:
    """Return a change that the places would explain where its service is worse."""
    own = sorted(place for service, place in places if service == change.service)
    return replace(change, suffers_from=(*change.suffers_from, *own))


def _list_doubts(divider: Divider, volumes: Volumes, services: Sequence[str]) -> Iterator[Gap]:
    """Yield the changes that are too uncertain for a cause, and too large for "nothing changed"."""
    for service in services:
        for measure in MEASURES:
            if divider.compare(divider.metrics.requests[service], measure).strength >= _MIN_DOUBTFUL_STRENGTH:
                yield Gap(measure, f"a rise in {service} is too small to tell from noise")
        if service in volumes.silent:
            yield Gap("traffic", f"{service} has lost most of its requests, or of its telemetry")


def _find_gaps(metrics: Metrics, split: Split, services: Sequence[str]) -> Iterator[Gap]:
    """Yield the reasons why a fault of these services could go unnoticed."""
    by_reason: dict[tuple[str, str], list[str]] = {}
    for service in services:
        series = metrics.requests.get(service)
        if series is None or min(series.hits[part].sum() for part in split) < MIN_REQUESTS:
            reason = "errors and latency", "too few requests in the window or the baseline of"
        elif not all(np.nansum(series.time_ms[part]) for part in split):
            reason = "latency", "no durations of"
        elif all(series.errors[part].sum() >= HIGH_ERROR_RATIO * series.hits[part].sum() for part in split):
            reason = "errors", "many requests already fail in the baseline of"
        else:
            continue
        by_reason.setdefault(reason, []).append(service)
    yield from (Gap(signal, f"{text} {abridge(names)}") for (signal, text), names in by_reason.items())
    if split.before.size < MIN_BASELINE_POINTS:
        yield Gap("baseline", "too short to tell a small change from noise")
    if not any(series.hits[split.after][-_MIN_POINTS:].any() for series in metrics.requests.values()):
        yield Gap("trace metrics", "no service has any at the end of the window; telemetry may be interrupted")
