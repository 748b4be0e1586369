"""Reads burn rates and alerts from the backend's console API."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_demo.context import RunContext


PAGE_WINDOWS = ("1h", "5m")
"""The windows of the fastest burn-rate monitor, as recommended by Datadog."""


@dataclass(frozen=True, slots=True)
class BurnRateMonitor:
    """The state of a burn-rate monitor; the burn rate of a window is None if it has no data."""

    slo_id: str
    slo: str
    monitor_id: str
    monitor: str
    state: str
    threshold: float
    long_window: str
    long: float | None
    short_window: str
    short: float | None

    @property
    def is_fast(self) -> bool:
        """Whether it has the shortest windows, and so is the first to alert in an outage."""
        return (self.long_window, self.short_window) == PAGE_WINDOWS

    @property
    def threshold_ratio(self) -> float:
        """The lower burn rate divided by the threshold: it alerts above 1, because both windows must pass it."""
        if self.long is None or self.short is None or not self.threshold:
            return 0.0
        return min(self.long, self.short) / self.threshold

    def describe(self) -> str:
        """Return the burn rates and the state as text."""
        return (
            f"{self.slo}: burn rate {_rate(self.long)} ({self.long_window}), {_rate(self.short)} ({self.short_window}),"
            f" threshold {self.threshold:g}  {self.state}"
        )


def list_alerting_monitors(context: RunContext) -> list[dict[str, Any]]:
    """Return the notifying monitors in the state ALERT."""
    monitors: list[dict[str, Any]] = context.query_backend("/monitors")["monitors"]
    return [item for item in monitors if item["state"] == "ALERT" and not _is_part(item)]


def list_burn_rate_monitors(context: RunContext) -> list[BurnRateMonitor]:
    """Return the notifying burn-rate monitors of all SLOs, those nearest to their threshold first."""
    parts = {str(item["id"]) for item in context.query_backend("/monitors")["monitors"] if _is_part(item)}
    monitors = []
    for row in context.query_backend("/slos")["slos"]:
        detail = context.query_backend(f"/slos/{row['id']}")
        monitors += [_parse(row, item) for item in detail.get("burn", []) if str(item["monitor_id"]) not in parts]
    return sorted(monitors, key=lambda item: -item.threshold_ratio)


def _is_part(monitor: dict[str, Any]) -> bool:
    """Whether it is one condition of an SLO's guarded alert."""
    return any(tag.startswith("part:") for tag in monitor.get("tags", ()))


def _parse(row: dict[str, Any], item: dict[str, Any]) -> BurnRateMonitor:
    long, short = item.get("long") or {}, item.get("short") or {}
    return BurnRateMonitor(
        slo_id=str(row["id"]),
        slo=row["name"],
        monitor_id=str(item["monitor_id"]),
        monitor=item["monitor_name"],
        state=item["state"],
        threshold=float(item["threshold"]),
        long_window=str(long.get("window", "long window")),
        long=_number(long.get("burn_rate")),
        short_window=str(short.get("window", "short window")),
        short=_number(short.get("burn_rate")),
    )


def _number(value: object) -> float | None:
    return float(value) if isinstance(value, int | float) else None


def _rate(value: float | None) -> str:
    return "no data" if value is None else f"{value:.1f}"
