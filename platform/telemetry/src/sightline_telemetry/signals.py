"""Declares every metric that Sightline emits, with its unit and attributes.

The attributes are the same in each telemetry mode, so that SLOs work with all of them. Each attribute has a list of
values or, for routes and journeys, a limited number of them, to limit the number of series. `traffic` is the kind of
client (`traffic_tokens.py`).
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Literal

InstrumentKind = Literal["counter", "distribution", "gauge"]


@dataclass(frozen=True, slots=True)
class RuntimeValues:
    """At most `limit` values that are known only at run time, such as routes."""

    limit: int


Values = frozenset[str] | RuntimeValues


@dataclass(frozen=True, slots=True)
class Instrument:
    """A metric. `unit` is in UCUM; `bounds` are the histogram bounds of a distribution in that unit."""

    name: str
    unit: str
    kind: InstrumentKind
    description: str
    attributes: Mapping[str, Values]
    bounds: tuple[float, ...] = ()
    kpi: bool = False

    @property
    def datadog_name(self) -> str:
        """The name at Datadog."""
        return self.name

    @property
    def datadog_type(self) -> str:
        """The metric type at Datadog."""
        return {"counter": "count", "distribution": "distribution", "gauge": "gauge"}[self.kind]

    @property
    def prometheus_name(self) -> str:
        """The name in Prometheus 3 after OTLP ingestion, without `_bucket` for a histogram."""
        return prometheus_name(self.name, self.unit, self.kind)

    @property
    def prometheus_names(self) -> tuple[str, ...]:
        """All its series names in Prometheus."""
        if self.kind == "distribution":
            return tuple(self.prometheus_name + suffix for suffix in ("_bucket", "_count", "_sum"))
        return (self.prometheus_name,)

    @property
    def max_series(self) -> int:
        """The highest possible number of series per service."""
        total = 1
        for values in self.attributes.values():
            total *= values.limit if isinstance(values, RuntimeValues) else len(values)
        return total


TRAFFIC = frozenset({"customer", "synthetic", "load"})
METHODS = frozenset({"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "CONNECT", "TRACE", "QUERY", "_OTHER"})
STATUS_CLASSES = frozenset({"2xx", "3xx", "4xx", "5xx"})
UNMATCHED = "unmatched"
DECLINED = frozenset({"insufficient_funds", "expired_card", "suspected_fraud"})
SYSTEM_FAILURES = frozenset({"processor_error", "timeout"})
CURRENCIES = frozenset({"EUR", "USD", "GBP"})
PROVIDERS = frozenset({"cardnet", "paylink"})

# No percentile can exceed the last bound, so they go on to an hour, each at most 1.5 times the one before.
_LONG_SECONDS = tuple(map(float, (15, 20, 30, 45, 60, 90, 120, 180, 240, 300, 450, 600, 900, 1200, 1800, 2700, 3600)))
_HOURS = tuple(3600.0 * hours for hours in (1.5, 2, 3, 4, 6, 8, 12, 18, 24))

# The bounds of the HTTP conventions, and 0.3 for the shop's SLO of 300 ms, which needs no interpolation then.
SECONDS = (0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.3, 0.5, 0.75, 1.0, 2.5, 5.0, 7.5, 10.0, *_LONG_SECONDS)

FULFILMENT_SECONDS = (0.5, 1.0, 2.5, 5.0, 10.0, *_LONG_SECONDS, *_HOURS)
JOURNEY_SECONDS = (0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 7.5, 10.0, *_LONG_SECONDS)
DEFAULT_BOUNDS = (0.0, 5.0, 10.0, *(step * 10.0**power for power in range(1, 9) for step in (2.5, 5, 7.5, 10)))
"""For other units, such as bytes: OpenTelemetry's default bounds, continued from 10,000 to a billion."""

_ROUTE = RuntimeValues(256)
_JOURNEY = RuntimeValues(64)
_LOCATION = RuntimeValues(16)


