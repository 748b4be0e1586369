"""Metrics: `metrics.count("http.server.requests", 1, {...})`, checked against the declarations.

They are kept in memory; KPIs, which must survive a crash, use the outbox instead (`kpi.py`).
"""

from collections.abc import Callable, Mapping
from typing import Protocol, cast

from sightline_telemetry.metric_checks import Checker
from sightline_telemetry.signals import Instrument, InstrumentKind


class Meter(Protocol):
    """Sends metrics to a backend."""

    def emit(self, instrument: Instrument, value: float, attributes: Mapping[str, str]) -> None:
        """Record a value."""
        ...

    def flush(self, timeout_s: float) -> None:
        """Send the buffered values."""
        ...

    def shutdown(self, timeout_s: float) -> None:
        """Send the buffered values and stop."""
        ...


class Metrics:
    """Records metrics by a meter."""

    def __init__(self, meter: Meter, checker: Checker) -> None:
        self._meter = meter
        self.checker = checker

    def count(self, name: str, value: int = 1, attributes: Mapping[str, str] | None = None) -> None:
        """Increment a counter that is not a KPI."""
        self._emit(name, "counter", value, attributes or {})

    def distribution(self, name: str, value: float, attributes: Mapping[str, str] | None = None) -> None:
        """Record a value of a distribution."""
        self._emit(name, "distribution", value, attributes or {})

    def gauge(self, name: str, value: float, attributes: Mapping[str, str] | None = None) -> None:
        """Set a gauge."""
        self._emit(name, "gauge", value, attributes or {})

    def bind(self, instrument: Instrument, attributes: Mapping[str, str]) -> Callable[[float], None]:
        """Return a function that records values of one series, which is checked only now."""
        checked = self.checker.check(instrument.name, instrument.kind, 0, attributes, kpi=False)
        if checked is None:
            return lambda _: None
        if bind := getattr(self._meter, "bind", None):  # optional: it prepares the series once
            return cast("Callable[[float], None]", bind(*checked))
        return lambda value: self._meter.emit(checked[0], value, checked[1])

    def flush(self, timeout_s: float = 5.0) -> None:
        """Send the buffered values."""
        self._meter.flush(timeout_s)

    def shutdown(self, timeout_s: float = 5.0) -> None:
        """Send the buffered values and stop."""
        self._meter.shutdown(timeout_s)

    def _emit(self, name: str, kind: InstrumentKind, value: float, attributes: Mapping[str, str]) -> None:
        checked = self.checker.check(name, kind, value, attributes, kpi=False)
        if checked is not None:
            instrument, complete = checked
            self._meter.emit(instrument, value, complete)


class NoMeter:
    """The meter of the mode `none`, which discards all values."""

    def emit(self, instrument: Instrument, value: float, attributes: Mapping[str, str]) -> None:
        """Do nothing."""

    def flush(self, timeout_s: float) -> None:
        """Do nothing."""

    def shutdown(self, timeout_s: float) -> None:
        """Do nothing."""
