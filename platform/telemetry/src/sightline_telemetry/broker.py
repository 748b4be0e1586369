"""Messages over Redis Streams, with trace context, which neither tracer propagates through a stream.

Delivery is at least once, so handlers must tolerate duplicates. A message is acknowledged after its handler returned.
Pending messages of a dead consumer are claimed by another one (XAUTOCLAIM); a message that fails too often is moved to
`<stream>.dead` with the reason.
"""

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from threading import Event
from typing import Any, Literal

import redis

from sightline_telemetry import request_scope, telemetry, traffic_tokens
from sightline_telemetry.logs import get_logger
from sightline_telemetry.propagation import CONTEXT_KEYS
from sightline_telemetry.tracing import RemoteContext

Relation = Literal["parent", "link"]
CARRIER_KEYS = frozenset((*CONTEXT_KEYS, traffic_tokens.HEADER))

_log = get_logger(__name__)


@dataclass(frozen=True, slots=True)
class Message:
    """A delivered message. `deliveries` counts from 1; `fields` do not include the trace context."""

    id: str
    stream: str
    fields: Mapping[str, str]
    carrier: Mapping[str, str]
    deliveries: int


Handler = Callable[[Message], None]


class _UntracedClient:
    """A client of Redis whose commands have no spans: messages have their own, and polling needs none."""

    def __init__(self, client: Any) -> None:
        self._client = client

    def __getattr__(self, name: str) -> Any:
        def call(*args: Any, **options: Any) -> Any:
            with telemetry.suppress_tracing():
                return getattr(self._client, name)(*args, **options)

        return call


class Broker:
    """Publishes and consumes messages."""

    def __init__(self, client: Any, *, relation: Relation = "parent", clock: Callable[[], float] = time.time) -> None:
        """Use a `redis.Redis`. `relation`: whether a consumer's span is a child of the producer's or linked to it."""
        self.redis = client
        self.relation = relation
        self._clock = clock

    def publish(
        self,
        stream: str,
        fields: Mapping[str, str],
        *,
        carrier: Mapping[str, str] | None = None,
        max_length: int = 100_000,
    ) -> str:
        """Append a message and return its ID.

        `carrier` is the result of an earlier `inject()`, for an outbox; by default the current context is the parent.
        """
        parent = telemetry.extract(carrier) if carrier else None
        current = request_scope.current()
        kind = telemetry.traffic_of(carrier) if carrier else request_scope.traffic()
        held = current if current is not None and not carrier else request_scope.Scope(traffic=kind)
        with (
            request_scope.enter(held),
            telemetry.span(
                f"send {stream}",
                kind="producer",
                parent=parent,
                attributes={
                    "messaging.system": "redis",
                    "messaging.operation.name": "XADD",
                    "messaging.operation.type": "send",
                    "messaging.destination.name": stream,
                },
            ) as span,
        ):
            entry = {**fields, **telemetry.inject()}
            message_id = _text(_UntracedClient(self.redis).xadd(stream, entry, maxlen=max_length, approximate=True))
            span.set_attribute("messaging.message.id", message_id)
            return message_id

    def consume(
        self,
        stream: str,
        group: str,
        consumer: str,
        handler: Handler,
        *,
        stop: Event,
        block_ms: int = 1000,
        batch: int = 16,
        claim_idle_ms: int = 30_000,
        max_deliveries: int = 5,
        paused: Callable[[], bool] = lambda: False,
    ) -> None:
        """Handle messages one by one until `stop` is set; returns within `block_ms` and one handler call.

        If the handler raises, the message is delivered again after `claim_idle_ms`, and moved to `<stream>.dead` after
        `max_deliveries`. If the connection is lost, it reconnects; if the group is lost, it creates it again.
        While `paused` returns true, no new read starts.
        """
        client = _UntracedClient(self.redis)
        loop = _ConsumerLoop(client, self.relation, stream, group, consumer, handler, claim_idle_ms, max_deliveries)
        while not stop.is_set():
            if paused():
                stop.wait(0.1)
                continue
            try:
                loop.poll(stop, batch, block_ms)
            except (redis.ConnectionError, redis.TimeoutError) as error:
                _log.warning("broker unreachable", stream=stream, reason=str(error))
                stop.wait(1.0)
            except redis.ResponseError as error:
                if not str(error).startswith(("NOGROUP", "UNBLOCKED")):
                    raise
                _log.warning("consumer group lost", stream=stream, group=group)
                loop.has_group, loop.next_claim = False, 0.0

    def peek(self, stream: str, group: str) -> Mapping[str, str] | None:
        """Return the fields of the oldest message that the group has not read or not acknowledged, if there is one."""
        client = _UntracedClient(self.redis)
        start = "-"  # a group that does not exist yet will read everything
        for info in client.xinfo_groups(stream) if client.exists(stream) else ():
            if _text(info["name"]) == group:
                pending = client.xpending(stream, group)["min"]
                start = _text(pending) if pending else f"({_text(info['last-delivered-id'])}"
        for _, values in _parse_entries(client.xrange(stream, min=start, count=1)):
            return {key: value for key, value in values.items() if key not in CARRIER_KEYS}
        return None


