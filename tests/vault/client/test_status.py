"""`status` and the health check of `rollout`, through the one address of a port-forward."""

from typing import TYPE_CHECKING, Any

import pytest

from sightline_core.cli import run
from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.http_client import ONCE
from sightline_vault.client import Connection, Secret, VaultClient, VaultError
from sightline_vault.client.health import health
from sightline_vault.commands import rollout
from tests.vault.client.fake_transport import FakeWire, says, silent
from tests.vault.configuration.canned import HUB, hub

if TYPE_CHECKING:
    from tests.support.servers.vault_cluster import VaultCluster

FORWARD = "https://localhost:8200"
STANDBY = {"initialized": True, "sealed": False, "standby": True}


def client(node: Any) -> VaultClient:
    return VaultClient(Connection((FORWARD,)), Secret("hvs.secret"), wire=FakeWire({FORWARD: node}), retry=ONCE)


@pytest.mark.parametrize(
    ("status", "body", "state", "words"),
    [
        (429, {}, "standby", ""),
        (472, {"replication_dr_mode": "secondary"}, "dr-secondary", "until it is promoted"),
        (473, {"performance_standby": True}, "standby", "performance standby"),
        (474, {"ha_connection_healthy": False}, "disconnected", "cannot reach the leader"),
        (501, {"initialized": False, "sealed": True}, "uninitialised", "not initialised"),
        (503, {"sealed": True}, "sealed", "until KMS unseals it"),
        (530, {"removed_from_cluster": True, "sealed": True}, "removed", "an empty volume"),
    ],
)
def test_each_status_code_has_its_meaning(status: int, body: dict[str, Any], state: str, words: str) -> None:
    """Also if a proxy has asked for 200; the same code from another program is no state of Vault."""
    for code in (status, 200):
        found = health(client(says(code, STANDBY | body)), FORWARD)
        assert (found.state, found.serves) == (state, state == "standby")
        assert words in found.why
    assert health(client(says(status, "<html>")), FORWARD).state == "silent"


def test_a_rollout_names_the_port_forward_that_it_needs(monkeypatch: pytest.MonkeyPatch) -> None:
    """At once if there is none; if it ends on the way, the rollout waits for the next. An expired token ends it."""
    answers: list[Any] = [silent(), says(200, {"data": {"healthy": True, "failure_tolerance": 1}}), silent(), says(403)]

    def respond(request: object) -> object:
        return answers.pop(0)(request)

    monkeypatch.setattr(rollout, "open_client", lambda *_, **__: client(respond))
    find_problem = rollout._health_check(hub(), {}, Console.detect())
    with pytest.raises(SightlineError, match="cannot read autopilot's state") as caught:
        find_problem()
    assert "kubectl -n vault port-forward service/vault-active 8200" in caught.value.help
    assert find_problem() == ""
    assert "port-forward service/vault-active" in find_problem()
    with pytest.raises(VaultError, match="403"):
        find_problem()


@pytest.mark.costly
@pytest.mark.real_servers
def test_one_standby_is_enough_for_the_status(
    vault_cluster: VaultCluster, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """It names the leader; with a token, the leader reports all servers."""
    vault_cluster.healthy()
    leader = vault_cluster.leader()
    site = next(node.site for node in vault_cluster.nodes if node is not leader)
    words = ["vault", "status", str(HUB), f"--address={site.api}", f"--ca-file={site.ca}"]
    monkeypatch.delenv("VAULT_TOKEN", raising=False)
    assert run(words) == 0
    output = capsys.readouterr()
    assert f"leader: {leader.site.api}" in output.out
    assert "only 1 of" in output.err
    monkeypatch.setenv("VAULT_TOKEN", vault_cluster.root)
    assert run(words) == 0
    assert capsys.readouterr().out.count("voter, healthy") == 2
