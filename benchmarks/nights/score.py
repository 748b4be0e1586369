"""Judges the messages of a night by its truth."""

import re
from collections import Counter
from typing import Any, NamedTuple

from sightline_investigation.model import ChangeEvent, Window
from sightline_investigation.watch.model import Message

type Fault = dict[str, Any]

UNDOES = re.compile(r"(If the evidence convinces you, )?(roll back|set the flag|undo)", re.IGNORECASE)
MARGIN_S = 30
"""Windows are exact to an interval of the metrics."""
KNOWN_AFTER_S = 150
"""By then, both sources show that a fault has ended."""


class Sent(NamedTuple):
    """A message, and the window that its report is about."""

    message: Message
    window: Window


def find_fault(sent: Sent, faults: list[Fault]) -> Fault | None:
    """Return the fault that began with the window; else, of those that reach into it, the one that is named."""
    start = sent.window.start / 1000
    end = sent.window.end / 1000
    during = [fault for fault in faults if fault["start"] < end and fault["end"] + MARGIN_S > start]
    beginning = [fault for fault in during if abs(fault["start"] - start) <= MARGIN_S]
    named = [fault for fault in during if is_right(sent.message, fault)]
    return min(beginning or named or during, key=lambda fault: abs(fault["start"] - start), default=None)


def is_true_trigger(trigger: ChangeEvent, fault: Fault) -> bool:
    truth = fault["trigger"]
    if truth is None or (trigger.kind, trigger.service) != (truth["kind"], truth["service"]):
        return False
    if trigger.kind == "release":
        return bool(trigger.value == truth["version"])
    return bool(trigger.name == (truth["flag"] or truth["key"]))


def is_right(message: Message, fault: Fault | None) -> bool:
    """Return whether the first cause is the fault's place, and blames no other change."""
    cause = message.cause
    if cause is None or fault is None or cause.service not in fault["causes"]:
        return False
    return (
        cause.trigger is None or cause.trigger.kind in {"traffic", "restart"} or is_true_trigger(cause.trigger, fault)
    )


def is_out_of_date(message: Message, fault: Fault | None, faults: list[Fault]) -> bool:
    """Return whether an action undoes what was mended, or is wrong about whether its fault has ended."""
    cause = message.cause
    if cause is None or fault is None:
        return False
    now = message.at / 1000
    if cause.trigger and UNDOES.match(cause.action):
        return any(is_true_trigger(cause.trigger, other) and other["end"] < now for other in faults)
    if " ended at " in cause.action:
        return bool(fault["end"] > now)
    return bool(fault["end"] + KNOWN_AFTER_S < now)


def print_score(truth: dict[str, Any], sent: list[Sent], *, verbose: bool) -> None:
    """Print how many faults had a right first message, and judge all messages."""
    faults = truth["faults"]
    counts: Counter[str] = Counter()
    for fault in [*faults, None]:
        own = [row for row in sent if find_fault(row, faults) is fault]
        verdicts = [is_right(row.message, fault) for row in own]
        if fault:
            counts["faults whose first message is right"] += verdicts[:1] == [True]
            counts["faults with any right message"] += any(verdicts)
            counts["faults without a message"] += not own
        if verbose:
            print_fault(fault, truth["start"])
        for (message, window), verdict in zip(own, verdicts, strict=True):
            is_stale = is_out_of_date(message, fault, faults)
            counts["messages"] += 1
            counts["messages without a cause"] += message.cause is None
            counts["wrong messages"] += message.cause is not None and not verdict
            counts["wrong and likely"] += not verdict and bool(message.cause and message.cause.confidence == "likely")
            counts["actions that are out of date"] += is_stale
            if verbose:
                at, start, end = (
                    round(time / 1000 - truth["start"]) for time in (message.at, window.start, window.end)
                )
                print(f"  {'right' if verdict else 'WRONG'}{', STALE' * is_stale} at {at} s, about {start} to {end} s")
                print("\n".join(f"    {line}" for line in (message.title, *message.text.splitlines()[:4])))
    for name, count in counts.items():
        print(f"{name}: {count}")


def print_fault(fault: Fault | None, began: float) -> None:
    if fault is None:
        print("no fault")
        return
    time = f"{fault['start'] - began:.0f} to {fault['end'] - began:.0f} s"
    print(f"{fault['number']}. {fault['id']}, {time}: {fault['causes'][0]}")