@dataclass(slots=True)
class _ConsumerLoop:
    """Polls one stream as one consumer of a group."""

    redis: Any
    relation: Relation
    stream: str
    group: str
    consumer: str
    handler: Handler
    claim_idle_ms: int
    max_deliveries: int
    next_claim: float = 0.0
    has_group: bool = False

    def poll(self, stop: Event, batch: int, block_ms: int) -> None:
        """Handle the messages that other consumers left pending, then new ones."""
        if not self.has_group:
            self._create_group()
        now = time.monotonic()
        if now >= self.next_claim:
            self.next_claim = now + self.claim_idle_ms / 2000
            self._claim(stop, batch)
        answer = self.redis.xreadgroup(self.group, self.consumer, {self.stream: ">"}, count=batch, block=block_ms)
        entries = answer.values() if isinstance(answer, dict) else [pair[1] for pair in answer or ()]
        for response in entries:
            for entry in _parse_entries(response):
                if stop.is_set():
                    return  # still pending: another consumer claims it later
                self._handle(entry, 1)

    def _create_group(self) -> None:
        try:
            self.redis.xgroup_create(self.stream, self.group, id="0", mkstream=True)
        except redis.ResponseError as error:
            if "BUSYGROUP" not in str(error):
                raise
        self.has_group = True

    def _claim(self, stop: Event, batch: int) -> None:
        answer = self.redis.xautoclaim(
            self.stream, self.group, self.consumer, min_idle_time=self.claim_idle_ms, start_id="0-0", count=batch
        )
        for entry in _parse_entries(answer[1]):
            if stop.is_set():
                return
            pending = self.redis.xpending_range(self.stream, self.group, min=entry[0], max=entry[0], count=1)
            self._handle(entry, int(pending[0]["times_delivered"]) if pending else 1)

    def _handle(self, entry: tuple[str, dict[str, str]], deliveries: int) -> None:
        message_id, values = entry
        carrier = {key: value for key, value in values.items() if key in CARRIER_KEYS}
        fields = {key: value for key, value in values.items() if key not in CARRIER_KEYS}
        message = Message(message_id, self.stream, fields, carrier, deliveries)
        origin = telemetry.extract(carrier)
        with request_scope.enter(request_scope.Scope(traffic=telemetry.traffic_of(carrier))) as held:
            try:
                self._process(message, origin, held)
            except Exception as error:  # noqa: BLE001 - a failed message must not stop the consumer
                _log.exception("message failed", stream=self.stream, message_id=message_id, deliveries=deliveries)
                if deliveries >= self.max_deliveries:
                    self._move_to_dead_letters(message, values, error)
                return
            self.redis.xack(self.stream, self.group, message_id)

    def _process(self, message: Message, origin: RemoteContext, held: request_scope.Scope) -> None:
        parent = origin if self.relation == "parent" else None
        links = [origin] if self.relation == "link" and origin.ids else []
        with telemetry.span(
            f"process {self.stream}",
            kind="consumer",
            parent=parent,
            links=links,
            attributes={
                "messaging.system": "redis",
                "messaging.operation.name": "XREADGROUP",
                "messaging.operation.type": "process",
                "messaging.destination.name": self.stream,
                "messaging.consumer.group.name": self.group,
                "messaging.message.id": message.id,
                "messaging.redis.deliveries": message.deliveries,
                "sightline.traffic": held.traffic,
            },
        ) as span:
            held.entry, held.ids = span, span.ids
            self.handler(message)

    def _move_to_dead_letters(self, message: Message, values: Mapping[str, str], error: Exception) -> None:
        entry = {**values, "dead.reason": f"{type(error).__name__}: {error}"[:500], "dead.id": message.id}
        self.redis.xadd(f"{self.stream}.dead", entry, maxlen=10_000, approximate=True)
        self.redis.xack(self.stream, self.group, message.id)
        _log.error(
            "message moved to dead letters", stream=self.stream, message_id=message.id, deliveries=message.deliveries
        )


def _parse_entries(response: Any) -> list[tuple[str, dict[str, str]]]:
    """Return the entries of a RESP2 or RESP3 response as strings, without deleted ones, which have no values."""
    entries: list[tuple[str, dict[str, str]]] = []
    for item in response:
        if item and isinstance(item[0], (list, tuple)):
            entries += _parse_entries(item)
        elif item and item[1] is not None:
            entries.append((_text(item[0]), {_text(key): _text(value) for key, value in dict(item[1]).items()}))
    return entries


def _text(value: Any) -> str:
    return value.decode() if isinstance(value, bytes) else str(value)
