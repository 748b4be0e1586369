"""Whether an actor does more than usual: events, different targets, bursts, and actions that are new to it."""

import math
from typing import NamedTuple

from sightline_secops.detection.clock import Clock
from sightline_secops.detection.event_features import is_guess, is_page
from sightline_secops.detection.profiles import ACTION, Habit, Profile
from sightline_secops.model.events import Event

SLOT = 300.0
MAX_FACTOR = 100.0
SWEEP = 6
"""More new actions in a row than this count as reconnaissance."""

MAX_TRIAL_CALLS = 10
"""With more calls, a new action counts as used in bulk."""

PAGE_LIMITS = (5000.0, 80.0, 1000.0)
"""The lowest limits for a service's pages in AWS's console. Their targets are the different calls."""
_MAX_NEW_PAGES = 12

_KINDS = ("count", "spread", "burst")
_TOLERANCES = ((2, 5), (1.5, 2), (2, 5))
"""For each kind, the limit is the usual peak times the first number, plus the second."""
_DEFAULT_LIMITS = (60.0, 5.0, 30.0)
_DEFAULT_DENIED_LIMITS = (8.0, 4.0, 5.0)
_MAX_EVEN_CALLS = 5


class Excess(NamedTuple):
    """A count that is too high.

    Attributes:
        factor: For the score.
        kind: `count`, `spread`, `burst`, `sweep`, `pages`; for a crowd, one of `CROWDS`.
        count: What was counted.
        usual: The actor's own usual peak; 0 if it has none.
        rises: In how many windows the count has crept up, or 0.
        span: The seconds in which it was reached.
    """

    factor: float = 1.0
    kind: str = ""
    count: int = 0  # type: ignore[assignment]  # hides tuple.count, which nobody needs here
    usual: float = 0.0
    rises: int = 0
    span: float = 0.0


NO_EXCESS = Excess()
CROWDS = frozenset({"accounts", "strangers", "wave"})
"""One address is denied as many accounts, or gets into many; many addresses are denied."""


def saturate(factor: float) -> float:
    """Return a factor that nears `MAX_FACTOR` without reaching it, so that the strongest event has the last count."""
    return MAX_FACTOR * factor / (MAX_FACTOR + factor - 1)


def find_limits(habit: Habit, in_group: Habit, *, denied: bool) -> list[float]:
    """Return the highest normal `count`, `spread` and `burst`: a multiple of the usual peak, and a few more.

    While the actor's own history is short, the peaks of its peers count too, or else a fixed guess.
    """
    guesses = _DEFAULT_DENIED_LIMITS if denied else _DEFAULT_LIMITS
    if not habit.meters and not in_group.meters:
        return list(guesses)
    limits = []
    for at, (guess, (times, more)) in enumerate(zip(guesses, _TOLERANCES, strict=True)):
        prior = times * in_group.meters[at].peak + more if in_group.meters else guess
        own = times * habit.meters[at].usual + more if habit.meters else 0.0
        creeps = habit.meters and habit.meters[at].creeps
        limits.append(max(own, habit.meters[at].peak if creeps else prior * 2 / (2 + habit.weight)))
    return limits


def measure_excess(habit: Habit, clock: Clock, event: Event, *, spreads: bool) -> Excess:
    """Return the count of a habit that is furthest above its limit. A usual target again adds nothing to `spread`."""
    excess, guessing = NO_EXCESS, is_guess(event)
    trust = (habit.weight + 2 * clock.maturity) / (habit.weight + 2.5)
    # A program that lacks a permission retries. A person who makes many calls is using a script.
    if not guessing:
        trust *= 0.5 if event.outcome == "denied" else 1.5 if event.kind == "person" else 1
    burstiness = _measure_burstiness(habit, clock, event)
    for at, count in enumerate((habit.count, habit.spread * spreads, habit.run)):
        if count > habit.limits[at]:
            meter = habit.meters[at] if habit.meters else None
            rises, limit = 0, habit.limits[at]
            if meter and meter.creeps:
                rises, limit = meter.rises, _TOLERANCES[at][0] * meter.settled + _TOLERANCES[at][1]
            # Guesses and different targets say more than repeats, and a steady climb says more than one high day.
            significant = guessing or _KINDS[at] == "spread"
            power = 1.4 * trust + rises / 4 if significant else trust * (1 if meter else 0.5) + rises / 12
            factor = min(MAX_FACTOR, (count / limit) ** min(power, 4) * burstiness)
            if factor > excess.factor:
                span = min(_measure_span(habit, clock), SLOT if _KINDS[at] == "burst" else math.inf)
                excess = Excess(factor, _KINDS[at], count, meter.usual if meter else 0.0, rises, span)
    return excess


def measure_sweep(actor: Profile, habit: Habit, clock: Clock, event: Event) -> Excess:
    """Return the excess of new actions in quick succession, as in a reconnaissance. For a program, two are many."""
    if is_page(event):
        # A scanner that runs in CloudShell has the console's credentials, too.
        factor = (actor.pages / _MAX_NEW_PAGES) ** (2 * clock.experience)
        return Excess(min(MAX_FACTOR, factor), "pages", actor.pages) if factor > 1 else NO_EXCESS
    trust = max(actor.surprises[ACTION], clock.maturity**2 / 2)
    factor = (actor.sweep / SWEEP) ** trust
    if event.kind == "person":
        factor = max(factor, 1) * actor.sweep ** (clock.experience / 2)
    else:
        factor = max(factor, actor.sweep ** (habit.debut * (1 + clock.experience / 2)))
    return Excess(min(MAX_FACTOR, factor), "sweep", actor.sweep) if factor > 1 else NO_EXCESS


def measure_first_use(habit: Habit, clock: Clock, event: Event, excess: Excess) -> Excess:
    """Return the excess of an action that is new for the actor and at once used in bulk, together with another."""
    burstiness = _measure_burstiness(habit, clock, event) ** habit.debut if excess is NO_EXCESS else 1
    factor = min(MAX_FACTOR, excess.factor * burstiness * (habit.count / MAX_TRIAL_CALLS) ** (habit.debut / 2))
    if excess.kind == "spread":
        return excess._replace(factor=factor)
    return Excess(factor, "count", habit.count, span=_measure_span(habit, clock))


def _measure_burstiness(habit: Habit, clock: Clock, event: Event) -> float:
    """Return the factor for a program's excess that comes all at once. New work mostly comes at an even pace."""
    if event.kind == "person" or event.outcome == "denied":
        return 1.0
    return float(max(1.0, habit.run / _MAX_EVEN_CALLS) ** (clock.experience / 2))


def _measure_span(habit: Habit, clock: Clock) -> float:
    """Return for how long a habit's window has been open."""
    return min(clock.age - habit.due + habit.length, habit.length)
