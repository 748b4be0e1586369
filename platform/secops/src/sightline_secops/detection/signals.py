"""The evidence for one event. This runs for every event, so a routine one leaves early and allocates little."""

import math
from collections.abc import Callable
from typing import NamedTuple

from sightline_secops.detection.clock import DAY, HOUR, Clock
from sightline_secops.detection.event_features import (
    is_guess,
    is_object,
    is_page,
    is_sign_in,
    name_contexts,
    name_folder,
    name_habit,
    weigh_event,
)
from sightline_secops.detection.novelty import MANY_NETWORKS, Novelty, is_new_account
from sightline_secops.detection.profile_store import NAME_BYTES, ProfileStore
from sightline_secops.detection.profiles import ACTION, MIN_RISKY_FACTOR, NETWORK, PLACE, ROLE, Habit, Profile
from sightline_secops.detection.score_model import NOTABLE, Evidence, score_event
from sightline_secops.detection.volume import (
    MAX_TRIAL_CALLS,
    NO_EXCESS,
    SLOT,
    SWEEP,
    Excess,
    measure_excess,
    measure_first_use,
    measure_sweep,
)
from sightline_secops.model.events import Event
from sightline_secops.model.settings import Settings

_DENIAL_FACTOR = 2.0
_TARGET_GAIN, _HOUR_GAIN, _TRANSITION_GAIN = 5.0, 2.0, 0.5
"""What a new target, an odd hour and a new order of actions add to the factor 1."""
_MIN_GUESSES, _MAX_GUESS_FACTOR = 8, 64.0
"""A sign-in that succeeds after so many denials counts as a guessed password, up to this factor."""
_REPEAT_EXPONENT = -0.15
"""The score of the n-th equal event in a slot is multiplied by n to this power."""
_HABIT_DISCOUNT, _MAX_NEW_TARGET_RATIO = 0.6, 9.0
_NETWORK = str(NETWORK)

_FIRST_HOUR_GAIN = 0.8
_MAX_TYPOS, _TYPO_DISCOUNT = 3, 0.2
_MIN_KNOWLEDGE_FACTOR = 2.0
_FOLDER_LEARNING_SPAN = 14 * DAY
"""A history that knows only buckets learns their folders for this long, before a new one counts."""


class Assessment(NamedTuple):
    """The evidence for a notable event, with what is needed to put it into words.

    Attributes:
        evidence: The factors.
        excess: The count behind `evidence.volume` or `evidence.crowd`.
        windows: In how many earlier windows the actor used the action.
        previous: The action before it.
        refused: How many denials came directly before it.
    """

    evidence: Evidence
    excess: Excess = NO_EXCESS
    windows: int = 0
    previous: str = ""
    refused: int = 0