def _kpi(name: str, unit: str, description: str, **attributes: frozenset[str]) -> Instrument:
    return Instrument(name, unit, "counter", description, {**attributes, "traffic": TRAFFIC}, kpi=True)


def _journey(name: str, unit: str, kind: InstrumentKind, description: str, **attributes: frozenset[str]) -> Instrument:
    common: dict[str, Values] = {"location": _LOCATION, "traffic": frozenset({"synthetic"})}
    return Instrument(
        f"sightline.journey.{name}", unit, kind, description, {"journey": _JOURNEY, **attributes, **common}
    )


HTTP_REQUESTS = Instrument(
    "http.server.requests",
    "{request}",
    "counter",
    "Requests except health checks; bad means status 5xx.",
    {
        "http.route": _ROUTE,
        "http.request.method": METHODS,
        "status_class": STATUS_CLASSES,
        "outcome": frozenset({"good", "bad"}),
        "traffic": TRAFFIC,
    },
)
HTTP_DURATION = Instrument(
    "http.server.request.duration",
    "s",
    "distribution",
    "Time from the arrival of the request to the end of its response.",
    {"http.route": _ROUTE, "http.request.method": METHODS, "status_class": STATUS_CLASSES, "traffic": TRAFFIC},
    SECONDS,
)
_OUTCOMES = frozenset({"passed", "failed"})
JOURNEY_RUNS = _journey("runs", "{run}", "counter", "Completed runs of synthetic journeys.", outcome=_OUTCOMES)
JOURNEY_DURATION = replace(
    _journey("duration", "s", "distribution", "Duration of a synthetic journey.", outcome=_OUTCOMES),
    bounds=JOURNEY_SECONDS,
)
JOURNEY_FLAKY = _journey("flaky", "{run}", "counter", "Runs that passed only in their second try.")
JOURNEY_UNANSWERED = _journey(
    "unanswered",
    "{run}",
    "counter",
    "Runs that say nothing about the target; they are not in `sightline.journey.runs`.",
    cause=frozenset({"runner_fault", "script_error"}),
)
JOURNEY_SKIPPED = _journey(
    "skipped",
    "{slot}",
    "counter",
    "Slots of the schedule without a result.",
    state=frozenset({"maintenance", "overlap", "missed", "interrupted"}),
)
JOURNEY_QUEUED = _journey("queued", "{slot}", "counter", "Slots that waited in vain for a runner that was working.")
JOURNEY_FAILING = _journey("failing", "{location}", "gauge", "1 if two of the last three answered runs failed, else 0.")
JOURNEY_BLIND = _journey("blind", "{location}", "gauge", "1 if the last five runs had no answer, else 0.")

ORDERS_PLACED = _kpi(
    "shop.orders.placed", "{order}", "Orders accepted or rejected.", outcome=frozenset({"accepted", "rejected"})
)
ORDERS_REVENUE = _kpi(
    "shop.orders.revenue", "{minor_unit}", "Value of accepted orders in minor units.", currency=CURRENCIES
)
ORDERS_FULFILLED = _kpi("shop.orders.fulfilled", "{order}", "Orders fulfilled.")
FULFILMENT_DURATION = Instrument(
    "shop.orders.fulfilment.duration",
    "s",
    "distribution",
    "Time from the acceptance of an order to its shipment.",
    {"traffic": TRAFFIC},
    FULFILMENT_SECONDS,
)
QUEUE_AGE = Instrument(
    "shop.orders.queue.age",
    "s",
    "gauge",
    "Age of the oldest order that waits for fulfilment; 0 if none waits.",
    {"queue": frozenset({"outbox", "stream"}), "traffic": TRAFFIC},
)
PAYMENTS_ATTEMPTED = _kpi("shop.payments.attempted", "{payment}", "Payments attempted.", provider=PROVIDERS)
PAYMENTS_FAILED = _kpi(
    "shop.payments.failed",
    "{payment}",
    "Payments that were declined by the bank or failed in the system.",
    failure_reason=DECLINED | SYSTEM_FAILURES,
    failure_class=frozenset({"declined", "system"}),
)
CARTS_CREATED = _kpi("shop.carts.created", "{cart}", "Carts created.")
CARTS_ABANDONED = _kpi("shop.carts.abandoned", "{cart}", "Carts abandoned.", reason=frozenset({"timeout", "explicit"}))
CHECKOUT_STARTED = _kpi("shop.checkout.started", "{checkout}", "Checkouts started.")
CHECKOUT_COMPLETED = _kpi("shop.checkout.completed", "{checkout}", "Checkouts that ended in an accepted order.")

