"""Reads the options of a monitor for missing data, new groups, retention and renotification."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from sightline_core.durations import Form, parse_seconds
from sightline_datadog.evaluate.cadence import cadence_of
from sightline_datadog.evaluate.states import State
from sightline_datadog.query import alert_nodes, read_monitor_query, tree
from sightline_datadog.query.monitor import window_seconds

GROUP_RETENTION_S = 24 * 3600
"""https://docs.datadoghq.com/monitors/configuration/#group-retention-time: 24 hours unless set."""
CHECK_RETENTION_S = 48 * 3600
"""https://docs.datadoghq.com/monitors/guide/troubleshooting-no-data/: the groups of service checks stay longer."""
RENOTIFY_ENDS_S = 30 * 3600
"""https://docs.datadoghq.com/monitors/notify/#renotify: without a limit it ends 30 hours after the first alert."""

_STATUSES = {"alert": State.ALERT, "no data": State.NO_DATA, "warn": State.WARN}
_RETENTION = Form("smhd", "[0-9]{1,6}")


@dataclass(frozen=True, slots=True)
class MonitorOptions:
    """The options of a monitor. Durations are in seconds; None means never.

    Args:
        cadence_s: the evaluation interval.
        notify_no_data: whether NO DATA sends a notification.
        no_data_after_s: how long data must be missing before the state changes to NO DATA; 0 for at once.
        new_group_delay_s: how long new groups are not evaluated.
        resolve_after_s: how long data must be missing before an alert resolves.
        retention_s: how long data must be missing before a group is removed.
        renotify_s: the interval of repeated notifications.
        renotify_times: their maximum number; None: until 30 hours after the alert.
        renotify_states: the states in which they are sent.
        notify_by: the tags by which notifications are grouped; None for one per group, `("*",)` for one in all.
    """

    cadence_s: int = 60
    notify_no_data: bool = False
    no_data_after_s: int = 0
    new_group_delay_s: int = 0
    resolve_after_s: int | None = None
    retention_s: int = GROUP_RETENTION_S
    renotify_s: int | None = None
    renotify_times: int | None = None
    renotify_states: frozenset[State] = frozenset({State.ALERT, State.NO_DATA})
    notify_by: tuple[str, ...] | None = None

    def notifies(self, state: State) -> bool:
        """Whether a change to this state sends a notification."""
        return state in {State.ALERT, State.WARN} or (state is State.NO_DATA and self.notify_no_data)


def notifies_no_data(options: Mapping[str, Any]) -> bool:
    """Whether a monitor with these options notifies of No Data. `on_missing_data` overrides the older option."""
    if mode := options.get("on_missing_data"):
        return bool(mode == "show_and_notify_no_data")
    return bool(options.get("notify_no_data"))


def read_options(body: Mapping[str, Any]) -> MonitorOptions:
    """Read the options of a monitor. Missing or invalid ones have Datadog's defaults."""
    options = body.get("options") or {}
    query, _ = read_monitor_query(str(body.get("type")), str(body.get("query", "")))
    window_s = longest_window(query)
    notify = notifies_no_data(options)
    after = 0
    if notify and not options.get("on_missing_data"):
        after = _no_data_after(query, window_s, options)
    every = _seconds(options, "renotify_interval", 60)
    statuses = options.get("renotify_statuses")
    times = options.get("renotify_occurrences")
    by = options.get("notify_by")
    return MonitorOptions(
        cadence_s=cadence_of(body),
        notify_no_data=notify,
        no_data_after_s=after,
        new_group_delay_s=_group_delay(query, options),
        resolve_after_s=_seconds(options, "timeout_h", 3600) or None,
        retention_s=read_retention_s(body),
        renotify_s=every or None,
        renotify_times=times if isinstance(times, int) else None,
        renotify_states=frozenset(_STATUSES[status] for status in statuses if status in _STATUSES)
        if isinstance(statuses, list)
        else frozenset({State.ALERT, State.NO_DATA}),
        notify_by=tuple(map(str, by)) if isinstance(by, list) and by else None,
    )


def longest_window(query: object) -> int:
    """Return the longest window of a query in seconds; 0 if it has none."""
    match query:
        case tree.BurnRate(long_window_s=window_s) | tree.MetricAlert(window_s=window_s):
            return window_s
        case alert_nodes.SearchAlert(calls=calls) | alert_nodes.FormulaAlert(calls=calls):
            return max((window_seconds(text) or 0 for text in tree.call_arguments(calls, "last")), default=0)
        case _:
            return 0


def _no_data_after(query: object, window_s: int, options: Mapping[str, Any]) -> int:
    if not isinstance(query, alert_nodes.SearchAlert | alert_nodes.FormulaAlert):
        # Metric alerts and service checks apply `no_data_timeframe` in their evaluation.
        return 0
    given = _seconds(options, "no_data_timeframe", 60)
    # If the window is empty, data has been missing for its length already.
    return max((given or 2 * window_s) - window_s, 0)


def _group_delay(query: object, options: Mapping[str, Any]) -> int:
    if options.get("new_group_delay") is not None:
        return _seconds(options, "new_group_delay", 1)
    # The deprecated option, which only affects monitors grouped by host.
    return _seconds(options, "new_host_delay", 1) if _is_grouped_by_host(query) else 0


def _is_grouped_by_host(query: object) -> bool:
    if isinstance(query, tree.MetricAlert):
        return any("host" in leaf.by for leaf in tree.queries(query.expression))
    return isinstance(query, alert_nodes.SearchAlert | alert_nodes.ServiceCheck) and "host" in tree.call_tags(
        query.calls, "by"
    )


_MAX_OPTION_VALUE = 10**9
"""Larger values of options are ignored, to avoid overflows."""


def _seconds(options: Mapping[str, Any], key: str, unit: int) -> int:
    value = options.get(key)
    return int(value * unit) if isinstance(value, int | float) and 0 < value < _MAX_OPTION_VALUE else 0


def read_retention_s(body: Mapping[str, Any]) -> int:
    """Return how long a monitor keeps a group that has no data."""
    if body.get("type") == "service check":
        return CHECK_RETENTION_S
    value = (body.get("options") or {}).get("group_retention_duration")
    seconds = parse_seconds(value.strip(), _RETENTION) if isinstance(value, str) else None
    return GROUP_RETENTION_S if seconds is None else seconds
