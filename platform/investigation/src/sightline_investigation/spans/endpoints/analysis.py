"""Divides the time of an endpoint's requests, and compares two versions, and the slowest requests with usual ones."""

import json
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.quantities import join_names
from sightline_investigation.model import Bottleneck
from sightline_investigation.spans.calls import IS_REQUEST
from sightline_investigation.spans.duckdb_tables import MS, Database, open_scratch
from sightline_investigation.spans.endpoints.model import Endpoint, PartTime, Repeat, Version
from sightline_investigation.spans.endpoints.part_spans import assign_parts, read_parts
from sightline_investigation.spans.endpoints.repeats import MIN_REPEATS, find_repeats
from sightline_investigation.spans.endpoints.requests import (
    DividedRequest,
    choose_median,
    contrast,
    divide_requests,
    find_quantile,
    list_named_spans,
    measure_parts,
)
from sightline_investigation.spans.endpoints.sentences import describe_largest, summarize
from sightline_investigation.spans.endpoints.versions import choose_baseline, choose_current
from sightline_investigation.spans.sample import copy_traces, leave_out

MAX_SPANS = 8000
"""Of each version's traces. Above it, they are sampled."""
_MIN_TRACES = 5
"""They are read whatever their size."""
_MIN_FOR_SLOWEST = 20
"""Of fewer requests, not one is among the slowest 5 %."""
_MEMORY = "400MB"
_REQUESTS = f"""
FROM input_spans WHERE {IS_REQUEST} AND service = $service AND resource = $endpoint
    AND start_ns >= $start AND start_ns < $end AND $env IN ('', env)
"""
_VERSIONS = f"""
SELECT nullif(version, ''), count(*), count_if(error), sum(duration_ns) / {MS},
    quantile_cont(duration_ns / {MS}, [0.5, 0.95]), min(start_ns) // {MS}, max(start_ns) // {MS}
{_REQUESTS} GROUP BY ALL ORDER BY 6 DESC, 1
"""
# Priority sampling (Duffield, Lund and Thorup, 2007). A long request is drawn more often and weighs less, so a few very
# slow ones are not missed, and sums are right on average.
_CHOOSE = f"""
CREATE OR REPLACE TEMP TABLE chosen AS
WITH traces AS (
    SELECT trace_lo, min(coalesce(version, '')) AS version, max(duration_ns) AS duration_ns
    {_REQUESTS} AND list_contains($versions, coalesce(version, '')) GROUP BY trace_lo),
drawn AS (
    SELECT trace_lo, version, 1 + duration_ns / ($means[list_position($versions, version)] * {MS} + 1) AS size,
        (hash(trace_lo) + 1.0) / size AS priority
    FROM traces QUALIFY row_number() OVER (PARTITION BY version ORDER BY priority) <= {MAX_SPANS} + 1),
sized AS (
    SELECT *, sum(spans) OVER earlier <= {MAX_SPANS} OR row_number() OVER earlier <= {_MIN_TRACES} AS is_kept
    FROM drawn JOIN (
        SELECT trace_lo, count(*) AS spans FROM input_spans SEMI JOIN drawn USING (trace_lo) GROUP BY ALL
    ) USING (trace_lo) WINDOW earlier AS (PARTITION BY version ORDER BY priority))
SELECT trace_lo,
    greatest(2.0 ** 64 / size / min(priority) FILTER (NOT is_kept) OVER (PARTITION BY version), 1) AS weight
FROM sized QUALIFY is_kept
"""
_WANTED = f"SELECT trace_lo, span_id {_REQUESTS} AND trace_lo IN (SELECT trace_lo FROM chosen)"
_SLOWEST_ENDPOINT = """
SELECT r.service, r.operation, min(r.label) FROM spans s JOIN spans r ON r.id = s.request
WHERE s.id IN (SELECT unnest(from_json($ids, '["INTEGER"]')))
GROUP BY ALL ORDER BY sum(s.duration_ns) DESC, 1, 2 LIMIT 1
"""
_IN_WINDOW = f"""
SELECT id FROM (
    SELECT request AS id, count(*) AS spans FROM spans
    WHERE during AND service = $service AND operation = $operation GROUP BY ALL
) QUALIFY sum(spans) OVER (ORDER BY hash(id)) - spans < {MAX_SPANS}
"""
_SPANS_OF = "SELECT id, request FROM spans WHERE request IN ({})"


@dataclass(frozen=True, slots=True)
class EndpointQuestion:
    """An endpoint, which is the resource of a service's requests, between two Unix milliseconds.

    Without `version` and `baseline`, they are chosen. `none` asks for the requests without a version.
    """

    service: str
    endpoint: str
    start: int
    end: int
    env: str | None = None
    version: str | None = None
    baseline: str | None = None


