"""The names that OpenTelemetry's standard metrics of served requests have in Prometheus.

- HTTP: https://opentelemetry.io/docs/specs/semconv/http/http-metrics/
- The collector's connector: `connector/spanmetricsconnector` in open-telemetry/opentelemetry-collector-contrib
- Tempo's generator: https://grafana.com/docs/tempo/latest/metrics-from-traces/span-metrics/
- Dots and suffixes: `translation_strategy` in https://prometheus.io/docs/guides/opentelemetry/
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

Matcher = tuple[str, str, str]
"""An attribute or a label, an operator of PromQL, and a value."""

DEFAULT_METRIC = "http_server_request_duration_seconds"
ENV_ATTRIBUTES = ("deployment.environment.name", "deployment.environment")
SERVICE_ATTRIBUTES = ("job", "exported_job", "service.name", "service")
"""Where a service's name may be. A scrape without `honor_labels` renames a collector's `job` to `exported_job`."""


@dataclass(frozen=True, slots=True)
class Spelling:
    """A histogram of the durations of requests.

    Args:
        histogram: its name, without `_bucket` or `_count`.
        unit: `seconds` or `milliseconds`.
        service: the attribute with the service's name.
        routes: the attributes that may have the route, first the usual one.
        succeeded: selects the requests that did not fail.
        served: selects the requests among all that it measures.
        calls: a counter of the same requests, which also exists if the histogram is native or turned off.
    """

    histogram: str
    unit: str
    service: str
    routes: tuple[str, ...]
    succeeded: tuple[Matcher, ...]
    served: tuple[Matcher, ...] = ()
    calls: str = ""

    @property
    def units_per_second(self) -> int:
        """The factor from seconds to the bounds of the buckets."""
        return 1000 if self.unit == "milliseconds" else 1

    def label(self, attribute: str) -> str:
        """Return the label of an attribute. It keeps its dots if the metric does."""
        return attribute if "." in self.histogram else attribute.replace(".", "_")


# A request that failed before its answer has no status.
_NO_SERVER_ERROR = "[1-4].."
_HTTP = Spelling(
    "http.server.request.duration",
    "seconds",
    service="job",
    routes=("http.route",),
    succeeded=(("http.response.status_code", "=~", _NO_SERVER_ERROR), ("error.type", "=", "")),
)
_OLD_HTTP = Spelling(
    "http.server.duration",
    "milliseconds",
    service="job",
    routes=("http.route", "http.target"),  # Python's instrumentations use the second
    succeeded=(("http.status_code", "=~", _NO_SERVER_ERROR),),
)
_CONNECTOR = Spelling(
    "traces.span.metrics.duration",
    "milliseconds",
    service="service.name",
    routes=("span.name",),
    succeeded=(("status.code", "!=", "STATUS_CODE_ERROR"), ("otel.status_code", "!=", "ERROR")),
    served=(("span.kind", "=", "SPAN_KIND_SERVER"),),
    calls="traces.span.metrics.calls",
)
_OLD_CONNECTOR = replace(_CONNECTOR, histogram="duration", calls="calls")
_TEMPO = replace(
    _CONNECTOR,
    histogram="traces_spanmetrics_latency",
    unit="seconds",
    service="service",
    calls="traces_spanmetrics_calls_total",
)


def _with_suffixes(sent: Spelling) -> Spelling:
    calls = f"{sent.calls}_total" if sent.calls else ""
    return replace(sent, histogram=f"{sent.histogram}_{sent.unit}", calls=calls)


def _with_underscores(sent: Spelling) -> Spelling:
    return replace(sent, histogram=sent.histogram.replace(".", "_"), calls=sent.calls.replace(".", "_"))


def _list_spellings() -> Iterator[Spelling]:
    """Yield each spelling, the more usual ones first."""
    for sent in (_HTTP, _OLD_HTTP, _CONNECTOR):
        for named in (_with_suffixes(sent), sent):
            yield _with_underscores(named)
            yield named
    in_seconds = _with_suffixes(replace(_CONNECTOR, unit="seconds"))
    yield _with_underscores(in_seconds)
    yield in_seconds
    yield _with_suffixes(_OLD_CONNECTOR)
    yield _with_suffixes(replace(_OLD_CONNECTOR, unit="seconds"))
    yield _TEMPO


SPELLINGS = {spelling.histogram: spelling for spelling in _list_spellings()}
