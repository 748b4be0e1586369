"""Keeps what was learned before events named their cluster, as after an upgrade or when an input gets a name.

Such a history does not say in which cluster a habit was formed, so each cluster gets a copy when it first needs one.
"""

from copy import copy, deepcopy

from sightline_secops.detection.clock import DAY
from sightline_secops.detection.event_features import name_folder, name_groups, name_habit
from sightline_secops.detection.profile_store import EDGE_BYTES, ProfileStore, measure_habit
from sightline_secops.detection.profiles import PLACE
from sightline_secops.model.events import Event, remove_cluster, split_actor

_SPAN = 35 * DAY
"""Long enough for a monthly job."""


def inherit(memory: ProfileStore, event: Event, now: float) -> None:
    """Copy the profile, habit, place and folder of an event from their names without the cluster, if that is recent."""
    cluster = event.cluster or split_actor(event)[0]
    if not cluster or not memory.is_newly_named(f"cluster {cluster}", now, _SPAN):
        return
    former = remove_cluster(event)
    earlier = None if event.actor in memory.actors else memory.actors.get(former.actor)
    if earlier and any(habit.source == event.source for habit in earlier.actions.values()):
        memory.size += memory.trim(earlier)
        memory.actors[event.actor] = deepcopy(earlier)
    key, former_key = name_habit(event), name_habit(former)
    contexts = {f"{PLACE}{event.place}": f"{PLACE}{former.place}", name_folder(event): name_folder(former)}
    for profile in filter(None, (memory.actors.get(event.actor), *map(memory.groups.get, name_groups(event)))):
        if key not in profile.actions and (habit := profile.actions.get(former_key)):
            profile.actions[key] = deepcopy(habit)
            memory.size += measure_habit(habit)
        for context, former_context in contexts.items():
            if context not in profile.contexts and (edge := profile.contexts.get(former_context)):
                profile.contexts[context] = copy(edge)
                memory.size += EDGE_BYTES
