"""What no single actor shows: one address that is denied as many accounts, as in password spraying."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_secops.detection.clock import DAY
from sightline_secops.detection.habits import NETWORK
from sightline_secops.detection.meanings import find_network
from sightline_secops.detection.volume import NO_EXCESS, Excess
from sightline_secops.model.events import Event

if TYPE_CHECKING:
    from sightline_secops.detection.memory import Memory

_MAX_ADDRESSES, _MAX_ACCOUNTS = 2048, 64
_LEAST, _MOST = 5, 100.0


@dataclass(slots=True)
class Crowd:
    """The accounts that used an address since its first denial, for a day at most.

    Attributes:
        due: The clock's age at which they are forgotten.
        denied: Those that were denied, and do not usually come from there.
        admitted: Those that were not; behind a company's or a carrier's gateway they are the majority.
        waiting: The first denials, which join the incident if it becomes one.
    """

    due: float
    denied: dict[str, bool] = field(default_factory=dict)
    admitted: dict[str, bool] = field(default_factory=dict)
    waiting: list[Event] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.waiting = [restore_event(each) for each in self.waiting]


def restore_event(values: Event) -> Event:
    """Return an event from its values, in which a snapshot has turned tuples into lists.

    A snapshot of an earlier release lacks the fields that were added since; they get their defaults.
    """
    event = Event(*values)
    return event._replace(marks=tuple(event.marks), via=tuple(event.via))


def count_crowd(crowds: dict[str, Crowd], event: Event, memory: Memory, now: float) -> tuple[Excess, list[Event]]:
    """Count an event. If its address sprays, return the excess, and the events for the incident of that address."""
    crowd = crowds.get(event.address)
    if crowd and now >= crowd.due:
        del crowds[event.address]
        crowd = None
    if is_at_home(event, memory):
        if crowd and len(crowd.admitted) < _MAX_ACCOUNTS:
            crowd.admitted[event.actor] = True
        return NO_EXCESS, []
    denied = event.outcome == "denied"
    if crowd is None:
        if not denied:
            return NO_EXCESS, []
        crowd = _add_crowd(crowds, event.address, now)
    accounts = crowd.denied if denied else crowd.admitted
    first = event.actor not in accounts
    if len(accounts) < _MAX_ACCOUNTS:
        accounts[event.actor] = True
    ratio = len(crowd.denied) / (3 + len(crowd.admitted))
    if len(crowd.denied) < _LEAST or ratio <= 1:
        if denied and len(crowd.waiting) < _LEAST:
            crowd.waiting.append(event)
        return NO_EXCESS, []
    events, crowd.waiting = [*crowd.waiting, event] if denied or first else [], []
    turned = [each._replace(actor=each.address, kind="anonymous", group="", target=each.actor) for each in events]
    return Excess(min(_MOST, ratio**2), "accounts", len(crowd.denied)), turned


def _add_crowd(crowds: dict[str, Crowd], address: str, now: float) -> Crowd:
    if len(crowds) >= _MAX_ADDRESSES:
        weakest = sorted(crowds, key=lambda each: len(crowds[each].denied) * (now < crowds[each].due))
        for each in weakest[: _MAX_ADDRESSES // 2]:
            del crowds[each]
    crowd = crowds[address] = Crowd(now + DAY)
    return crowd


def is_at_home(event: Event, memory: Memory) -> bool:
    """Whether an event comes from a network that is usual for its actor, or from none."""
    if event.kind == "service" or not event.address:
        return True
    actor = memory.actors.get(event.actor)
    edge = actor.contexts.get(f"{NETWORK}{find_network(event.address)}") if actor else None
    return edge is not None and edge.windows >= 2
