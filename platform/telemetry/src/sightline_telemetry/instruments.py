"""Declares the metrics and KPIs of a service.

    CONFIRMED = declare_kpi("bookings.confirmed", "Bookings confirmed.", {"kind": ["room", "table"]})
    SEARCHES = declare_counter("bookings.searches", "Searches.", {"city": 200})

    SEARCHES.add(1, {"city": city})

Declare them where a module begins: a mistake then ends the import, not a request. Attributes have a list of values or,
if they are known only at run time, their highest number. `traffic`, the kind of client, is added to each metric.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sightline_telemetry.metric_registry import Attributes, declare, read_attributes
from sightline_telemetry.signals import SECONDS, Instrument, InstrumentKind
from sightline_telemetry.telemetry import active


@dataclass(frozen=True, slots=True)
class Counter:
    """A number of events."""

    name: str

    def add(self, value: int = 1, attributes: Mapping[str, str] | None = None) -> None:
        """Add `value`."""
        active().metrics.count(self.name, value, attributes)


@dataclass(frozen=True, slots=True)
class Distribution:
    """Values of which percentiles are asked, such as durations."""

    name: str

    def record(self, value: float, attributes: Mapping[str, str] | None = None) -> None:
        """Record a value."""
        active().metrics.distribution(self.name, value, attributes)


@dataclass(frozen=True, slots=True)
class Gauge:
    """A value that replaces the last one, such as the length of a queue."""

    name: str

    def set(self, value: float, attributes: Mapping[str, str] | None = None) -> None:
        """Set the value."""
        active().metrics.gauge(self.name, value, attributes)


@dataclass(frozen=True, slots=True)
class Kpi:
    """A number that matches the database exactly; `sightline_service.kpis` records it."""

    name: str


def declare_counter(
    name: str, description: str = "", attributes: Attributes | None = None, *, unit: str = ""
) -> Counter:
    """Declare a counter. `unit` is in UCUM, such as `By`, or a word in braces, such as `{booking}`.

    Raises:
        DeclarationError: the declaration is invalid; the same holds for the functions below.
    """
    return Counter(_declare(name, "counter", description, attributes, unit=unit))


def declare_distribution(
    name: str,
    description: str = "",
    attributes: Attributes | None = None,
    *,
    unit: str = "s",
    bounds: Sequence[float] = (),
) -> Distribution:
    """Declare a distribution. `bounds` are the limits of its histogram with OpenTelemetry; for seconds 5 ms to 1 h."""
    limits = tuple(bounds) or (SECONDS if unit == "s" else ())
    return Distribution(_declare(name, "distribution", description, attributes, unit=unit, bounds=limits))


def declare_gauge(name: str, description: str = "", attributes: Attributes | None = None, *, unit: str = "") -> Gauge:
    """Declare a gauge."""
    return Gauge(_declare(name, "gauge", description, attributes, unit=unit))


def declare_kpi(name: str, description: str = "", attributes: Attributes | None = None, *, unit: str = "") -> Kpi:
    """Declare a KPI, a counter of whole numbers: count money in its minor unit."""
    return Kpi(_declare(name, "counter", description, attributes, unit=unit, kpi=True))


def _declare(
    name: str,
    kind: InstrumentKind,
    description: str,
    attributes: Attributes | None,
    *,
    unit: str,
    bounds: tuple[float, ...] = (),
    kpi: bool = False,
) -> str:
    given = read_attributes(name, attributes or {})
    return declare(Instrument(name, unit, kind, description, given, bounds, kpi)).name
