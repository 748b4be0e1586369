"""Says what to look at or undo first, or that the fault has ended."""

import re
from collections.abc import Collection
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.outputs.markdown import flat
from sightline_investigation.error_texts import (
    ABORTED,
    CONNECTION_LIMIT,
    DISK_FULL,
    LOCKED,
    POOL_EMPTY,
    TIMED_OUT,
    UNREACHABLE,
)
from sightline_investigation.output.changes import describe_replacement, name_subject
from sightline_investigation.output.phrases import format_time

if TYPE_CHECKING:
    from sightline_investigation.model import Cause, ChangeEvent, Kind, Signal

INSTANCE = re.compile(r"(k8s\.)?pod([._]name)?|host(\.name)?|service\.instance\.id")
"""The keys of the tags that name an instance. A cause has such a tag only if `has_healthy_instance`."""
_MIN_REQUESTS = 5  # fewer do not show that an instance is healthy
_MAX_BAD_SHARE = 0.1  # of a healthy instance's requests: a threshold of latency also catches its outliers
_MIN_CONTRAST = 5  # by which the worst instance's share of bad requests exceeds that of a healthy one
_DISRUPTIVE = ("Roll back", "Drain", "Move", "Take", "Set", "Undo")
"""These do harm if the cause is wrong."""
_BY_KIND: dict[Kind, str] = {
    "zone": "Move traffic out of the zone {}.",
    "node": "Drain the node {}.",
    "tenant": "Look at what the tenant {} sends, and limit it if it harms others.",
    "external": "Check the status of {}, and your credentials and limits there.",
    "cache": "Check whether {} has restarted or evicts keys.",
    "queue": "Check whether the broker {} is up and has room.",
    "database": "Look for locks in {}, and check its load, query plans and recent changes, and the network to it.",
}
_BY_ERROR = {
    DISK_FULL: "Free or add disk space for {}, and find out what has filled it.",
    CONNECTION_LIMIT: "Find out which clients hold the connections of {}, and close idle ones or raise the limit.",
}
_TITLES_BY_ERROR = {DISK_FULL: "The disk of {} is full", CONNECTION_LIMIT: "{} has reached its limit of connections"}
_MAX_STATEMENT_LENGTH = 300
_SLOW_CACHE = "Check the load and the slow commands of {}, and the network to it."
_BY_SIGNAL: dict[Signal, str] = {
    "no_answer": "Check whether {} is running and can be reached.",
    "network": "Check the network and the free workers of {}.",
    "cpu": "Check what uses the CPU of {}, and its limit.",
    "memory": "Check what uses the memory of {}, and its limit.",
    "traffic": "Check where the traffic of {} comes from.",
}


def add_action(cause: Cause, changes: Collection[ChangeEvent] = ()) -> Cause:
    """Return a cause with its `action`: to undo its trigger, else what follows from its kind, error, client and tags.

    A version whose release is among the other `changes` was found not to be the trigger, and one that such a release
    has replaced is gone, so their tags are dropped. Call it again when the cause has got its example or its end.
    """
    releases = [change for change in changes if change.kind == "release"]
    cleared = {("version", value, row.service) for row in releases for value in (row.value, row.previous)}
    if cause.trigger:
        cleared.discard(("version", cause.trigger.value, cause.trigger.service))
    cause = replace(cause, tags=tuple(tag for tag in cause.tags if (tag.key, tag.value, tag.service) not in cleared))
    cause = replace(cause, title=_choose_title(cause))
    if cause.kind in {"database", "cache"} and _has_no_connection(cause):
        cause = replace(cause, statement="")  # every statement fails alike
    action = _describe_end(cause) or _choose_action(cause)
    if cause.confidence == "possible" and action.startswith(_DISRUPTIVE):
        action = f"If the evidence convinces you, {action[0].lower()}{action[1:]}"
    return replace(cause, action=action)


def _choose_title(cause: Cause) -> str:
    if cause.trigger and cause.trigger.kind == "traffic":
        entry = cause.trigger.service
        return f"More traffic at {entry} overloads {_name_bottleneck(cause, entry)}"
    # A service may only pass on what its store has said.
    if cause.kind in {"database", "cache", "queue"} and (pattern := _find_pattern(cause)):
        return _TITLES_BY_ERROR[pattern].format(_name(cause))
    return cause.title


def _choose_action(cause: Cause) -> str:
    name = _name(cause)
    if cause.trigger and cause.trigger.kind == "traffic":
        return f"Add capacity to {name}, or limit the traffic of {cause.trigger.service}."
    if cause.trigger:
        return _undo(cause.trigger)
    if pattern := _find_pattern(cause):
        return _BY_ERROR[pattern].format(name if cause.kind != "service" else f"{name} or what it uses")
    if cause.client:
        return f"Look at what {cause.client} runs on {name}, and stop it if it can wait."
    if cause.kind in {"database", "cache"}:
        return _choose_for_store(cause)
    return _choose_for_service(cause) if cause.kind == "service" else _BY_KIND[cause.kind].format(name)


