"""Chooses the environment, and searches for the onset of changes that are too small for an episode."""

import math
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from itertools import groupby

import numpy as np
from numpy.typing import NDArray

from sightline_core.errors import SightlineError
from sightline_core.log_status import ERROR_STATUSES
from sightline_core.suggestions import did_you_mean
from sightline_investigation.history import BASELINE_MS, History, Periods
from sightline_investigation.model import Gap, Question, Window
from sightline_investigation.onset import find_split
from sightline_investigation.spans.activity import MAX_ALERT_AGE, find_first_span
from sightline_investigation.spans.duckdb_tables import IN_ENV, MS, Database

MINUTE = 60_000
DEFAULT_WINDOW = 15 * MINUTE  # without an onset: a longer window would dilute a fresh fault
EXPORT_DELAY = 10_000
"""The newest spans are still on their way."""
_LOOK_BACK = (240 * MINUTE, 60 * MINUTE, 15 * MINUTE, 5 * MINUTE, 2 * MINUTE)
"""The ranges in which an onset is sought: long ones find old steps, and short ones place new steps exactly."""
_ALERT_DELAY = 5 * MINUTE  # a monitor fires after its evaluation window, which is commonly this long
_MIN_HALVED = 2 * MINUTE  # of data before an alert: half of less is too short for a baseline
_MIN_STEP = 2000  # milliseconds: shorter slots hold too few requests
_MAX_STEPS = 1800  # slots per service, to bound time and memory
_POINTS = 60  # per range: more would place a step more exactly, but each would be noisier
_MAX_SERVICES = 100  # searched for an onset, to bound time and memory
_MAX_OTHER_ENVS = 5  # named in a gap, which should fit a line
_MAX_SUGGESTIONS = 10  # named in an error's help, which should be read at a glance
_LATENCY_FLOOR_MS = 5  # added to durations, so that 1 ms more on a fast request is no step
_ERROR_SCALE = 6  # makes a rise from no failures to about 0.5 % a step of `onset.MIN_STEP`
_PROBLEM_SCALE = 3  # warnings and 4xx are common in health, so they take about 2 %
_TRAFFIC_FLOOR = 0.25  # of the mean, added to the requests, so that an empty slot has a logarithm
_ACTIVITY = f"""
WITH traced AS (
    SELECT service, (start_ns - $start) // $step AS slot, count_if(entry) AS requests, count(*) AS spans,
        count_if(entry AND error) AS errors, count(*) FILTER (entry AND status_code BETWEEN 400 AND 499) AS refused,
        sum(if(entry, ln(greatest(duration_ns, 0) / {MS} + {_LATENCY_FLOOR_MS}), 0)) AS logarithms,
        sum(if(entry, greatest(duration_ns, 0) / {MS} + {_LATENCY_FLOOR_MS}, 0)) AS total
    FROM input_spans WHERE NOT reference AND {IN_ENV} AND start_ns >= $start AND start_ns < $end GROUP BY ALL),
logged AS (
    SELECT service, (at_ns - $start) // $step AS slot, count(*) AS warnings FROM input_logs
    WHERE NOT reference AND {IN_ENV} AND at_ns >= $start AND at_ns < $end
        AND (level IN {ERROR_STATUSES} OR level LIKE 'warn%') GROUP BY ALL)
SELECT service, list([slot, requests, spans, errors, refused + coalesce(warnings, 0), logarithms, total])
FROM traced LEFT JOIN logged USING (service, slot) GROUP BY service
ORDER BY list_contains($services, service) DESC, sum(errors) DESC, sum(requests) DESC, service LIMIT {_MAX_SERVICES}
"""


def choose_env(source: Database, question: Question, end: int) -> tuple[str, tuple[Gap, ...]]:
    """Return the environment that was asked for, else the busiest one and a gap that names the others.

    Raises:
        SightlineError: there are spans, but none of the environment or of a service that no alert has named.
    """
    rows = source.rows(
        "SELECT coalesce(env, ''), service, count_if(NOT reference AND start_ns BETWEEN $start AND $end) "
        "FROM input_spans GROUP BY ALL",
        start=((question.start or end) - BASELINE_MS) * MS,
        end=end * MS,
    )
    if rows and not any(event.kind == "alert" for event in question.events):
        _require("environment", [question.env] if question.env else [], {env for env, _, _ in rows})
        _require("service", question.services, {service for _, service, _ in rows})
    counts: dict[str, int] = defaultdict(int)
    for env, service, count in rows:
        if env and count and (service in question.services or not question.services):
            counts[env] += count
    if question.env or not counts:
        return question.env, ()
    env, *others = sorted(counts, key=lambda name: (-counts[name], name))
    named = ", ".join(others[:_MAX_OTHER_ENVS])
    return env, (Gap("environments", f"{named} left out; choose one with --env"),) if others else ()


