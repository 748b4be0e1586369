"""Retention periods."""

from __future__ import annotations

from dataclasses import dataclass

HOUR_S = 3600
DAY_S = 86400


@dataclass(frozen=True, slots=True)
class Retention:
    """Retention in seconds, by the timestamps of the data.

    Attributes:
        spans_s: spans, before the newest one.
        logs_s: log records, before the newest one.
        slices_s: metrics; must cover the longest SLO timeframe.
        fine_s: age at which 10-second slices are merged into minutes.
    """

    spans_s: int = 48 * HOUR_S
    logs_s: int = 48 * HOUR_S
    slices_s: int = 92 * DAY_S
    fine_s: int = 2 * DAY_S
