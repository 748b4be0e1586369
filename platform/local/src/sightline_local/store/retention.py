"""Retention periods."""

from dataclasses import dataclass

HOUR_S = 3600
DAY_S = 86400


@dataclass(frozen=True, slots=True)
class Retention:
    """Retention in seconds, by the timestamps of the data.

    Attributes:
        spans_s: spans, before the newest one.
        logs_s: log records and the evidence of journey runs, before the newest record.
        slices_s: metrics and the results of journey runs; must cover the longest SLO timeframe.
        fine_s: age at which 10-second slices are merged into minutes.
        evidence_bytes: the total size of evidence, above which the oldest is deleted.
        max_bytes: the size of all telemetry on disk (`maintenance.trim`); None for no limit.
    """

    spans_s: int = 48 * HOUR_S
    logs_s: int = 48 * HOUR_S
    slices_s: int = 92 * DAY_S
    fine_s: int = 2 * DAY_S
    evidence_bytes: int = 1 << 30
    max_bytes: int | None = None
