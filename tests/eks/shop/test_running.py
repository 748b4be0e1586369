"""The six real services, PostgreSQL and Redis, started as the rendered pods say."""

import json
import tempfile
import urllib.request
from pathlib import Path
from urllib.parse import quote

import psycopg
import pytest
import redis

from sightline_eks.components.shop.topology import SERVICES, STORE_PORTS, WORKLOADS
from tests.eks.fleets import environment
from tests.eks.shop.node import Node, listen_as_agent
from tests.eks.shop.rendering import invent_secret, kustomize, list_pods
from tests.support.servers.fixtures import require
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.costly, pytest.mark.real_servers]


@pytest.fixture(scope="module")
def folder():
    # The path of a socket is short, and PostgreSQL's user cannot enter pytest's folders.
    with tempfile.TemporaryDirectory(prefix="sightline-") as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.fixture(scope="module")
def agent(folder):
    with listen_as_agent(folder / "agent") as received:
        yield received


@pytest.fixture(scope="module")
def node(tmp_path_factory, folder, agent):  # noqa: ARG001 - the agent listens first
    require("kubectl")
    made = Node(list_pods(kustomize(environment("prod"), tmp_path_factory.mktemp("shop"))), folder)
    try:
        for wave in (("postgres", "redis"), [service.name for service in SERVICES]):
            for name in wave:
                made.start(name)
            made.wait(*wave)
        yield made
    finally:
        made.stop(*(name for name in made.processes if name not in STORE_PORTS))
        made.stop(*made.processes)


@pytest.fixture(scope="module")
def order(node):
    product = ask(node, "/api/products")["products"][0]["id"]
    cart = ask(node, "/api/carts", {})["id"]
    ask(node, f"/api/carts/{cart}/items", {"product_id": product})
    return ask(node, "/api/checkout", {"cart_id": cart, "card": "4242424242424242"})


def ask(node, path, body=None):
    headers = {"Content-Type": "application/json", "Idempotency-Key": "the-only-checkout"}
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"http://127.0.0.1:{node.ports['storefront']}{path}", data, headers)
    with urllib.request.urlopen(request, timeout=60) as answer:  # noqa: S310 - our own address
        return json.load(answer)


def connect(node, user, database, *, owner="", version=1):
    password = invent_secret(f"secret/data/prod/shop/postgres/{owner or user}", "password", version)
    return psycopg.connect(host="127.0.0.1", port=node.ports["postgres"], user=user, password=password, dbname=database)


def count_shipments(node, version=1):
    with connect(node, "fulfilment", "fulfilment", version=version) as connection:
        return connection.execute("SELECT count(*) FROM shipment").fetchone()[0]


@pytest.mark.parametrize("probe", ["startupProbe", "readinessProbe", "livenessProbe"])
def test_all_probes_pass(node, probe):
    """Those of the services by HTTP, and the commands of the stores."""
    assert [name for name in WORKLOADS if not node.passes(name, probe)] == []


def test_an_order_is_paid_and_shipped(node, order):
    """With only the URLs of the declared flows, it passes all six services and both stores."""
    assert order["state"] == "accepted"
    wait_until(lambda: count_shipments(node) == 1)


@pytest.mark.usefixtures("order")
def test_telemetry_arrives_at_the_sockets(agent):
    """With the environment and the version of the overlay; business metrics have one host for all replicas."""

    def find(metric):
        return next((set(each.split("|")[2][1:].split(",")) for each in agent["dsd"] if each.startswith(metric)), None)

    wait_until(lambda: find("shop.orders.placed:") and find("http.server.requests:"))
    assert find("shop.orders.placed:") >= {"env:prod", "service:orders", "host:shop"}
    assert find("http.server.requests:") >= {"env:prod", "version:0.1.0"}
    wait_until(lambda: any(b"/api/checkout" in body and b"prod" in body for body in agent["apm"]))


@pytest.mark.parametrize(
    ("user", "database", "owner", "reason"),
    [
        ("cart", "payments", "", "no pg_hba.conf entry"),
        ("payments", "payments", "cart", "password authentication failed"),
        ("postgres", "postgres", "cart", "password authentication failed"),
    ],
)
def test_a_password_opens_one_database(node, user, database, owner, reason):
    """Neither that of another service, nor the superuser's."""
    with pytest.raises(psycopg.OperationalError, match=reason):
        connect(node, user, database, owner=owner)


def test_redis_allows_only_streams_and_only_to_services(node):
    """Without a password there is only the probe's `ping`."""
    password = quote(invent_secret("secret/data/prod/shop/redis/cart", "password"), safe="")
    for login, command in (("", "XLEN x"), ("probe:x@", "XLEN x"), (f"cart:{password}@", "FLUSHALL")):
        with (
            redis.Redis.from_url(f"redis://{login}127.0.0.1:{node.ports['redis']}", retry=None) as client,
            pytest.raises((redis.AuthenticationError, redis.exceptions.NoPermissionError)),
        ):
            client.execute_command(*command.split())


@pytest.mark.usefixtures("order")
def test_new_passwords_apply_after_a_restart_and_the_data_stays(node):
    """All pods end with 0. While the stores are away, a service is not ready, but is not restarted either."""
    wait_until(lambda: count_shipments(node) == 1)
    assert node.stop("postgres", "redis") == [0, 0]
    assert node.passes("orders", "livenessProbe")
    assert not node.passes("orders", "readinessProbe")
    assert node.stop("fulfilment") == [0]
    for name in ("postgres", "redis", "fulfilment"):
        node.start(name, version=2)
        node.wait(name)
    assert count_shipments(node, version=2) == 1
    with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
        count_shipments(node)
    assert not [name for name in WORKLOADS if "$(id)" in node.read_log(name) or "%24%28id" in node.read_log(name)]
