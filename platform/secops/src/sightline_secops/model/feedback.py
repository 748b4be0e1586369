"""An analyst's statement that some activity is expected."""

from dataclasses import dataclass

from sightline_secops.model.events import Event, is_federated_name, remove_cluster

MAX_DAYS = 90


@dataclass(frozen=True, slots=True)
class Feedback:
    """These actions of this actor are expected, for a limited time. There are no wildcards.

    An actor or a place that is given without its cluster stands for that in every cluster.

    Attributes:
        id: Names it in incidents and in the journal.
        actor: As in events.
        actions: As in events; at least one.
        places: Where they are expected; empty = anywhere.
        marks: An event with any other mark is not covered.
        start: When it was given, in seconds since 1970. Earlier events are covered too, if they are read later.
        expires: Events from this time on are not covered; at most `MAX_DAYS` after it was given.
        author: Who gave it.
        reason: Why the activity is expected.
        incident: The ID of the incident that led to it, if any.
        addresses: Their networks are expected, besides those that the detector has learned for the actor.
    """

    id: str
    actor: str
    actions: tuple[str, ...]
    places: tuple[str, ...]
    marks: tuple[str, ...]
    start: float
    expires: float
    author: str
    reason: str
    incident: str = ""
    addresses: tuple[str, ...] = ()

    @property
    def actions_from_anywhere(self) -> tuple[str, ...]:
        """The actions that are expected from any network: a federated workload's calls to AWS."""
        in_aws = (action for action in self.actions if ":" in action and " " not in action)
        return tuple(in_aws) if is_federated_name(self.actor) else ()

    def covers(self, event: Event) -> bool:
        """Whether the event is expected, if its network is; only the detector knows that."""
        anywhere = remove_cluster(event)
        return (
            self.actor in {event.actor, anywhere.actor}
            and event.time < self.expires
            and event.action in self.actions
            and (not self.places or event.place in self.places or anywhere.place in self.places)
            and all(mark in self.marks for mark in event.marks)
        )
