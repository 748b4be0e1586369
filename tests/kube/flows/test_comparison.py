"""Computed flows are compared with the declared ones, each difference with its reason and its place."""

from typing import Any

import pytest

from sightline_kube.flows.declarations import read_declared
from tests.kube.flows.helpers import declaration, messages, proof
from tests.kube.objects import bundle, pod, policy

PROXY = {
    "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "edge"}},
    "podSelector": {"matchLabels": {"app": "proxy"}},
}
PEERS: dict[str, Any] = {
    "web": {"namespace": "shop", "labels": {"app": "web"}},
    "proxy": {"namespace": "edge", "labels": {"app": "proxy"}},
    "database": {"cidrs": ["10.0.9.0/28"]},
}
FLOWS = [{"from": "proxy", "to": "web", "ports": [8080]}, {"from": "web", "to": "database", "ports": [5432]}]
WEB = pod("web", ports=[{"name": "http", "containerPort": 8080}])
DENY = policy("deny", {}, policyTypes=["Ingress", "Egress"])


def allow(ingress: Any = None, egress: Any = None) -> dict[str, Any]:
    default_in = [{"from": [PROXY], "ports": [{"port": "http"}]}]
    default_out = [{"to": [{"ipBlock": {"cidr": "10.0.9.0/28"}}], "ports": [{"port": 5432}]}]
    return policy(
        "allow",
        {"app": "web"},
        policyTypes=["Ingress", "Egress"],
        ingress=default_in if ingress is None else ingress,
        egress=default_out if egress is None else egress,
    )


def found(
    *objects: dict[str, Any], flows: list[dict[str, Any]] | None = None, peers: dict[str, Any] | None = None
) -> dict[str, str]:
    declared = declaration(FLOWS if flows is None else flows, PEERS | (peers or {}))
    return dict(messages(proof(list(objects), declared)))


def test_equal_matrices_have_no_findings() -> None:
    """What is declared is allowed and nothing else; the proof lists the flows."""
    proved = proof([WEB, DENY, allow()], declaration(FLOWS, PEERS))
    assert proved.findings == []
    assert list(proved.flows) == [
        {"from": "proxy", "to": "web", "ports": "8080/TCP"},
        {"from": "web", "to": "database (10.0.9.0/28)", "ports": "5432/TCP"},
    ]


def test_a_blocked_flow_names_its_declaration_and_the_blocking_policies() -> None:
    proved = proof([WEB, DENY, allow(ingress=[])], declaration(FLOWS, PEERS))
    (finding,) = proved.findings
    assert finding.code == "FLOW001"
    assert finding.message == "proxy cannot reach 8080/TCP of web"
    assert finding.span is not None
    assert finding.span.file == "flows.yaml"
    assert finding.note == "no ingress rule of deny, allow (web) allows it"
    assert [each.span.file for each in finding.related] == ["m.yaml", "m.yaml"]


def test_a_superfluous_flow_names_its_rule() -> None:
    """The place is the rule that opens it."""
    proved = proof([WEB, DENY, allow(ingress=[{"from": [PROXY]}])], declaration(FLOWS, PEERS))
    (finding,) = proved.findings
    assert finding.code == "FLOW002"
    assert "proxy can reach 1-8079/TCP, 8081-65535/TCP, all UDP, all SCTP of web" in finding.message
    assert finding.span is not None
    assert finding.span.file == "m.yaml"
    assert "an ingress rule of allow allows it" in finding.note
    assert "no policy restricts the egress of proxy" in finding.note


@pytest.mark.parametrize(
    ("ingress", "message"),
    [
        (
            [{"from": [{"namespaceSelector": PROXY["namespaceSelector"]}], "ports": [{"port": 8080}]}],
            "undeclared flow: any other pod of edge can",
        ),
        (
            [{"from": [{**PROXY, "namespaceSelector": {}}], "ports": [{"port": 8080}]}],
            "undeclared flow: a pod with the labels of proxy in any",
        ),
        (
            [{"from": [{"namespaceSelector": {}}], "ports": [{"port": 8080}]}],
            "undeclared flow: a pod of any other namespace can",
        ),
        (
            [{"from": [PROXY, {"ipBlock": {"cidr": "10.0.0.0/8"}}], "ports": [{"port": 8080}]}],
            "undeclared flow: the rest of the network (10.0.0.0/8) can",
        ),
    ],
)
def test_a_wide_rule_reports_the_undeclared_peer(ingress: Any, message: str) -> None:
    said = found(WEB, DENY, allow(ingress=ingress))
    assert any(each.startswith(message) for each in said), said


def test_a_policy_that_checks_only_one_of_two_labels_is_reported() -> None:
    two = {"proxy": {"namespace": "edge", "labels": {"app": "proxy", "tier": "front"}}}
    said = found(WEB, DENY, allow(), peers=two)
    assert list(said) == ["undeclared flow: a pod like proxy without its label tier can reach 8080/TCP of web"]


