"""A real server, looked at and shipped by our commands, and the pages that come of it in the local backend."""

import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from tests.support.servers.fixtures import require
from tests.support.systems import needs_dev_full
from tests.support.waiting import wait_until
from tests.vault.observability.backend import call, pushed, serving, started, states
from tests.vault.observability.events import CANARY, HUB, hub

if TYPE_CHECKING:
    from tests.support.servers.moto import Moto
    from tests.support.servers.vault_cluster import VaultCluster

pytestmark = [pytest.mark.long, pytest.mark.real_servers]


@pytest.fixture
def backend(tmp_path: Path) -> Iterator[dict[str, str]]:
    """The addresses of the local backend."""
    with serving(tmp_path) as addresses:
        yield addresses


@pytest.fixture
def cluster(tmp_path: Path, moto: Moto) -> Iterator[VaultCluster]:
    """One server of the golden cluster's own configuration."""
    require("vault")
    from sightline_vault.testing import KmsSeal, by_model
    from tests.support.servers import vault_cluster

    seal = KmsSeal(moto.url, moto.create_key())
    with vault_cluster.vault_cluster(tmp_path / "vault", seal, count=1, render=by_model(hub())) as made:
        yield made


@needs_dev_full
def test_an_audit_device_that_fails_pages_before_vault_stops_and_when_it_does(
    cluster: VaultCluster, backend: dict[str, str], tmp_path: Path
) -> None:
    """With one of two devices on a full disk Vault serves on and pages; with that one alone it refuses, and pages."""
    node, address = cluster.nodes[0], backend["api"]
    token = tmp_path / "token"
    token.write_text(cluster.root)

    def enable(name: str, **options: str) -> None:
        node.ask("PUT", f"sys/audit/{name}", {"type": "file", "options": options}, token=cluster.root).expect()

    enable("file", file_path=str(tmp_path / "audit.log"))
    pushed(address, tmp_path, hub())
    look = ["vault", "metrics", str(HUB), "--address", node.site.api, "--ca-file", str(node.site.ca)]
    with started(*look, "--token-file", str(token), "--to", address, "--every", "1"):

        def is_in(monitor: str, state: str) -> Callable[[], bool]:
            return lambda: states(address).get(monitor) == state

        def now() -> object:
            return states(address)

        wait_until(is_in("no audit device can write", "OK"), now)
        # The mode 0000 leaves a file's own as it is.
        enable("full", file_path="/dev/full", skip_test="true", mode="0000")
        assert node.ask("GET", "sys/mounts", token=cluster.root).ok
        wait_until(is_in("an audit device failed", "Alert"), now)
        assert states(address)["no audit device can write"] == "OK"
        node.ask("DELETE", "sys/audit/file", token=cluster.root)
        assert node.ask("GET", "sys/mounts", token=cluster.root).status == 500
        wait_until(is_in("a server refuses to return metrics", "Alert"), now)


def test_a_sealed_and_a_killed_server_and_a_surge_of_denials_page(
    cluster: VaultCluster, backend: dict[str, str], tmp_path: Path
) -> None:
    """Each page comes within a minute, by the rendered monitors, and recovers where the server does."""
    node, address = cluster.nodes[0], backend["api"]
    # A server that was started empty looks every 5 s for a key to unseal itself by, and would undo the first seal; one
    # that found it at its start looks no more.
    node.kill()
    node.start()
    cluster.leader()
    policy = 'path "sys/metrics" { capabilities = ["read"] }'
    node.ask("PUT", "sys/policies/acl/metrics", {"policy": policy}, token=cluster.root).expect()
    token = tmp_path / "token"
    made = node.ask("PUT", "auth/token/create", {"policies": ["metrics"], "ttl": "10m"}, token=cluster.root).expect()
    token.write_text(made["auth"]["client_token"])
    assert node.ask("GET", "sys/metrics?format=prometheus").status == 403
    log, shipped = tmp_path / "audit.log", tmp_path / "shipped.jsonl"
    payload = {"type": "file", "options": {"file_path": str(log)}}
    node.ask("PUT", "sys/audit/file", payload, token=cluster.root).expect()
    pushed(address, tmp_path, hub())
    assert [each["title"] for each in call(address, "/api/v1/dashboard")["dashboards"]] == ["Vault: vault (prod)"]

    look = ["vault", "metrics", str(HUB), "--address", node.site.api, "--ca-file", str(node.site.ca)]
    look += ["--token-file", str(token), "--to", address, "--every", "1"]
    ship = ["vault", "audit-ship", str(HUB), str(log), "--to", str(shipped), "--statsd", backend["dogstatsd"]]
    with started(*look), started(*ship):

        def is_in(monitor: str, state: str) -> Callable[[], bool]:
            return lambda: states(address).get(monitor) == state

        def now() -> object:
            return states(address)

        for each in ("a server is sealed", "a server does not respond", "autopilot reports an unhealthy cluster"):
            wait_until(is_in(each, "OK"), now)

        for number in range(150):
            node.ask("GET", f"secret/data/{CANARY}/{number}", token=token.read_text())
        wait_until(is_in("many requests are denied", "Alert"), now)

        node.ask("PUT", "sys/seal", {}, token=cluster.root).expect()
        wait_until(is_in("a server is sealed", "Alert"), now)

        node.kill()
        wait_until(is_in("a server does not respond", "Alert"), now)
        node.start()
        wait_until(lambda: is_in("a server is sealed", "OK")() and is_in("a server does not respond", "OK")(), now)

        assert CANARY not in shipped.read_text()
        query = "sum:vault.audit.denied{service:vault}.as_count()"
        end = int(time.time())
        found = call(address, f"/api/v1/query?from={end - 600}&to={end}&query={query.replace(' ', '%20')}")
        assert sum(value for _, value in found["series"][0]["pointlist"] if value) >= 150
        names = {each["metric"] for each in _series(address, end)}
        assert {"vault.vault.expire.num_leases", "vault.vault.core.response_status_code.count"} <= names


def _series(address: str, end: int) -> list[dict[str, Any]]:
    queries = (
        "max:vault.vault.expire.num_leases{service:vault,is_leader:true}",
        "sum:vault.vault.core.response_status_code.count{service:vault,type:4xx}.as_count()",
    )
    return [
        series
        for query in queries
        for series in call(address, f"/api/v1/query?from={end - 600}&to={end}&query={query}")["series"]
    ]
