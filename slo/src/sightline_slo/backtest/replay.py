"""Replays a history: when alerts triggered, how much budget was used by then, and which incidents they detected."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import chain
from typing import TYPE_CHECKING

import numpy as np

from sightline_core.lookup_indexes import RangeIndex
from sightline_slo.evaluate.alert import burn_rate_alerts
from sightline_slo.evaluate.engine import Engine, intervals
from sightline_slo.evaluate.history import History
from sightline_slo.model import Backend, Maintenance, Severity, Slo, TimeSlice

if TYPE_CHECKING:
    from sightline_slo.backtest.incidents import Incident


@dataclass(frozen=True, slots=True)
class Episode:
    """A period in which alerts of one severity were triggered.

    Args:
        severity: page or ticket.
        start: Unix time.
        end: Unix time; None if it was still triggered at the end of the history.
        windows: the names of the alert windows that triggered.
        budget_spent: the share of the error budget that was used up at the start.
    """

    severity: Severity
    start: int
    end: int | None
    windows: tuple[str, ...]
    budget_spent: float


@dataclass(frozen=True, slots=True)
class Detection:
    """How the alerts reacted to an incident.

    Args:
        incident: the incident.
        detected_s: the time until the first page, None if there was none.
        reset_s: the time from the end of the incident until all pages had ended, None if they did not.
        ticketed_s: the time until the first ticket, None if there was none.
    """

    incident: Incident
    detected_s: int | None
    reset_s: int | None
    ticketed_s: int | None


@dataclass(frozen=True, slots=True)
class Replay:
    """The result of a replay for one SLO.

    Args:
        slo: the SLO.
        backend: the backend whose alert rules were used.
        start: the start of the history in Unix time.
        end: its end.
        episodes: the pages and tickets, by start.
        budget_spent: the highest share of the period's error budget that was used up at any time.
        bad: the number of bad events.
        total: the number of all events.
        detections: one for each known incident.
        precision: the share of pages that belong to an incident; None without pages or known incidents.
        recall: the share of incidents with a page; None without known incidents.
    """

    slo: Slo
    backend: Backend
    start: int
    end: int
    episodes: tuple[Episode, ...]
    budget_spent: float
    bad: float
    total: float
    detections: tuple[Detection, ...] = ()
    precision: float | None = None
    recall: float | None = None

    def of(self, severity: Severity) -> list[Episode]:
        """Return the episodes of one severity."""
        return [episode for episode in self.episodes if episode.severity is severity]

    @property
    def first_page(self) -> Episode | None:
        """The first page; None if there was none."""
        return next(iter(self.of(Severity.PAGE)), None)


def replay(
    slo: Slo, history: History, backend: Backend, incidents: Sequence[Incident] | None = None, grace_s: int = 600
) -> Replay:
    """Replay a history through the alerts of an SLO; events during its maintenance are excluded.

    Args:
        slo: the SLO.
        history: the history.
        backend: the backend whose alert rules are used.
        incidents: the known incidents, to compute precision and recall.
        grace_s: how long after the end of an incident a page still belongs to it.
    """
    observed = history
    history = replace(exclude_maintenance(history, slo.maintenance), sampled=isinstance(slo.sli[backend], TimeSlice))
    engine = Engine(history, backend)
    spent = history.budget_spent(slo.period_s, slo.budget)
    firing: dict[Severity, list[tuple[str, np.ndarray[tuple[int], np.dtype[np.bool_]]]]] = {}
    for alert in burn_rate_alerts(slo, backend):
        firing.setdefault(alert.severity, []).append((alert.name, engine.firing(alert)))
    if (traffic := slo.traffic_alert) is not None:
        if backend is Backend.PROMETHEUS:
            # Its rule takes maintenance for traffic; Datadog's monitor knows no maintenance.
            outside = exclude_maintenance(replace(history, total=np.ones_like(history.total)), slo.maintenance).total
            observed = replace(observed, total=np.where(outside, observed.total, 1.0))
        firing.setdefault(traffic.severity, []).append((traffic.name, Engine(observed, backend).firing(traffic)))
    episodes = []
    clock = history.start + history.step_s
    for severity, windows in firing.items():
        any_of = windows[0][1] if len(windows) == 1 else np.logical_or.reduce([flags for _, flags in windows])
        for first, after in intervals(any_of):
            names = tuple(name for name, flags in windows if flags[first:after].any())
            end = None if after == len(any_of) else clock + after * history.step_s
            episodes.append(Episode(severity, clock + first * history.step_s, end, names, float(spent[first])))
    episodes.sort(key=lambda episode: episode.start)
    result = Replay(
        slo,
        backend,
        history.start,
        history.end,
        tuple(episodes),
        float(spent.max()),
        float(history.bad.sum()),
        float(history.total.sum()),
    )
    return result if incidents is None else _compare(result, incidents, grace_s)


def _compare(result: Replay, incidents: Sequence[Incident], grace_s: int) -> Replay:
    """Add the detections, precision and recall; incidents outside of the history are ignored."""
    inside = [incident for incident in incidents if incident.end >= result.start and incident.start < result.end]
    episodes = RangeIndex(result.episodes, lambda episode: (episode.start, episode.end or math.inf))
    during = [episodes.find_overlapping(incident.start, incident.end + grace_s) for incident in inside]
    detections = tuple(map(_detection, inside, during, strict=True))
    pages = result.of(Severity.PAGE)
    true_pages = set(pages).intersection(chain.from_iterable(during))
    return replace(
        result,
        detections=detections,
        precision=len(true_pages) / len(pages) if pages else None,
        recall=sum(detection.detected_s is not None for detection in detections) / len(inside) if inside else None,
    )


def _detection(incident: Incident, episodes: Sequence[Episode]) -> Detection:
    pages = [episode for episode in episodes if episode.severity is Severity.PAGE]
    tickets = [episode for episode in episodes if episode.severity is Severity.TICKET]
    ends = [page.end for page in pages]
    return Detection(
        incident,
        max(pages[0].start - incident.start, 0) if pages else None,
        None if not ends or None in ends else max(0, *(end - incident.end for end in ends if end is not None)),
        max(tickets[0].start - incident.start, 0) if tickets else None,
    )


def exclude_maintenance(history: History, calendar: Sequence[Maintenance]) -> History:
    """Return the history without events during maintenance; a step that partly overlaps is excluded completely."""
    if not calendar:
        return history
    included = np.ones(len(history.total), dtype=np.bool_)
    for maintenance in calendar:
        for start in maintenance.occurrences(history.start, history.end):
            first = (start - history.start) // history.step_s
            end = -(-(start + maintenance.duration_s - history.start) // history.step_s)
            included[max(first, 0) : max(end, 0)] = False
    return replace(history, bad=np.where(included, history.bad, 0.0), total=np.where(included, history.total, 0.0))