def _describe_end(cause: Cause) -> str | None:
    """Return what to say instead of an action, if the fault has ended or its trigger is no longer in effect."""
    trigger = cause.trigger
    undone = f"{describe_replacement(trigger)}." if trigger and trigger.replaced_at is not None else None
    fault = _name_fault(cause)
    if cause.ended_at is None:
        return undone and f"{undone} Check whether the {fault} ended with that; if not, read the example trace."
    ended = f"The {fault} ended at {format_time(cause.ended_at, beside=cause.ended_at)} UTC."
    if undone:
        return f"{ended} {undone} Nothing is left to undo."
    if trigger and trigger.kind == "traffic":
        return f"{ended} Before the traffic of {trigger.service} rises again, add capacity to {_name(cause)}."
    if trigger and trigger.kind != "restart":
        return f"{ended} Check whether {name_subject(trigger)} is still in effect, and could cause it again."
    return f"{ended} Find out what happened to {_name(cause)}, so that it does not happen again."


def _name_fault(cause: Cause) -> str:
    if cause.measure is None:
        return "fault"
    return "failures" if cause.measure == "errors" else "slowness"


def _name(cause: Cause) -> str:
    return cause.store or cause.service


def _find_pattern(cause: Cause) -> str | None:
    """Return the one of `_BY_ERROR` that the error has. Some frameworks only log it."""
    error = _get_error(cause)
    if not error and cause.log and cause.measure == "errors":
        error = cause.log.message
    return next((pattern for pattern in _BY_ERROR if re.search(pattern, error)), None)


def has_healthy_instance(instances: Collection[tuple[float, float]]) -> bool:
    """Return whether one instance could take over from the worst. Each is given by its recent and its bad requests."""
    worst = max((bad / count for count, bad in instances if count), default=0)
    limit = min(_MAX_BAD_SHARE, worst / _MIN_CONTRAST)
    return worst > 0 and any(count >= _MIN_REQUESTS and bad <= limit * count for count, bad in instances)


def _get_error(cause: Cause) -> str:
    return cause.trace.error if cause.trace else ""


def _is_unreachable(cause: Cause) -> bool:
    if re.search(UNREACHABLE, _get_error(cause)):
        return True
    return cause.changes[0].signal == "no_answer" and not re.search(TIMED_OUT, _get_error(cause))


def _has_empty_pool(cause: Cause) -> bool:
    """Whether clients wait for connections, though no slow statements hold them."""
    is_slow = any(change.signal == "latency" for change in cause.changes)
    return not is_slow and re.search(POOL_EMPTY, _get_error(cause)) is not None


def _has_no_connection(cause: Cause) -> bool:
    return _is_unreachable(cause) or _has_empty_pool(cause) or _find_pattern(cause) == CONNECTION_LIMIT


def _choose_for_connections(cause: Cause) -> str:
    name = _name(cause)
    if _has_empty_pool(cause):
        return f"Check whether {name} accepts new connections and their credentials, and what holds the open ones."
    return f"Check whether {name} is up, and accepts the connections of its clients."


def _choose_for_store(cause: Cause) -> str:
    name = _name(cause)
    signal = cause.changes[0].signal
    error = _get_error(cause)
    statement = flat(cause.statement, _MAX_STATEMENT_LENGTH)
    waited = f" This statement waited: {statement}" if statement else ""
    if _has_no_connection(cause):
        return _choose_for_connections(cause)
    if re.search(LOCKED, error):
        return f"Find the transaction that holds the lock in {name}, and end it if it is stuck.{waited}"
    gives_up = re.search(TIMED_OUT, error) or re.search(ABORTED, error)
    if signal == "errors" and not gives_up:
        return f"Read the error with which {name} answers, and check its state, permissions and recent changes."
    if cause.kind == "database":
        return _BY_KIND["database"].format(name) + waited
    if gives_up:
        return f"Check whether {name} is blocked, overloaded or cut off: its clients give up waiting."
    return (_BY_KIND["cache"] if signal == "calls" else _SLOW_CACHE).format(name)


def _name_bottleneck(cause: Cause, entry: str) -> str:
    return "it" if cause.service == entry else _name(cause)


def _undo(trigger: ChangeEvent) -> str:
    subject = name_subject(trigger)
    if trigger.kind == "restart":
        return f"Check why {subject} were replaced: look for crashes, and compare their settings with the earlier ones."
    if trigger.kind == "release" and not trigger.value:
        return f"Roll back the latest release of {trigger.service}."
    if trigger.kind == "release":
        return f"Roll back {subject}."
    if trigger.kind == "flag" and trigger.previous:
        return f"Set {subject} back to {trigger.previous}."
    return f"Undo the change of {subject}."


def _choose_for_service(cause: Cause) -> str:
    name = cause.service
    signal = cause.changes[0].signal
    # A caller's tags name its own, healthy instances. A service that does not answer has no spans, and so no tags.
    tags = [tag for tag in cause.tags if tag.service == name and signal != "no_answer"]
    if version := next((tag.value for tag in tags if tag.key == "version"), None):
        return f"Roll back version {version} of {name}."
    if instance := next((tag.value for tag in tags if INSTANCE.fullmatch(tag.key)), None):
        return f"Take {instance} out of service; {name} has other instances that are healthy."
    if signal == "no_answer" and re.search(TIMED_OUT, _get_error(cause)):
        return f"Check whether {name} is running, or is stuck, overloaded or cut off: calls to it time out."
    if signal == "traffic" and cause.changes[0].after < (cause.changes[0].before or 0):
        return f"Check whether {name} is running, and whether requests reach it."
    if cause.statement:
        return f"Make {name} read the rows of that query at once, or find out why it needs so many more."
    default = "Read the example trace and the logs of {}."
    return _BY_SIGNAL.get(signal, default).format(name)
