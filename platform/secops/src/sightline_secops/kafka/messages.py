"""What a scope's journal holds. Kafka keeps these between releases, so a new field needs a default."""

import msgspec

from sightline_secops.runtime.feedback_journal import Entry

MAX_BYTES = 500_000
"""For records and pieces of state. Brokers take 1 MB by default."""


class Progress(msgspec.Struct, frozen=True):
    """How far a partition of the input has been read.

    Attributes:
        partition: `TOPIC/NUMBER`.
        read_at: The time of the reader's clock.
        time: The time that its events have reached; 0 if the reader has seen none.
        is_current: Whether all was read that it had at `read_at`.
        is_idle: Whether it is current, and has had no event for a while.
    """

    partition: str
    read_at: float
    time: float
    is_current: bool = False
    is_idle: bool = False


class Batch(msgspec.Struct, frozen=True, tag=True):
    """A partition's progress, with parse results as MessagePack, if any, and the number of rejected records."""

    progress: Progress
    records: bytes = b""
    rejected: int = 0


class Setup(msgspec.Struct, frozen=True, tag=True):
    """The options of a worker that takes a scope: the input's partitions, and its settings and limits."""

    partitions: list[str]
    options: dict[str, int | float]
    since: float = 0


class FeedbackChange(msgspec.Struct, frozen=True, tag=True):
    """A line of some worker's journal of feedback."""

    entry: Entry


Message = Batch | Setup | FeedbackChange
encode = msgspec.msgpack.encode
decode = msgspec.msgpack.Decoder(Message).decode
