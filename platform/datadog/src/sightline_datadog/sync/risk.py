"""The risk of a change, by which reports are sorted."""

import re
from collections.abc import Mapping
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from sightline_core.plan.changes import Action
from sightline_datadog.documents import Kind

if TYPE_CHECKING:
    from sightline_datadog.sync.plan import Change


class Risk(StrEnum):
    """The kinds of risk, the highest first."""

    DELETE = "delete"
    PAGING = "paging"
    BUDGET = "budget"
    CHANGE = "change"
    NEW = "new"
    NONE = "none"


_HANDLE = re.compile(r"(?<![\w.])@[\w.-]+")
_ROUTING = re.compile(r"@\S+|\{\{[^{}]*\}\}")
_PAGE = "severity:page"
# `alert` is an alert of Prometheus, in a comment on SLOs.
_ROUTED = frozenset({"alert", Kind.MONITOR, Kind.SYNTHETICS, Kind.DOWNTIME, Kind.NOTIFICATION_RULE})
_MEASURED = frozenset({Kind.SLO, Kind.SLO_CORRECTION})


def risk(change: Change) -> Risk:
    """Return the risk of a change.

    `PAGING`: it affects notifications, because the object has a handle such as `@pagerduty` or the tag `severity:page`,
    or mutes or routes notifications. `BUDGET`: it changes an SLO or a correction. New wording of a message, with the
    same handles, conditions and variables, is a plain `CHANGE`.
    """
    if change.action is Action.KEEP:
        return Risk.NONE
    if change.action is Action.DELETE:
        return Risk.DELETE
    if change.action is Action.UPDATE and _is_reworded(change):
        return Risk.CHANGE
    if change.kind in _ROUTED and (_notifies(change.kind, change.body or {}) or _notified(change)):
        return Risk.PAGING
    if change.kind in _MEASURED and change.action is Action.UPDATE:
        return Risk.BUDGET
    return Risk.CHANGE if change.action is Action.UPDATE else Risk.NEW


def _is_reworded(change: Change) -> bool:
    if [field.path for field in change.fields] != ["message"] or change.fields[0].note:
        return False
    return _ROUTING.findall(str(change.fields[0].before)) == _ROUTING.findall(str(change.fields[0].after))


def _notifies(kind: Kind, body: Mapping[str, Any]) -> bool:
    """Whether an object notifies somebody, or mutes or routes notifications."""
    if kind not in {Kind.MONITOR, Kind.SYNTHETICS}:
        return True
    tags = body.get("tags")
    paging = isinstance(tags, list) and _PAGE in tags
    return paging or _HANDLE.search(str(body.get("message") or "")) is not None


def _notified(change: Change) -> bool:
    """Whether the change removes a handle or the paging tag."""
    for field in change.fields:
        if field.path == "message" and _HANDLE.search(str(field.before)):
            return True
        if field.path == "tags" and _PAGE in (field.before if isinstance(field.before, list) else [field.before]):
            return True
    return False
