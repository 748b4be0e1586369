"""The SLOs that Datadog or the local backend has, and their events by version."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.metric_slo import parse_slo
from sightline_datadog.names import normalize_tag, normalize_tag_value
from sightline_datadog.ownership import identify
from sightline_datadog.query import canonical, tree
from sightline_datadog.query.filter_tags import list_fixed_tags, list_selected_tags
from sightline_datadog.search_requests import SPANS_PATH, build_request, escape_value
from sightline_datadog.series import Data, Failed, read_series, require_counts, roll_up
from sightline_datadog.sync.listing import list_entries
from sightline_datadog.sync.metric_tags import is_trace_metric
from sightline_datadog.sync.responses import extract
from sightline_slo.canary.environments import OtherEnvironmentError, names_other_stage
from sightline_slo.canary.indicators import JOURNEYS, Indicator, Line, Range, Terms, UnsplittableError, add_terms
from sightline_slo.canary.model import NO_VERSION, Question, Trace
from sightline_slo.status.model import SloStatus, State, find_env, tag_value

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from sightline_datadog.transport_protocol import Transport

LATE_S = 60
LOCAL_LATE_S = 20
_MISSING_TAG = "N/A"
_DISABLED_TAG = "disabled_tags"
"""In the error for a tag that the configuration of a metric does not keep."""
_MAX_ARRIVING = 0.01
"""The share of events by which two queries of one request may differ, because points are still arriving."""
_MAX_SPANS = 50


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

    def read(self, queries: Sequence[tree.MetricQuery], times: Range, *, by_endpoint: bool) -> list[Line]:
        """See `Source.read`."""
        # The SLO may have been found by its tag, which its queries contradict.
        selected = [env for query in queries for env in _list_fixed(query, "env")]
        if self.env and (others := [env for env in selected if names_other_stage(env, self.env)]):
            raise OtherEnvironmentError(others, self.env)
        lines = self._read(queries, times, by_endpoint=by_endpoint, by_env=True)
        if not any(line.version for line in lines) and not all(map(_selects_env, queries)):
            # The metrics may have a version, but no environment.
            lines = self._read(queries, times, by_endpoint=by_endpoint, by_env=False)
        return [line for line in lines if not self.env or line.env in {"", self.spell(self.env)}]

    def _read(
        self, queries: Sequence[tree.MetricQuery], times: Range, *, by_endpoint: bool, by_env: bool
    ) -> list[Line]:
        texts = []
        for query in queries:
            by = ["version"]
            if by_env and not _selects_env(query):
                by.append("env")
            if by_endpoint:
                by.append(_name_endpoint_tag(query))
            texts += [_count_by(query, by, times.step), _count_by(query, [], times.step)]
        results = list(read_series(self.transport, texts, times.start, times.end))
        lines = []
        for query, grouped, whole in zip(queries, results[::2], results[1::2], strict=True):
            if isinstance(grouped, Failed) and _DISABLED_TAG in grouped.reason:
                raise UnsplittableError("the configuration of its metric does not keep the tags `version` and `env`")
            sums = [require_counts(result, f"read {query.metric}") for result in (grouped, whole)]
            for line in grouped.lines if isinstance(grouped, Data) else ():
                tags = {key: value for key, value in line.tags.items() if value != _MISSING_TAG}
                endpoint = tags.get(_name_endpoint_tag(query), "")
                lines.append(Line(query, tags.get("version", ""), endpoint, tags.get("env", ""), line.points))
            if not by_endpoint and (untagged := _find_untagged(*sums)):
                lines.append(Line(query, NO_VERSION, "", "", untagged))
        return lines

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
    return replace(indicator, budget=target.budget, bad=bad, total=total, measured=measured)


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


def _selects_env(query: tree.MetricQuery) -> bool:
    return bool(_list_fixed(query, "env"))


def _count_by(query: tree.MetricQuery, tags: Sequence[str], step: int) -> str:
    return roll_up(canonical(replace(query, by=tuple(tags), calls=(tree.Call("as_count"),))), step)


def _find_untagged(grouped: Mapping[int, float], whole: Mapping[int, float]) -> dict[int, float]:
    """Return the events that are in no group, since a query may leave out the series that lack one of its tags."""
    missing = {second: count - grouped.get(second, 0) for second, count in whole.items()}
    if sum(missing.values()) <= _MAX_ARRIVING * sum(whole.values()):
        return {}
    return {second: count for second, count in missing.items() if count >= 1}


def _name_endpoint_tag(query: tree.MetricQuery) -> str:
    return "resource_name" if is_trace_metric(query.metric) else "http.route"


def _list_fixed(query: tree.MetricQuery, key: str) -> list[str]:
    return [tag.partition(":")[2] for tag in list_fixed_tags(query.where) if tag.startswith(f"{key}:")]


def _build_search(indicator: Indicator, question: Question, env: str) -> str:
    """Return the search for the spans of the new version that an SLO would count as bad."""
    queries = [query for query in indicator.bad if isinstance(query, tree.MetricQuery)]
    service = min(indicator.measured, default=question.service)
    # A span may keep the spelling that a metric's tag loses.
    spellings = dict.fromkeys(map(escape_value, (question.version, normalize_tag_value(question.version))))
    terms = [f"service:{escape_value(service)}", f"version:({' OR '.join(spellings)})"]
    if env := next((value for query in queries for value in _list_fixed(query, "env")), env):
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
