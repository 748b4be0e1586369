"""The messages between the two processes. The first sends `OpenRequest`, then requests; each has one reply."""

import enum
import pickle
from collections.abc import Mapping, Sequence
from io import BufferedIOBase
from typing import TYPE_CHECKING, Any, NamedTuple

from sightline_secops.events.limits import DEFAULT_LIMITS, Limits

if TYPE_CHECKING:
    from sightline_secops.events.counts import Counts, Rejected

MAX_REJECTED_RECORDS = 1000


class OpenRequest(NamedTuple):
    """The arguments of `EventStream`. The reply is a `Report` without events."""

    inputs: Sequence[str]
    follow: bool
    since: float | None
    saved: bytes | None
    limits: Limits = DEFAULT_LIMITS
    clusters: Mapping[str, str] | None = None


class Request(enum.Enum):
    """The reply to `BATCH` is a `Report`, and that to `SNAPSHOT` is bytes. Any reply may be an exception instead."""

    BATCH = enum.auto()
    SNAPSHOT = enum.auto()


class Report(NamedTuple):
    """A batch, and the stream just after it.

    Attributes:
        events: For `unpack`; None after the last batch.
        counts: As in `EventStream`.
        watermark: Likewise.
        problem: Likewise.
        without_events: Likewise.
        empty: What its `list_empty` returns.
        rejected: The last `MAX_REJECTED_RECORDS` of those since the report before.
    """

    events: bytes | None
    counts: Counts
    watermark: float
    problem: str
    without_events: list[str]
    empty: list[str]
    rejected: list[Rejected]


def send(pipe: BufferedIOBase, message: object) -> None:
    """Write a message.

    Raises:
        OSError: The other process has ended.
    """
    pickle.dump(message, pipe, pickle.HIGHEST_PROTOCOL)
    pipe.flush()


def receive(pipe: BufferedIOBase) -> Any:
    """Wait for a message.

    Raises:
        EOFError: The other process has ended.
    """
    try:
        return pickle.load(pipe)  # noqa: S301 - only these two processes have the socket, which has no address
    except (OSError, pickle.UnpicklingError) as error:
        raise EOFError from error
