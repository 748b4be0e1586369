"""Reads all that one look at a release needs: the events of its SLOs, their statuses, and the processes."""

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import join_names
from sightline_slo.canary.environments import OtherEnvironmentError
from sightline_slo.canary.indicators import Indicator, NoVersionError, Range, UnsplittableError
from sightline_slo.canary.model import (
    HOUR_S,
    MINUTE_S,
    RESTARTS,
    STATUSES,
    Events,
    Group,
    Points,
    Process,
    Question,
    SloResult,
    Verdict,
    Versions,
    add_counts,
    list_versions,
)
from sightline_slo.canary.reading import MAX_POINTS, MAX_VALUES, Reading, read_events

_MAX_SURPLUS = 0.01
_MAX_SURPLUS_EVENTS = 20
"""Good events can be counted a little later than their total."""
_PROCESS_STEP_S = 30
_FIRST_REPORT_S = 3 * MINUTE_S
"""A release may be the first with a version, which then needs so long to arrive."""


@dataclass(frozen=True, slots=True)
class Measured:
    """An SLO with its events, and their sums by version."""

    indicator: Indicator
    reading: Reading
    versions: Versions


@dataclass(frozen=True, slots=True)
class Release:
    """What the sources know about a service.

    Attributes:
        skipped: the SLOs without events to judge.
        statuses: its requests as in `Reading.statuses`.
        end: the time up to which the data is complete, which is a multiple of `step`.
        is_hopeless: whether no SLO can get the version, and waiting cannot change that.
    """

    slos: Sequence[Measured]
    skipped: Sequence[SloResult]
    statuses: Mapping[str, Events]
    processes: Sequence[Process]
    end: int
    step: int
    is_hopeless: bool = False

    @property
    def may_count_probes(self) -> bool:
        """Whether no SLO can tell health checks from other events."""
        return all(slo.reading.may_count_probes for slo in self.slos)


def read_release(indicators: Sequence[Indicator], question: Question, now: int) -> Release:
    """Return the release as it is at a Unix time.

    Raises:
        SightlineError: a source failed.
    """
    start = question.since - HOUR_S
    slos = []
    skipped = []
    hopeless = 0
    is_late = now - question.since > _FIRST_REPORT_S
    for indicator in indicators:
        try:
            _require_queries(indicator)
            reading = read_events(indicator, question, start, now, MAX_VALUES // len(indicators))
            versions = list_versions(reading.events)
            _require_one_counter(versions)
            slos.append(Measured(indicator, reading, versions))
            hopeless += reading.layout.is_hopeless and is_late
        except OtherEnvironmentError as error:
            skipped.append(SloResult(indicator.key, Verdict.TOO_LITTLE_DATA, str(error)))
        except UnsplittableError as error:
            skipped.append(SloResult(indicator.key, Verdict.NOT_JUDGED, str(error)))
            hopeless += bool(indicator.problem) or (isinstance(error, NoVersionError) and is_late)
    for slo, reason in _find_unrelated(slos, question.version):
        slos = [other for other in slos if other is not slo]
        skipped.append(SloResult(slo.indicator.key, Verdict.NOT_JUDGED, reason))
    step = max((slo.reading.step for slo in slos), default=MINUTE_S)
    end = (now - max(indicator.source.late_s for indicator in indicators)) // step * step
    statuses = {} if set(STATUSES) <= set(question.ignored) else _read_statuses(slos, question, start, now)
    processes = [] if RESTARTS in question.ignored else _read_processes(slos, question, start, now)
    return Release(slos, skipped, statuses, processes, end, step, hopeless == len(indicators))


def _require_queries(indicator: Indicator) -> None:
    if indicator.problem:
        raise UnsplittableError(indicator.problem)
    if not (indicator.bad and indicator.total):
        raise UnsplittableError("its good events are all its events, so none can be bad")
    if indicator.budget <= 0:
        raise UnsplittableError("it has no error budget")
    if len(indicator.measured) > 1 or "*" in "".join(indicator.measured):
        raise UnsplittableError(f"it counts the events of several services: {join_names(sorted(indicator.measured))}")


def _require_one_counter(versions: Versions) -> None:
    for points in versions.values():
        surplus = -sum(counts.bad for counts in points.values())
        if surplus > _MAX_SURPLUS * sum(counts.total for counts in points.values()) + _MAX_SURPLUS_EVENTS:
            raise UnsplittableError("its good events exceed its total for one version, so another service counts them")


def _find_unrelated(slos: Sequence[Measured], version: str) -> list[tuple[Measured, str]]:
    """Return the SLOs that cannot get the version's requests, by the names and versions of the SLOs that have."""
    own = [slo for slo in slos if version in slo.versions]
    names = {name for slo in own for name in (*slo.indicator.measured, *slo.indicator.services)}
    known = {name for slo in own for name in slo.versions}
    unrelated = []
    for slo in slos if own else ():
        if slo.versions and (slo.indicator.measured - names or known.isdisjoint(slo.versions)):
            unrelated.append((slo, "it counts the events of another service"))
        elif slo.reading.probes and not slo.versions:
            unrelated.append((slo, "it has only counted health checks and scrapes"))
    return unrelated


def _read_statuses(slos: Sequence[Measured], question: Question, start: int, now: int) -> dict[str, Events]:
    """Return the requests of all SLOs. Usually they are the total of one, and need no query of their own."""
    by_total = group_by(slos, lambda slo: tuple(slo.indicator.total))
    wanted = {tuple(slo.indicator.requests or slo.indicator.total): slo.indicator for slo in slos}
    statuses: defaultdict[str, dict[Group, Points]] = defaultdict(dict)
    for queries, indicator in wanted.items():
        readings = [slo.reading for slo in by_total.get(queries, ())]
        if not readings:
            requests = replace(indicator, bad={}, total=indicator.requests)
            try:
                readings = [read_events(requests, question, start, now, MAX_VALUES // (len(slos) + 1))]
            except UnsplittableError:
                continue
        for status in readings[0].statuses:
            # An SLO that counts these answers as bad has no such events, and judges them itself.
            events = min((reading.statuses.get(status, {}) for reading in readings), key=len)
            _keep_busiest(statuses[status], events)
    return dict(statuses)


def _keep_busiest(merged: dict[Group, Points], events: Events) -> None:
    """SLOs may count the same requests."""
    for group, points in events.items():
        merged[group] = max(merged.get(group, {}), points, key=lambda own: _count_events([own]))


def _read_processes(slos: Sequence[Measured], question: Question, start: int, now: int) -> list[Process]:
    if not slos:
        return []
    busiest = max(slos, key=lambda slo: _count_events(slo.versions.values()))
    source = busiest.indicator.source
    step = _PROCESS_STEP_S if (now - start) / _PROCESS_STEP_S <= MAX_POINTS else MINUTE_S
    # A restart counts at once, also in the step that has not ended yet.
    times = Range(start // step * step, math.ceil(now / step) * step, step)
    try:
        processes = source.read_processes(busiest.indicator, question, times, busiest.reading.layout)
    except UnsplittableError:
        return []
    stored = source.spell(question.version)
    return [replace(one, version=question.version) if one.version == stored else one for one in processes]


def _count_events(series: Iterable[Points]) -> float:
    return add_counts(counts for points in series for counts in points.values()).total
