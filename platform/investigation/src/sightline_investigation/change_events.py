"""The one list of what was done to the system: what was reported to the source, and what its telemetry shows."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from sightline_datadog.names import normalize_service, normalize_tag_value
from sightline_investigation.history import Periods
from sightline_investigation.model import Cause, ChangeEvent, Event, Question, Window
from sightline_investigation.output.changes import describe_change_event
from sightline_investigation.triggers import REPORT_DELAY_MS, can_still_act

LOOK_BACK_MS = 900_000
"""Changes are listed from this long before the window: a rollout takes minutes to reach most requests."""
REPORTS = ("deployments", "change events")
"""What a source that has reports was asked for."""
_MAX_NEARBY = 20
_MIN_REPEAT_MS = 20_000
_REPAIR_MS = 60_000  # between a repair and the last bad request


def merge_changes(question: Question, seen: Iterable[ChangeEvent], env: str, window: Window) -> list[ChangeEvent]:
    """Return the changes in and shortly before a window, by time. One that was both reported and `seen` is one.

    The `finished_at` of a seen release is the last request of the earlier version, even if that is before its `at`.
    A report from after the window only shows that an earlier change has been replaced.
    """
    reported = [
        change
        for change in question.reported_changes or ()
        if change.env in {env, ""} and change.ended_at >= window.start - LOOK_BACK_MS
    ]
    changes = []
    completed = []
    shown = sorted(seen, key=lambda change: change.at)
    known = {
        (change.service, normalize_tag_value(value))
        for change in shown
        for value in (change.value, change.previous)
        if value
    }
    for change in shown:
        report = _find_report(change, reported, known)
        if report is None:
            changes.append(replace(change, finished_at=change.ended_at))
        else:
            reported.remove(report)
            changes.append(_merge(change, report))
            # An earlier version that serves long after the report runs beside a canary.
            if change.ended_at <= report.ended_at + REPORT_DELAY_MS:
                completed.append(changes[-1])
    ordered = sorted([*changes, *reported], key=lambda change: (change.at, change.service, change.name))
    listed = (change for change in ordered if change.at < window.end + REPORT_DELAY_MS)
    successors = [*reported, *completed]
    return [_mark_replaced(change, successors) for change in listed]


def list_suspects(changes: Sequence[ChangeEvent], periods: Periods) -> list[ChangeEvent]:
    """Return the changes that can have set off the fault of a window. An earlier fault's trigger and repair cannot."""
    suspects = [change for change in changes if change.at < periods.window.end + REPORT_DELAY_MS]
    if (earliest := periods.earliest) is None:
        return suspects
    return [
        change
        for change in suspects
        if change.kind == "traffic" or (can_still_act(change, earliest) and not _is_repair(change, changes, periods))
    ]


def _is_repair(change: ChangeEvent, changes: Iterable[ChangeEvent], periods: Periods) -> bool:
    """Return whether a change undid an earlier one, and a route recovered with it."""
    earlier = (other for other in changes if other.subject == change.subject and other.at < change.at)
    undoes = any(other.previous == change.value for other in earlier)
    return undoes and any(abs(end - change.at) <= _REPAIR_MS for end in periods.recoveries if end <= periods.window.end)


def _mark_replaced(change: ChangeEvent, reported: Iterable[ChangeEvent]) -> ChangeEvent:
    """Return a change with the next one of the same thing. A report is earlier than the telemetry that shows it."""
    if change.replaced_at is not None or change.kind == "traffic":
        return change
    later = [
        other
        for other in reported
        if other.subject == change.subject
        and other.at > change.at
        and (not change.value or normalize_tag_value(other.value) != normalize_tag_value(change.value))
    ]
    # A pipeline may report a change twice, at its start and at its end, and some reports have no value.
    later = [other for other in later if (change.value and other.value) or other.at > change.at + _MIN_REPEAT_MS]
    following = min(later, key=lambda other: other.at, default=None)
    return replace(change, replaced_at=following.at, replaced_by=following.value) if following else change


def list_changed(changes: Iterable[ChangeEvent]) -> set[str]:
    """Return the services that have a new version, flag or setting."""
    return {change.service for change in changes if change.kind != "traffic"}


def list_nearby(changes: Iterable[ChangeEvent], causes: Sequence[Cause], start: int) -> tuple[ChangeEvent, ...]:
    """Return the changes that are no trigger: those on the way to the best cause first, then the nearest to `start`."""
    triggers = {cause.trigger for cause in causes}
    path = [name for cause in causes[:1] for name in (cause.service, *cause.path)]

    def order(change: ChangeEvent) -> tuple[bool, bool, int]:
        return change.service not in path[:1], change.service not in path, abs(change.at - start)

    return tuple(sorted((change for change in changes if change not in triggers), key=order)[:_MAX_NEARBY])


def list_events(changes: Iterable[ChangeEvent]) -> list[Event]:
    """Return changes as entries of a timeline."""
    return [
        Event(row.at, "deployment" if row.kind == "release" else "change", describe_change_event(row), row.service)
        for row in changes
    ]


def list_searched(question: Question, in_telemetry: Sequence[str]) -> tuple[str, ...]:
    """Return where changes were looked for."""
    if question.reported_changes is None:
        return tuple(in_telemetry)
    return (*REPORTS, *in_telemetry)


def _find_report(
    seen: ChangeEvent, reported: Sequence[ChangeEvent], known: Collection[tuple[str, str]]
) -> ChangeEvent | None:
    """Return the report with the same value, else the nearest: a pipeline may name a version by its commit.

    A report with another value that is `known` of the service is that of another change, such as the rollback.
    """
    others = {value for service, value in known if service == seen.service} - {normalize_tag_value(seen.value)}
    alike = [
        report
        for report in reported
        if (report.kind, report.name) == (seen.kind, seen.name)
        and normalize_service(report.service) in {normalize_service(seen.service), ""}
        and normalize_tag_value(report.value) not in others
        and report.at - LOOK_BACK_MS <= seen.at <= report.ended_at + LOOK_BACK_MS
    ]

    def order(report: ChangeEvent) -> tuple[bool, int]:
        return normalize_tag_value(report.value) != normalize_tag_value(seen.value), abs(report.at - seen.at)

    return min(alike, key=order, default=None)


def _merge(seen: ChangeEvent, report: ChangeEvent) -> ChangeEvent:
    # A rollout that stops the old version first takes effect before the first request of the new one.
    at = min(seen.at, max(report.at, seen.finished_at or seen.at))
    return replace(seen, at=at, finished_at=seen.ended_at, author=report.author, commit=report.commit, link=report.link)
