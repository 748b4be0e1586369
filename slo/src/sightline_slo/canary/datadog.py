"""The SLOs that Datadog or the local backend has, and their events by version."""

import math
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from statistics import median
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import join_names
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.metric_slo import parse_slo
from sightline_datadog.names import normalize_tag, normalize_tag_value
from sightline_datadog.ownership import identify
from sightline_datadog.query import canonical, tree
from sightline_datadog.query.filter_tags import list_fixed_tags, list_selected_tags
from sightline_datadog.search_requests import SPANS_PATH, build_request, escape_value
from sightline_datadog.series import Data, Failed, Result, read_separately, read_series, require_counts, roll_up
from sightline_datadog.series import Line as SeriesLine
from sightline_datadog.sync.listing import list_entries
from sightline_datadog.sync.metric_tags import is_trace_metric
from sightline_datadog.sync.responses import extract
from sightline_slo.canary.environments import OtherEnvironmentError, names_other_stage
from sightline_slo.canary.indicators import (
    JOURNEYS,
    Indicator,
    Layout,
    Line,
    Range,
    SlowRequests,
    Terms,
    UnsplittableError,
    add_terms,
)
from sightline_slo.canary.labels import read_hash, read_route, read_status
from sightline_slo.canary.model import HOUR_S, NO_VERSION, Process, Question, Trace
from sightline_slo.canary.wording import FAILED, name_beyond
from sightline_slo.status.model import SloStatus, State, find_env, tag_value
from sightline_slo.telemetry.metrics import METRICS

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Transport

LATE_S = 60
LOCAL_LATE_S = 20
RESTARTS_METRIC = "kubernetes.containers.restarts"
_DURATION_METRIC = "http.server.request.duration"
_STATUS_TAGS = (
    "http.status_code", "http.status_class", "http.response.status_code", "status_class", "status_code",
    "rpc.grpc.status_code", "rpc.response.status_code",
)  # fmt: skip
_TRACE_TAGS = ("resource_name", "http.status_code", "rpc.grpc.status_code")
_OTHER_TAGS = ("http.route", "http.request.method", *_STATUS_TAGS)
_HOST = "host"
"""Trace metrics have no tag for the pod."""
_SURVEY_STEP_S = 600
_MIN_COVERED = 0.9
_ROUNDING = 1e-6
_MISSING_TAG = "N/A"
_DISABLED_TAG = "disabled_tags"
"""In the error for a tag that the configuration of a metric does not keep."""
_MAX_ARRIVING = 0.01
"""The share of events by which two queries of one request may differ, because points are still arriving."""
_MAX_SPANS = 50
_TIMED = {name for name, metric in METRICS.items() if metric.unit == "s"}


