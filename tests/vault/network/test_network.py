"""The NetworkPolicies allow exactly the declared flows."""

from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any, Literal

import pytest

from sightline_core.json_output import dumps
from sightline_kube.flows.checker import Proof, prove
from sightline_vault.model import Naming, VaultClusterSpec, read_spec, read_spec_file
from sightline_vault.model.cluster import AuditDevice
from sightline_vault.network import declaration, network_policies

HUB = Path(__file__).resolve().parents[3] / "platform/vault/clusters/hub.yaml"


@cache
def hub() -> VaultClusterSpec:
    spec, findings = read_spec_file(HUB)
    assert spec is not None, findings
    return spec


@cache
def proven() -> Proof:
    """The hub's own proof."""
    return proof(hub())


def small(spec: VaultClusterSpec) -> VaultClusterSpec:
    """One client, one other cluster and no injector: every kind of rule once."""
    network = replace(spec.network, injector=False)
    return replace(spec, clusters=spec.clusters[:2], clients=spec.clients[:1], network=network)


def proof(spec: VaultClusterSpec, policies: Sequence[dict[str, Any]] | None = None, *, mutate: bool = False) -> Proof:
    """Compare policies, by default the spec's own, with the declared flows."""
    items = list(network_policies(spec) if policies is None else policies)
    texts = {"policies.json": dumps({"apiVersion": "v1", "kind": "List", "items": items})}
    return prove(texts, dumps(declaration(spec)), "flows.json", mutate=mutate)


def test_the_allowed_flows_of_the_hub_are_the_declared_ones() -> None:
    """Nothing is missing, nothing is too much, and no side is wider than the other."""
    found = proven()
    assert found.findings == []
    assert found.policies == 6
    assert len(found.flows) == 37


def test_port_8201_is_only_open_between_servers() -> None:
    """Raft's port is in one flow, from the servers to the servers."""
    assert [(flow["from"], flow["to"]) for flow in proven().flows if "8201" in flow["ports"]] == [
        ("servers", "servers")
    ]


def test_the_drill_reaches_kms_and_the_snapshots_but_no_server() -> None:
    """A restored Vault may revoke leases: it finds no back end, nor the cluster that it is a copy of.

    The Agent takes the drill's report as datagrams, by UDP alone.
    """
    targets = {flow["to"].partition(" ")[0] for flow in proven().flows if flow["from"] == "drill"}
    assert targets == {"dns", "kms", "s3", "pod-identity", "datadog"}
    assert not [flow for flow in proven().flows if flow["to"] == "drill"]
    assert [flow["ports"] for flow in proven().flows if (flow["from"], flow["to"]) == ("drill", "datadog")] == [
        "8125/UDP"
    ]


def test_each_call_to_aws_goes_to_a_named_endpoint() -> None:
    """No rule of egress names a network that the spec does not: there is no way to the internet."""
    spec = hub()
    known = {*spec.network.kms_cidrs, *spec.network.s3_cidrs, spec.network.pod_identity}
    known |= {cidr for cluster in spec.clusters for cidr in cluster.api_cidrs}
    named = {
        peer["ipBlock"]["cidr"]
        for policy in network_policies(spec)
        for rule in policy["spec"].get("egress", [])
        for peer in rule["to"]
        if "ipBlock" in peer
    }
    assert named == known


@pytest.mark.parametrize(
    "change",
    [
        pytest.param(small, id="small"),
        pytest.param(lambda spec: replace(spec, name="other", namespace="elsewhere", nodes=7), id="renamed"),
        pytest.param(
            lambda spec: replace(spec, network=replace(spec.network, s3_cidrs=spec.network.kms_cidrs)),
            id="one network for kms and s3",
        ),
        pytest.param(
            lambda spec: replace(spec, network=replace(spec.network, kms_cidrs=("10.0.255.0/24",))), id="nested"
        ),
        pytest.param(
            lambda spec: replace(
                spec, audit=(*spec.audit, AuditDevice("agent", "socket", address="datadog-agent.datadog.svc:10518"))
            ),
            id="socket",
        ),
        pytest.param(
            lambda spec: replace(spec, load_balancer=replace(spec.load_balancer, cidrs=("10.0.0.0/16",))),
            id="load balancer around the endpoints",
        ),
        pytest.param(
            lambda spec: replace(
                spec,
                clusters=(replace(spec.clusters[0], pod_cidrs=("10.0.0.0/17", "fd00::/64")), *spec.clusters[1:]),
            ),
            id="known pods",
        ),
    ],
)
def test_policies_match_the_flows_of_other_specs(change: Any) -> None:
    """Overlapping networks are one peer with two purposes."""
    assert proof(change(hub())).findings == []