def test_a_missing_default_deny_is_reported() -> None:
    """Where no policy denies by default, other pods of the namespace are open."""
    said = found(WEB, allow())
    assert any(each.startswith("undeclared flow: any other pod of shop can reach") for each in said)


def test_a_flow_blocked_by_only_one_side_is_a_warning() -> None:
    api = pod("api")
    wide = policy("api", {"app": "api"}, policyTypes=["Egress"], egress=[{"to": [{"podSelector": {}}]}])
    said = found(WEB, api, DENY, allow(), wide)
    assert set(said.values()) == {"FLOW006"}
    assert any("allow Pod/api of shop to reach" in each for each in said)


def test_the_blocked_half_of_a_network_is_reported() -> None:
    half = [{"to": [{"ipBlock": {"cidr": "10.0.9.0/29"}}], "ports": [{"port": 5432}]}]
    assert list(found(WEB, DENY, allow(egress=half))) == ["web cannot reach 5432/TCP of database (10.0.9.0/28)"]


def test_service_ports_are_translated_to_pod_ports() -> None:
    service: dict[str, Any] = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": "http"}]},
    }
    flows = [{"from": "proxy", "to": "web", "ports": [80]}, FLOWS[1]]
    peer = {"web": {"namespace": "shop", "service": "web"}}
    assert found(WEB, DENY, allow(), service, flows=flows, peers=peer) == {}
    service["spec"]["ports"] = [{"port": 80, "targetPort": 8080}, {"port": "odd"}]
    assert found(WEB, DENY, allow(), service, flows=flows, peers=peer) == {}
    wrong = [{"from": "proxy", "to": "web", "ports": [81]}]
    assert found(WEB, DENY, allow(), service, flows=wrong, peers=peer) == {"Service/web has no port 81/TCP": "FLOW003"}
    gone = {"web": {"namespace": "shop", "service": "wbe"}}
    assert "Service `wbe` not found in namespace `shop`" in found(WEB, DENY, allow(), service, peers=gone)


def test_ip_blocks_match_pods_if_pod_networks_are_declared() -> None:
    out = allow(egress=[{"to": [{"ipBlock": {"cidr": "10.0.0.0/8"}}]}])
    text = declaration([], PEERS)
    before = messages(proof([WEB, pod("api", namespace="other"), DENY, out], text))
    after = messages(proof([WEB, pod("api", namespace="other"), DENY, out], f"podNetworks: [10.4.0.0/16]\n{text}"))
    assert not any("of Pod/api" in each for each in before)
    assert any("of Pod/api" in each for each in after)


@pytest.mark.parametrize(
    ("block", "meant"),
    [
        ({"cidr": "10.4.2.0/24"}, True),
        ({"cidr": "10.5.0.0/16"}, False),
        ({"cidr": "10.0.0.0/8", "except": ["10.4.0.0/16"]}, False),
        ({"cidr": "10.0.0.0/8", "except": ["10.4.0.0/17"]}, True),
        ({"cidr": "10.0.0.0/8", "except": ["10.4.0.0/17", "10.4.128.0/17"]}, False),
    ],
)
def test_an_ip_block_matches_overlapping_pod_networks(block: dict[str, Any], meant: bool) -> None:  # noqa: FBT001 - a column
    """Some address of the pods' network in the block, and not all of those excepted, is enough."""
    text = f"podNetworks: [10.4.0.0/16]\n{declaration([], PEERS)}"
    said = messages(
        proof([WEB, pod("api", namespace="other"), DENY, allow(egress=[{"to": [{"ipBlock": block}]}])], text)
    )
    assert any("of Pod/api" in each for each in said) is meant


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "the file is empty"),
        ("version: v2\n", "unsupported version `v2`"),
        ("[]\n", "the document must be a mapping with subjects, podNetworks, peers, flows, not a list"),
        ("version: sightline/flows/v1\nflow: []\n", "unknown field `flow`"),
        ("version: sightline/flows/v1\npeers: {a: {}}\n", "peer `a` requires either `namespace` or `cidrs`"),
        (
            "version: sightline/flows/v1\npeers: {a: {namespace: b, cidrs: [10.0.0.0/8]}}\n",
            "peer `a` requires either `namespace` or `cidrs`",
        ),
        ("version: sightline/flows/v1\npeers: {a: {cidrs: [10.0.0.1/8]}}\n", "`10.0.0.1/8` is not a CIDR"),
        (
            "version: sightline/flows/v1\npeers: {a: {namespace: b}}\nflows: [{from: a, to: a}]\n",
            "missing field `ports`",
        ),
        (
            "version: sightline/flows/v1\npeers: {a: {namespace: b}}\nflows: [{from: a, ports: [1]}]\n",
            "missing field `to`",
        ),
        (
            "version: sightline/flows/v1\npeers: {a: {namespace: b}}\nflows: [{from: a, to: b, ports: [1]}]\n",
            "unknown peer `b`",
        ),
        (
            "version: sightline/flows/v1\npeers: {a: {namespace: b}}\nflows: [{from: a, to: a, ports: [x]}]\n",
            "`x` is not a port",
        ),
        ("version: sightline/flows/v1\n---\nversion: sightline/flows/v1\n", "only one document is allowed"),
    ],
)
def test_an_invalid_declaration_gives_one_finding(text: str, message: str) -> None:
    _, findings = read_declared(text, "flows.yaml", bundle())
    assert [finding.message for finding in findings] == [message]
    assert findings[0].span is not None