def _require(noun: str, names: Sequence[str], known: Collection[str]) -> None:
    for name in names:
        if name not in known:
            near, listed = did_you_mean(name, sorted(known)), ", ".join(sorted(filter(None, known))[:_MAX_SUGGESTIONS])
            hint = f"use one of: {listed}" if listed else f"the spans name no {noun}; leave it out"
            raise SightlineError(f"no spans of the {noun} `{name}`", help=f"did you mean `{near}`?" if near else hint)


def guess_periods(source: Database, history: History, question: Question, end: int) -> Iterator[Periods]:
    """Yield the windows of a change that is too small for an episode: those from an onset, and a recent one."""
    alerted = max((event.at for event in question.events if event.kind == "alert" and event.at <= end), default=None)
    anchor = end if alerted is None else max(alerted, end - MAX_ALERT_AGE)
    first, has_reference = find_first_span(source, Window(anchor - _LOOK_BACK[0], end))
    if first is None:
        yield Periods(end - DEFAULT_WINDOW, Window(end - DEFAULT_WINDOW, end))
        return
    # The alert may be about something else, and older than the change.
    onsets = (_find_onset(source, Window(first, end), at, question.services) for at in dict.fromkeys((anchor, end)))
    for (since, onset), _ in groupby(filter(None, onsets)):
        # A given baseline is known to be healthy; the time before a step is not.
        healthy = onset if has_reference else max(since, onset - BASELINE_MS)
        yield history.frame_guess(question, Window(onset, end), is_onset=True, since=healthy)
    start = first if has_reference else max(end - DEFAULT_WINDOW, (first + end) // 2)
    if alerted is not None:
        if anchor < start:
            yield history.frame_guess(question, Window(start, end), is_onset=False)
        start = max(anchor - _ALERT_DELAY, (first + anchor) // 2 if anchor - first > _MIN_HALVED else first)
    yield history.frame_guess(question, Window(start, end), is_onset=False)


def _find_onset(source: Database, data: Window, anchor: int, services: Sequence[str]) -> tuple[int, int] | None:
    """Return the start of the range with the clearest step, and that step. Short ranges leave out earlier incidents."""
    step = max(_MIN_STEP, math.ceil(data.seconds / _MAX_STEPS) * 1000)
    size = (data.end - data.start) // step + 1
    rows = source.rows(
        _ACTIVITY,
        start=data.start * MS,
        end=data.end * MS,
        step=step * MS,
        services=[*services, ""],
    )
    totals = np.zeros((len(rows), size, 6))
    for number, (_, slots) in enumerate(rows):
        values = np.array(slots)
        totals[number, values[:, 0].astype(int)] = values[:, 1:]
    best, best_votes = None, 0.0
    for chosen in (totals[[service in services for service, _ in rows]], totals):
        for first in dict.fromkeys(max(anchor - length - data.start, 0) // step for length in _LOOK_BACK):
            merged = math.ceil((size - first) / _POINTS)
            points = np.add.reduceat(chosen[:, first:], np.arange(0, size - first, merged), axis=1)
            since, width = data.start + first * step, merged * step
            split = find_split(_list_series(points, width), (anchor - since) // width, rises_only=True)
            if not split:
                continue
            onset = since + split[0] * width
            votes = split[1]
            if best and abs(onset - best[1]) <= best[2]:
                best, best_votes = (best[0], onset, width), max(votes, best_votes)  # the same step, more exactly
            elif votes > best_votes:
                best, best_votes = (since, onset, width), votes
        if best:
            return best[:2]
    return None


def _list_series(points: NDArray[np.float64], width: int) -> Iterator[list[float]]:
    """Yield series that rise when a service gets worse."""
    for requests, spans, errors, problems, logarithms, total in points.transpose(0, 2, 1):
        known = np.where(requests > 0, requests, np.nan)
        yield (_ERROR_SCALE * np.sqrt(errors / known)).tolist()
        yield (_PROBLEM_SCALE * np.sqrt(problems / known)).tolist()
        yield np.log(spans / known).tolist()
        yield np.log(known / np.maximum(spans, 1)).tolist()
        yield (logarithms / known).tolist()
        yield np.log(total / known).tolist()
        # A short burst that has ended is no outage.
        if np.count_nonzero(requests) * width >= MINUTE:
            level = np.log(requests + requests.mean() * _TRAFFIC_FLOOR)
            level[-1 - math.ceil(EXPORT_DELAY / width) :] = np.nan
            yield (-level).tolist()