class Signals:
    """Compares events with the memory, and counts them in its open windows.

    The risky events of an actor that is `watched` get an assessment even if they are routine, to complete its timeline.
    """

    def __init__(self, memory: ProfileStore, clock: Clock, settings: Settings, watched: Callable[[str], bool]) -> None:
        self._watched = watched
        self._memory, self._clock, self._settings = memory, clock, settings
        self._novelty = Novelty(memory, clock, settings.knowledge)
        self._slot, self._hour = 0.0, 1

    def weigh(self, event: Event, crowd: Excess = NO_EXCESS) -> tuple[float, Assessment | None]:
        """Return an event's score without any profile, and its assessment if it is notable."""
        _, knowledge, tactic = weigh_event(event, knowledge=self._settings.knowledge)
        denials = _DENIAL_FACTOR if event.outcome == "denied" else 1.0
        evidence = Evidence(knowledge, crowd=crowd.factor, denials=denials, tactic=tactic)
        score = score_event(evidence)
        return score, Assessment(evidence, crowd) if score >= NOTABLE else None

    def assess(self, event: Event, crowd: Excess, *, expected: bool) -> tuple[float, Assessment | None]:  # noqa: C901, PLR0912, PLR0915 - calls would halve the speed
        """Return an event's score, in which repeats count less, and its assessment if it is notable."""
        time, name, key, target = event.time, event.actor, event.action, event.target
        memory, now = self._memory, self._clock.age
        if memory.size > self._settings.max_profile_bytes:
            memory.make_room()
        actor = memory.actors.get(name)
        if actor is None or now >= actor.due:
            if actor is None and crowd is NO_EXCESS and (plain := self._novelty.score_visitor(event)) is not None:
                return plain, None
            actor = memory.open_actor(name, self._clock)
        denied, page = event.outcome == "denied", event.console and is_page(event)
        if denied or event.marks or event.cluster:
            key = name_habit(event)
        habit = actor.actions.get(key)
        if habit is None or now >= habit.due:
            if habit is None and not expected and not page:
                actor.sweep, actor.swept = actor.sweep + 1 if now - actor.swept < 2 * SLOT else 1, now
            habit = self._novelty.open_habit(actor, key, event)

        strange, new_target, odd_hour = 1.0, 0.0, 0.0
        contexts = name_contexts(event.address, event.place, event.via, event.cluster)
        for context in contexts:
            edge = actor.contexts.get(context)
            if edge is None or now >= edge.due:
                edge = self._novelty.open_context(actor, context, event)
            if edge.surprise:
                if not habit.count and habit.windows >= 2 and event.kind == "person" and context[0] == _NETWORK:
                    # People travel. Each of their habits that comes from the new network speaks for the owner.
                    edge.surprise = max(min(1.0, edge.surprise), _HABIT_DISCOUNT * edge.surprise)
                strange *= 1 + edge.surprise
        if "/" in target and is_object(event):
            target, new_target = target.partition("/")[0], self._count_object(actor, habit, event)
        spreads = bool(target) and habit.targets.get(target) != habit.turn
        if spreads:
            added = self._count_target(habit, target)
            if event.source == "vault":
                added += self._count_folder(actor, event)
            new_target = 0.0 if page else max(new_target, added)
        if not self._slot <= time < self._slot + SLOT:
            self._slot, self._hour = time // SLOT * SLOT, 1 << int(time // 3600 % 24)
        hour = self._hour
        actor.active |= hour
        if actor.odd & hour:
            odd_hour = (_HOUR_GAIN if event.kind == "person" else 2 * _HOUR_GAIN) * actor.weight / (actor.weight + 3)

        habit.count += 1
        if habit.slot != self._slot:
            habit.slot, habit.run = self._slot, 0
        run = habit.run = habit.run + 1
        if run > habit.burst:  # noqa: PLR1730 - faster than max()
            habit.burst = run
        max_count, max_spread, max_burst = habit.limits
        excess = NO_EXCESS
        if habit.count > max_count or run > max_burst or (spreads and habit.spread > max_spread):
            excess = measure_excess(habit, self._clock, event, spreads=spreads)
        if not habit.windows:
            if habit.count == 1 and (page or now - actor.swept < 2 * SLOT):
                excess = measure_sweep(actor, habit, self._clock, event)
            elif habit.count > MAX_TRIAL_CALLS and habit.debut and not denied:
                excess = measure_first_use(habit, self._clock, event, excess)

        previous, refused = actor.previous, actor.refused
        # The order of actions is learned across clusters.
        actor.previous = name_habit(event, with_cluster=False) if event.cluster else key
        actor.refused = refused + 1 if denied else 0
        sequence = 1.0 if habit.after.get(previous) == habit.turn else self._count_transition(actor, habit, previous)
        rarity, denials = habit.rarity, _DENIAL_FACTOR if denied and not page else 1.0
        if refused >= _MIN_GUESSES and previous.startswith(event.action) and not denied and is_sign_in(event):
            sequence, rarity = min(_MAX_GUESS_FACTOR, 2.0 * refused), 1.0

        # This is `score_event` or more; it saves building the evidence of routine events.
        unusual = (1.0 + habit.surprise) * habit.peers * strange
        if new_target or odd_hour or excess is not NO_EXCESS or crowd is not NO_EXCESS:
            unusual *= (1 + new_target) * (1 + odd_hour) * excess.factor * crowd.factor
        score = habit.knowledge * denials * sequence * (rarity + unusual - 1.0)
        watched = habit.knowledge >= MIN_RISKY_FACTOR and self._watched(name)
        if score < NOTABLE and strange == 1.0 and not watched:
            return score if run == 1 else score * run**_REPEAT_EXPONENT, None

        usual = excess is NO_EXCESS or (excess.kind == "sweep" and excess.count <= SWEEP)
        network, place, role = _weigh_contexts(event, actor, habit, self._clock, rarity if usual else 1.0)
        evidence = Evidence(
            knowledge=habit.knowledge,
            rarity=rarity,
            first_seen=1 + habit.surprise,
            peers=habit.peers,
            network=network,
            place=place,
            role=role,
            target=1 + new_target,
            hour=1 + odd_hour,
            volume=excess.factor,
            crowd=crowd.factor,
            denials=denials,
            sequence=sequence,
            tactic=habit.tactic,
        )
        score = score_event(evidence)
        finding = (
            Assessment(evidence, excess, habit.windows, previous, refused) if score >= NOTABLE or watched else None
        )
        return score * run**_REPEAT_EXPONENT, finding

    def _count_target(self, habit: Habit, target: str) -> float:
        """Count a target, and return what it adds: nothing if it is known, little if new ones are common."""
        turn = habit.targets.get(target, 0)
        if turn > 0:
            habit.targets[target] = habit.turn
            habit.spread += 1
            return 0.0
        if not turn:
            habit.spread += 1
            habit.fresh += 1
            if len(habit.targets) < self._settings.max_targets:
                habit.targets[target] = -habit.turn
                self._memory.size += NAME_BYTES + len(target)
            else:
                self._memory.dropped["max_targets"] += 1
        if not habit.windows:
            return 0.0
        trust = self._clock.maturity * habit.weight / (habit.weight + 3)
        many: float = min(_MAX_NEW_TARGET_RATIO, max(1.0, habit.fresh / (3 + 2 * habit.fresh_rate))) ** (
            self._clock.maturity / 2
        )
        return (1 + _TARGET_GAIN * trust / (1 + 4 * habit.fresh_rate)) * many - 1

    def _count_object(self, actor: Profile, habit: Habit, event: Event) -> float:
        """Count the folder of an object, and return what it adds: less for a few calls, more for many."""
        surprise = self._count_folder(actor, event)
        if self._memory.is_newly_named("objects", self._clock.age, _FOLDER_LEARNING_SPAN):
            return 0.0
        habit.strays += surprise > 0
        return surprise * min(3.0, math.sqrt(habit.strays / MAX_TRIAL_CALLS))

    def _count_folder(self, actor: Profile, event: Event) -> float:
        """Count the folder of a secret or an object, and return what it adds."""
        if not (folder := name_folder(event)):
            return 0.0
        edge = actor.contexts.get(folder)
        if edge is None or self._clock.age >= edge.due:
            edge = self._novelty.open_context(actor, folder, event)
        return edge.surprise

    def _count_transition(self, actor: Profile, habit: Habit, previous: str) -> float:
        """Count what came before an action, and return its factor: high if the action has few predecessors."""
        turn = habit.after.get(previous, 0)
        if turn > 0:
            habit.after[previous] = habit.turn
            return 1.0
        if not turn and len(habit.after) < 32:
            habit.after[previous] = -habit.turn
            self._memory.size += NAME_BYTES
        if habit.windows < 3:
            return 1.0
        return 1 + _TRANSITION_GAIN * actor.surprises[ACTION] * min(1.0, 2 / len(habit.after))


