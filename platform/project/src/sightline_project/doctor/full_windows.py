"""Finds monitors that require a full window of data that is too sparse to fill one."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import accumulate

from sightline_datadog.evaluate.metric_alert import MAX_EMPTY_BUCKETS
from sightline_datadog.evaluate.pointwise_formulas import fills
from sightline_datadog.evaluate.windows import Window
from sightline_datadog.query import tree
from sightline_project.doctor.findings import Finding, Health
from sightline_project.doctor.reader import DAY, HOUR_S, MONTH, Reader
from sightline_project.doctor.silence import to_probe

MIN_FULL_SHARE = 0.1
_FIX = "set `require_full_window` to false"


def count_windows(seconds: Iterable[int], start: int, end: int, window: Window) -> tuple[int, int]:
    """Return how many windows between two Unix seconds were full, and how many had any point."""
    size = -(-window.length_s // window.bucket_s)
    filled = {second // window.bucket_s for second in seconds}
    buckets = [bucket in filled for bucket in range(start // window.bucket_s, end // window.bucket_s)]
    totals = list(accumulate(buckets, initial=0))
    counts = [later - earlier for earlier, later in zip(totals, totals[size:], strict=False)]
    full = sum(first and size - count <= MAX_EMPTY_BUCKETS for first, count in zip(buckets, counts, strict=False))
    return full, sum(map(bool, counts))


def check_full_window(reader: Reader, expression: tree.Expression, window: Window) -> Finding | None:
    """Return a finding if hardly any window with data was full, so that Datadog skips the evaluations."""
    queries = tree.queries(expression)
    if fills(expression) or window.cumulative or any(query.has("fill") for query in queries):
        return None
    period = MONTH if window.bucket_s >= HOUR_S else DAY
    sparse = []
    for history in reader.read_all(map(to_probe, queries), period):
        full, with_data = count_windows(history.points, reader.now - period.length_s, reader.now, window)
        if full <= MIN_FULL_SHARE * with_data:
            sparse.append((history, full, with_data))
    if not sparse:
        return None
    history, full, with_data = sparse[0]
    # One short burst does not show how the metric is usually sent.
    is_burst = with_data <= 2 * window.length_s // window.bucket_s and len(history.points) > MAX_EMPTY_BUCKETS
    if not with_data or is_burst or len(sparse) < len(queries):
        reason = f"it requires a full window, and {history.title} has too few recent points to show that it fills one"
        return Finding(Health.NOT_CHECKED, "full window", reason, _FIX)
    evidence = (
        f"it requires a full window, but {history.title} is too sparse: "
        f"{with_data:,} recent windows had points, and {full} of them were full"
    )
    chart = history.draw(min(max(history.age_s + HOUR_S, 120 * window.bucket_s), period.length_s))
    return Finding(Health.CANNOT_FIRE, "full window", evidence, _FIX, chart)