REFUSED: list[tuple[dict[str, Any], str]] = [
    ({"from": [{}]}, "empty peer"),
    ({"from": [{"podselector": {}}]}, "unknown field `podselector` of a peer"),
    ({"from": [{"ipBlock": {"cidr": "10.0.0.0/8"}, "podSelector": {}}]}, "ipBlock cannot be combined"),
    ({"from": [{"ipBlock": {"cidr": "10.0.0.0"}}]}, "not a CIDR"),
    ({"from": [{"ipBlock": {"cidr": "10.0.0.1/8"}}]}, "10.0.0.1/8 means 10.0.0.0/8"),
    ({"from": [{"ipBlock": {"cidr": "10.0.0.0/8", "except": ["11.0.0.0/16"]}}]}, "is not inside 10.0.0.0/8"),
    ({"from": [{"ipBlock": {"cidr": "10.0.0.0/8", "except": ["10.0.0.0/8"]}}]}, "is not inside 10.0.0.0/8"),
    (
        {"from": [{"podSelector": {"matchExpressions": [{"key": "a", "operator": "Is"}]}}]},
        "unknown operator Is",
    ),
    ({"from": [{"podSelector": {"matchExpressions": [{"key": "a", "operator": "In"}]}}]}, "In requires values"),
    ({"ports": [{"port": 0}]}, "invalid port 0"),
    ({"ports": [{"port": "80"}]}, "invalid port '80'"),
    ({"ports": [{"port": 80, "protocol": "tcp"}]}, "unknown protocol tcp"),
    ({"ports": [{"port": "http", "endPort": 81}]}, "endPort requires a numeric port"),
    ({"ports": [{"port": 80, "endPort": 79}]}, "endPort requires a numeric port"),
]
"""Rules that cannot be read, and why."""


@pytest.mark.parametrize(("rule", "message"), REFUSED)
def test_an_invalid_policy_gives_one_finding_and_is_not_compared(rule: dict[str, Any], message: str) -> None:
    proved = proof([WEB, policy("p", {}, ingress=[rule])], declaration([], {}))
    assert [finding.code for finding in proved.findings] == ["FLOW004"]
    assert message in proved.findings[0].message
    assert list(proved.flows) == []


def test_every_mutant_of_a_needed_policy_is_noticed() -> None:
    """No part of these policies can be dropped or widened without a new finding."""
    proved = proof([WEB, DENY, allow()], declaration(FLOWS, PEERS), mutate=True)
    assert proved.findings == []
    assert (proved.mutants, proved.unnoticed) == (16, 0)


def test_every_mutant_of_several_peers_ports_and_exceptions_is_noticed() -> None:
    monitor = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "watch"}}}
    peers = {
        **PEERS,
        "monitor": {"namespace": "watch"},
        "database": {"cidrs": ["10.0.9.0/28"]},
        "gateway": {"cidrs": ["10.0.9.1/32"]},
    }
    block = {"ipBlock": {"cidr": "10.0.9.0/28", "except": ["10.0.9.1/32"]}}
    both = [{"from": [PROXY, monitor], "ports": [{"port": 8080}, {"port": 8081}]}]
    out = [{"to": [block], "ports": [{"port": 5432}]}]
    flows = [
        {"from": ["proxy", "monitor"], "to": "web", "ports": [8080, 8081]},
        {"from": "web", "to": "database", "ports": [5432]},
    ]
    watch = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "watch"}}
    proved = proof([WEB, DENY, watch, allow(ingress=both, egress=out)], declaration(flows, peers), mutate=True)
    wrong = [finding for finding in proved.findings if "any other pod of watch" not in finding.message]
    assert wrong == []
    assert proved.mutants == 23
    assert proved.unnoticed == 0


def test_unused_parts_are_reported() -> None:
    """A repeated rule and a policy without pods can be removed."""
    again = policy(
        "again", {"app": "web"}, policyTypes=["Ingress"], ingress=[{"from": [PROXY], "ports": [{"port": 8080}]}]
    )
    nobody = policy("nobody", {"app": "gone"}, policyTypes=["Ingress"])
    said = messages(proof([WEB, DENY, allow(), again, nobody], declaration(FLOWS, PEERS), mutate=True))
    assert said["removing `nobody` has no effect"] == "FLOW005"
    assert said["removing ingress rule 1 of `again` has no effect"] == "FLOW005"
