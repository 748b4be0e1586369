"""Fulfilment on PostgreSQL."""

from pathlib import Path

import pytest

from sightline_fulfilment.app import create
from tests.fulfilment.conftest import Worker
from tests.support.redis import redis_server
from tests.support.service import running
from tests.support.waiting import wait_until


@pytest.mark.slow
def test_a_redelivered_message_is_shipped_once(tmp_path: Path, postgres_url: str) -> None:
    with redis_server() as (redis_url, client):
        for _ in range(2):
            with running("fulfilment", create, tmp_path, redis_url=redis_url, database_url=postgres_url) as service:
                worker = Worker(service, client)
                for number in range(30):
                    worker.send(f"o{number}")
                wait_until(worker.done)
        with running("fulfilment", create, tmp_path, redis_url=redis_url, database_url=postgres_url) as service:
            assert len(service.rows("SELECT * FROM shipment")) == 30
            assert service.kpis()["shop.orders.fulfilled",] == 30
