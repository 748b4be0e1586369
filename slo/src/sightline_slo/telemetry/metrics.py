"""The metrics of Sightline's telemetry that SLIs can use: attributes, histogram buckets and names.

They are repeated here, because importing `sightline_telemetry` would also import its tracers; a test compares both.
Datadog supports `count(v: v<=0.3):metric{tag}` only for metrics that are configured with `include_percentiles`, and
only for the tags in that configuration: the attributes of the metric and the process tags.
"""

from dataclasses import dataclass
from functools import cache


@dataclass(frozen=True, slots=True)
class Metric:
    """A metric. `prometheus` is its name in Prometheus, without the suffix `_bucket` of histograms."""

    name: str
    kind: str
    unit: str
    prometheus: str
    attributes: tuple[str, ...]
    bounds: tuple[float, ...] = ()


PROCESS_TAGS = {"service": "job", "env": "deployment_environment_name", "version": "service_version"}
"""The tags of each process in Datadog, and the same labels in Prometheus.

Prometheus always has `job`, and the others only if `otlp.promote_resource_attributes` lists them.
"""

_LONG_SECONDS = tuple(map(float, (15, 20, 30, 45, 60, 90, 120, 180, 240, 300, 450, 600, 900, 1200, 1800, 2700, 3600)))
_HOURS = tuple(3600.0 * hours for hours in (1.5, 2, 3, 4, 6, 8, 12, 18, 24))

METRICS = {
    metric.name: metric
    for metric in (
        Metric(
            "http.server.requests",
            "counter",
            "{request}",
            "http_server_requests_total",
            ("http.route", "http.request.method", "status_class", "outcome", "traffic"),
        ),
        Metric(
            "http.server.request.duration",
            "distribution",
            "s",
            "http_server_request_duration_seconds",
            ("http.route", "http.request.method", "status_class", "traffic"),
            (0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.3, 0.5, 0.75, 1.0, 2.5, 5.0, 7.5, 10.0, *_LONG_SECONDS),
        ),
        Metric(
            "sightline.journey.runs",
            "counter",
            "{run}",
            "sightline_journey_runs_total",
            ("journey", "outcome", "location", "traffic"),
        ),
        Metric(
            "sightline.journey.duration",
            "distribution",
            "s",
            "sightline_journey_duration_seconds",
            ("journey", "outcome", "location", "traffic"),
            (0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 7.5, 10.0, *_LONG_SECONDS),
        ),
        Metric(
            "sightline.journey.flaky",
            "counter",
            "{run}",
            "sightline_journey_flaky_total",
            ("journey", "location", "traffic"),
        ),
        Metric(
            "sightline.journey.unanswered",
            "counter",
            "{run}",
            "sightline_journey_unanswered_total",
            ("journey", "cause", "location", "traffic"),
        ),
        Metric(
            "sightline.journey.skipped",
            "counter",
            "{slot}",
            "sightline_journey_skipped_total",
            ("journey", "state", "location", "traffic"),
        ),
        Metric(
            "sightline.journey.queued",
            "counter",
            "{slot}",
            "sightline_journey_queued_total",
            ("journey", "location", "traffic"),
        ),
        Metric("shop.orders.placed", "counter", "{order}", "shop_orders_placed_total", ("outcome", "traffic")),
        Metric("shop.orders.revenue", "counter", "{minor_unit}", "shop_orders_revenue_total", ("currency", "traffic")),
        Metric("shop.orders.fulfilled", "counter", "{order}", "shop_orders_fulfilled_total", ("traffic",)),
        Metric(
            "shop.orders.fulfilment.duration",
            "distribution",
            "s",
            "shop_orders_fulfilment_duration_seconds",
            ("traffic",),
            (0.5, 1.0, 2.5, 5.0, 10.0, *_LONG_SECONDS, *_HOURS),
        ),
        Metric(
            "shop.payments.attempted", "counter", "{payment}", "shop_payments_attempted_total", ("provider", "traffic")
        ),
        Metric(
            "shop.payments.failed",
            "counter",
            "{payment}",
            "shop_payments_failed_total",
            ("failure_reason", "failure_class", "traffic"),
        ),
        Metric("shop.carts.created", "counter", "{cart}", "shop_carts_created_total", ("traffic",)),
        Metric("shop.carts.abandoned", "counter", "{cart}", "shop_carts_abandoned_total", ("reason", "traffic")),
        Metric("shop.checkout.started", "counter", "{checkout}", "shop_checkout_started_total", ("traffic",)),
        Metric("shop.checkout.completed", "counter", "{checkout}", "shop_checkout_completed_total", ("traffic",)),
    )
}

DISTRIBUTIONS: dict[str, tuple[str, ...]] = {
    metric.name: tuple(sorted((*metric.attributes, *PROCESS_TAGS)))
    for metric in METRICS.values()
    if metric.kind == "distribution"
}
"""The distributions, with the tags for their metric configuration in Datadog."""


@cache
def label(attribute: str) -> str:
    """Return the Prometheus label of an attribute: `http_route` for `http.route`, `job` for `service`."""
    if attribute in PROCESS_TAGS:
        return PROCESS_TAGS[attribute]
    name = "".join(char if char.isascii() and char.isalnum() else "_" for char in attribute)
    return f"_{name}" if name[:1].isdigit() else name