@dataclass
class DatadogSource:
    """Datadog's API. `env` is the tag to keep if a query has none, and `app` the address for links."""

    transport: Transport
    name: str
    late_s: int
    env: str = ""
    app: str = ""

    def list_indicators(self, place: Callable[[SloStatus], SloStatus | None]) -> Iterator[Indicator]:
        """Yield the SLOs that `place` keeps.

        Raises:
            SightlineError: the API refused or did not answer.
        """
        for body in list_entries(self.transport, Kind.SLO):
            tagged = _describe(body)
            # Its queries may spell the environment in another way than its tag.
            env = find_env((), f"{body.get('query')} {body.get('sli_specification')}") or tagged.env
            if status := place(replace(tagged, env=env)) or (tagged.env and place(tagged)):
                services = frozenset(tag.removeprefix("service:") for tag in status.tags if tag.startswith("service:"))
                yield _add_queries(Indicator(status.key, env or status.place, services, self), body)

    def spell(self, version: str) -> str:
        """Return a version as a tag has it."""
        return normalize_tag_value(version)

    def find_layout(self, query: tree.MetricQuery, question: Question, now: int) -> Layout:
        """See `Source.find_layout`. A query may leave out the series that lack one of its tags, so each is tried."""
        version = question.version_label or "version"
        route, *others = _TRACE_TAGS if is_trace_metric(query.metric) else _OTHER_TAGS
        tags = [*([] if _list_fixed(query, "env") else ["env"]), route, *others, _HOST]
        texts = [_count_by(query, by, _SURVEY_STEP_S) for by in ([], *([tag] for tag in tags))]
        start = (now - HOUR_S) // _SURVEY_STEP_S * _SURVEY_STEP_S
        results = read_separately(self.transport, texts, start, now)
        events = sum(require_counts(next(results), f"read {query.metric}").values())
        sizes = {}
        for tag, result in zip(tags, results, strict=True):
            if isinstance(result, Failed) and not _is_disabled(result):
                raise result.as_error(f"read {query.metric}")
            lines = [line for line in _list_lines(result) if line.tags.get(tag, _MISSING_TAG) != _MISSING_TAG]
            covered = sum(sum(line.points.values()) for line in lines)
            if lines and (tag in {"env", route} or covered >= _MIN_COVERED * events):
                sizes[tag] = len(lines)
        if not events and "env" in tags:
            sizes["env"] = 1
        details = tuple(tag for tag in sizes if tag != _HOST)
        advice = "set DD_VERSION, or name another tag with --version-label"
        if question.version_label:
            advice = f"they lack the tag `{version}` of --version-label"
        return Layout((version,), details, (_HOST,) if _HOST in sizes else (), math.prod(sizes.values()), advice)

    def read(self, queries: Sequence[tree.MetricQuery], times: Range, layout: Layout) -> list[Line]:
        """See `Source.read`."""
        # The SLO may have been found by its tag, which its queries contradict.
        selected = [env for query in queries for env in _list_fixed(query, "env")]
        if self.env and (others := [env for env in selected if names_other_stage(env, self.env)]):
            raise OtherEnvironmentError(others, self.env)
        coarse = [*layout.versions, *(tag for tag in layout.details if tag == "env")]
        fine = list(dict.fromkeys([*coarse, *layout.details, *layout.instances]))
        texts = [_count_by(query, by, times.step) for query in queries for by in (fine, coarse, [])]
        results = list(read_series(self.transport, texts, times.start, times.end))
        if any(map(_is_disabled, results)):
            if fine == coarse:
                raise UnsplittableError(f"the configuration of its metric does not keep the tags {join_names(coarse)}")
            return self.read(queries, times, replace(layout, details=tuple(coarse[1:]), instances=()))
        lines = []
        for number, query in enumerate(queries):
            lines += _make_lines(query, results[3 * number : 3 * number + 3], coarse[0], times.end - self.late_s)
        return [line for line in lines if not self.env or line.env in {"", self.spell(self.env)}]

    def read_processes(self, indicator: Indicator, question: Question, times: Range, layout: Layout) -> list[Process]:
        """See `Source.read_processes`. They are the containers that the Agent's check of the kubelet reports."""
        service = min(indicator.measured, default=self.spell(question.service))
        scope = [f"service:{service}"]
        if env := _find_env(indicator, self.env):
            scope.append(f"env:{self.spell(env)}")
        version = layout.versions[0]
        query = f"max:{RESTARTS_METRIC}{{{','.join(scope)}}} by "
        texts = [roll_up(f"{query}{{{by}pod_name,kube_container_name}}", times.step) for by in (f"{version},", "")]
        tagged, result = read_series(self.transport, texts, times.start, times.end)
        if isinstance(result, Failed) and not _is_disabled(result):
            raise result.as_error(f"read {RESTARTS_METRIC}")
        versions = {line.tags["pod_name"]: _read_tags(line).get(version, "") for line in _list_lines(tagged)}
        # The Agent's tag comes from the pod's labels, also if DD_VERSION is the hash of its template.
        is_hash = any(read_hash(line.tags["pod_name"]) == question.version for line in _list_lines(result))
        processes = []
        for line in _list_lines(result):
            pod = line.tags["pod_name"]
            points = sorted(line.points.items())
            restarts = [at for (_, before), (at, count) in pairwise(points) for _ in range(round(count - before))]
            own = read_hash(pod) if is_hash else versions.get(pod, NO_VERSION)
            name = f"{pod} {line.tags['kube_container_name']}"
            processes.append(Process(own, name, points[0][0], points[-1][0], tuple(restarts)))
        return processes

    def select_slow(self, indicator: Indicator, end: int, find_limit: Callable[[float], float]) -> SlowRequests | None:
        """See `Source.select_slow`. Datadog refuses the query for a distribution whose percentiles are not enabled."""
        timed = next(query for query in indicator.timed if isinstance(query, tree.MetricQuery))
        text = roll_up(canonical(replace(timed, aggregator="p99", by=(), calls=())), _SURVEY_STEP_S)
        [result] = read_series(self.transport, [text], end - HOUR_S, end)
        if isinstance(result, Failed) and not result.refused:
            raise result.as_error(f"read {timed.metric}")
        percentiles = [value for line in _list_lines(result) for value in line.points.values()]
        if not percentiles:
            return None
        limit_s = round(find_limit(median(percentiles)), 3)
        return SlowRequests(limit_s, {replace(timed, condition=tree.Condition(">", limit_s)): 1})

    def find_trace(self, indicator: Indicator, question: Question, times: Range, endpoint: str) -> Trace | None:
        """See `Source.find_trace`."""
        search = _build_search(indicator, question, self.env)
        attributes = build_request(search, times.start * 1000, times.end * 1000, _MAX_SPANS)
        body = {"data": {"type": "search_request", "attributes": attributes}}
        spans = extract(self.transport.request("POST", SPANS_PATH, body=body), _parse_spans, "search spans")
        of_endpoint = [trace_id for trace_id, resource in spans if resource.endswith(endpoint)]
        trace_id = next(iter(of_endpoint or [trace_id for trace_id, _ in spans]), None)
        return Trace(trace_id, self.app and f"{self.app}/apm/trace/{quote(trace_id, safe='')}") if trace_id else None


