"""The events of SLOs in Prometheus by version, from the counters that their specs name."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from sightline_slo.canary.environments import OtherEnvironmentError, is_same_env, names_other_stage
from sightline_slo.canary.indicators import JOURNEYS, Indicator, Line, Range, Terms, UnsplittableError, add_terms
from sightline_slo.model import Backend, Events, Query, Slo
from sightline_slo.promql import escape_pattern
from sightline_slo.promql.counters import list_counters
from sightline_slo.promql.labels import read_operator
from sightline_slo.status.model import find_env
from sightline_slo.telemetry.otel import format_name, format_selector

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from sightline_slo.canary.model import Question, Trace
    from sightline_slo.status.prometheus_api import PrometheusApi
    from sightline_slo.status.prometheus_slos import Group
    from sightline_slo.telemetry.spellings import Matcher

LATE_S = 30
VERSION_LABELS = ("service_version", "service.version", "version", "app_kubernetes_io_version")
_ENDPOINT_LABELS = (
    "http_route", "http.route", "span_name", "span.name", "http_target", "route", "uri", "handler", "grpc_method",
    "path",
)  # fmt: skip
_ENV_LABELS = (
    "deployment_environment_name", "deployment.environment.name", "deployment_environment", "deployment.environment",
    "exported_env", "exported_environment", "env", "environment", "Env", "Environment", "ENV", "ENVIRONMENT",
    "sightline_env", "tags_datadoghq_com_env",
)  # fmt: skip
_PLACE_LABELS = (
    "namespace", "k8s_namespace_name", "k8s.namespace.name", "kubernetes_namespace", "service_namespace",
    "service.namespace", "stage",
)  # fmt: skip
"""These stand for the environment if a series has none, but may have any other name, such as that of a team."""
_LOOKBACK = "15m"
"""A series that comes back within this time continues its count."""


@dataclass(frozen=True, slots=True)
class Selector:
    """The series of a counter."""

    metric: str
    matchers: tuple[Matcher, ...]


@dataclass
class PrometheusSource:
    """A server with Prometheus' API. `env` is the environment to keep if a counter has several."""

    api: PrometheusApi
    env: str = ""
    name: str = "Prometheus"
    late_s: int = LATE_S

    def make_indicator(self, spec: Slo, external_labels: Group = ()) -> Indicator:
        """Return what a spec counts. In a central store, `external_labels` select the series of its own server."""
        sli = spec.sli[Backend.PROMETHEUS]
        tags = tuple(f"{key}:{value}" for key, value in spec.labels.items())
        place = spec.environment or find_env(tags, " ".join(query.text for query in sli.queries))
        indicator = Indicator(spec.key, place, frozenset({spec.service, *spec.service_tags}), self, spec.budget)
        if spec.kind == "journey":
            return replace(indicator, problem=JOURNEYS)
        if not isinstance(sli, Events):
            return replace(indicator, problem="it does not count events")
        further = tuple((name, "=~", f"{escape_pattern(value)}|") for name, value in external_labels)
        try:
            total = _list_terms(sli.total, further)
            bad = _list_terms(sli.bad, further) if sli.bad else add_terms(total, _list_terms(sli.good, further), -1)
        except UnsplittableError as error:
            return replace(indicator, problem=str(error))
        selectors = [selector for selector in (*bad, *total) if isinstance(selector, Selector)]
        jobs = {value for selector in selectors for *how, value in selector.matchers if how == ["job", "="]}
        return replace(indicator, bad=bad, total=total, measured=frozenset(jobs))

    def spell(self, version: str) -> str:
        """Return a version as a label has it."""
        return version

    def read(self, queries: Sequence[Selector], times: Range, *, by_endpoint: bool) -> list[Line]:
        """See `Source.read`."""
        lines = []
        possible = []
        for selector in queries:
            selected = {value for _, operator, value in selector.matchers if operator == "="}
            query = _build_query(selector, times.step, by_endpoint=by_endpoint)
            for labels, values in self.api.matrix(query, times.start + times.step, times.end, times.step):
                version = _pick_label(labels, VERSION_LABELS)
                endpoint = _pick_label(labels, _ENDPOINT_LABELS)
                stated = _pick_label(labels, _ENV_LABELS)
                # The job of OTLP metrics is `namespace/name`.
                env = stated or _pick_label(labels, _PLACE_LABELS) or labels.get("job", "").rpartition("/")[0]
                if points := {second - times.step: value for second, value in values if value > 0}:
                    lines.append(Line(selector, version, endpoint, env, points))
                    # A namespace, or an environment that the SLO asks for, need not have the name of `self.env`.
                    if (not stated or stated in selected) and not names_other_stage(env, self.env):
                        possible.append(lines[-1])
        if not self.env or not lines:
            return lines
        own = [line for line in lines if not line.env or is_same_env(line.env, self.env)] or possible
        if not own:
            raise OtherEnvironmentError((line.env for line in lines), self.env)
        return own

    def find_trace(self, indicator: Indicator, question: Question, times: Range, endpoint: str) -> Trace | None:
        """Return None, because Prometheus has no traces."""
        del indicator, question, times, endpoint
        return None


def _list_terms(query: Query | None, further: tuple[Matcher, ...]) -> Terms:
    counters = list_counters(query.text) if query else None
    if not counters:
        raise UnsplittableError("its queries are not sums of counters")
    terms: Terms = {}
    for node, sign in counters:
        terms = add_terms(terms, {_read_selector(node, further): sign})
    return terms


def _read_selector(node: Any, further: tuple[Matcher, ...]) -> Selector:
    matchers = [(matcher.name, read_operator(matcher), matcher.value) for matcher in node.matchers.matchers]
    name = node.name or next((value for *how, value in matchers if how == ["__name__", "="]), "")
    if not name or node.matchers.or_matchers:
        raise UnsplittableError("its queries do not name their metrics")
    return Selector(name, (*(matcher for matcher in matchers if matcher[0] != "__name__"), *further))


def _build_query(selector: Selector, step: int, *, by_endpoint: bool) -> str:
    """Return the query for the exact events of each step.

    `increase` would miss the first sample of each series, and so the first failures of a new version.
    """
    series = format_selector(selector.metric, selector.matchers)
    now = f"last_over_time({series}[{_LOOKBACK}])"
    before = f"last_over_time({series}[{_LOOKBACK}] offset {step}s)"
    labels = ["job", *VERSION_LABELS, *_ENV_LABELS, *_PLACE_LABELS, *(_ENDPOINT_LABELS if by_endpoint else ())]
    # Prometheus 2 refuses names with dots.
    names = [format_name(name) for name in labels if "." in selector.metric or "." not in name]
    return f"sum by ({', '.join(names)}) (({now} - {before}) >= 0 or {now})"


def _pick_label(labels: Mapping[str, str], names: Iterable[str]) -> str:
    return next((labels[name] for name in names if name in labels), "")
