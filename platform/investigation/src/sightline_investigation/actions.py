"""Says what to look at or undo first."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_investigation.output.changes import name_subject

if TYPE_CHECKING:
    from collections.abc import Collection

    from sightline_investigation.model import Cause, ChangeEvent, Kind, Signal

_INSTANCE = re.compile(r"(k8s\.)?pod([._]name)?|host(\.name)?|service\.instance\.id")
_DISRUPTIVE = ("Roll back", "Drain", "Move", "Take", "Set", "Undo")
"""These do harm if the cause is wrong."""
_BY_KIND: dict[Kind, str] = {
    "zone": "Move traffic out of the zone {}.",
    "node": "Drain the node {}.",
    "tenant": "Look at what the tenant {} sends, and limit it if it harms others.",
    "external": "Check the status of {}, and your credentials and limits there.",
    "cache": "Check whether {} is up, has restarted or evicts keys.",
    "queue": "Check whether the broker {} is up and has room.",
    "database": "Check the locks, load, query plans and recent changes of {}.",
}
_BY_SIGNAL: dict[Signal, str] = {
    "no_answer": "Check whether {} is running and can be reached.",
    "network": "Check the network and the free workers of {}.",
    "cpu": "Check what uses the CPU of {}, and its limit.",
    "memory": "Check what uses the memory of {}, and its limit.",
    "traffic": "Check where the traffic of {} comes from.",
}


def add_action(cause: Cause, changes: Collection[ChangeEvent] = ()) -> Cause:
    """Return a cause with its `action`: to undo its trigger, else what follows from its kind, client and tags.

    A version whose release is among the other `changes` was found not to be the trigger, so its tag is dropped.
    """
    cleared = {("version", change.value, change.service) for change in changes if change != cause.trigger}
    cause = replace(cause, tags=tuple(tag for tag in cause.tags if (tag.key, tag.value, tag.service) not in cleared))
    if cause.trigger and cause.trigger.kind == "traffic":
        entry = cause.trigger.service
        cause = replace(cause, title=f"More traffic at {entry} overloads {_name_bottleneck(cause, entry)}")
        action = f"Add capacity to {cause.service}, or limit the traffic of {entry}."
    elif cause.trigger:
        action = _undo(cause.trigger)
    elif cause.client:
        action = f"Look at what {cause.client} runs on {cause.service}, and stop it if it can wait."
    elif cause.kind == "database" and cause.changes[0].signal == "no_answer":
        action = f"Check whether {cause.service} is up, and accepts the connections of its clients."
    elif cause.kind != "service":
        action = _BY_KIND[cause.kind].format(cause.service)
    else:
        action = _choose_for_service(cause)
    if cause.confidence == "possible" and action.startswith(_DISRUPTIVE):
        action = f"If the evidence convinces you, {action[0].lower()}{action[1:]}"
    return replace(cause, action=action)


def _name_bottleneck(cause: Cause, entry: str) -> str:
    return "it" if cause.service == entry else cause.service


def _undo(trigger: ChangeEvent) -> str:
    subject = name_subject(trigger)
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
    if instance := next((tag.value for tag in tags if _INSTANCE.fullmatch(tag.key)), None):
        return f"Take {instance} out of service; the other instances of {name} are less affected."
    default = "Read the example trace and the logs of {}."
    return _BY_SIGNAL.get(signal, default).format(name)
