"""Attacks on many accounts, which no single actor's profile shows.

A `Crowd` tracks one address that tries many accounts, as in password spraying or with bought passwords. A `Wave` tracks
the accounts that are denied in one hour from any address, as in credential stuffing through a botnet.
"""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_secops.detection.clock import DAY, HOUR, MAX_WINDOW
from sightline_secops.detection.event_features import MANY_ADDRESSES, find_network, is_sign_in, name_groups
from sightline_secops.detection.profiles import NETWORK
from sightline_secops.detection.volume import MAX_FACTOR, NO_EXCESS, Excess, saturate
from sightline_secops.model.events import Event

if TYPE_CHECKING:
    from sightline_secops.detection.profile_store import ProfileStore

_MAX_ACCOUNTS = 64
"""More accounts of one address add nothing to its score, but still join its incident."""
_MIN_ACCOUNTS = 5
"""An address that tries fewer accounts is not spraying."""

_MAX_WAITING = 5
_MIN_LEARNED_HOURS = 24
"""No wave is reported before the denials of this many hours are known."""
_HOURLY_DECAY = 0.99


@dataclass(slots=True)
class Crowd:
    """The accounts that used an address since its first denial or stranger's sign-in, for a day at most.

    Attributes:
        due: The clock's age at which they are forgotten.
        denied: Those that were denied, and do not usually come from there.
        admitted: Those that were not; behind a company's or a carrier's gateway they are the majority.
        waiting: The first denials and strangers' sign-ins, which join the incident if it becomes one.
        strangers: The admitted ones that signed in while the network was new for everybody.
    """

    due: float
    denied: dict[str, bool] = field(default_factory=dict)
    admitted: dict[str, bool] = field(default_factory=dict)
    waiting: list[Event] = field(default_factory=list)
    strangers: dict[str, bool] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.waiting = [restore_event(event) for event in self.waiting]

    @property
    def priority(self) -> int:
        """Eviction priority; the lowest goes first. A stranger's sign-in is far more common than a denial."""
        return 2 * len(self.denied) + len(self.strangers)


def restore_event(values: Event) -> Event:
    """Return an event from its values, in which a snapshot has turned tuples into lists.

    A snapshot of an earlier release lacks the fields that were added since; they get their defaults.
    """
    event = Event(*values)
    return event._replace(marks=tuple(event.marks), via=tuple(event.via), resources=tuple(event.resources))


def count_crowd(crowds: dict[str, Crowd], event: Event, memory: ProfileStore, now: float) -> tuple[Excess, list[Event]]:
    """Count an event. If its address sprays, return the excess, and the events for the incident of that address."""
    crowd = crowds.get(event.address)
    if crowd and now >= crowd.due:
        del crowds[event.address]
        crowd = None
    if is_usual_network(event, memory):
        if crowd and len(crowd.admitted) < _MAX_ACCOUNTS:
            crowd.admitted[event.actor] = True
        return NO_EXCESS, []
    denied = event.outcome == "denied"
    if crowd is None:
        if not denied and not _is_stranger(event, memory):
            return NO_EXCESS, []
        crowd = _add_crowd(crowds, event.address, memory, now)
    accounts = crowd.denied if denied else crowd.admitted
    first = event.actor not in accounts
    if len(accounts) < _MAX_ACCOUNTS:
        accounts[event.actor] = True
        if not denied and _is_stranger(event, memory):
            crowd.strangers[event.actor] = True
    excess = _measure_crowd(crowd)
    # What a team does from a new office is scored for each of them; only the sign-ins are the address's incident.
    if excess is NO_EXCESS or (excess.kind == "strangers" and not is_sign_in(event)):
        if (denied or (first and event.actor in crowd.strangers)) and len(crowd.waiting) < _MIN_ACCOUNTS:
            crowd.waiting.append(event)
        return NO_EXCESS, []
    events, crowd.waiting = [*crowd.waiting, event] if denied or first else [], []
    attributed = [
        event._replace(actor=event.address, kind="anonymous", group="", target=event.actor) for event in events
    ]
    return excess, attributed


def _measure_crowd(crowd: Crowd) -> Excess:
    denied, strangers = len(crowd.denied), len(crowd.strangers)
    ratio = denied / (3 + len(crowd.admitted))  # successes are a sign of a shared gateway
    if denied >= _MIN_ACCOUNTS and ratio > 1:
        return Excess(min(MAX_FACTOR, ratio**2), "accounts", denied)
    ratio = strangers / (1 + (len(crowd.admitted) - strangers) / 4)
    if strangers >= _MIN_ACCOUNTS and ratio > _MIN_ACCOUNTS / 2:
        return Excess(saturate(ratio**3), "strangers", len(crowd.admitted))
    return NO_EXCESS


