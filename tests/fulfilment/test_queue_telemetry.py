"""What real processes of orders and fulfilment report about an order that is not shipped."""

import time

import pytest
import urllib3

from tests.support.process import process
from tests.support.redis import redis_server
from tests.support.service import TOKEN
from tests.support.waiting import wait_until


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("mode", ["otel", "ddtrace"])
def test_a_dropped_message_fails_its_span_and_a_waiting_one_has_an_age(tmp_path, local_backend, mode):
    with redis_server() as (url, client):
        environ = {
            "SIGHTLINE_REDIS_URL": url,
            "SIGHTLINE_TELEMETRY": mode,
            "SIGHTLINE_AGENT_URL": local_backend.agent,
            "SIGHTLINE_OTLP_URL": local_backend.otlp,
            "SIGHTLINE_DOGSTATSD": f"udp://{local_backend.dogstatsd}",
        }
        with process("fulfilment", tmp_path, environ) as worker:
            headers = {"Authorization": f"Bearer {TOKEN}"}
            assert urllib3.request("PUT", f"{worker.url}/admin/faults/dropped_message", headers=headers).status == 200
            client.xadd("orders.placed", {"order_id": "dropped", "lines": "[]"})
            wait_until(lambda: any(trace["error"] for trace in local_backend.list_traces("fulfilment")))
        assert client.xpending("orders.placed", "fulfilment")["pending"] == 0
        client.xadd("orders.placed", {"order_id": "waiting", "placed_at": time.time() - 1000})
        peers = {"SIGHTLINE_CART_URL": worker.url, "SIGHTLINE_PAYMENTS_URL": worker.url}  # never called
        with process("orders", tmp_path, environ | peers):
            wait_until(lambda: local_backend.sum_points("max:shop.orders.queue.age{queue:stream}") >= 1000)
        assert local_backend.list_traces("orders") == []
