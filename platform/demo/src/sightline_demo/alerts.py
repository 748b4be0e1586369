"""Reads burn rates, alerts and pages from the backend's console API."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_demo.context import RunContext


PAGE_WINDOWS = ("1h", "5m")
"""The windows of the fastest burn-rate monitor, as recommended by Datadog."""
MAX_EVENTS = 1000


@dataclass(frozen=True, slots=True)
class BurnRateMonitor:
    """The state of a burn-rate monitor; the burn rate of a window is None if it has no data.

    The ID, name and state of a part are those of the composite monitor that notifies for it.
    """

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
    return [item for item in monitors if item["state"] == "ALERT" and not item.get("is_part")]


def list_burn_rate_monitors(context: RunContext) -> list[BurnRateMonitor]:
    """Return the burn-rate monitors of all SLOs, those nearest to their threshold first."""
    monitors = []
    for row in context.query_backend("/slos")["slos"]:
        detail = context.query_backend(f"/slos/{row['id']}")
        monitors += [_parse(row, item | (item.get("part_of") or {})) for item in detail.get("burn", [])]
    return sorted(monitors, key=lambda item: -item.threshold_ratio)


def list_pages(context: RunContext) -> list[dict[str, Any]]:
    """Return the `monitor_id`, `slo_id`, `title` and `text` of each burn-rate page that was sent, oldest first."""
    # A part has events too, but no recipient.
    monitors = [item for item in context.query_backend("/monitors")["monitors"] if not item.get("is_part")]
    slo_ids = {str(item["id"]): item["slo_id"] for item in monitors if "severity:page" in item.get("tags", ())}
    return [
        {"slo_id": slo_ids[event["monitor_id"]], **{name: event[name] for name in ("monitor_id", "title", "text")}}
        for event in reversed(context.query_backend("/events", limit=MAX_EVENTS)["events"])
        if event["state"] == "ALERT" and slo_ids.get(event["monitor_id"])
    ]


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
