"""Evaluates monitors without data.

https://docs.datadoghq.com/monitors/configuration/#no-data
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from sightline_datadog.evaluate.states import Evaluation, State


def evaluate_no_data(options: Mapping[str, Any], reason: str, zero: Callable[[], Evaluation] | None) -> Evaluation:
    """Return the result for a monitor or group without data.

    Args:
        options: the monitor's options; `on_missing_data` decides, or the older `notify_no_data`.
        reason: what is missing, in words.
        zero: evaluates the value 0, for counts; None for monitors that keep their state by default.
    """
    wanted = options.get("on_missing_data") or "default"
    if wanted == "resolve":
        return Evaluation(State.OK, f"{reason}; resolved by `on_missing_data`", missing=True)
    if wanted in {"show_no_data", "show_and_notify_no_data"} or options.get("notify_no_data"):
        return Evaluation(State.NO_DATA, reason, missing=True)
    if zero is not None:
        # With `< 5`, this is an alert.
        counted = zero()
        return replace(counted, reason=f"{reason}; counted as {counted.reason}", missing=True)
    return Evaluation(None, f"{reason}; state unchanged", missing=True)


def no_data_delay_s(options: Mapping[str, Any], default_s: int) -> int | None:
    """Return how many seconds data must be missing before the state changes to NO DATA.

    None without `notify_no_data`, or with `on_missing_data`, which replaces it and has no such delay.
    """
    if options.get("on_missing_data") or not options.get("notify_no_data"):
        return None
    minutes = options.get("no_data_timeframe")
    return int(minutes) * 60 if isinstance(minutes, int | float) and minutes > 0 else default_s
