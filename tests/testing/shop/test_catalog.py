"""The catalog service runs as a child process under gunicorn, as a service in any other language would."""

import json
import sys
from urllib.request import Request, urlopen

import pytest


@pytest.fixture
def catalog(sightline, tmp_path):
    env = {
        "SIGHTLINE_PORT": "{port}",
        "SIGHTLINE_DATA": str(tmp_path),
        "SIGHTLINE_TELEMETRY": "otel",
        "SIGHTLINE_ADMIN_TOKEN": "test",
    }
    return sightline.start([sys.executable, "-m", "sightline_catalog"], service="catalog", env=env)


def call(url, method="GET", body=None):
    headers = {"Authorization": "Bearer test", "Content-Type": "application/json"}
    urlopen(Request(url, body and json.dumps(body).encode(), headers, method=method)).close()  # noqa: S310 - the child's URL


def test_slow_lists_open_a_ticket(sightline, catalog):
    call(f"{catalog.url}/admin/faults/slow_query", "PUT", {"delay_ms": 350})
    for _ in range(3):
        call(f"{catalog.url}/products")
    assert len(sightline.logs('service:catalog "products listed"', at_least=3)) == 3
    assert "catalog-list-latency-ticket-slow" in sightline.alerts(after="4h", rate="700/m")
