"""Calls in the style of 862d970 still work."""

# mypy: disable-error-code="call-arg"

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from sqlalchemy import MetaData, select

from sightline_datadog.evaluate import formula, monitor
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.memory import Column, MemorySource
from sightline_service import outbox
from sightline_service.consumer import Consumer
from sightline_service.database import Database
from sightline_service.faults import Faults
from sightline_service.kpis import SqlKpiStore
from sightline_service.tables import Kit

if TYPE_CHECKING:
    from pathlib import Path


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
