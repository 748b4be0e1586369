"""For each signal, two sentences: what happened, and what is normal."""

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_elapsed
from sightline_secops.detection.actor_descriptions import (
    count_things,
    describe_event,
    describe_facet,
    describe_history,
    describe_hours,
    join_names,
    list_usual,
)
from sightline_secops.detection.clock import Clock
from sightline_secops.detection.event_features import (
    find_grave,
    find_meaning,
    find_network,
    is_guess,
    is_object,
    name_folder,
    name_groups,
    name_habit,
)
from sightline_secops.detection.novelty import describe_moves
from sightline_secops.detection.profile_store import ProfileStore
from sightline_secops.detection.profiles import ACTION, FOLDER, NETWORK, PLACE, PREFIX, ROLE, Habit, Profile
from sightline_secops.detection.score_model import find_tactics
from sightline_secops.model.events import Event

if TYPE_CHECKING:
    from sightline_secops.detection.cases import Entry

_RISKS = (
    (0.9, "is hardly ever harmless"),
    (0.7, "is rare in honest work"),
    (0.4, "is directly useful to an attacker"),
    (0.2, "is everyday work that attacks also use"),
    (0.0, "is of little use to an attacker by itself"),
)


@dataclass(frozen=True, slots=True)
class SignalContext:
    """The entry for which a signal matters most, among all entries, and what is known of the actor."""

    entry: Entry
    entries: Sequence[Entry]
    memory: ProfileStore
    clock: Clock

    @property
    def event(self) -> Event:
        """The entry's strongest event."""
        return self.entry.worst

    @property
    def actor(self) -> Profile | None:
        """The profile, if there is one."""
        return self.memory.actors.get(self.event.actor)

    @property
    def habit(self) -> Habit | None:
        """The event's habit, if there is one."""
        return self.actor.actions.get(name_habit(self.event)) if self.actor else None

    @property
    def usual(self) -> str:
        """A sentence on the actor's usual actions in the event's source."""
        return describe_facet(self.actor, ACTION, self.event.source)

    def list_others(self, factor: str) -> list[Entry]:
        """Return the entries in which a factor says something, the strongest first."""
        entries = (entry for entry in self.entries if getattr(entry.finding.evidence, factor) > 1)
        return sorted(entries, key=lambda entry: -entry.score)


def _describe_use(context: SignalContext) -> str:
    windows = context.entry.finding.windows
    if windows:
        return f"It has used this action on {count_things(windows, 'earlier occasion')}."
    if context.actor and context.actor.windows:
        return f"This action is not among its habits. {context.usual}"
    return describe_history(context.actor, context.clock)


def _describe_knowledge(context: SignalContext) -> tuple[str, str]:
    entry, event, meaning = context.entry, context.event, find_meaning(context.event)
    total = len(entry.targets) + entry.more_targets
    targets = f" on {join_names(list(entry.targets), 2, total)}" if entry.targets else ""
    outcome = "" if event.outcome == "ok" else f", {event.outcome}"
    verdict = next(words for least, words in _RISKS if meaning.risk >= least)
    technique = f" ({meaning.technique.id} {meaning.technique.name})" if meaning.technique else ""
    if find_grave(event):
        verdict = "is a grave action, which no habit excuses"
    if is_guess(event):
        verdict, technique = "is how passwords are guessed", " (T1110 Brute Force)"
    calls = f"{count_things(entry.count, 'call')} of {event.action}{targets}{outcome}"
    return f"It {describe_event(event)}: {calls}. That {verdict}{technique}.", _describe_use(context)


def _describe_first_seen(context: SignalContext) -> tuple[str, str]:
    names = list(dict.fromkeys(name_habit(other.worst) for other in context.list_others("first_seen")))
    return f"It does not normally use {join_names(names)}.", context.usual


