"""The platform's pods fit on the system nodes and within Karpenter's limit."""

from dataclasses import replace

import pytest

from sightline_eks.component_registry import components_of
from sightline_eks.model.spec import NodeGroup
from sightline_eks.validation.capacity import check_cpu_limit, check_system_nodes
from sightline_eks.validation.node_sizes import find_size
from sightline_eks.validation.workloads import list_workloads
from tests.eks.fleets import ENVIRONMENTS, environment, sample
from tests.eks.infrastructure.stacks import vary


def describe(findings):
    return "\n".join(f"{finding.severity}: {finding.message}" for finding in findings)


def with_values(name, values):
    """Return an environment of a new fleet, whose components have these `addons.values`."""
    spec = vary(name, addons={"values": values}).spec
    members = tuple(replace(member, spec=spec) if member.spec.name == name else member for member in sample().members)
    return replace(sample(), members=members).select([name])[0]


@pytest.mark.parametrize(
    ("types", "count", "start", "end"),
    [
        (("t3.small",), 2, "error: the add-ons do not fit", "of 3 GiB"),
        (("r7g.medium",), 2, "error: the add-ons do not fit", "of 1.9 vCPUs"),
        (("m7i.large", "t3.small"), 3, "warning: the add-ons do not fit on 3 t3.small", "GiB"),
        (("m7g.medium",), 4, "warning: the add-ons may not fit", "vCPUs"),
        (("i4i.large",), 3, "warning: not checked", "i4i.large is not known"),
    ],
)
def test_small_system_nodes(types, count, start, end):
    text = describe(check_system_nodes(vary("prod", node_groups=(NodeGroup("system", types, count),))))
    assert text.startswith(start)
    assert text.endswith(end)


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_two_nodes_of_the_default_type_suffice(name):
    assert describe(check_system_nodes(vary(name, node_groups=(NodeGroup("system", min_size=2),)))) == ""


@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_the_requests_of_each_chart_are_found(name):
    """A new chart with other values would otherwise count for nothing."""
    env = environment(name)
    counted = {pods.name for pods in list_workloads(env) if pods.requests.gib and pods.place != "other nodes"}
    assert {part.name for part in components_of(env) if part.release} <= counted


@pytest.mark.slow
@pytest.mark.parametrize(
    ("values", "text"),
    [
        ({"metrics-server": {"replicas": 300, "resources": {"requests": None}}}, "of 330 pods"),
        ({"karpenter": {"replicas": 30}}, "error: the add-ons do not fit"),
        ({"argocd": {"controller": {"resources": {"requests": {"memory": "7.5Gi"}}}}}, "small for a pod of argocd"),
    ],
)
def test_the_values_of_the_spec_count(values, text):
    assert text in describe(check_system_nodes(with_values("prod", values)))


@pytest.mark.parametrize(
    ("name", "fields", "needed"),
    [("hub", {}, 6), ("nonprod", {}, 4), ("prod", {"shop": {"replicas": 9}}, 8)],
)
def test_each_limit_covers_the_pods_and_one_replacement(name, fields, needed):
    def check(limit):
        return describe(check_cpu_limit(vary(name, karpenter={"cpu_limit": limit}, **fields)))

    assert check(needed - 1).startswith(f"error: the pods of `{name}` need nodes with {needed} vCPUs")
    assert check(needed).startswith("warning")
    assert check(2 * needed) == ""


@pytest.mark.slow
@pytest.mark.parametrize(("millis", "text"), [(16_000, "with 96 vCPUs"), (40_000, "largest node")])
def test_larger_servers_of_vault_need_larger_nodes(millis, text):
    assert text in describe(check_cpu_limit(with_values("hub", {"vault": {"resources": {"cpuMillis": millis}}})))


def test_another_node_group_may_hold_the_pods():
    env = vary("hub", karpenter={"cpu_limit": 1}, node_groups=(NodeGroup("system"), NodeGroup("vault")))
    assert describe(check_cpu_limit(env)).startswith("warning")


@pytest.mark.slow
def test_the_sizes_are_those_that_ec2_describes():
    """Moto has a copy of `describe-instance-types`. No node gets less room here than it has."""
    from moto.ec2.models.instance_types import INSTANCE_TYPES

    sizes = {name: size for name in INSTANCE_TYPES if (size := find_size(name))}
    assert len(sizes) > 500
    for name, size in sizes.items():
        real = INSTANCE_TYPES[name]
        network = real["NetworkInfo"]
        addresses = network["MaximumNetworkInterfaces"] * (network["Ipv4AddressesPerInterface"] - 1)
        assert (size.cpus, size.gib * 1024) == (real["VCpuInfo"]["DefaultVCpus"], real["MemoryInfo"]["SizeInMiB"]), name
        assert size.plain_pods <= addresses + 2, name
        assert size.max_pods >= min(110, addresses * 16 + 2), name


@pytest.mark.parametrize(
    ("name", "prefixes", "warns"),
    [("m7g.medium", False, True), ("m7g.medium", True, False), ("m7g.large", False, False)],
)
def test_small_nodes_hold_few_pods_without_prefixes(name, prefixes, warns):
    env = vary("prod", node_groups=(NodeGroup("system", (name,), 6),), network={"prefix_delegation": prefixes})
    assert ("may lack addresses" in describe(check_system_nodes(env))) == warns
