"""What is derived from the specs and the components before the CDK starts."""

import gzip
import json
from dataclasses import replace
from importlib.resources import files
from ipaddress import IPv4Network

import pytest

from sightline_aws.needs import AwsNeeds, Role
from sightline_eks.infrastructure import ports
from sightline_eks.infrastructure.instance_types import find_ami_type, find_architecture, find_obstacle
from sightline_eks.infrastructure.needs import make_resources
from sightline_eks.infrastructure.parameters import list_parameters
from sightline_eks.infrastructure.regions import WITHOUT_BUDGETS, read_instance_offerings
from sightline_eks.model.component import Addresses, Component, Flow, Pods
from sightline_eks.model.flow_peers import POD_IDENTITY, Peers
from tests.eks.fleets import environment, sample

PODS = Pods("web", "web", {"app": "web"})
OFFICE = Addresses("office", (IPv4Network("10.9.0.0/25"), IPv4Network("10.9.0.128/25")))


def test_parameters_come_from_the_outputs_of_the_other_stacks():
    """They are empty until those are deployed."""
    assert list_parameters(environment("prod")) == {"HubVpcId": "", "ZoneDelegated": ""}
    outputs = {"hub": {"VpcId": "vpc-1"}, "prod": {"PeeringId": "pcx-2", "DnsZoneNameServers": "ns-1.example"}}
    members = tuple(replace(member, outputs=outputs.get(member.spec.name, {})) for member in sample().members)
    assert list(map(list_parameters, replace(sample(), members=members).environments)) == [
        {"NonprodPeeringId": "", "ProdPeeringId": "pcx-2"},
        {"HubVpcId": "vpc-1", "ZoneDelegated": ""},
        {"HubVpcId": "vpc-1", "ZoneDelegated": "true"},
    ]


@pytest.mark.parametrize(
    ("connect", "expected"),
    [
        (lambda peers: (PODS, peers.internet, (22,)), {"nodes egress 0.0.0.0/0 tcp 22"}),
        (lambda _: (OFFICE, PODS, ("53/UDP",)), {"nodes ingress 10.9.0.0/24 udp 53"}),
        (
            lambda peers: (PODS, peers.endpoints, (587,)),
            {"nodes egress endpoints tcp 587", "endpoints ingress nodes tcp 587"},
        ),
        (
            lambda peers: (PODS, peers.hub_service("vault"), (8200,)),
            {"nodes egress vault tcp 8200", "vault ingress nodes tcp 8200"},
        ),
        (lambda peers: (PODS, peers.api_server, (443,)), set()),
        (lambda _: (PODS, POD_IDENTITY, (80,)), set()),
        (lambda peers: (peers.nodes, PODS, (8080,)), set()),
        (lambda _: (PODS, PODS, (8080,)), set()),
    ],
)
def test_a_flow_adds_the_rules_that_it_needs(connect, expected, monkeypatch):
    """Addresses that a group has are named by that group; what is allowed already adds nothing."""
    hub = environment("hub")

    def list_rules(*flows):
        monkeypatch.setattr(ports, "components_of", lambda _: (Component("web", flows=flows),))
        return set(ports.list_rules(hub))

    added = list_rules(Flow(*connect(Peers(hub)), "it's <needed> " * 40)) - list_rules()
    assert {f"{r.group} {r.direction} {r.peer} {r.port.protocol} {r.port.number}" for r in added} == expected
    assert all(each.description == ("web: " + "its needed " * 40)[:255] for each in added)


def test_a_role_of_the_spec_replaces_that_of_a_component():
    """The service account keeps one association."""

    def find_roles(env):
        return {
            each["Properties"]["RoleArn"]["Fn::GetAtt"][0]
            for each in make_resources(env).values()
            if each["Properties"].get("ServiceAccount") == "karpenter"
        }

    ours = AwsNeeds("ours", roles=(Role("scaler", "ours", "karpenter", "karpenter", ()),))
    assert find_roles(environment("prod")) == {"KarpenterRole"}
    assert find_roles(replace(environment("prod"), needs=(ours,))) == {"ScalerRole"}


@pytest.mark.slow
def test_names_of_instance_types_are_read_as_ec2_describes_them():
    """Moto has the answers of DescribeInstanceTypes."""
    described = json.loads(gzip.decompress((files("moto") / "ec2/resources/instance_types.json.gz").read_bytes()))
    assert len(described) > 800
    for name, facts in described.items():
        if not name.startswith(("mac", "a1.")):
            assert bool(find_obstacle(name)) == (facts.get("Hypervisor") == "xen"), name
            assert find_architecture(name) in facts["ProcessorInfo"]["SupportedArchitectures"], name
            makers = {each["Manufacturer"] for each in facts.get("GpuInfo", {}).get("Gpus", ())}
            assert find_ami_type(name).endswith("NVIDIA") == ("NVIDIA" in makers), name


@pytest.mark.slow
def test_the_regions_without_budgets_are_those_of_cfn_lint():
    """A new release of cfn-lint shows when AWS adds the type to a region."""
    from cfnlint.schema import PROVIDER_SCHEMA_MANAGER

    regions = {offer for offer in read_instance_offerings() if not offer.startswith(("cn-", "us-gov-"))}
    lacking = {
        region for region in regions if "AWS::Budgets::Budget" not in PROVIDER_SCHEMA_MANAGER.get_resource_types(region)
    }
    assert lacking == WITHOUT_BUDGETS
