"""Several Vault servers over TLS, sealed by KMS, that find each other by `retry_join`.

The configuration of each node comes from a function of its site, its peers' and the seal. `plain` is a hand-written one
with the least that a cluster needs; what a model renders is given in its place.
"""

import base64
import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from http import HTTPStatus
from pathlib import Path

from sightline_vault.testing import KmsSeal, Render, Site
from tests.support.servers import ports
from tests.support.servers.json_requests import Answer
from tests.support.servers.moto import CREDENTIALS
from tests.support.servers.tls import Authority
from tests.support.servers.vault import VaultNode
from tests.support.waiting import DEADLINE_S, wait_until


def plain(site: Site, peers: Sequence[Site], seal: KmsSeal) -> str:
    """Return the least: one TLS listener, Raft that joins its peers by name, the KMS seal."""
    join = [
        {
            "leader_api_addr": peer.api,
            "leader_ca_cert_file": str(peer.ca),
            "leader_tls_servername": peer.server_name,
        }
        for peer in peers
    ]
    listener = {
        "address": f"{site.host}:{site.api_port}",
        "cluster_address": f"{site.host}:{site.cluster_port}",
        "tls_cert_file": str(site.crt),
        "tls_key_file": str(site.key),
        "tls_min_version": "tls12",
    }
    # The multiplier's default of 5 is for small machines: a lost leader is then missed for 10 s and more.
    raft: dict[str, object] = {"path": str(site.data), "node_id": site.name, "performance_multiplier": "1"}
    # An empty list is an "invalid retry_join config", and the server ends.
    raft |= {"retry_join": join} if join else {}
    content = {
        "api_addr": site.api,
        "cluster_addr": site.cluster,
        "disable_mlock": True,
        "listener": {"tcp": listener},
        "storage": {"raft": raft},
        "seal": {"awskms": {"region": seal.region, "kms_key_id": seal.key_id, "endpoint": seal.endpoint}},
    }
    return json.dumps(content, indent=2)


class VaultCluster:
    """The nodes; after `initialise` also a root token and the recovery keys."""

    def __init__(self, nodes: Sequence[VaultNode], authority: Authority) -> None:
        self.nodes = list(nodes)
        self.authority = authority
        self.root = ""
        self.recovery_keys: list[str] = []

    def start(self) -> None:
        """Start all nodes at once and wait until each answers."""
        for node in self.nodes:
            node.start()
        for node in self.nodes:
            node.answering()

    def initialise(self) -> None:
        """Initialise the first node; KMS unseals it, and the others join and unseal by themselves."""
        asked = {"recovery_shares": 1, "recovery_threshold": 1}
        told = self.nodes[0].ask("PUT", "sys/init", asked, timeout=DEADLINE_S).expect()
        self.root, self.recovery_keys = told["root_token"], told["recovery_keys_base64"]

    def leader(self, within: float = DEADLINE_S) -> VaultNode:
        """Wait for a leader and return it."""

        def find() -> VaultNode | None:
            with suppress(OSError):
                return next((node for node in self.nodes if node.leads), None)
            return None

        return wait_until(find, "a leader", deadline_s=within)

    def find_problem(self) -> str:
        """Return nothing if autopilot calls the cluster healthy with every running node a voter; else what it says."""
        running = sum(node.server.running for node in self.nodes)
        try:
            state = self.ask("GET", "sys/storage/raft/autopilot/state")
        except OSError as error:
            return repr(error)
        told = state.json["data"] if state.ok else {}
        if told.get("healthy") and len(told.get("voters") or []) == running:
            return ""
        return f"{state.status}: healthy {told.get('healthy')}, voters {told.get('voters')}, {running} running"

    def healthy(self, within: float = DEADLINE_S) -> None:
        """Wait until autopilot calls the cluster healthy with every running node a voter."""

        def describe() -> str:
            seen = ["healthy voters", self.find_problem()]
            for node in self.nodes:
                seen.append(f"{node.site.name}: {'runs' if node.server.running else node.server.code}")
                seen.append(node.server.tail(8))
            return "\n".join(seen)

        wait_until(lambda: not self.find_problem(), describe, deadline_s=within)

    def ask(self, method: str, path: str, body: object = None, *, token: str = "", timeout: float = 5) -> Answer:
        """Ask any running node; the last answer counts.

        The next one is asked where a node does not answer, has no leader (5xx) or cannot reach it (307).

        Raises:
            OSError: No node answers.
        """
        last: Answer | OSError = OSError("no node runs")
        for node in self.nodes:
            if not node.server.running:
                continue
            try:
                last = node.ask(method, path, body, token=token or self.root, timeout=timeout)
            except OSError as error:
                last = error
                continue
            if last.status < 500 and last.status != HTTPStatus.TEMPORARY_REDIRECT:
                break
        if isinstance(last, OSError):
            raise last
        return last

    def snapshot(self) -> bytes:
        """Return a Raft snapshot from the leader: a gzipped tar."""
        leader = self.leader()
        answer = leader.ask("GET", "sys/storage/raft/snapshot", token=self.root, timeout=60)
        if not answer.ok:
            answer.expect()
        return answer.body

    def cluster_id(self) -> str:
        """Return what tells this cluster from every other; a restore brings the other's along."""
        return str(self.leader().health()["cluster_id"])

    def recovery_key(self) -> str:
        """Return the one recovery key in hexadecimal, as `sys/generate-root` takes it."""
        return base64.b64decode(self.recovery_keys[0]).hex()

    def close(self) -> None:
        """Stop all nodes."""
        for node in self.nodes:
            node.server.close()


@contextmanager
def vault_cluster(
    folder: Path, seal: KmsSeal, *, count: int = 3, render: Render = plain, within: float = DEADLINE_S
) -> Iterator[VaultCluster]:
    """Bring up a cluster of so many nodes: initialised, unsealed, every node a healthy voter."""
    with servers(folder, seal, count=count, render=render) as cluster:
        cluster.start()
        cluster.initialise()
        cluster.healthy(within)
        yield cluster


@contextmanager
def servers(folder: Path, seal: KmsSeal, *, count: int = 3, render: Render = plain) -> Iterator[VaultCluster]:
    """Give the nodes of a cluster, none of them started, for a test of how they start; all are stopped after."""
    authority = Authority(folder / "tls")
    found = ports.free(2 * count)
    sites = []
    for number in range(count):
        name = f"vault-{number}"
        server_name = f"{name}.vault-internal"
        crt, key = authority.issue(name, [server_name, "vault.vault.svc", "127.0.0.1", "localhost"])
        sites.append(
            Site(name, "127.0.0.1", found.pop(), found.pop(), folder / name, crt, key, authority.ca, server_name)
        )
    nodes = [VaultNode(site, render(site, [e for e in sites if e != site], seal), CREDENTIALS) for site in sites]
    cluster = VaultCluster(nodes, authority)
    try:
        yield cluster
    finally:
        cluster.close()
