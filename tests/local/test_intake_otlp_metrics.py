"""Histograms and summaries of OpenTelemetry answer as Datadog's distributions, counts and gauges."""

from typing import Any

import msgspec
import pytest
from opentelemetry.exporter.otlp.proto.grpc.metric_exporter import OTLPMetricExporter as GrpcExporter
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter as HttpExporter
from opentelemetry.sdk.metrics import Histogram, MeterProvider
from opentelemetry.sdk.metrics.export import AggregationTemporality, PeriodicExportingMetricReader
from opentelemetry.sdk.metrics.view import ExponentialBucketHistogramAggregation
from opentelemetry.sdk.resources import Resource

from tests.local import examples
from tests.local.kit import Running, query, total

DELTA, CUMULATIVE = AggregationTemporality.DELTA, AggregationTemporality.CUMULATIVE


def ask(backend: Running, text: str) -> float:
    """Return a query's single value over the last minutes."""
    backend.store.flush()
    now = backend.backend.now_s() // 600 * 600
    (found,) = backend.store.source.series(query(text), now - 600, now + 600, 1200)
    return found.points[-1][1]


@pytest.mark.parametrize("temporality", [DELTA, CUMULATIVE])
@pytest.mark.parametrize("transport", ["otlp", "otlp_grpc"])
def test_exponential_histograms_of_the_sdk(backend: Running, transport: str, temporality: Any) -> None:
    """Count, sum and percentiles over several exports, while the range of values and with it the scale changes."""
    options: Any = {
        "preferred_temporality": {Histogram: temporality},
        "preferred_aggregation": {Histogram: ExponentialBucketHistogramAggregation()},
    }
    address = backend.addresses[transport]
    exporter: Any = (
        GrpcExporter(address, **options)
        if transport == "otlp_grpc"
        else HttpExporter(address + "/v1/metrics", **options)
    )
    reader = PeriodicExportingMetricReader(exporter, export_interval_millis=3_600_000)
    service = f"exp-{transport}-{temporality.name}".lower()
    provider = MeterProvider([reader], resource=Resource.create({"service.name": service}))
    histogram = provider.get_meter("test").create_histogram("lasted.long")
    for part in (range(1, 51), range(51, 101), (0, 100_000)):
        for value in part:
            histogram.record(value)
        provider.force_flush()
    provider.shutdown()
    where = f"{{service:{service}}}"
    assert total(backend.store, f"count:lasted.long{where}") == 102
    assert total(backend.store, f"sum:lasted.long{where}") == pytest.approx(105_050)
    assert ask(backend, f"p50:lasted.long{where}") == pytest.approx(50, rel=0.1)
    assert ask(backend, f"p95:lasted.long{where}") == pytest.approx(95, rel=0.1)
    assert ask(backend, f"max:lasted.long{where}") == 100_000
    assert ask(backend, f"min:lasted.long{where}") == 0
    assert ask(backend, f"avg:lasted.long{where}") == pytest.approx(105_050 / 102)


def send(backend: Running, metric: dict[str, Any]) -> dict[str, Any]:
    """Send one metric in JSON; return the answer."""
    body = {"resourceMetrics": [{"scopeMetrics": [{"metrics": [metric]}]}]}
    answer = backend.send("otlp", "POST", "/v1/metrics", msgspec.json.encode(body), content_type="application/json")
    assert answer.status == 200
    return dict(msgspec.json.decode(answer.data))


def test_a_summary_is_a_count_a_sum_and_gauges(backend: Running) -> None:
    """The totals grow, and quantiles are gauges with a tag."""
    start = examples.now_ns()
    for at, count, amount in ((1, 4, 2.0), (2, 10, 5.5)):
        quantiles = [{"quantile": level, "value": amount} for level in (0, 0.5, 1)]
        point = {"startTimeUnixNano": str(start), "timeUnixNano": str(start + at), "count": str(count), "sum": amount}
        assert send(backend, {"name": "gc", "summary": {"dataPoints": [point | {"quantileValues": quantiles}]}}) == {}
    assert total(backend.store, "sum:gc.count{*}.as_count()") == 10
    assert total(backend.store, "sum:gc.sum{*}.as_count()") == 5.5
    for tag in ("0", "0.5", "1.0"):
        assert ask(backend, f"avg:gc.quantile{{quantile:{tag}}}") == 5.5


def test_a_histogram_without_buckets_has_a_count_a_sum_and_limits(backend: Running) -> None:
    """Views can drop the buckets; the values are known by their number, sum, minimum and maximum."""
    now = str(examples.now_ns())
    point = {"timeUnixNano": now, "count": "4", "sum": 10, "min": 1, "max": 4}
    assert send(backend, {"name": "bare", "histogram": {"dataPoints": [point], "aggregationTemporality": 1}}) == {}
    assert total(backend.store, "count:bare{*}") == 4
    values = [ask(backend, f"{aggregator}:bare{{*}}") for aggregator in ("avg", "min", "max")]
    assert values == [2.5, 1, 4]


def test_invalid_histograms_are_rejected_with_a_reason(backend: Running) -> None:
    """A partial success names what is wrong."""
    now = str(examples.now_ns())
    for scale, offset in ((21, 0), (-10, 5)):
        point = {"timeUnixNano": now, "scale": scale, "positive": {"offset": offset, "bucketCounts": ["1"]}}
        data = {"dataPoints": [point], "aggregationTemporality": 2}
        answer = send(backend, {"name": "odd", "exponentialHistogram": data})
        assert "exponential histogram" in answer["partialSuccess"]["errorMessage"]


def test_resource_attributes_become_tags(backend: Running) -> None:
    """Kubernetes and cloud attributes have the names that the Agent gives them."""
    places = {"k8s.pod.name": "web-1", "k8s.namespace.name": "Shop", "cloud.region": "eu-1", "host.name": "Node 1"}
    pairs = [{"key": key, "value": {"stringValue": value}} for key, value in places.items()]
    metric = {"name": "placed", "gauge": {"dataPoints": [{"timeUnixNano": str(examples.now_ns()), "asDouble": 3}]}}
    body = {"resourceMetrics": [{"resource": {"attributes": pairs}, "scopeMetrics": [{"metrics": [metric]}]}]}
    sent = backend.send("otlp", "POST", "/v1/metrics", msgspec.json.encode(body), content_type="application/json")
    assert sent.status == 200
    assert total(backend.store, "avg:placed{pod_name:web-1,kube_namespace:shop,region:eu-1,host:node_1}") == 3
