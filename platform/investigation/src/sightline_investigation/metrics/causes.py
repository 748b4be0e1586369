"""Gives a part its trigger, and a ranked cause its kind, statement, client, tags, chart and action."""

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from sightline_investigation.actions import add_action
from sightline_investigation.metrics.division import Divider
from sightline_investigation.metrics.parts import Part
from sightline_investigation.metrics.seen_changes import locate_shift
from sightline_investigation.metrics.series import ENTRIES, INNER, RESOURCE
from sightline_investigation.metrics.service_details import draw_change, find_tags
from sightline_investigation.metrics.shifts import compare_counts
from sightline_investigation.model import Cause, Change, ChangeEvent, Measure, Window
from sightline_investigation.ranking import name_effect
from sightline_investigation.stores import name_stores
from sightline_investigation.triggers import choose_surge, choose_trigger, is_convincing


def add_trigger(divider: Divider, part: Part, measure: Measure, entry: str) -> Part:
    """Return a part with the change that set it off. That of another service leaves doubt about the owner.

    A part that is a number of calls is taken to have begun with the `measure` of the service `entry`.
    """
    if part.trigger or not divider.changes or part.kind in {"node", "zone"}:
        return part
    metrics = divider.metrics
    owner = part.change.service
    series = part.series
    if part.change.unit in {"ratio", "ms"}:
        measure = "errors" if part.change.unit == "ratio" else "latency"
    else:
        series = metrics.requests[entry]
    is_library = owner in metrics.libraries
    direct = [owner, part.series.service, *(metrics.list_callers(owner) if is_library else ())]
    upstream = metrics.find_upstream([*direct, *(call.caller for call in divider.list_clients(owner))])
    # A service also fails on what its callees answer, whether its own metrics or its caller's show that.
    has_served = part.series.role in ENTRIES or (part.kind == "service" and part.change.signal == "errors")
    callees = [call.peer.name for call in divider.list_calls(owner)] if has_served and owner in metrics.requests else []
    trigger = divider.find_trigger(series, measure, *direct, around=[*upstream, *callees])
    onset = locate_shift(metrics, divider.split, series, measure)
    if trigger is None:
        surge = choose_surge(divider.changes, onset, upstream)
        # Requests that do not overlap cannot slow each other down.
        is_crowded = measure == "latency" and np.nan_to_num(series.time_ms[divider.split.after]).mean() >= metrics.step
        return replace(part, trigger=surge if is_crowded else None)
    if trigger.service in {owner, ""}:
        return replace(part, certain=part.certain and is_convincing(trigger, onset), trigger=trigger)
    if part.kind == "service" and not is_library and trigger.service in metrics.requests:
        change = replace(part.change, service=trigger.service, text=f"{part.change.text} ({owner})")
        part = replace(part, change=change, title=name_effect(part.change, trigger))
    return replace(part, certain=False, trigger=trigger)


def complete_cause(divider: Divider, cause: Cause, parts: Sequence[Part], changes: Sequence[ChangeEvent] = ()) -> Cause:
    """Return a cause with what the `parts` behind its changes show. `changes` has those after the window too."""
    metrics = divider.metrics
    change = cause.changes[0]
    part = next(
        (part for part in parts if (part.change.service, part.change.text) == (cause.service, change.text)), None
    )
    chart = draw_change(metrics, divider.split, change, part.series if part else None)
    cause = replace(cause, kind=part.kind if part else "service", charts=(chart,))
    if part and part.title:
        cause = replace(cause, title=part.title)
    elif change.signal == "calls" and cause.kind == "service":
        more = "more" if change.after > (change.before or 0) else "fewer"
        cause = replace(cause, title=f"{cause.service} makes {more} {change.text}")
    if not cause.share:
        cause = replace(cause, trigger=_find_own_trigger(divider, change, part))
    if cause.kind == "service":
        cause = replace(cause, tags=tuple(find_tags(metrics, divider.split, change)))
    elif cause.kind in {"database", "cache"}:
        statement = _find_statement(divider, cause.service, "errors" if change.unit == "ratio" else "latency")
        cause = replace(cause, statement=statement, client=_find_new_client(divider, cause.service))
    return add_action(name_stores(cause, metrics.stores), changes)


def _find_own_trigger(divider: Divider, change: Change, part: Part | None) -> ChangeEvent | None:
    """Return the trigger of a cause that has no share, and so no failing path but its own service."""
    if part and change.unit in {"ratio", "ms"}:
        return divider.find_trigger(part.series, "errors" if change.unit == "ratio" else "latency", change.service)
    start = divider.metrics.time_at(divider.split.after.start)
    onset = Window(start - divider.metrics.step, start + divider.metrics.step)
    surge = choose_surge(divider.changes, onset, [change.service]) if change.signal == "traffic" else None
    return surge or choose_trigger(divider.changes, onset, [change.service])


def _find_statement(divider: Divider, name: str, measure: Measure) -> str:
    """Return the statement with the largest excess, as the tag `resource_name` spells it."""
    statements = (
        series
        for call in divider.list_clients(name)
        for series in divider.metrics.select(call.caller, INNER, RESOURCE)
        if series.peer == call.peer
    )
    excess, statement = max(
        ((divider.compare(series, measure).excess, series.value) for series in statements), default=(0, "")
    )
    return statement if excess > 0 else ""


def _find_new_client(divider: Divider, name: str) -> str:
    """Return the client with the most time there, of those that are new or have multiplied their calls."""
    times = {}
    for call in divider.list_clients(name):
        hits = call.series.hits
        shift = compare_counts(hits, np.ones_like(hits), divider.split)
        if shift.excess > 0 and (shift.strength >= 1 or not hits[divider.split.before].any()):
            times[call.caller] = float(np.nansum(call.series.time_ms[divider.split.after]))
    return max(times, key=times.__getitem__, default="")
