"""Finds the monitors that flap, or have alerted for weeks."""

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_audit.health.findings import Chart, Finding, Health, report_unread
from sightline_audit.health.reader import DAY_S, HOUR_S
from sightline_audit.health.record import list_last_triggers, read_time
from sightline_audit.health.triggers import WEEK_S, Triggers
from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.times import format_date, format_elapsed
from sightline_core.quantities import join_names
from sightline_datadog.monitor_groups import list_states

MIN_FLAPS = 10
STUCK_S = 14 * DAY_S
_CHART_STEP_S = 6 * HOUR_S


def check_noise(monitor: Mapping[str, Any], triggers: Triggers) -> Iterator[Finding]:
    """Yield a finding if a group has triggered ten times in a week, and one if a group has fired for two weeks."""
    now = triggers.until
    changed = read_time(monitor.get("overall_state_modified"))
    firing = {
        state.group: state.fired_at or changed for state in list_states(monitor) if state.firing and not state.muted
    }
    if stuck := {group: since for group, since in firing.items() if 0 < since <= now - STUCK_S}:
        since = min(stuck.values())
        groups = "" if "*" in stuck else f" for {join_names(list(stuck), 3)}"
        evidence = f"it has alerted{groups} since {format_date(since)}, {format_elapsed(now - since)} ago"
        fix = "remove the cause or change the threshold; until it recovers, a new failure sends no new alert"
        yield Finding(Health.NOISY, "stuck", evidence, fix)
    changes = [change for change in triggers.by_monitor.get(str(monitor["id"]), ()) if change.before in {"", "OK"}]
    busiest = max(group_by(changes, lambda change: change.group).values(), key=len, default=[])
    if len(busiest) >= MIN_FLAPS:
        counts = Counter((change.at - triggers.since) // _CHART_STEP_S for change in busiest)
        values = tuple(counts[step] for step in range(-(-(now - triggers.since) // _CHART_STEP_S)))
        evidence = (
            f"it triggered {len(busiest)} times in {format_elapsed(now - triggers.since)}, and recovered in between"
        )
        fix = "add a recovery threshold, lengthen the window, or move the threshold"
        yield Finding(
            Health.NOISY, "flapping", evidence, fix, Chart("triggers in six hours", triggers.since, now, values)
        )
    elif triggers.failure and max([changed, *list_last_triggers(monitor)]) > now - WEEK_S:
        yield report_unread(triggers.failure)
