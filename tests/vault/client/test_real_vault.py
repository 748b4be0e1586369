"""The client against three real servers: a leader that dies, certificates by name, what each node says of itself."""

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from sightline_core.http_client import ONCE
from sightline_vault.client import Connection, NoAnswerError, Secret, VaultClient
from sightline_vault.client.autopilot import state
from sightline_vault.client.health import health

if TYPE_CHECKING:
    from tests.support.servers.vault_cluster import VaultCluster

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(180)]


def connection(cluster: VaultCluster) -> Connection:
    """Return all nodes, the leader first."""
    leader = cluster.leader()
    nodes = [leader, *(node for node in cluster.nodes if node is not leader)]
    return Connection(tuple(node.site.api for node in nodes), leader.site.ca)


@pytest.mark.costly
def test_a_killed_leader_costs_a_pause_and_no_request(vault_cluster: VaultCluster) -> None:
    """No write fails during the election, and the server is reported as silent until it is back."""
    where = connection(vault_cluster)
    client = VaultClient(where, Secret(vault_cluster.root))
    client.write("sys/mounts/failover", {"type": "kv"})
    leader = vault_cluster.leader()
    try:
        for number in range(20):
            if number == 5:
                leader.kill()
            client.write(f"failover/{number}", {"n": number})
        assert [client.read(f"failover/{n}")["data"]["n"] for n in range(20)] == list(range(20))  # type: ignore[index]
        assert [health(client, address).state for address in where.addresses].count("silent") == 1
    finally:
        leader.start()
        vault_cluster.healthy()
        client.delete("sys/mounts/failover")
    assert sorted(health(client, address).state for address in where.addresses) == ["active", "standby", "standby"]


@pytest.mark.costly
def test_autopilot_is_read_from_any_server(vault_cluster: VaultCluster) -> None:
    """Also from a standby."""
    where = connection(vault_cluster)
    for address in where.addresses:
        client = VaultClient(replace(where, addresses=(address,)), Secret(vault_cluster.root))
        autopilot = state(client)
        assert (autopilot.healthy, autopilot.failure_tolerance, len(autopilot.voters), len(autopilot.servers)) == (
            True,
            1,
            3,
            3,
        )
        assert autopilot.leader == vault_cluster.leader().site.name


@pytest.mark.costly
def test_a_certificate_is_checked_against_the_authority_and_the_name(
    vault_cluster: VaultCluster, tmp_path: Path
) -> None:
    """Another name or another authority: nothing is sent. The right name is asked for by SNI and accepted."""
    from tests.support.servers.tls import Authority

    site = vault_cluster.nodes[0].site
    where = Connection((site.api,), site.ca, site.server_name)
    secret = Secret(vault_cluster.root)
    assert VaultClient(where, secret, retry=ONCE).read("auth/token/lookup-self")
    stranger = Authority(tmp_path / "tls", "another authority").ca
    refused = {
        "not valid for 'another'": replace(where, server_name="another"),
        "verify failed": replace(where, ca_file=stranger),
    }
    for words, wrong in refused.items():
        with pytest.raises(NoAnswerError) as caught:
            VaultClient(wrong, secret, retry=ONCE).read("auth/token/lookup-self")
        assert not caught.value.maybe_done
        assert words in caught.value.why
        assert vault_cluster.root not in caught.value.frame()
