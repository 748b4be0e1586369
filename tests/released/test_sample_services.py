"""A team's copy of the latest release's sample services works on today's libraries."""

import sys
from contextlib import ExitStack, closing
from functools import partial

import pytest
import urllib3

from tests.released.releases import COMMITS
from tests.support.redis import redis_server
from tests.support.releases import extract_release
from tests.support.servers import ports
from tests.support.servers.process import Server
from tests.support.waiting import DEADLINE_S

SERVICES = ("cart", "catalog", "fulfilment", "orders", "payments", "storefront")
WITHIN_S = 120


def is_alive(http, url):
    try:
        return http.request("GET", f"{url}/healthz").status == 200
    except urllib3.exceptions.HTTPError:
        return False


def place_order(http, api):
    product = http.request("GET", f"{api}/products").json()["products"][0]["id"]
    cart = http.request("POST", f"{api}/carts").json()["id"]
    http.request("POST", f"{api}/carts/{cart}/items", json={"product_id": product})
    body = {"cart_id": cart, "card": "4242424242424242"}
    response = http.request("POST", f"{api}/checkout", json=body, headers={"Idempotency-Key": "first-order"})
    assert response.status == 201, response.data
    return response.json()["id"]


@pytest.mark.slow
@pytest.mark.timeout(300)
def test_the_services_are_ready_and_ship_an_order(tmp_path):
    extract_release(COMMITS[-1], tmp_path, "services")
    port_of = dict(zip(SERVICES, ports.free(len(SERVICES)), strict=True))
    urls = {name: f"http://127.0.0.1:{port}" for name, port in port_of.items()}
    with (
        redis_server() as (redis_url, _),
        ExitStack() as stack,
        urllib3.PoolManager(retries=False, timeout=DEADLINE_S) as http,
    ):
        shared = {f"SIGHTLINE_{name.upper()}_URL": url for name, url in urls.items()}
        shared |= {"SIGHTLINE_REDIS_URL": redis_url, "SIGHTLINE_TELEMETRY": "none", "SIGHTLINE_TRAFFIC_KEY": "key"}
        servers = {}
        for name, port in port_of.items():
            # `python -m` finds the copy in its working directory before today's installed package.
            command = [sys.executable, "-m", f"sightline_{name}"]
            servers[name] = Server(name, command, tmp_path / name / "src", shared | {"SIGHTLINE_PORT": str(port)})
            stack.enter_context(closing(servers[name])).start()
            stack.callback(servers[name].kill)  # a polite stop takes a second for each
        for name, server in servers.items():
            server.until(partial(is_alive, http, urls[name]), WITHIN_S)
            assert list(server.folder.glob("*/__pycache__/app.*")), "the release's code did not run"

        statuses = {name: http.request("GET", f"{url}/readyz").status for name, url in urls.items()}
        assert statuses == dict.fromkeys(SERVICES, 200)

        order = place_order(http, f"{urls['storefront']}/api")
        shipment = f"{urls['fulfilment']}/shipments/{order}"
        servers["fulfilment"].until(lambda: http.request("GET", shipment).status == 200, WITHIN_S, "ship the order")
