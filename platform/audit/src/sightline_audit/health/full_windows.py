"""Finds monitors that require a full window of data that is too sparse to fill one."""

from collections import Counter
from collections.abc import Iterable
from itertools import accumulate, pairwise

from sightline_audit.health.findings import Finding, Health
from sightline_audit.health.rarity import alerts_on_any, counts_failures, waits_for_more
from sightline_audit.health.reader import DAY, HOUR_S, MONTH, History, Reader
from sightline_audit.health.silence import to_probe
from sightline_datadog.evaluate.metric_alert import MAX_EMPTY_BUCKETS
from sightline_datadog.evaluate.pointwise_formulas import fills
from sightline_datadog.evaluate.windows import Window
from sightline_datadog.query import tree

MIN_FULL_SHARE = 0.1
_MIN_REGULAR_SHARE = 0.8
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


def check_full_window(reader: Reader, alert: tree.MetricAlert, window: Window) -> Finding | None:
    """Return a finding if hardly any window with data was full, so that Datadog skips the evaluations."""
    queries = tree.queries(alert.expression)
    if fills(alert.expression) or window.cumulative or any(query.has("fill") for query in queries):
        return None
    period = MONTH if window.bucket_s >= HOUR_S else DAY
    sparse = []
    for query, history in zip(queries, reader.read_all(map(to_probe, queries), period), strict=True):
        # Most metrics have a point in nearly every step, and counting their windows takes longer than reading them.
        if (
            len(history.points) >= period.length_s // period.step_s - MAX_EMPTY_BUCKETS
            and window.bucket_s >= period.step_s
        ):
            continue
        full, with_data = count_windows(history.points, reader.now - period.length_s, reader.now, window)
        if full <= MIN_FULL_SHARE * with_data:
            sparse.append((_fills_in_outage(query, alert, history), history, full, with_data))
    if not sparse:
        return None
    fills_in_outage, history, full, with_data = min(sparse, key=lambda entry: entry[0])
    if fills_in_outage:
        note = f"with `require_full_window`, it only evaluates while {history.title} has points all through its window"
        return Finding(Health.NO_FAULT, "full window", note, f"to alert on short bursts too, {_FIX}")
    # One short burst does not show how the metric is usually sent.
    is_burst = with_data <= 2 * window.length_s // window.bucket_s and len(history.points) > MAX_EMPTY_BUCKETS
    if not with_data or is_burst or len(sparse) < len(queries) or (full and not _has_fixed_interval(history)):
        reason = (
            f"it has `require_full_window`, and {history.title} has too few recent points to show that it fills one"
        )
        return Finding(Health.NOT_CHECKED, "full window", reason, _FIX)
    evidence = (
        f"it has `require_full_window`, but {history.title} is too sparse: "
        f"{with_data:,} recent windows had points, and {full} of them were full"
    )
    chart = history.draw(min(max(history.age_s + HOUR_S, 120 * window.bucket_s), period.length_s))
    return Finding(Health.CANNOT_FIRE, "full window", evidence, _FIX, chart)


def _fills_in_outage(query: tree.MetricQuery, alert: tree.MetricAlert, history: History) -> bool:
    """Whether it has a point for each failure or event, so that a quiet day says nothing about a bad one."""
    # Zeros come from a clock, which an outage does not speed up.
    if not all(history.points.values()):
        return False
    waits_for_surge = (query.has("as_count") or alerts_on_any(alert)) and waits_for_more(alert)
    return counts_failures(query) or (waits_for_surge and not _has_fixed_interval(history))


def _has_fixed_interval(history: History) -> bool:
    pauses = Counter(later - earlier for earlier, later in pairwise(sorted(history.points)))
    return max(pauses.values(), default=0) > _MIN_REGULAR_SHARE * pauses.total()
