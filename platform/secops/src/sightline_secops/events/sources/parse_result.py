"""What a parser returns: an event, and what links it to other records."""

from __future__ import annotations

from functools import partial
from typing import Any, Final

import msgspec

from sightline_secops.model.events import Event

WHOLE: Final = 1
"""The record tells how the request ended."""
STARTED: Final = 2
"""The record tells how a long response began, as of `kubectl exec`. It is as good as a whole one."""
PARTIAL: Final = 4
"""The record is an event only if no better one comes: a request, or another account's view of a call."""

make_event = partial(tuple.__new__, Event)
"""Takes a tuple of all fields, and is faster than calling the class."""


class ParseResult(msgspec.Struct, gc=False):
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