INSTRUMENTS: Mapping[str, Instrument] = {
    instrument.name: instrument
    for instrument in (
        HTTP_REQUESTS,
        HTTP_DURATION,
        JOURNEY_RUNS,
        JOURNEY_DURATION,
        JOURNEY_FLAKY,
        JOURNEY_UNANSWERED,
        JOURNEY_SKIPPED,
        JOURNEY_QUEUED,
        JOURNEY_FAILING,
        JOURNEY_BLIND,
        ORDERS_PLACED,
        ORDERS_REVENUE,
        ORDERS_FULFILLED,
        FULFILMENT_DURATION,
        QUEUE_AGE,
        PAYMENTS_ATTEMPTED,
        PAYMENTS_FAILED,
        CARTS_CREATED,
        CARTS_ABANDONED,
        CHECKOUT_STARTED,
        CHECKOUT_COMPLETED,
    )
}

# Tags that every series has in addition.
PROCESS_TAGS = ("service", "env", "version")

_CONVERTER = re.compile(r"<(?:[^:<>]*:)?([^<>]*)>")
_UNITS = {"s": "seconds", "ms": "milliseconds", "By": "bytes", "1": ""}


def route_tag(rule: str) -> str:
    """Return the tag value of a Flask rule: `/ok/<int:number>` becomes `/ok/:number`.

    Datadog replaces angle brackets and braces in tags by underscores, so that the value would depend on the mode.
    """
    return _CONVERTER.sub(r":\1", rule)


def failure_class(reason: str) -> str:
    """Return the class of a payment's `failure_reason`: `declined` by the bank, or `system` for our failures."""
    return "declined" if reason in DECLINED else "system"


def prometheus_name(name: str, unit: str, kind: InstrumentKind) -> str:
    """Return the name after OTLP ingestion by Prometheus 3 (translation strategy UnderscoreEscapingWithSuffixes)."""
    words = [word for word in "".join(char if char.isalnum() else "_" for char in name).split("_") if word]
    suffix = "" if unit.startswith("{") else _UNITS.get(unit, unit)
    if suffix and suffix not in words:
        words.append(suffix)
    if kind == "counter":
        words = [word for word in words if word != "total"] + ["total"]
    if kind == "gauge" and unit == "1":
        words = [word for word in words if word != "ratio"] + ["ratio"]
    return "_".join(words)


def metric_configurations() -> Iterator[dict[str, object]]:
    """Yield the Datadog metric configurations that the SLOs need, as bodies for `POST /api/v2/metrics/{name}/tags`.

    Datadog computes percentiles and threshold counts of a distribution only with `include_percentiles`, and only for
    the listed tags. Sent as they are, these allow lists hide all other tags; `sightline slo push` hides none.
    """
    for instrument in INSTRUMENTS.values():
        if instrument.kind == "distribution":
            yield {
                "data": {
                    "type": "manage_tags",
                    "id": instrument.datadog_name,
                    "attributes": {
                        "metric_type": "distribution",
                        "include_percentiles": True,
                        "tags": sorted((*instrument.attributes, *PROCESS_TAGS)),
                    },
                }
            }
