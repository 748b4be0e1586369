"""Says what to look at or undo first."""

import re
from collections.abc import Collection
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_investigation.error_texts import ABORTED, TIMED_OUT, UNREACHABLE
from sightline_investigation.output.changes import name_subject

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
    "database": "Check the locks, load, query plans and recent changes of {}, and the network to it.",
}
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

    A version whose release is among the other `changes` was found not to be the trigger, so its tag is dropped.
    Call it again when the cause has got its example.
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
    elif cause.kind in {"database", "cache"} and _is_unreachable(cause):
        # Every statement fails alike.
        cause = replace(cause, statement="")
        action = f"Check whether {cause.service} is up, and accepts the connections of its clients."
    elif cause.kind in {"database", "cache"}:
        action = _choose_for_store(cause)
    elif cause.kind != "service":
        action = _BY_KIND[cause.kind].format(cause.service)
    else:
        action = _choose_for_service(cause)
    if cause.confidence == "possible" and action.startswith(_DISRUPTIVE):
        action = f"If the evidence convinces you, {action[0].lower()}{action[1:]}"
    return replace(cause, action=action)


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


def _choose_for_store(cause: Cause) -> str:
    name = cause.service
    signal = cause.changes[0].signal
    if re.search(TIMED_OUT, _get_error(cause)) or re.search(ABORTED, _get_error(cause)):
        return f"Check whether {name} is blocked, overloaded or cut off: its clients give up waiting."
    if signal == "errors":
        return f"Read the error with which {name} answers, and check its state, permissions and recent changes."
    if cause.kind == "cache" and signal != "calls":
        return _SLOW_CACHE.format(name)
    return _BY_KIND[cause.kind].format(name)


def _name_bottleneck(cause: Cause, entry: str) -> str:
    return "it" if cause.service == entry else cause.service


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
    default = "Read the example trace and the logs of {}."
    return _BY_SIGNAL.get(signal, default).format(name)