def _describe(body: Mapping[str, Any]) -> SloStatus:
    tags = tuple(map(str, body.get("tags") or ()))
    mark = identify(Kind.SLO, body)
    name = str(body.get("name"))
    env = tag_value(tags, "env").lower()
    status = SloStatus(name, tag_value(tags, "service"), name, 0, 0, State.NO_DATA, tags=tags, env=env)
    return replace(status, key=mark.key, project=mark.project) if mark else status


def _add_queries(indicator: Indicator, body: Mapping[str, Any]) -> Indicator:
    if body.get("type") != "metric":
        return replace(indicator, problem="it counts time, not events")
    try:
        slo = parse_slo(body)
        total = _list_terms(slo.total)
        bad = _list_terms(slo.bad) if slo.bad else add_terms(total, _list_terms(slo.good), -1)
    except (NotEvaluatedError, UnsplittableError) as error:
        return replace(indicator, problem=str(error))
    target = slo.target(str(body.get("timeframe"))) or next(iter(slo.targets), None)
    if target is None:
        return replace(indicator, problem="it has no target for 7, 30 or 90 days")
    if any(query.metric.startswith("sightline.journey.") for query in slo.queries):
        return replace(indicator, problem=JOURNEYS)
    selected = [tag.partition(":") for query in slo.queries for tag in list_selected_tags(query.where)]
    measured = frozenset(value for key, _, value in selected if key == "service")
    if isinstance(first := next(iter(total), None), tree.MetricQuery):
        indicator = _add_signal_terms(indicator, first)
    return replace(indicator, budget=target.budget, bad=bad, total=total, measured=measured, counted=_name_bad(bad))


def _name_bad(bad: Terms) -> str:
    """Return the name of what an SLO counts: requests beyond its limit, if it has one."""
    for query in bad:
        if not isinstance(query, tree.MetricQuery):
            continue
        is_in_seconds = is_trace_metric(query.metric) or query.metric in _TIMED or "seconds" in query.metric
        unit_s = 1 if is_in_seconds else 0
        # The total may count all values from 0 on.
        if query.condition and query.condition.threshold > 0:
            return name_beyond(query.condition.threshold, unit_s)
        for bound in _list_fixed(query, "upper_bound"):
            if re.fullmatch(r"\d+(\.\d+)?", bound):
                return name_beyond(float(bound), unit_s)
    return FAILED


def _list_terms(expression: tree.Expression | None) -> Terms:
    match expression:
        case tree.MetricQuery(aggregator="sum" | "count"):
            return {tree.queries(expression)[0]: 1}
        case tree.Arithmetic(operator="+" | "-" as operator, left=left, right=right):
            return add_terms(_list_terms(left), _list_terms(right), 1 if operator == "+" else -1)
        case (
            tree.Function(name="default_zero", arguments=(inner,))
            | tree.Function(name="clamp_min" | "default", arguments=(inner, tree.Number(value=0)))
        ):
            return _list_terms(inner)
    raise UnsplittableError("its queries are not sums of counts")


def _add_signal_terms(indicator: Indicator, total: tree.MetricQuery) -> Indicator:
    """Return an SLO with its `requests`, `timed` and `seconds`."""
    requests = replace(total, where=_drop_status(total.where))
    operation = total.metric.removesuffix(".by_http_status").removesuffix(".hits")
    is_distribution = total.aggregator == "count"
    is_traced = is_trace_metric(operation) and (is_distribution or operation != total.metric)
    timed = replace(requests, aggregator="count", metric=operation, condition=None)
    if is_traced:
        # The distribution has no status.
        requests = replace(timed, aggregator="sum", metric=f"{operation}.hits")
    elif not (is_distribution and operation == _DURATION_METRIC):
        return replace(indicator, requests={requests: 1})
    return replace(indicator, requests={requests: 1}, timed={timed: 1}, seconds={replace(timed, aggregator="sum"): 1})