def _describe_peers(context: SignalContext) -> tuple[str, str]:
    event = context.event
    group, everybody = map(context.memory.groups.get, name_groups(event))
    who = f"in the group {event.group}"
    if not event.group or group is None or group.members < 2:
        group, who = everybody, f"of the kind {event.kind} in the {event.source} logs"
    edge = group.actions.get(name_habit(event)) if group else None
    others = max(0, edge.members + edge.adopters - 1) if edge else 0
    count = f"Only {count_things(others, 'other actor')}" if others else "No other actor"
    text = f"{count} {who} ever used {name_habit(event)}."
    usual = join_names(list_usual(group, ACTION)[:3]) if group else ""
    return text, context.usual + (f" The most common actions of its peers are {usual}." if usual else "")


def _describe_network(context: SignalContext) -> tuple[str, str]:
    count, address = sum(other.count for other in context.list_others("network")), context.event.address
    network = "" if find_network(address) == address else f" in {find_network(address)}"
    new = "is new for it" if context.actor and context.actor.windows else "is unusual among its peers"
    text = f"{count_things(count, 'event')} came from a network that {new}: {address}{network}."
    if context.actor and context.actor.networks > 2:
        text += f" It has come from {context.actor.networks:,} new networks within a day."
    return text, describe_facet(context.actor, NETWORK)


def _describe_place(context: SignalContext) -> tuple[str, str]:
    others = context.list_others("place")
    places = join_names(list(dict.fromkeys(other.worst.place for other in others)))
    text = f"It used {count_things(len(others), 'action')} where it does not normally work: {places}."
    moves = describe_moves(context.memory.groups.get(name_groups(context.event)[0]), context.event, context.actor)
    return text, f"{describe_facet(context.actor, PLACE)} {moves}".strip()


def _describe_role(context: SignalContext) -> tuple[str, str]:
    count, chain = sum(other.count for other in context.list_others("role")), " > ".join(context.event.via)
    text = f"{count_things(count, 'event')} went through a role that is new for it: {chain}."
    return text, describe_facet(context.actor, ROLE)


def _describe_target(context: SignalContext) -> tuple[str, str]:
    entry, habit = context.entry, context.habit
    known = [name for name, turn in habit.targets.items() if turn > 0] if habit else []
    among = f", one of {len(entry.targets) + entry.more_targets:,} targets" if len(entry.targets) > 1 else ""
    text = f"It used {context.event.action} on a target that is new for it: {context.event.target}{among}."
    facet = PREFIX if is_object(context.event) else FOLDER
    keys = (name_folder(other.worst) for other in context.list_others("target"))
    folders = [key[1:] for key in keys if key.startswith(str(facet))]
    usual = list_usual(context.actor, facet) if context.actor else []
    if usual and (new := [name for name in dict.fromkeys(folders) if name not in usual]):
        return f"{text} It does not normally use {join_names(new)}.", describe_facet(context.actor, facet)
    return text, f"It normally uses this action on {join_names(known)}." if known else _describe_use(context)


