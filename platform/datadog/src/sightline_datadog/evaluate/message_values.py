"""Provides the values of the variables and conditions in a message.

They are documented at https://docs.datadoghq.com/monitors/notify/variables/.
"""

import math
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from sightline_datadog.evaluate.states import Notification, Occasion, State

_OPTIONAL = ("event", "log", "span", "rum", "host", "ci", "error", "issue", "kubernetes")
"""Variables that begin with these are only known to Datadog. They are empty here."""


@dataclass(frozen=True, slots=True)
class MessageContext:
    """The variables and conditions for one message."""

    texts: Mapping[str, str]
    numbers: Mapping[str, float]
    times: Mapping[str, int]
    holds: Mapping[str, bool]
    priority: int | None = None

    def text(self, name: str) -> str | None:
        """Return the value of a variable; None if it is unknown."""
        key = name.replace("[", "").replace("]", "")
        if key in self.texts:
            return self.texts[key]
        if key in self.numbers:
            return number(self.numbers[key])
        first = key.partition(".")[0]
        return "" if first in _OPTIONAL and first != key else None


def build_context(
    body: Mapping[str, Any], notification: Notification, parts: Mapping[str, Any] | None = None
) -> MessageContext:
    """Return the variables and conditions for a notification.

    Args:
        body: the monitor.
        notification: the notification.
        parts: for composites, the values of their monitors by letter (`a`, `b`, …).
    """
    group_state = notification.group_state
    options = body.get("options") or {}
    numbers = _numbers(options, group_state.values)
    texts = {"comparator": str(group_state.values.get("comparator") or _comparator(body))}
    tags: dict[str, set[str]] = {}
    for tag in notification.group:
        key, _, value = tag.partition(":")
        tags.setdefault(key, set()).add(value)
    for key, values in tags.items():
        texts[key] = texts[f"{key}.name"] = ",".join(sorted(values))
    for name, value in (parts or {}).items():
        numbers |= {f"{name}.value": float(value)} if isinstance(value, int | float) else {}
    times = {
        "first_triggered_at": group_state.first_triggered,
        "last_triggered_at": group_state.last_triggered,
    }
    present = {name: second for name, second in times.items() if second is not None}
    for name, second in present.items():
        texts[name] = f"{datetime.fromtimestamp(second, UTC):%a %b %d %Y %H:%M:%S} UTC"
        numbers[f"{name}_epoch"] = second * 1000.0
    if group_state.first_triggered is not None:
        numbers["triggered_duration_sec"] = float(notification.at - group_state.first_triggered)
    for name in times.keys() - present.keys():
        texts[name] = texts[f"{name}_epoch"] = ""
    priority = body.get("priority")
    return MessageContext(
        texts, numbers, present, conditions(notification), priority if isinstance(priority, int) else None
    )


def conditions(notification: Notification) -> dict[str, bool]:
    """Return the values of the conditions without arguments."""
    after, before = notification.after, notification.before
    changed = notification.occasion is Occasion.TRANSITION
    return {
        "is_alert": after is State.ALERT,
        "is_warning": after is State.WARN,
        "is_no_data": after is State.NO_DATA,
        "is_unknown": False,
        "is_recovery": changed and after is State.OK,
        "is_alert_recovery": changed and after is State.OK and before is State.ALERT,
        "is_warning_recovery": changed and after is State.OK and before is State.WARN,
        "is_alert_to_warning": changed and after is State.WARN and before is State.ALERT,
        "is_no_data_recovery": changed and before is State.NO_DATA and after is State.OK,
        "is_renotify": notification.occasion is Occasion.RENOTIFY,
    }


def number(value: float) -> str:
    """Return a number with at most three decimals, or four significant digits if it is below 1."""
    if not math.isfinite(value):
        return "n/a"
    if value and abs(value) < 1:
        return f"{value:.4g}"
    return f"{value:.3f}".rstrip("0").rstrip(".")


def _numbers(options: Mapping[str, Any], values: Mapping[str, Any]) -> dict[str, float]:
    limits = options.get("thresholds") or {}
    long, short = values.get("long"), values.get("short")
    left = values.get("budget_remaining")
    numbers = {
        "value": values.get("value", 100 - left if isinstance(left, int | float) else None),
        "threshold": values.get("threshold", limits.get("critical")),
        "warn_threshold": limits.get("warning"),
        "ok_threshold": limits.get("critical_recovery", limits.get("ok")),
        "long_window_burn_rate": long.get("burn_rate") if isinstance(long, dict) else None,
        "short_window_burn_rate": short.get("burn_rate") if isinstance(short, dict) else None,
    }
    return {name: float(value) for name, value in numbers.items() if isinstance(value, int | float)}


def _comparator(body: Mapping[str, Any]) -> str:
    from sightline_datadog.query import read_monitor_query

    query, _ = read_monitor_query(str(body.get("type")), str(body.get("query", "")))
    return str(getattr(query, "comparator", ""))