def _weigh_contexts(event: Event, actor: Profile, habit: Habit, clock: Clock, rarity: float) -> tuple[float, ...]:
    """Return the factors of the network, the place and the role. `rarity` is how little a habit explains the event."""
    keys = name_contexts(event.address, event.place, event.via, event.cluster)
    edges = {int(key[0]): actor.contexts[key] for key in keys if key in actor.contexts}
    network, place, role = (edges[facet].surprise if facet in edges else 0.0 for facet in (NETWORK, PLACE, ROLE))
    if place and is_page(event) and not is_new_account(actor, f"{PLACE}{event.place}"):
        place = 0.0  # pages call other regions by themselves
    if network and event.kind == "person":
        # People travel, and one who keeps to their habits in every other way is likely to be the owner.
        network *= math.sqrt(rarity) if actor.networks < MANY_NETWORKS else 1
        if is_guess(event) and habit.count <= _MAX_TYPOS:
            network *= _TYPO_DISCOUNT
        elif clock.age - edges[NETWORK].due + edges[NETWORK].length < HOUR:
            # A thief sets to work at once. A traveller's day is mostly spent after the first hour.
            network *= 1 + _FIRST_HOUR_GAIN * clock.experience
    network, place = 1 + network, 1 + place
    # That an action is harmless excuses it where the actor belongs. Elsewhere, mere reading may be the attack.
    away = min(1.0, math.log(network * place)) * clock.experience
    lift = max(1.0, _MIN_KNOWLEDGE_FACTOR / habit.knowledge) ** away
    return (network * lift, place, 1 + role) if network >= place else (network, place * lift, 1 + role)
