"""Prints the result of a test as a timeline, or as JSON data."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.states import Occasion
from sightline_datadog.testing.notation import spell

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.testing.expectations import Problem
    from sightline_datadog.testing.simulation import MonitorRun, Outcome, SentNotification

_SHOWN_TEXT = 100


def lines(run: MonitorRun, begins: int, problems: Iterable[Problem] = ()) -> list[str]:
    """Return the timeline of each group of a monitor, then its problems: `-` is expected, `+` the actual result."""
    drawn = []
    unmet = list(problems)
    for group, changes in run.changes.items():
        head = f"{run.key} {{{','.join(group)}}}" if group else run.key
        rows = [(each.at - begins, 0, " ", f"{each.state or 'removed':<13} {each.reason}".rstrip()) for each in changes]
        rows += [
            (notification.notification.at - begins, 1, " ", _describe(notification))
            for notification in run.notifications
            if _about(notification, group)
        ]
        drawn += [head, *_table(rows)]
    if unmet:
        rows = [(each.at, 0, "-", each.wanted) for each in unmet] + [(each.at, 1, "+", each.came) for each in unmet]
        drawn += [f"{run.key}, not as expected", *_table(rows)]
    return drawn


def _about(sent: SentNotification, group: Group) -> bool:
    return sent.notification.group_state.state is sent.notification.after and (
        sent.notification.group == group or (set(sent.notification.group) < set(group))
    )


def _table(rows: list[tuple[int, int, str, str]]) -> list[str]:
    ordered = sorted(rows, key=lambda row: (row[0], row[1]))
    return [f"  {sign} {spell(max(at, 0)):>8}  {text}" for at, _, sign, text in ordered]


def _describe(sent: SentNotification) -> str:
    names = " ".join(handle.text for handle in sent.message.handles) or "nobody"
    verb = "muted, would notify" if sent.notification.muted else "notifies"
    text = " ".join(sent.message.text.split())
    shown = text if len(text) <= _SHOWN_TEXT else text[: _SHOWN_TEXT - 1] + "…"
    return f"  {verb} {names}: {sent.message.title}" + (f": {shown}" if shown else "")


def data(outcome: Outcome, problems: Sequence[Problem]) -> dict[str, Any]:
    """Return the result as JSON data; times are seconds from the start of the test."""
    case = outcome.case
    return {
        "name": case.name,
        "file": case.span.file,
        "line": case.span.line,
        "passed": not problems,
        "problems": [
            {"monitor": each.monitor, "at": each.at, "expected": each.wanted, "came": each.came} for each in problems
        ],
        "monitors": [_monitor(run, case.begins) for run in outcome.runs.values()],
    }


def _monitor(run: MonitorRun, begins: int) -> dict[str, Any]:
    return {
        "monitor": run.key,
        "not_evaluated": run.unevaluated or None,
        "groups": [
            {
                "group": list(group),
                "states": [{"at": each.at - begins, "state": each.state, "reason": each.reason} for each in changes],
            }
            for group, changes in run.changes.items()
        ],
        "notifications": [_notification(notification, begins) for notification in run.notifications],
    }


def _notification(sent: SentNotification, begins: int) -> dict[str, Any]:
    one = sent.notification
    return {
        "at": one.at - begins,
        "group": list(one.group),
        "from": one.before,
        "to": one.after,
        "again": one.occasion is Occasion.RENOTIFY,
        "muted": one.muted,
        "title": sent.message.title,
        "text": sent.message.text,
        "handles": [handle.text for handle in sent.message.handles],
    }
