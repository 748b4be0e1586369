"""Tells whether two reports are about the same fault. On a bad night, one service has several."""

from typing import TYPE_CHECKING

from sightline_datadog.names import normalize_resource
from sightline_investigation.error_texts import strip_values

if TYPE_CHECKING:
    from sightline_investigation.model import Cause, Report

_ONSET_ERROR_MS = 45_000


def is_later_fault(report: Report, known: Report) -> bool:
    """Return whether a report is about an episode that began after a known one, and says something else.

    A fault that comes and goes is one fault, unless it was said to have ended.
    """
    if not report.causes or not known.causes or report.onset is None or not _begins_later(report, known):
        return False
    cause = report.causes[0]
    earlier = known.causes[0]
    is_back = earlier.ended_at is not None and cause.ended_at is None
    return is_back or cause.service != earlier.service or _differs(cause, earlier)


def is_earlier_fault(report: Report, known: Report) -> bool:
    """Return whether a report is about an episode that began before a known one."""
    return report.onset is not None and known.onset is not None and _begins_later(known, report)


def is_same_fault(report: Report, known: Report) -> bool:
    """Return whether two reports have the same first cause, and neither is about a later fault."""
    if not report.causes or not known.causes or report.causes[0].service != known.causes[0].service:
        return False
    return not is_later_fault(report, known) and not is_later_fault(known, report)


def _begins_later(report: Report, known: Report) -> bool:
    return report.window.start > known.window.start + _ONSET_ERROR_MS


def _differs(cause: Cause, known: Cause) -> bool:
    """Only one of two causes may have got its example yet, so what one of them lacks is no difference."""
    both = (cause, known)
    triggers = {row.trigger and (row.trigger.subject, row.trigger.value) for row in both}
    signals = {row.changes[0].signal for row in both}
    errors = {strip_values(row.trace.error) for row in both if row.trace and row.trace.error}
    return any(len(values) > 1 for values in (triggers, signals, errors)) or _has_other_statement(cause, known)


def _has_other_statement(cause: Cause, known: Cause) -> bool:
    """From trace metrics, a statement is spelled as a tag until its cause has an example."""
    if not cause.statement or not known.statement:
        return False
    tags = {normalize_resource(row.trace.resource) for row in (cause, known) if row.trace}
    is_respelled = bool(cause.trace) != bool(known.trace) and not tags.isdisjoint({cause.statement, known.statement})
    return cause.statement != known.statement and not is_respelled
