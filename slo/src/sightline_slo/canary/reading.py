"""Reads the events of an SLO once, by version, route, class of status and instance, and leaves out the probes."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from itertools import pairwise

from sightline_core.errors import SightlineError
from sightline_core.quantities import join_names
from sightline_slo.canary.indicators import (
    Indicator,
    Layout,
    Line,
    NoVersionError,
    Range,
    Terms,
    UnsplittableError,
    add_terms,
)
from sightline_slo.canary.labels import NGINX_LABELS
from sightline_slo.canary.model import (
    HOUR_S,
    MINUTE_S,
    NO_VERSION,
    STATUSES,
    Counts,
    Events,
    Group,
    Question,
    share_counts,
)
from sightline_slo.suggestions.known_names import is_health_check

MAX_POINTS = 1490
"""Datadog makes a series with more than 1,500 points coarser."""
_STEPS_S = (10, 20, 30, 60)
_USUAL_VALUES = 60_000
"""Above so many values of one query, the steps are longer."""
MAX_VALUES = 400_000
"""Of the totals of all SLOs, which then take about 200 MB. Above it, the instances are left out."""
_SAMPLES_AGO_S = (0, 30 * MINUTE_S)
_MIN_PAUSE_S = 5 * MINUTE_S
_NO_COUNTS = Counts()
_METHOD = re.compile(r"^[A-Za-z]+ (?=/)")
_NO_ROUTE = re.compile(
    r"((http_)?(get|head|post|put|patch|delete|options)(_|$))?(\d{3}|/?\*+|<?(un(known|matched)|not_?found|none)>?)?"
)
"""What frameworks call a request that ended before it had a route."""


@dataclass(frozen=True, slots=True)
class Reading:
    """The requests of users, journeys and load tests that an SLO counts.

    Attributes:
        statuses: for each of `STATUSES`, the same requests with its answers as the bad ones. A class that the new
            version has not answered with, or that the SLO counts as bad, has none. Empty if there is no status.
        probes: the events that are left out as health checks or scrapes.
    """

    events: Events
    statuses: Mapping[str, Events] = field(default_factory=dict)
    probes: Events = field(default_factory=dict)
    layout: Layout = field(default_factory=Layout)
    step: int = MINUTE_S

    @property
    def may_count_probes(self) -> bool:
        """Whether health checks could not be told from the other events."""
        return not self.layout.from_proxy and not any(group.route for group in self.events)


def read_events(indicator: Indicator, question: Question, start: int, now: int, max_values: int = 0) -> Reading:
    """Return the events between two Unix times. The new version has the user's spelling.

    With `max_values`, they are read by status, and by instance if a query then has at most so many values.

    Raises:
        SightlineError: the source failed, or has the events of several environments.
        UnsplittableError: a query has no versions.
    """
    source = indicator.source
    layout = source.find_layout(next(iter(indicator.total)), question, now)
    times, layout = _limit_size(indicator, layout, start, now, max_values)
    lines = source.read(list({**indicator.bad, **indicator.total}), times, layout)
    _require_one_env(indicator, lines)
    _require_versions(indicator, lines, layout)
    stored = source.spell(question.version)
    lines = [replace(line, version=question.version) if line.version == stored else line for line in lines]
    if layout.versions == NGINX_LABELS:
        lines = _keep_last_release(lines, question)
    lines, probed = _separate_probes(indicator, lines, question.service)
    events = _add_lines(((line, indicator.bad) for line in lines), indicator.total, times)
    probes = _add_lines(((line, indicator.bad) for line in probed), indicator.total, times)
    statuses = {}
    if max_values and any(line.status for line in lines if line.query in indicator.total):
        statuses = {status: _add_status(status, indicator, lines, question.version, times) for status in STATUSES}
    return Reading(events, statuses, probes, layout, times.step)


def _add_status(status: str, indicator: Indicator, lines: Sequence[Line], version: str, times: Range) -> Events:
    """Return the events of a class of status for `Reading.statuses`."""
    good = add_terms(indicator.total, indicator.bad, -1)
    own = [line for line in lines if line.version == version and line.status == status]
    if sum(good.get(line.query, 0) * sum(line.points.values()) for line in own) < 1:
        return {}
    pairs = ((line, indicator.total if line.status == status else {}) for line in lines)
    first_seen = min(second for line in lines if line.version == version for second in line.points)
    return _add_lines(pairs, indicator.total, replace(times, start=max(times.start, first_seen - HOUR_S)))


def _limit_size(indicator: Indicator, layout: Layout, start: int, now: int, max_values: int) -> tuple[Range, Layout]:
    """Return the finest range and the layout for an answer that fits into memory."""
    steps = [step for step in _STEPS_S if (now - start) / step <= MAX_POINTS] or [MINUTE_S]
    groups = layout.size
    if max_values and groups * (now - start) / steps[0] > _USUAL_VALUES:
        # Most groups of a large service are idle in any one minute.
        ends = [(now - indicator.source.late_s - ago) // MINUTE_S * MINUTE_S for ago in _SAMPLES_AGO_S]
        minutes = [Range(end - MINUTE_S, end, MINUTE_S) for end in ends]
        groups = max(len(indicator.source.read(list(indicator.total), minute, layout)) for minute in minutes) or groups
    step = next((step for step in steps if groups * (now - start) / step <= _USUAL_VALUES), MINUTE_S)
    if groups * (now - start) / step >= max_values:
        layout = replace(layout, instances=())
    return Range(start // step * step, now // step * step, step), layout


def _keep_last_release(lines: Sequence[Line], question: Question) -> list[Line]:
    """Leave out earlier releases, for a label that has the same value for each canary."""
    seconds = sorted({second for line in lines if line.version == question.version for second in line.points})
    starts = [after for before, after in pairwise(seconds) if after - before >= _MIN_PAUSE_S]
    start = max([question.since, *starts])
    kept = []
    for line in lines:
        points = {at: count for at, count in line.points.items() if at >= start or line.version != question.version}
        kept.append(replace(line, points=points))
    return kept


def _separate_probes(indicator: Indicator, lines: list[Line], service: str) -> tuple[list[Line], list[Line]]:
    """Return the lines to count, and those of probes."""
    total = [line for line in lines if line.query in indicator.total]
    called = {line.version for line in total if not _is_probe(line.endpoint, service)}
    only_probed = {line.version for line in total} - called
    probes = [line for line in lines if line.version in only_probed]
    counted = []
    for line in _align_labels(indicator, [line for line in lines if line.version not in only_probed]):
        if _is_probe(line.endpoint, service):
            probes.append(line)
        else:
            counted.append(line)
    return counted, probes


def _add_lines(lines: Iterable[tuple[Line, Terms]], total: Terms, times: Range) -> Events:
    """Return the sums of lines, each of which comes with the terms of the bad events."""
    events: defaultdict[Group, dict[int, Counts]] = defaultdict(dict)
    for line, bad in lines:
        bad_factor = bad.get(line.query, 0)
        total_factor = total.get(line.query, 0)
        route = "" if _NO_ROUTE.fullmatch(_spell_as_resource(line.endpoint)) else line.endpoint
        for second, value in line.points.items() if bad_factor or total_factor else ():
            if times.start <= second < times.end:
                points = events[Group(line.version, route, line.instance)]
                before = points.get(second, _NO_COUNTS)
                points[second] = share_counts(before.bad + bad_factor * value, before.total + total_factor * value)
    return dict(events)


@lru_cache(maxsize=4096)
def _is_probe(route: str, service: str) -> bool:
    return bool(route) and is_health_check(_spell_as_resource(route), service)


def _spell_as_resource(route: str) -> str:
    return route.lower().replace(" ", "_")


def _align_labels(indicator: Indicator, lines: list[Line]) -> list[Line]:
    """Drop what only one of an SLO's metrics has, because their events could not be matched by it."""

    def differs(read: Callable[[Line], object]) -> bool:
        total = {read(line) for line in lines if line.query in indicator.total}
        others = {read(line) for line in lines if line.query not in indicator.total}
        return bool(total and others) and total.isdisjoint(others)

    if differs(lambda line: line.endpoint):
        lines = [replace(line, endpoint=_METHOD.sub("", line.endpoint)) for line in lines]
    if differs(lambda line: line.endpoint):
        lines = [replace(line, endpoint="") for line in lines]
    if differs(lambda line: line.instance):
        lines = [replace(line, instance="") for line in lines]
    return lines


def _require_one_env(indicator: Indicator, lines: Iterable[Line]) -> None:
    """The requests of a version in staging must not pass it in production."""
    envs = sorted({line.env for line in lines} - {""})
    if len(envs) > 1:
        why = f"it has events in {join_names(envs)}"
        fix = "give one of them to --env, or select it in the SLO's queries"
        raise SightlineError(f"the SLO `{indicator.key}` counts several environments", why=why, help=fix)


def _require_versions(indicator: Indicator, lines: Sequence[Line], layout: Layout) -> None:
    """If only the failures had no version, every version would look perfect."""
    tagged = {line.query for line in lines if line.version != NO_VERSION}
    untagged = {line.query for line in lines if line.version == NO_VERSION}
    # A proxy may mark only the canary's requests, of which there are none yet.
    if untagged and not tagged and not (layout.from_proxy and not layout.advice):
        raise NoVersionError("; ".join(filter(None, ("its events have no version", layout.advice))))
    if tagged and untagged and not (tagged & indicator.total.keys() and untagged & indicator.total.keys()):
        raise UnsplittableError("only some of its metrics have a version")