def _drop_status(where: tree.All) -> tree.All:
    """Return a filter without its conditions on the status."""
    parts = [part for part in where.parts if not _is_about_status(part)]
    kept = tuple(_drop_status(part) if isinstance(part, tree.All) else part for part in parts)
    return replace(where, parts=kept or (tree.Term("*"),), words=where.words[: max(len(kept) - 1, 0)])


def _is_about_status(where: tree.Filter) -> bool:
    if isinstance(where, tree.All | tree.Any):
        return all(map(_is_about_status, where.parts))
    if isinstance(where, tree.Not):
        return _is_about_status(where.part)
    return where.key in _STATUS_TAGS


def _is_disabled(result: Result) -> bool:
    return isinstance(result, Failed) and _DISABLED_TAG in result.reason


def _list_lines(result: Result) -> tuple[SeriesLine, ...]:
    return result.lines if isinstance(result, Data) else ()


def _read_tags(line: SeriesLine) -> dict[str, str]:
    return {key: value for key, value in line.tags.items() if value != _MISSING_TAG}


def _make_lines(query: tree.MetricQuery, results: Sequence[Result], version_tag: str, complete: int) -> list[Line]:
    """Return the lines of a query by all tags, by version and environment, and as a whole.

    Each event before the Unix time `complete` is in one line, also if it lacks a tag.
    """
    _, versioned, whole = (require_counts(result, f"read {query.metric}") for result in results)
    fine, coarse = ([_make_line(query, line, version_tag) for line in _list_lines(one)] for one in results[:2])
    parts = group_by(fine, lambda line: (line.version, line.env))
    for line in coarse:
        grouped: Counter[int] = Counter()
        for part in parts.get((line.version, line.env), ()):
            grouped.update(part.points)
        missing = {second: count - grouped[second] for second, count in line.points.items() if second < complete}
        if rest := {second: count for second, count in missing.items() if count > _ROUNDING}:
            fine.append(replace(line, points=rest))
    if rest := _find_untagged(versioned, whole):
        fine.append(Line(query, NO_VERSION, "", "", rest))
    return fine


def _make_line(query: tree.MetricQuery, line: SeriesLine, version_tag: str) -> Line:
    tags = _read_tags(line)
    route = tags.get(_TRACE_TAGS[0]) or read_route(tags)
    status = read_status(tags, _STATUS_TAGS)
    return Line(query, tags.get(version_tag, ""), route, tags.get("env", ""), line.points, status, tags.get(_HOST, ""))


def _find_env(indicator: Indicator, default: str) -> str:
    queries = [query for query in (*indicator.bad, *indicator.total) if isinstance(query, tree.MetricQuery)]
    return next((value for query in queries for value in _list_fixed(query, "env")), default)


def _count_by(query: tree.MetricQuery, tags: Sequence[str], step: int) -> str:
    return roll_up(canonical(replace(query, by=tuple(tags), calls=(tree.Call("as_count"),))), step)


def _find_untagged(grouped: Mapping[int, float], whole: Mapping[int, float]) -> dict[int, float]:
    """Return the events that are in no group, since a query may leave out the series that lack one of its tags."""
    missing = {second: count - grouped.get(second, 0) for second, count in whole.items()}
    if sum(missing.values()) <= _MAX_ARRIVING * sum(whole.values()):
        return {}
    return {second: count for second, count in missing.items() if count >= 1}


def _list_fixed(query: tree.MetricQuery, key: str) -> list[str]:
    return [tag.partition(":")[2] for tag in list_fixed_tags(query.where) if tag.startswith(f"{key}:")]


def _build_search(indicator: Indicator, question: Question, env: str) -> str:
    """Return the search for the spans of the new version that an SLO would count as bad."""
    queries = [query for query in indicator.bad if isinstance(query, tree.MetricQuery)]
    service = min(indicator.measured, default=question.service)
    # A span may keep the spelling that a metric's tag loses.
    spellings = dict.fromkeys(map(escape_value, (question.version, normalize_tag_value(question.version))))
    terms = [f"service:{escape_value(service)}", f"{question.version_label or 'version'}:({' OR '.join(spellings)})"]
    if env := _find_env(indicator, env):
        terms.append(f"env:{escape_value(env)}")
    threshold_s = max((query.condition.threshold for query in queries if query.condition), default=0)
    if threshold_s:
        terms.append(f"@duration:>={round(threshold_s * 1e9) + 1}")
    else:
        terms.append("status:error")
    return " ".join(terms)


def _parse_spans(body: Any) -> list[tuple[str, str]]:
    """Return the trace of each span, and its resource as a tag has it."""
    spans = [item["attributes"] for item in body["data"]]
    return [(str(span["trace_id"]), normalize_tag(f"resource_name:{span.get('resource_name')}")) for span in spans]
