"""What a parser returns: an event, and what links it to other records."""

from functools import partial
from typing import Any, Final

import msgspec

from sightline_secops.model.events import MAX_TEXT, SERVICE_ACCOUNT, Event

WHOLE: Final = 1
"""The record tells how the request ended."""
STARTED: Final = 2
"""The record tells how a long response began, as of `kubectl exec`. It is as good as a whole one."""
PARTIAL: Final = 4
"""The record is an event only if no better one comes: a request, or another account's view of a call."""

_MAX_CLUSTER_NAME = 128

make_event = partial(tuple.__new__, Event)
"""Takes a tuple of all fields, and is faster than calling the class."""


class ParseResult(msgspec.Struct, gc=False, array_like=True):
    """An event whose actor is what the record alone shows.

    Attributes:
        event: The event.
        key: The same for all records of one request; empty if copies cannot be told from repetitions.
        part: Which of a request's records this is.
        uses: Names of the session that made the request, the most certain first.
        issues: Names of the session that the request created.
        heir: The actor of that session, if it is not the event's: a workload for which a service asked.
        record: The record itself, only if the stream has an `inspect`.
    """

    event: Event
    key: str
    part: int = WHOLE
    uses: tuple[str, ...] = ()
    issues: tuple[str, ...] = ()
    heir: str = ""
    record: Any = None


def in_cluster(result: ParseResult, name: str) -> ParseResult:
    """Put a result into a cluster, and return it. Nothing changes without a name, for CloudTrail, or a second time.

    The place begins with `NAME/`, and so does an actor that exists only in this Kubernetes cluster. A service account
    in Vault's log keeps its name, as it may be of any cluster.
    """
    event, name = result.event, name[:_MAX_CLUSTER_NAME]
    if name and not event.cluster and event.source != "cloudtrail":
        built_in = event.kind == "service" and not event.actor.startswith("arn:")
        local = event.source == "kubernetes" and (built_in or event.actor.startswith(SERVICE_ACCOUNT))
        actor = f"{name}/{event.actor}"[:MAX_TEXT] if local else event.actor
        result.event = event._replace(actor=actor, place=f"{name}/{event.place}"[:MAX_TEXT], cluster=name)
    return result
