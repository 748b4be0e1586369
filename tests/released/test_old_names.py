"""Calls in the style of 862d970 and 5abf7925 still work."""

# mypy: disable-error-code="call-arg"

from contextvars import ContextVar
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from sqlalchemy import MetaData, select

from sightline_core import formats
from sightline_core.http_client.retry_policy import RetryPolicy
from sightline_datadog.evaluate import formula, monitor
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.memory import Column, MemorySource
from sightline_datadog.settings import resolve
from sightline_datadog.transport import ClientTransport
from sightline_demo import stack
from sightline_local import reads
from sightline_local.store import Store
from sightline_service import broker, outbox
from sightline_service.consumer import Consumer
from sightline_service.database import Database
from sightline_service.faults import Faults
from sightline_service.kpis import SqlKpiStore
from sightline_service.tables import Kit
from sightline_telemetry import ids, signals, threads
from sightline_vault import rollout
from tests.demo.stage import Backend, Clock, stage
from tests.support.redis import redis_server


def test_services_take_old_names(tmp_path: Path) -> None:
    database, metadata = Database(f"sqlite:///{tmp_path}/shop.db"), MetaData()
    kit = Kit(metadata)
    database.create(metadata)
    unused: Any = None
    assert database.answers()
    assert Faults(("slow",), "token").strikes(name="slow", occasion="1") is None
    assert outbox.OutboxRelay(database, kit=kit, broker=unused).step() == 0
    Consumer(database, kit=kit, broker=unused, stream="orders", group="shop", key=str, handle=unused)
    SqlKpiStore(database, kit=kit)
    with database.write() as connection:
        outbox.add(connection, kit=kit, stream="old", fields={})
        outbox.add(connection, shared_tables=kit, stream="new", fields={})
        with pytest.raises(TypeError, match="remove `kit`"):
            outbox.add(connection, kit=kit, shared_tables=kit, stream="both", fields={})
        assert set(connection.scalars(select(kit.outbox.c.stream))) == {"old", "new"}
    database.dispose()


def test_evaluation_takes_old_names() -> None:
    body = {"type": "query alert", "query": "avg(last_5m):avg:load{*} > 1"}
    sources = Sources(MemorySource([Column("load", (), "gauge", 0, 60, [2.0] * 10)]), lambda _: None)
    expected = monitor.evaluate(body, sources, 600)
    assert expected.groups
    assert monitor.look(body=body, sources=sources, now=600) == expected
    assert monitor.prepare(body).look(sources=sources, now=600) == expected
    assert formula.on_sums is formula.compute_on_sums


def test_a_rollout_takes_old_names():
    pod = rollout.Pod("vault-0", "old", ready=False)
    standing = rollout.Standing("new", 1, (pod,))
    assert standing.stale(pod)
    assert rollout.order(standing=standing) == [pod]
    assert rollout.next_step(standing=standing).pod == pod
    states = iter([standing, rollout.Standing("old", 1, (rollout.Pod("vault-0", "old", ready=True, active=True),))])
    deleted, messages = [], []
    cluster = SimpleNamespace(standing=states.__next__, delete=deleted.append)
    assert rollout.roll(cluster, healthy=str, clock=float, pause=float, tell=messages.append, within=1) == 1
    assert (deleted, messages[0]) == (["vault-0"], "to restart: vault-0")


def test_the_demo_takes_old_names(tmp_path):
    with stage(Backend(Clock()), tmp_path) as (context, _):
        assert len(stack.specs(scene=context)) == 8
        for build in (stack.service_env, stack.telemetry_env):
            assert build(scene=context, name="cart")["SIGHTLINE_SERVICE"] == "cart"


def test_reads_formats_and_the_transport_take_old_names():
    for name in ("logs", "overview", "service", "service_map", "trace", "traces"):
        assert getattr(reads, name) is getattr(reads, f"find_{name}")
    assert Store.room is Store.has_room
    assert formats.chosen("auto", {"GITHUB_ACTIONS": "true"}) == "github"
    policy = RetryPolicy()
    assert ClientTransport(resolve({}), patience=policy)._retry is policy


@pytest.mark.slow
def test_a_broker_answers_while_redis_runs():
    with redis_server() as (url, _):
        queue = broker.connect(SimpleNamespace(redis_url=url))
        assert broker.answers(broker=queue) is True
    assert broker.answers(queue) is False
    queue.redis.close()


@pytest.mark.parametrize(
    ("kind", "datadog_type", "prometheus_names"),
    [
        ("counter", "count", ("wait_seconds_total",)),
        ("gauge", "gauge", ("wait_seconds",)),
        ("distribution", "distribution", ("wait_seconds_bucket", "wait_seconds_count", "wait_seconds_sum")),
    ],
)
def test_an_instrument_has_its_type_and_series_names(kind, datadog_type, prometheus_names):
    instrument = signals.Instrument("wait", "s", kind, "", {})
    assert (instrument.datadog_type, instrument.prometheus_names) == (datadog_type, prometheus_names)


@pytest.mark.parametrize(("create", "bits"), [(ids.new_trace_id, 128), (ids.new_span_id, 64)])
def test_new_ids_use_all_bits_and_are_never_zero(create, bits, monkeypatch):
    created = {create() for _ in range(100)}
    assert (len(created), max(created).bit_length()) == (100, bits)
    monkeypatch.setattr("secrets.randbits", lambda _: 0)
    assert create() == 1


def test_a_context_thread_has_the_context_of_its_creation():
    tenant = ContextVar("tenant")
    seen = []
    tenant.set("first")
    thread = threads.context_thread(lambda: seen.append(tenant.get()), name="mailer")
    tenant.set("second")
    thread.start()
    thread.join()
    assert (seen, thread.name, thread.daemon) == (["first"], "mailer", True)
