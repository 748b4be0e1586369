"""Reads the alerts of an SLO back from its Datadog monitors, so that scenarios use what is pushed."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, cast

from sightline_datadog.evaluate.windows import read_delay_s
from sightline_datadog.query import parse_monitor_query, tree
from sightline_slo.backends.datadog.monitors import monitors
from sightline_slo.evaluate.alert import AnyAlert, BurnRateAlert, Comparator, list_alerts
from sightline_slo.model import Backend, Slo


def list_pushed_alerts(slo: Slo) -> list[AnyAlert]:
    """Return the alerts of an SLO, with the windows, thresholds and delays of its burn-rate monitors."""
    alerts = list_alerts(slo, Backend.DATADOG)
    if Backend.DATADOG not in slo.sli:
        return list(alerts)
    # Monitors and alerts are in the same order. Their windows do not identify them: a page and a ticket can share one.
    bodies = (monitor.body for monitor in monitors(slo) if monitor.body["query"].startswith("burn_rate("))
    return [_follow(alert, next(bodies)) if isinstance(alert, BurnRateAlert) else alert for alert in alerts]


def _follow(alert: BurnRateAlert, monitor: Mapping[str, Any]) -> BurnRateAlert:
    query, _ = parse_monitor_query("slo alert", monitor["query"])
    if not isinstance(query, tree.BurnRate):
        return alert  # Datadog lacks this window, as for one with seconds, so the monitor is never pushed
    return replace(
        alert,
        long_s=query.long_window_s,
        short_s=query.short_window_s,
        burn_rate=query.threshold,
        comparator=cast("Comparator", query.comparator),
        delay_s=read_delay_s(monitor["options"]),
    )
