"""The KPIs that a relay exports by OTLP."""

from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import ExportMetricsServiceRequest

from sightline_telemetry.kpi_otlp import Series, encode


def test_a_point_has_its_attributes_and_names_its_source():
    totals = {Series.of("shop.orders.placed", {"outcome": "accepted"}): 3}
    request = ExportMetricsServiceRequest.FromString(encode("orders", "prod", totals, 1, 2))
    (point,) = request.resource_metrics[0].scope_metrics[0].metrics[0].sum.data_points
    attributes = {pair.key: pair.value.string_value for pair in point.attributes}
    assert (point.as_int, attributes) == (3, {"outcome": "accepted", "kpi_source": "orders"})
