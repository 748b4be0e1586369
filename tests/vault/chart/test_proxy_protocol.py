"""The load balancer tells Vault its clients' addresses, and turning that on cuts nobody off."""

import json
import socket
import ssl
import struct
from contextlib import closing
from http.client import HTTPConnection

import pytest

from sightline_core.cli import run
from sightline_vault.model.cluster import LoadBalancer
from sightline_vault.model.validation import problems
from sightline_vault.render.values import values
from sightline_vault.testing import KmsSeal, by_model
from tests.support.servers.fixtures import require
from tests.support.servers.vault_cluster import vault_cluster
from tests.support.systems import require_loopback_address
from tests.vault.chart.clusters import HUB, hub

ANNOTATION = "service.beta.kubernetes.io/aws-load-balancer-proxy-protocol"
POD, BALANCER, CLIENT = "127.0.0.1", "127.0.0.2", "192.0.2.7"
# Version 2, PROXY, TCP over IPv4, and padding as a field of the type NOOP.
_FIELDS = socket.inet_aton(CLIENT) + socket.inet_aton(BALANCER) + struct.pack("!HHBH4x", 50000, 8200, 4, 4)
HEADER = b"\r\n\r\n\0\r\nQUIT\n\x21\x11" + struct.pack("!H", len(_FIELDS)) + _FIELDS


def test_the_first_step_changes_the_servers_and_the_second_the_load_balancer():
    off, accept, send = (values(hub(proxy_protocol=step)) for step in (None, "accept", "send"))
    assert "proxy" not in json.dumps(off)
    assert accept["loadBalancer"] == off["loadBalancer"]
    assert send["servers"] == accept["servers"] != off["servers"]
    assert send["loadBalancer"]["annotations"][ANNOTATION] == "*"


@pytest.mark.parametrize(
    ("balancer", "message"),
    [(None, "there is no load balancer"), (LoadBalancer(("vault.example",), ("10.0.0.0/8",)), "could claim any")],
)
def test_only_a_load_balancer_can_be_trusted(balancer, message):
    found = problems(hub(proxy_protocol="accept", load_balancer=balancer))
    assert [problem.path for problem in found if message in problem.message] == [("proxy_protocol",)]


@pytest.mark.long
@pytest.mark.parametrize(("steps", "warns"), [(["send"], False), (["", "accept", "send"], False), (["", "send"], True)])
def test_render_warns_of_a_skipped_step(tmp_path, capsys, steps, warns):
    for step in steps:
        (tmp_path / "spec.yaml").write_text(HUB.read_text() + (step and f"proxy_protocol: {step}\n"))
        assert run(["vault", "render", str(tmp_path / "spec.yaml"), "--out", str(tmp_path / "out")]) == 0
    assert ("cuts running servers off" in capsys.readouterr().err) == warns


def read_logged_address(cluster, node, log, source, header=b""):
    site = node.site
    with (
        socket.create_connection((site.host, site.api_port), 20, (source, 0)) as plain,
        closing(HTTPConnection(site.host)) as connection,
    ):
        plain.sendall(header)
        connection.sock = ssl.create_default_context(cafile=site.ca).wrap_socket(plain, server_hostname=site.host)
        connection.request("GET", "/v1/sys/mounts", headers={"X-Vault-Token": cluster.root})
        request_id = json.load(connection.getresponse())["request_id"]
    line = next(line for line in log.read_text().splitlines() if request_id in line)
    return json.loads(line)["request"]["remote_address"]


@pytest.mark.long
@pytest.mark.real_servers
@pytest.mark.timeout(600)
@pytest.mark.parametrize("is_upgrade", [False, True])
def test_real_servers_join_serve_everyone_and_log_the_client(tmp_path, moto, is_upgrade):
    require("vault")
    require_loopback_address(BALANCER)
    balancer = LoadBalancer(("vault.example",), ("192.0.2.1/32", f"{BALANCER}/32"))
    accepting = by_model(hub(proxy_protocol="accept", load_balancer=balancer))
    seal, log = KmsSeal(moto.url, moto.create_key()), tmp_path / "audit.log"
    with vault_cluster(tmp_path, seal, render=by_model(hub()) if is_upgrade else accepting, within=120) as cluster:
        cluster.ask("PUT", "sys/audit/file", {"type": "file", "options": {"file_path": str(log)}}).expect()
        for node in sorted(cluster.nodes, key=lambda node: node.leads) if is_upgrade else ():
            # This is why `send` must wait for the rollout.
            with pytest.raises((ssl.SSLError, ConnectionError)):
                read_logged_address(cluster, node, log, BALANCER, HEADER)
            node.stop()
            peers = [peer.site for peer in cluster.nodes if peer is not node]
            node.configuration = accepting(node.site, peers, seal)
            node.start()
            for peer in cluster.nodes:
                peer.server.until(lambda peer=peer: peer.ask("GET", "sys/mounts", token=cluster.root).ok, what="serve")
                assert read_logged_address(cluster, peer, log, BALANCER) == BALANCER
            cluster.healthy()
        for node in cluster.nodes:
            assert node.ask("GET", "sys/health?standbyok=true").ok
            assert read_logged_address(cluster, node, log, BALANCER, HEADER) == CLIENT
            assert read_logged_address(cluster, node, log, BALANCER) == BALANCER
            assert read_logged_address(cluster, node, log, POD) == POD
            assert read_logged_address(cluster, node, log, POD, HEADER) == POD