def list_ports(spec: VaultClusterSpec, source: str, target: str) -> list[str]:
    """Return the allowed ports between the peers with these words in their titles."""
    found = proof(spec)
    assert found.findings == []
    return [flow["ports"] for flow in found.flows if source in flow["from"] and target in flow["to"]]


def test_the_load_balancer_reaches_the_api_alone() -> None:
    """Its health checks and connections come from its subnets."""
    assert [(flow["to"], flow["ports"]) for flow in proven().flows if "10.0.253.0/24" in flow["from"]] == [
        ("servers", "8200/TCP")
    ]


def test_an_api_server_is_reached_at_the_port_of_its_url() -> None:
    """Other clusters keep their own port, and the local one also that of its Service."""
    local, remote, other = hub().clusters
    clusters = (replace(local, api="https://10.0.254.1:6443"), replace(remote, api="https://k3s.example:8443"), other)
    found = proof(replace(hub(), clusters=clusters, clients=()))
    assert found.findings == []
    ports = {(flow["from"], flow["to"].partition(" ")[2]): flow["ports"] for flow in found.flows}
    assert ports["servers", "(10.0.254.0/28)"] == ports["injector", "(10.0.254.0/28)"] == "443/TCP, 6443/TCP"
    assert (ports["servers", "(10.1.254.0/28)"], ports["servers", "(10.2.254.0/28)"]) == ("8443/TCP", "443/TCP")


@pytest.mark.parametrize(
    ("address", "expected"), [("10.9.0.7:5140", ["5140/TCP"]), ("[fd00::7]:5140", ["5140/TCP"]), ("127.0.0.1:5140", [])]
)
def test_an_audit_socket_at_an_address_is_reached(address: str, expected: list[str]) -> None:
    """One in the pod needs no rule."""
    spec = replace(small(hub()), audit=(*hub().audit, AuditDevice("siem", "socket", address=address)))
    assert list_ports(spec, "servers", "audit-siem") == expected


@pytest.mark.parametrize("address", ["vector.logging.svc:9000", "siem.example:514", "10.9.0.7:70000"])
def test_an_audit_socket_that_no_policy_can_allow_is_refused(address: str) -> None:
    """At its field: Vault would not enable the device."""
    text = HUB.read_text().replace("kind: stdout}", f"kind: socket, address: '{address}'}}")
    spec, (finding,) = read_spec(text, "hub.yaml")
    assert (spec, finding.code) == (None, "VLT002")
    assert address in finding.message


@pytest.mark.parametrize("product", ["vault", "openbao"])
def test_the_api_server_reaches_the_injector_of_the_official_chart(product: Literal["vault", "openbao"]) -> None:
    """The labels and the port are those of vault-helm 0.34.1 and openbao-helm 0.29.2, in a release of any name."""
    spec = replace(hub(), software=replace(hub().software, product=product), clients=())
    labels = {"app.kubernetes.io/name": f"{product}-agent-injector", "component": "webhook"}
    metadata = {"name": "injector", "namespace": "vault", "labels": labels | {"app.kubernetes.io/instance": "other"}}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": {"containers": [{"name": "injector"}]}}
    found = proof(spec, [*network_policies(spec), pod])
    assert found.findings == []
    assert {flow["ports"] for flow in found.flows if flow["to"] == "injector"} == {"8080/TCP"}


@pytest.mark.parametrize("name", ["deny", "servers"])
def test_a_missing_policy_fails_the_comparison(name: str) -> None:
    """The comparison sees what the policies say, and not the declaration twice."""
    wanted = {"deny": "vault-deny", "servers": Naming(hub()).service_account}[name]
    left = [each for each in network_policies(hub()) if each["metadata"]["name"] != wanted]
    assert proof(hub(), left).findings


@pytest.mark.slow
def test_each_change_of_a_rule_of_the_hub_is_noticed(capsys: pytest.CaptureFixture[str]) -> None:
    """Every part of every policy, dropped or widened, changes the answer."""
    found = proof(hub(), mutate=True)
    with capsys.disabled():
        said = f"{found.policies} policies, {len(found.flows)} flows, {found.mutants} mutants"
        print(f"\n{said}, {found.unnoticed} unnoticed")  # noqa: T201 - the figure that is to be shown
    assert found.findings == []
    assert (found.mutants, found.unnoticed) == (190, 0)


def test_a_client_with_the_pods_of_the_datadog_agent_is_one_peer() -> None:
    """The chart's schema refuses a rule that has a peer twice."""
    network = hub().network
    client = replace(hub().clients[0], namespace=network.datadog_namespace, labels=network.datadog_labels)
    servers = network_policies(replace(hub(), clients=(client, client)))[1]
    selectors = [each.get("podSelector") for each in servers["spec"]["ingress"][1]["from"]]
    assert selectors.count({"matchLabels": dict(network.datadog_labels)}) == 1
