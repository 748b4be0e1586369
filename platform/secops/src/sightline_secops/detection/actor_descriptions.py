"""What an actor does and what is normal for it, in words."""

from collections.abc import Sequence
from itertools import groupby

from sightline_core.outputs.times import format_elapsed
from sightline_secops.detection.clock import Clock
from sightline_secops.detection.profiles import ACTION, FOLDER, NETWORK, PLACE, PREFIX, ROLE, Profile
from sightline_secops.knowledge.actions import describe_action
from sightline_secops.knowledge.marks import MARKS
from sightline_secops.model.events import Event

NO_HISTORY = "Nothing has been learned about this actor yet."
_USUAL = {
    ACTION: ("Its usual actions are {}.", "None of its actions has become a habit yet."),
    NETWORK: ("It usually comes from {}.", "It has no usual network yet."),
    PLACE: ("It usually works in {}.", "It has no usual place yet."),
    ROLE: ("It usually acts through {}.", "It has not regularly acted through a role."),
    FOLDER: ("Its usual secrets are in {}.", "It has no usual folder of secrets yet."),
    PREFIX: ("Its usual objects are in {}.", "It has no usual folder of objects yet."),
}


def count_things(count: float, thing: str) -> str:
    """Return `1 event` or `1,200 events`."""
    return f"{round(count):,} {thing}{'' if round(count) == 1 else 's'}"


def describe_event(event: Event, limit: int = 3) -> str:
    """Return what an event does, with its marks, to follow the actor's name."""
    does = describe_action(event.source, event.action, event.writes).does
    marked = [MARKS[mark].does for mark in event.marks if mark in MARKS]
    # A mark that has the action's verb and noun says the same, more exactly.
    words = does.split()
    repeated = any(text.startswith(f"{words[0]} ") and words[-1] in text.split() for text in marked)
    return join_names(list(dict.fromkeys(marked if repeated else [does, *marked]))[:limit])


def join_names(names: Sequence[str], limit: int = 3, total: int = 0) -> str:
    """Return `a, b and 5 more`."""
    shown, rest = list(names[:limit]), max(total, len(names)) - min(limit, len(names))
    if rest:
        shown.append(f"{rest:,} more")
    return " and ".join(filter(None, (", ".join(shown[:-1]), *shown[-1:])))


def list_usual(profile: Profile, facet: int) -> list[str]:
    """Return the learned edges of a facet, the most usual first."""
    edges = profile.list_edges(facet)
    return sorted((name for name in edges if edges[name].windows), key=lambda name: -edges[name].weight)


def describe_facet(profile: Profile | None, facet: int, source: str = "") -> str:
    """Return a sentence on an actor's usual edges of one facet; with `source`, on its actions there."""
    if profile is None or not profile.windows:
        return NO_HISTORY
    usual = list_usual(profile, facet)
    if source and (own := [name for name in usual if profile.actions[name].source == source]):
        return f"In the {source} logs, its usual actions are {join_names(own)}."
    return _USUAL[facet][0].format(join_names(usual)) if usual else _USUAL[facet][1]


def describe_hours(profile: Profile | None) -> str:
    """Return a sentence on the hours in which an actor is active."""
    if profile is None or max(profile.hours, default=0) < 1:
        return "Its usual hours are not known yet."
    used = [weight > max(profile.hours) / 100 for weight in profile.hours]
    if all(used):
        return "It is active at all hours."
    hours = [(used.index(False) + step) % 24 for step in range(24)]
    runs = [list(run) for active, run in groupby(hours, used.__getitem__) if active]
    return f"It is usually active {join_names([f'{run[0]:02}:00-{run[-1] + 1:02}:00' for run in runs], 4)} UTC."


def describe_history(profile: Profile | None, clock: Clock) -> str:
    """Return a sentence on how well an actor is known."""
    if profile is None or not profile.windows:
        return f"This actor has no history in the {format_elapsed(max(1, clock.age))} of logs so far."
    return (
        f"It was active on {count_things(profile.windows, 'earlier occasion')} "
        f"in {format_elapsed(max(1, clock.age))} of logs."
    )


def describe_actor(profile: Profile | None, clock: Clock) -> tuple[str, ...]:
    """Return what an actor usually does, when and from where."""
    if profile is None or not profile.windows:
        return (describe_history(profile, clock),)
    facets = [describe_facet(profile, facet) for facet in _USUAL if list_usual(profile, facet)]
    return (describe_history(profile, clock), *facets, describe_hours(profile))
