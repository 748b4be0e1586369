"""The builders of objects and NetworkPolicies."""

from ipaddress import IPv4Network, collapse_addresses

import pytest

from sightline_core import yaml_writer
from sightline_kube import builders, network_policies
from sightline_kube.pods import templates
from sightline_kube.podsecurity import violations
from sightline_kube.podsecurity.control_model import Profile
from sightline_kube.reader import read_bundle


@pytest.mark.parametrize(
    ("pod_security", "container_security", "restricted"),
    [
        (builders.build_pod_security(7), builders.CONTAINER_SECURITY, True),
        (builders.build_pod_security(7, fs_group=8, persistent=True), builders.CONTAINER_SECURITY, True),
        ({}, builders.STANDALONE_CONTAINER_SECURITY, True),
        ({}, builders.CONTAINER_SECURITY, False),
    ],
)
def test_security_contexts_meet_the_restricted_profile(pod_security, container_security, restricted):
    spec = {"securityContext": pod_security, "containers": [{"name": "app", "securityContext": container_security}]}
    bundle, _ = read_bundle({"pod.yaml": yaml_writer.dump(builders.build_object("v1", "Pod", "app", spec=spec))})
    [pod] = templates(bundle)
    assert (not list(violations(pod, Profile.RESTRICTED))) == restricted


def test_empty_metadata_is_left_out():
    assert builders.build_object("v1", "Namespace", "shop", "", {})["metadata"] == {"name": "shop"}


def test_a_policy_without_rules_denies_both_directions():
    policy = network_policies.build_network_policy("deny", "shop", {})
    assert policy["spec"] == {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}


def test_a_policy_with_rules_names_only_their_directions():
    rules = [{"ports": network_policies.build_ports(53, "53/UDP", "53/TCP")}]
    assert network_policies.build_network_policy("dns", "shop", {"app": "cart"}, egress=rules)["spec"] == {
        "podSelector": {"matchLabels": {"app": "cart"}},
        "policyTypes": ["Egress"],
        "egress": [{"ports": [{"port": 53, "protocol": "TCP"}, {"port": 53, "protocol": "UDP"}]}],
    }


def test_networks_are_merged_within_each_ip_version():
    peers = network_policies.build_cidr_peers(["fd00::/8", "10.0.1.0/24", "10.0.0.0/24", "10.0.0.8/32"])
    assert [peer["ipBlock"]["cidr"] for peer in peers] == ["10.0.0.0/23", "fd00::/8"]


def test_public_networks_are_the_complement_of_private_ones():
    networks = [*network_policies.list_public_networks(), *map(IPv4Network, network_policies.PRIVATE_CIDRS)]
    assert list(collapse_addresses(networks)) == [IPv4Network("0.0.0.0/0")]
    assert sum(network.num_addresses for network in networks) == 2**32
