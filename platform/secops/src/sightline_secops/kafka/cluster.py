"""Checks a Kafka cluster, and creates a group's own topics. The topics of the logs are only described."""

import json
import logging
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from itertools import islice
from typing import Any

from confluent_kafka import Consumer, IsolationLevel, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic, OffsetSpec

from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_secops.kafka.options import KafkaOptions
from sightline_secops.kafka.store import START_AGAIN

TIMEOUT_S = 15
_SILENT = logging.Logger("librdkafka", logging.CRITICAL)  # noqa: LOG001 - `error_cb` gets the same errors


class Cluster:
    """Raises a `SightlineError` for what the user must change, and otherwise a `KafkaException`."""

    def __init__(self, options: KafkaOptions, topics: Sequence[str]) -> None:
        self._options, self._topics, self._problem = options, topics, "no answer"
        self.events_topic, self._scopes_topic = f"{options.group}.events", f"{options.group}.scopes"
        # Clients get the properties of both producers and consumers, and would warn of the other kind's.
        self._config = {**options.properties, "bootstrap.servers": options.brokers, "logger": _SILENT}
        try:
            self._admin = AdminClient({**self._config, "error_cb": self._note})
        except KafkaException as error:
            help_text = "use the properties of librdkafka, as for kcat, and not those of the Java client"
            raise SightlineError("invalid --kafka-config", why=error.args[0].str(), help=help_text) from None

    def prepare(self, warn: Callable[[str], None]) -> None:
        """Create what is missing, and compare the scopes with those that the group had."""
        try:
            self.list_partitions()
        except KafkaException:
            self._admin.poll(0)
            where, help_text = self._options.brokers, "check the address, and TLS and SASL in --kafka-config"
            raise SightlineError("cannot reach Kafka", where=where, why=self._problem, help=help_text) from None
        group, scopes, members = self._options.group, self._options.scopes, self._options.members
        self._check_group()
        self._create(self._scopes_topic, 1, {"cleanup.policy": "delete", "retention.ms": "-1"})
        # Of workers that start at once, the first to write decides.
        history = self._read_scopes() or self._write_scopes()
        if (names := sorted(set(history[0].values()))) != scopes:
            why = f"it has {', '.join(names)}; this worker has {', '.join(scopes)}"
            help_text = f"only members can change: keep the names, or, {START_AGAIN}"
            raise SightlineError("the group has other scopes", where=group, why=why, help=help_text)
        if changed := sorted({member for member, _ in history[-1].items() ^ members.items()}):
            warn(f"the scope of {', '.join(changed)} has changed. Habits do not move; give all workers the new --scope")
            self._write_scopes()
        self._create(self.events_topic, len(scopes), {"cleanup.policy": "delete", "retention.ms": "604800000"})
        # Most of the state is a journal that is soon deleted, and only closed segments are compacted.
        compact = {"cleanup.policy": "compact", "segment.ms": "600000", "segment.bytes": "104857600"}
        self._create(f"changelog__{group}--{self.events_topic}--default", len(scopes), compact)

    def list_partitions(self) -> list[str]:
        """Return those of the logs. All topics are listed, because asking for one by name may create it."""
        known = self._admin.list_topics(timeout=TIMEOUT_S).topics
        for name in self._topics:
            if name not in known or name in {self.events_topic, self._scopes_topic}:
                help_text = suggestion(name, known.keys() - {name}, "create it, or allow this user to read it")
                raise SightlineError(f"no topic of logs `{name}`", where=self._options.brokers, help=help_text)
        return [f"{name}/{number}" for name in self._topics for number in sorted(known[name].partitions)]

    def find_offsets(self, partitions: Sequence[Any], *, end: bool) -> list[int]:
        """Return where each partition begins, or where its committed messages end."""
        wanted = {part: OffsetSpec.latest() if end else OffsetSpec.earliest() for part in partitions}
        level = IsolationLevel.READ_COMMITTED
        answers = self._admin.list_offsets(wanted, isolation_level=level, request_timeout=TIMEOUT_S)
        self._admin.poll(0)
        return [answers[part].result().offset for part in partitions]

    def _note(self, error: Any) -> None:
        if error.code() != KafkaError._ALL_BROKERS_DOWN:  # noqa: SLF001 - a public constant
            self._problem = error.str()

    def _check_group(self) -> None:
        """Refuse another application's group, whose partitions and offsets a worker would take."""
        # The second look is for workers that start at once.
        if not self._has_scopes() and self._has_offsets() and not self._has_scopes():
            group, why = self._options.group, f"the topic {self._scopes_topic} is missing or empty"
            raise SightlineError(
                "the group has another application's offsets", where=group, why=why, help="change --kafka-group"
            )

    def _has_scopes(self) -> bool:
        return self._scopes_topic in self._admin.list_topics(timeout=TIMEOUT_S).topics and bool(self._read_scopes())

    def _has_offsets(self) -> bool:
        """Ask as a consumer: the admin client crashes while the coordinator starts or moves (librdkafka#5040)."""
        topics = self._admin.list_topics(timeout=TIMEOUT_S).topics
        partitions = (TopicPartition(name, number) for name, topic in topics.items() for number in topic.partitions)
        with self._open_consumer() as consumer:
            while batch := list(islice(partitions, 1000)):
                if any(part.offset >= 0 for part in consumer.committed(batch, TIMEOUT_S)):
                    return True
        return False

    def _open_consumer(self) -> closing[Any]:
        """Return one that neither joins the group nor commits."""
        own = {"group.id": self._options.group, "enable.auto.commit": False, "enable.partition.eof": True}
        return closing(Consumer(self._config | own))

    def _create(self, name: str, partitions: int, config: dict[str, str]) -> None:
        while name not in (known := self._admin.list_topics(timeout=TIMEOUT_S).topics):
            replicas = len(known[self._topics[0]].partitions[0].replicas)
            topic = NewTopic(name, partitions, replicas, config=config | {"retention.bytes": "-1"})
            error = self._admin.create_topics([topic], request_timeout=TIMEOUT_S)[name].exception()
            if error and error.args[0].name().endswith("TIMED_OUT"):
                raise error
            if error and error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
                help_text = f"allow this user to create it, or create it with {partitions} partitions and {config}"
                raise SightlineError("cannot create a topic", where=name, why=error.args[0].str(), help=help_text)
            time.sleep(0.5)
        if len(known[name].partitions) != partitions:
            raise SightlineError(f"the topic's number of partitions is not {partitions}", where=name, help=START_AGAIN)

    def _read_scopes(self) -> list[dict[str, str]]:
        history = []
        with self._open_consumer() as consumer:
            consumer.assign([TopicPartition(self._scopes_topic, 0, 0)])
            while (message := consumer.poll(TIMEOUT_S)) is not None and not message.error():
                if message.key() != b"sightline":
                    raise SightlineError("the topic is in use", where=self._scopes_topic, help="change --kafka-group")
                history.append(json.loads(message.value()))
        error = KafkaError(KafkaError.REQUEST_TIMED_OUT) if message is None else message.error()
        if error.code() != KafkaError._PARTITION_EOF:  # noqa: SLF001 - a public constant
            raise KafkaException(error)
        return history

    def _write_scopes(self) -> list[dict[str, str]]:
        producer, errors = Producer(self._config), [KafkaError(KafkaError.REQUEST_TIMED_OUT)]
        value = json.dumps(self._options.members)
        producer.produce(self._scopes_topic, value, b"sightline", on_delivery=lambda error, _: errors.append(error))
        producer.flush(TIMEOUT_S)
        if errors[-1]:
            raise KafkaException(errors[-1])
        return self._read_scopes()
