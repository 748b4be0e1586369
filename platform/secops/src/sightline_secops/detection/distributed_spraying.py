"""What no single address shows: many accounts are denied in one hour, as in credential stuffing through a botnet."""

from __future__ import annotations

from dataclasses import dataclass, field

from sightline_secops.detection.clock import HOUR
from sightline_secops.detection.event_features import MANY_ADDRESSES
from sightline_secops.detection.password_spraying import restore_event
from sightline_secops.detection.volume import NO_EXCESS, Excess, saturate
from sightline_secops.model.events import Event

_MAX_WAVE_ACCOUNTS, _MAX_WAITING = 8192, 5
_MIN_LEARNED_HOURS = 24
"""No wave is reported before the denials of this many hours are known."""
_HOURLY_DECAY = 0.99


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
        self.waiting = [restore_event(each) for each in self.waiting]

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


def count_wave(waves: dict[str, Wave], event: Event, now: float) -> tuple[Excess, list[Event]]:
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
            wave.waiting = [each for each in wave.waiting if each.target != account]
    if event.outcome != "denied" or account in wave.denied:
        return NO_EXCESS, []
    if len(wave.denied) < _MAX_WAVE_ACCOUNTS:
        wave.denied[account] = True
    attributed = event._replace(actor=f"{MANY_ADDRESSES}{event.source}", kind="anonymous", group="", target=account)
    wave.waiting = [*wave.waiting[1 - _MAX_WAITING :], attributed]
    if wave.hours < _MIN_LEARNED_HOURS or len(wave.denied) <= wave.limit:
        return NO_EXCESS, []
    events, wave.waiting = wave.waiting, []
    return Excess(saturate((len(wave.denied) / wave.limit) ** 3), "wave", len(wave.denied), wave.peak), events