def analyse_endpoint(connection: Any, question: EndpointQuestion) -> Endpoint | None:
    """Return the analysis of `input_spans`; None if the endpoint has no requests.

    Raises:
        SightlineError: a given version has none.
    """
    times = {"since": question.start * MS, "start": question.start * MS, "end": question.end * MS}
    names = {"service": question.service, "endpoint": question.endpoint, "env": question.env or ""}
    source = Database(connection, times | names)
    versions = tuple(Version(*row[:4], *row[4], *row[5:]) for row in source.rows(_VERSIONS))
    if not versions:
        return None
    version = _find_version(versions, question.version) or choose_current(versions)
    baseline = _find_version(versions, question.baseline)
    if baseline is None or baseline is version:
        baseline = choose_baseline(versions, version)
    with open_scratch(_MEMORY) as scratch:
        sample = Database(scratch, {"version": version.name or ""})
        _load_requests(source, sample, [version, baseline] if baseline else [version])
        parts = read_parts(sample)
        requests = divide_requests(sample, parts)
        repeats = find_repeats(
            sample, parts, MIN_REPEATS, "SELECT id FROM spans WHERE coalesce(version, '') = $version"
        )
    current = _scale([request for request in requests if request.version == version.name], version)
    earlier = [request for request in requests if baseline and request.version == baseline.name]
    if not current:
        return None
    usual, slow = _split_slowest(current)
    named = list_named_spans([current, earlier, slow])
    measured = _add_repeats(measure_parts(current, named), repeats)
    release = None
    if earlier:
        release = contrast(measure_parts(earlier, named), measured, choose_median(current))
    slowest = None
    if slow:
        slowest = contrast(measure_parts(usual, named), measure_parts(slow, named), choose_median(slow))
    summary = tuple(summarize(measured, (baseline, version), release, slowest))
    return Endpoint(
        question.service,
        question.endpoint,
        summary,
        version,
        baseline,
        versions,
        len(current),
        measured,
        release,
        slowest,
    )


def find_bottleneck(sample: Database, slow_spans: Sequence[int]) -> Bottleneck:
    """Return that of the endpoint in which some spans of an investigation's window take the most time."""
    ((service, operation, endpoint),) = sample.rows(_SLOWEST_ENDPOINT, ids=json.dumps(slow_spans))
    assign_parts(sample, _SPANS_OF.format(_IN_WINDOW), service=service, operation=operation)
    parts = read_parts(sample)
    requests = divide_requests(sample, parts)
    measured = measure_parts(requests, list_named_spans([requests]))
    largest, *_ = _add_repeats(measured, find_repeats(sample, parts, MIN_REPEATS))
    return Bottleneck(service, endpoint, describe_largest(largest))


def _add_repeats(measured: Sequence[PartTime], repeats: Sequence[Repeat]) -> tuple[PartTime, ...]:
    by_part = {repeat.part: repeat for repeat in repeats}
    return tuple(replace(row, repeat=by_part.get(row.part)) for row in measured)


def _find_version(versions: Sequence[Version], name: str | None) -> Version | None:
    if name is None:
        return None
    for version in versions:
        if (version.name or "none") == name:
            return version
    known = join_names([version.name or "none" for version in versions])
    raise SightlineError(f"version {name} has no requests in this time range", help=f"choose one of {known}")


def _load_requests(source: Database, sample: Database, versions: Sequence[Version]) -> None:
    """Fill `spans` with whole traces, and `part_spans` with the spans of the endpoint's requests."""
    names = [version.name or "" for version in versions]
    means = [version.total_ms / version.requests for version in versions]
    source.rows(_CHOOSE, versions=names, means=means)
    leave_out(source, ())
    copy_traces(source, sample)
    source.copy(_WANTED, sample, "wanted")
    assign_parts(sample, _SPANS_OF.format("SELECT id FROM spans SEMI JOIN wanted USING (trace_lo, span_id)"))


def _scale(requests: Sequence[DividedRequest], version: Version) -> list[DividedRequest]:
    """Return a sample with weights by which its time adds up to that of all the version's requests."""
    sampled_ms = sum(request.ms * request.weight for request in requests)
    factor = version.total_ms / sampled_ms if sampled_ms else 1
    return [replace(request, weight=request.weight * factor) for request in requests]


def _split_slowest(requests: Sequence[DividedRequest]) -> tuple[list[DividedRequest], list[DividedRequest]]:
    """Return the middle half of the requests, and the slowest 5 %."""
    if len(requests) < _MIN_FOR_SLOWEST:
        return [], []
    durations = [(request.ms, request.weight) for request in requests]
    low, high, slow = (find_quantile(durations, quantile) for quantile in (0.25, 0.75, 0.951))
    usual = [request for request in requests if low <= request.ms <= high]
    return usual, [request for request in requests if request.ms >= slow and request.ms > high]
