"""The notation of durations at each backend."""

from functools import cache

from sightline_core.durations import format_duration


@cache
def format_window(seconds: int) -> str:
    """Format a duration as Prometheus does: `5m`, `1d`, `4w`."""
    return format_duration(seconds, "wdhms")


def format_datadog_window(seconds: int) -> str:
    """Format a burn-rate window as Datadog's documentation does: `5m`, `1h`, `24h`, but two hours as `120m`."""
    return "120m" if seconds == 7200 else format_duration(seconds, "hms")
