"""The factors of an event's network, place and role: how new each is, in the light of what is done there."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

from sightline_secops.detection.clock import HOUR
from sightline_secops.detection.habits import NETWORK, PLACE, ROLE
from sightline_secops.detection.meanings import is_guess, name_contexts
from sightline_secops.detection.moves import MANY_NETWORKS

if TYPE_CHECKING:
    from sightline_secops.detection.clock import Clock
    from sightline_secops.detection.habits import Habit, Profile
    from sightline_secops.model.events import Event

_ARRIVAL = 0.8
_TYPOS, _TYPO = 3, 0.2
_LEAST_KNOWLEDGE = 2.0


def weigh_contexts(event: Event, actor: Profile, habit: Habit, clock: Clock, rarity: float) -> tuple[float, ...]:
    """Return the factors of the network, the place and the role. `rarity` is how little a habit explains the event."""
    keys = name_contexts(event.address, event.place, event.via)
    edges = {int(key[0]): actor.contexts[key] for key in keys if key in actor.contexts}
    network, place, role = (edges[facet].surprise if facet in edges else 0.0 for facet in (NETWORK, PLACE, ROLE))
    if network and event.kind == "person":
        # People travel, and one who keeps to their habits in every other way is likely to be the owner.
        network *= math.sqrt(rarity) if actor.networks < MANY_NETWORKS else 1
        if is_guess(event) and habit.count <= _TYPOS:
            network *= _TYPO
        elif clock.age - edges[NETWORK].due + edges[NETWORK].length < HOUR:
            # A thief sets to work at once. A traveller's day is mostly spent after the first hour.
            network *= 1 + _ARRIVAL * clock.experience
    network, place = 1 + network, 1 + place
    # That an action is harmless excuses it where the actor belongs. Elsewhere, mere reading may be the attack.
    away = min(1.0, math.log(network * place)) * clock.experience
    lift = max(1.0, _LEAST_KNOWLEDGE / habit.knowledge) ** away
    return (network * lift, place, 1 + role) if network >= place else (network, place * lift, 1 + role)
