"""Decides by plain counts at the entry service whether a recording shows what its labels say."""

from dataclasses import dataclass

MIN_REQUESTS = 5
MAX_HEALTHY_SECONDS = 1.1
"""HotROD's own delays add up to about 0.75 seconds."""
MAX_HARMLESS_SLOWDOWN = 1.2
MIN_FAULTY_SLOWDOWN = 1.3
MIN_FAULTY_ERROR_SHARE = 0.1


@dataclass(frozen=True)
class Counts:
    """A period's requests, errors and mean latency by the spans, and the failures that the users saw."""

    requests: int
    errors: int
    mean_seconds: float
    failures: int


def find_objection(alert: str, before: Counts, after: Counts) -> str:
    """Return why a recording does not count; empty if it does. `alert` is empty for a harmless change."""
    if min(before.requests, after.requests) < MIN_REQUESTS:
        return "there were too few requests"
    if before.errors or before.failures or before.mean_seconds > MAX_HEALTHY_SECONDS:
        return "the baseline was not healthy"
    slowdown = after.mean_seconds / before.mean_seconds
    if alert == "errors" and after.errors < MIN_FAULTY_ERROR_SHARE * after.requests:
        return "the fault caused too few errors"
    if alert == "latency" and slowdown < MIN_FAULTY_SLOWDOWN:
        return "the fault added too little latency"
    if not alert and (after.errors or after.failures or slowdown > MAX_HARMLESS_SLOWDOWN):
        return "the change was not harmless"
    return ""