def _is_stranger(event: Event, memory: ProfileStore) -> bool:
    """Whether a person signs in from a network that nobody has a habit of, unlike a gateway that they share."""
    if event.kind != "person" or event.outcome != "ok" or not is_sign_in(event):
        return False
    key, everybody = f"{NETWORK}{find_network(event.address)}", memory.groups.get(name_groups(event)[1])
    if everybody is None or everybody.weight < 2 or everybody.length < MAX_WINDOW:
        return False
    edge = everybody.contexts.get(key)
    return edge is None or edge.members <= 2


def _add_crowd(crowds: dict[str, Crowd], address: str, memory: ProfileStore, now: float) -> Crowd:
    if len(crowds) >= memory.settings.max_addresses:
        weakest = sorted(crowds, key=lambda key: crowds[key].priority if now < crowds[key].due else 0.0)
        for key in weakest[: len(crowds) - memory.settings.max_addresses // 2]:
            memory.dropped["max_addresses"] += now < crowds.pop(key).due
    crowd = crowds[address] = Crowd(now + DAY)
    return crowd


def is_usual_network(event: Event, memory: ProfileStore) -> bool:
    """Whether an event comes from a network that is usual for its actor, or from none."""
    if event.kind == "service" or not find_network(event.address):
        return True
    edge = memory.find_network_edge(event)
    return edge is not None and edge.windows >= 2


@dataclass(slots=True)
class Wave:
    """The sign-ins of one source in the open hour, and what was learned of earlier hours.

    Attributes:
        due: The clock's age at which the hour closes.
        denied: The accounts that were denied away from their usual networks, and have not got in since.
        admitted: How many sign-ins succeeded.
        waiting: The latest denials, which join the incident if it becomes one.
        hours: How many hours with a sign-in were learned.
        peak: The most `denied` accounts in one, slowly forgotten.
        all_denied: Their sum, slowly forgotten.
        all_admitted: The same for `admitted`.
    """

    due: float
    denied: dict[str, bool] = field(default_factory=dict)
    admitted: int = 0
    waiting: list[Event] = field(default_factory=list)
    hours: int = 0
    peak: float = 0.0
    all_denied: float = 0.0
    all_admitted: float = 0.0

    def __post_init__(self) -> None:
        self.waiting = [restore_event(event) for event in self.waiting]

    @property
    def limit(self) -> float:
        """The most `denied` accounts that are normal. On a busy day, more people forget their passwords."""
        return 4 + 1.5 * max(self.peak, self.admitted * self.all_denied / (self.all_admitted + 1))

    def reopen(self, now: float) -> None:
        """Learn the hour, but of an attack no more than the limit, and open the next."""
        count = len(self.denied) if self.hours < _MIN_LEARNED_HOURS else min(len(self.denied), self.limit)
        self.peak = max(count, _HOURLY_DECAY * self.peak)
        self.all_denied = _HOURLY_DECAY * self.all_denied + count
        self.all_admitted = _HOURLY_DECAY * self.all_admitted + self.admitted
        self.due, self.hours = now + HOUR, self.hours + 1
        self.denied, self.admitted, self.waiting = {}, 0, []


def count_wave(waves: dict[str, Wave], event: Event, memory: ProfileStore, now: float) -> tuple[Excess, list[Event]]:
    """Count a sign-in. If too many accounts are denied, return the excess, and the events for an incident about it."""
    wave = waves.get(event.source)
    if wave is None:
        wave = waves[event.source] = Wave(now + HOUR)
    elif now >= wave.due:
        wave.reopen(now)
    # Vault names nobody in a refused login, but has the account in its path.
    account = event.target or event.actor
    if event.outcome == "ok":
        wave.admitted += 1
        if wave.denied.pop(account, False):
            wave.waiting = [event for event in wave.waiting if event.target != account]
    if event.outcome != "denied" or account in wave.denied:
        return NO_EXCESS, []
    if len(wave.denied) < memory.settings.max_accounts:
        wave.denied[account] = True
    else:
        memory.dropped["max_accounts"] += 1
    attributed = event._replace(actor=f"{MANY_ADDRESSES}{event.source}", kind="anonymous", group="", target=account)
    wave.waiting = [*wave.waiting[1 - _MAX_WAITING :], attributed]
    if wave.hours < _MIN_LEARNED_HOURS or len(wave.denied) <= wave.limit:
        return NO_EXCESS, []
    events, wave.waiting = wave.waiting, []
    return Excess(saturate((len(wave.denied) / wave.limit) ** 3), "wave", len(wave.denied), wave.peak), events
