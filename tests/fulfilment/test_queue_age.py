"""The age of the queue between orders and fulfilment, and what both do when Redis is lost."""

import subprocess
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
import redis

from sightline_fulfilment.app import create
from sightline_orders.queue_age import GROUP, QueueAge, peek_outbox
from sightline_orders.store import METADATA, SHARED_TABLES, STREAM
from sightline_service import outbox
from sightline_service.database import Database
from sightline_service.redis import arguments
from sightline_service.redis_client import is_available
from sightline_telemetry.broker import Broker
from sightline_telemetry.metric_checks import Checker
from sightline_telemetry.metrics import Metrics
from tests.support.redis import redis_server
from tests.support.service import running
from tests.support.waiting import wait_until


def measure(peek):
    ages = []
    meter = SimpleNamespace(emit=lambda _instrument, age, _tags: ages.append(age))
    QueueAge(Metrics(meter, Checker(strict=True)), "stream", peek, lambda: 100).report()
    return ages


def test_unread_and_unacknowledged_messages_wait():
    with redis_server() as (_, client):

        def ages():
            return measure(lambda: Broker(client).peek(STREAM, GROUP))

        assert ages() == [0]
        ids = [client.xadd(STREAM, {"placed_at": placed_at}) for placed_at in (10, 70)]
        assert ages() == [90]
        client.xgroup_create(STREAM, GROUP, id="0")
        for message_id, age in zip(ids, (90, 30), strict=True):
            assert ages() == [age]
            client.xreadgroup(GROUP, "worker", {STREAM: ">"}, count=1)
            assert ages() == [age]
            client.xack(STREAM, GROUP, message_id)
        assert ages() == [0]
        client.xadd(STREAM, {"placed_at": "noon"})
        assert ages() == []


@pytest.mark.costly
@pytest.mark.slow
def test_orders_wait_while_redis_is_dead_and_ship_when_it_returns_empty(tmp_path_factory, socket_folder):
    folder = tmp_path_factory.mktemp("q")
    url = f"unix://{socket_folder}/sock"
    broker = Broker(redis.Redis.from_url(url))
    database = Database(f"sqlite:///{folder}/orders.db")
    database.create(METADATA)
    relay = outbox.OutboxRelay(database, SHARED_TABLES, broker)

    @contextmanager
    def empty_redis():
        with subprocess.Popen(arguments(tmp_path_factory.mktemp("redis"), socket_folder / "sock")) as server:
            try:
                wait_until(lambda: is_available(broker))
                yield
            finally:
                server.kill()

    with running("fulfilment", create, folder, redis_url=url) as service:
        for order in ("first", "second"):
            with database.write() as connection:
                outbox.add(connection, SHARED_TABLES, STREAM, {"order_id": order, "lines": "[]", "placed_at": "40"})
            assert measure(lambda: peek_outbox(database)) == [60]
            assert measure(lambda: broker.peek(STREAM, GROUP)) == []
            with empty_redis():
                assert relay.step() == 1
                wait_until(lambda order=order: service.client.get(f"/shipments/{order}").status_code == 200)
            assert measure(lambda: peek_outbox(database)) == [0]
        assert "background work failed" not in {line["message"] for line in service.lines()}
    database.dispose()