def _describe_hour(context: SignalContext) -> tuple[str, str]:
    minutes = int(context.event.time // 60 % 1440)
    return f"It was active at {minutes // 60:02}:{minutes % 60:02} UTC, outside its hours.", describe_hours(
        context.actor
    )


def _describe_volume(context: SignalContext) -> tuple[str, str]:
    excess, action = context.entry.finding.excess, name_habit(context.event)
    if excess.kind == "sweep":
        text = f"It tried {count_things(excess.count, 'new action')} in quick succession."
        return text, context.usual
    if excess.kind == "pages":
        return f"Its console session called {count_things(excess.count, 'new service')} within a day.", context.usual
    unit = "different target" if excess.kind == "spread" else "call"
    text = f"It reached {count_things(excess.count, unit)} of {action} within {format_elapsed(max(1, excess.span))}."
    if excess.rises:
        text += f" The number has crept up on {excess.rises + 1} days."
    if not excess.usual:
        return text, _describe_use(context)
    return text, f"{'Before the rise, its' if excess.rises else 'Its'} peak was {count_things(excess.usual, unit)}."


def _describe_crowd(context: SignalContext) -> tuple[str, str]:
    event, excess = context.event, context.entry.finding.excess
    if excess.kind == "wave":
        text = f"{count_things(excess.count, 'account')} were denied in one hour, from several addresses."
        return text, f"The usual peak is {count_things(excess.usual, 'account')} an hour."
    if excess.kind == "strangers":
        text = f"{event.address} signed in as {count_things(excess.count, 'different account')} within a day."
        return text, "Its network is new. A gateway that accounts share would have been used by several before."
    if excess.kind != "accounts":
        text = f"It succeeded from {event.address}, which was denied as at least 5 other accounts within a day."
        return text, describe_facet(context.actor, NETWORK)
    count = max(excess.count, len(context.entry.targets) + context.entry.more_targets)
    admitted = list(
        dict.fromkeys(name for entry in context.entries if entry.worst.outcome == "ok" for name in entry.targets)
    )
    result = f"It got in as {join_names(admitted)}." if admitted else "It has not got in since."
    text = f"{event.address} was denied as {count_things(count, 'different account')}. {result}"
    return text, "None of these accounts usually comes from there, and from a shared address most accounts succeed."


def _describe_denials(context: SignalContext) -> tuple[str, str]:
    denied = context.list_others("denials")
    actions = join_names(list(dict.fromkeys(entry.worst.action for entry in denied)))
    usual = [name for name in list_usual(context.actor, ACTION) if name.endswith("denied)")] if context.actor else []
    normal = f"Its usual denials are {join_names(usual)}." if usual else "No regular denials are known of it."
    return f"It was denied {count_things(sum(entry.count for entry in denied), 'time')}: {actions}.", normal


def _describe_sequence(context: SignalContext) -> tuple[str, str]:
    finding, action, normal = context.entry.finding, context.event.action, context.usual
    if finding.evidence.sequence > 2:
        return f"{action} succeeded after {count_things(finding.refused, 'denial')} in a row.", _describe_use(context)
    tactics = find_tactics([entry.finding.evidence for entry in context.entries])
    if len(tactics) > 1:
        stages = ", then ".join(tactic.replace("-", " ") for tactic in tactics)
        return f"Its steps serve {len(tactics)} tactics of an attack: {stages}.", normal
    known = [name for name, turn in context.habit.after.items() if name and turn > 0] if context.habit else []
    text = f"It used {action} directly after {finding.previous}, which is new."
    return text, f"This action normally follows {join_names(known)}." if known else normal


def _describe_rarity(context: SignalContext) -> tuple[str, str]:
    action, windows = name_habit(context.event), context.entry.finding.windows
    if windows:
        return f"Its habit of {action} does not explain this.", _describe_use(context)
    known = (
        "is not one of its habits" if context.actor and context.actor.windows else "cannot be compared with any habit"
    )
    return f"{action} {known}.", describe_history(context.actor, context.clock)


def _describe_origin(context: SignalContext) -> tuple[str, str]:
    when = time.strftime("%H:%M", time.gmtime(context.event.time % 86400))
    text = (
        f"It came from {context.event.address or 'an unknown address'} at {when} UTC, which adds nothing to the score."
    )
    return text, describe_facet(context.actor, NETWORK)


def _describe_extent(context: SignalContext) -> tuple[str, str]:
    events = count_things(sum(entry.count for entry in context.entries), "notable event")
    return f"It caused {events}; their number adds nothing to the score.", context.usual


SIGNAL_DESCRIPTIONS: dict[str, Callable[[SignalContext], tuple[str, str]]] = {
    "knowledge": _describe_knowledge,
    "first-seen": _describe_first_seen,
    "peers": _describe_peers,
    "network": _describe_network,
    "place": _describe_place,
    "role": _describe_role,
    "target": _describe_target,
    "hour": _describe_hour,
    "volume": _describe_volume,
    "crowd": _describe_crowd,
    "denials": _describe_denials,
    "sequence": _describe_sequence,
}
FALLBACK_DESCRIPTIONS = {"rarity": _describe_rarity, "network": _describe_origin, "volume": _describe_extent}
