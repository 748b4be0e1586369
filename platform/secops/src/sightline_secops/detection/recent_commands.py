"""Recent commands in Kubernetes. They explain what controllers do next, and why somebody works in a new namespace."""

from dataclasses import dataclass

from sightline_secops.detection.clock import DAY, MINUTE, Clock
from sightline_secops.detection.profile_store import ProfileStore
from sightline_secops.knowledge.controllers import classify_command, classify_work
from sightline_secops.model.events import Event, split_actor

_MAX_COMMANDS = 4096
_CREATED = -1
"""Beside the groups of `knowledge.controllers`, that of a namespace's creation."""
_NEW_SPAN = 7 * DAY
_LOOK_AHEAD = 10 * MINUTE
"""Helm looks for its secrets in a namespace before it creates that."""


@dataclass(slots=True)
class Command:
    """Who gave the last command of a kind in a namespace, and when."""

    actor: str
    time: float


def note_command(commands: dict[str, Command], event: Event, memory: ProfileStore, clock: Clock) -> None:
    """Remember an event if controllers finish such commands. Of too many, the oldest is forgotten."""
    if event.outcome != "ok" or event.kind == "service":
        return
    for group in classify_command(event.action):
        for mark in ("", *event.marks):
            key = _name(group, event.place, mark)
            commands.pop(key, None)
            commands[key] = Command(event.actor, event.time)
    if event.action in {"create namespaces", "patch namespaces"} and event.target:
        # Server-side apply creates with `patch`.
        place = f"{event.cluster}/{event.target}" if event.cluster else event.target
        if event.action == "create namespaces" or not memory.count_namespace_windows(place, clock):
            commands[_name(_CREATED, place, "")] = Command(event.actor, event.time)
    while len(commands) > _MAX_COMMANDS:
        del commands[next(iter(commands))]


def find_command(commands: dict[str, Command], event: Event) -> Command | None:
    """Return the command that an event finishes, if its actor is a controller and it does its job.

    The command is of the event's namespace, or else of none, such as a node's removal. A mark, such as
    `privileged-pod`, is explained only by a command that had it.
    """
    for group, within_s in classify_work(split_actor(event)[1], event.action):
        for place in (event.place, f"{event.cluster}/" if event.cluster else ""):
            found = [commands.get(_name(group, place, mark)) for mark in event.marks or ("",)]
            if all(command and 0 <= event.time - command.time <= within_s for command in found):
                return found[0]
    return None


def is_new_namespace(commands: dict[str, Command], event: Event) -> bool:
    """Whether an event's namespace was created in the week before it."""
    created = commands.get(_name(_CREATED, event.place, "")) if event.source == "kubernetes" else None
    return created is not None and -_LOOK_AHEAD <= event.time - created.time <= _NEW_SPAN


def _name(group: int, place: str, mark: str) -> str:
    return f"{group} {mark} {place}"
