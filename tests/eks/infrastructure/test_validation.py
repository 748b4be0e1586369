"""What AWS would refuse is reported before a template is rendered."""

from dataclasses import replace
from ipaddress import IPv4Network

import pytest

from sightline_aws.needs import AwsNeeds, Bucket, Endpoint, Key, Role
from sightline_eks.infrastructure.regions import read_instance_offerings
from sightline_eks.model.spec import NodeGroup
from sightline_eks.validation.stack import (
    _check_domains,
    check_needs,
    check_node_groups,
    check_offers,
    check_stack,
    validate,
)
from tests.eks.fleets import environment, sample
from tests.eks.infrastructure.stacks import vary


def list_messages(rule, env):
    return [message for _, message, _ in rule.check(env)]


def test_the_sample_has_no_finding():
    """Not even a warning."""
    assert list(validate(sample())) == []


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"instance_types": ("m99.large",)}, "unknown instance type `m99.large`"),
        ({"instance_types": ("m7i.large", "m7g.large")}, "m7g.large is arm64, but m7i.large is x86_64"),
        ({"instance_types": ("m7i.large", "g5.xlarge")}, "g5.xlarge needs other drivers than m7i.large"),
        ({"instance_types": ("m7i.large", "m7i.large")}, "duplicate instance type m7i.large"),
        (
            {"instance_types": ("t2.large",)},
            "t2.large is not built on Nitro, which the prefix delegation of the VPC CNI needs",
        ),
        ({"instance_types": ("a1.large",)}, "a1.large does not run Amazon Linux 2023"),
        ({"disk_gib": 100_000}, "the volume is too large"),
        ({"version": "1.37"}, "nodes of 1.37 cannot join a cluster of 1.36"),
        ({"version": "1.32"}, "nodes of 1.32 cannot join a cluster of 1.36"),
    ],
)
def test_a_node_group_that_cannot_start(fields, message):
    """Each mistake gives one finding."""
    assert list_messages(check_node_groups, vary("prod", node_groups=(NodeGroup("system", **fields),))) == [message]


def role(name, namespace="billing", account="api", why="why"):
    return {"roles": (Role(name, why, namespace, account, ()),)}


def bucket(name, replica_region=""):
    return {"buckets": (Bucket(name, "why", "key", replica_region=replica_region),)}


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"keys": (Key("secrets", "why"),)}, "the key `secrets` of `ours` belongs to the platform"),
        (
            {"keys": (Key("sightline-prod-logs", "why"),)},
            "the key `sightline-prod-logs` of `ours` belongs to the platform",
        ),
        (role("node"), "the role `node` of `ours` belongs to the platform"),
        (role("karpenter"), "the role `karpenter` of `ours` belongs to the platform"),
        (role("x", "velero", "velero"), "the service account `velero/velero` of `ours` belongs to `velero`"),
        (
            role("x", "kube-system", "aws-node"),
            "the service account `kube-system/aws-node` of `ours` belongs to the platform",
        ),
        (role("x", "Billing"), "invalid service account `Billing/api`"),
        (role("x", why="{{resolve:ssm:/password}}"), "`why` of `x` cannot be a description"),
        (role("x", why="a → b"), "`why` of `x` cannot be a description"),
        (
            bucket("sightline-hub-velero-111111111111"),
            "the bucket `sightline-hub-velero-111111111111` of `ours` belongs to `hub`",
        ),
        (bucket("10.0.0.1"), "S3 refuses the name `10.0.0.1`"),
        (bucket("acme", "eu-central-1"), "`ours` cannot have replicas in `eu-central-1`"),
        (
            bucket("acme", "eu-west-1") | {"keys": (Key("key", "why", multi_region=True),)},
            "the replicated bucket `acme` has a multi-Region key",
        ),
        (bucket("acme", "mars-1"), "`ours` cannot have replicas in `mars-1`"),
        ({"endpoints": (Endpoint("${AWS::Region}", "why"),)}, "invalid service `${AWS::Region}`"),
    ],
)
def test_needs_that_cannot_be_created(fields, message):
    """The finding points to the entry of `addons.needs`."""
    env = replace(environment("prod"), needs=(AwsNeeds("fine"), AwsNeeds("ours", **fields)))
    assert [each[:2] for each in check_needs.check(env)] == [(("addons", "needs", 1), message)]


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"region": "eu-centre-1"}, "unknown region `eu-centre-1`"),
        ({"region": "us-west-1"}, "an account has only 2 zones in us-west-1"),
        ({"region": "ca-central-1"}, "ca-central-1 lacks one of the zones a, b and c"),
        (
            {"network": {"dns_zone": "a.platform.internal"}},
            "the private zone platform.internal hides a.platform.internal",
        ),
        (
            {"network": {"dns_zone": "nonprod.sightline.example"}},
            "`nonprod` has the zone nonprod.sightline.example, too",
        ),
        ({"network": {"endpoints": ("ecr-api",)}}, "two services differ only in . and -"),
        (
            {"network": {"cidr": IPv4Network("10.2.0.0/20"), "endpoints": tuple("abcdefghijklmnopqrstuv")}},
            "28 endpoints, but room for 27",
        ),
        (
            {"access": {"key_administrators": ("arn:aws:iam::111111111111:role/a",)}},
            "no administrator is in the account 333333333333",
        ),
        (
            {"budget": {"notify": tuple(f"{each}@a.example" for each in range(11))}},
            "a budget has at most 10 recipients",
        ),
        ({"budget": {"notify": ("${Token[TOKEN.1]}@a.example",)}}, "an address has a `{`"),
    ],
)
def test_a_stack_that_cannot_work(fields, message):
    """Each mistake gives one finding."""
    assert list_messages(check_stack, vary("prod", **fields)) == [message]


@pytest.mark.parametrize(
    "repository", ["https://git.acme.com/a.git", "git@git.acme.com:a.git", "ssh://git@git.acme.com:22/a"]
)
def test_a_private_zone_that_hides_the_repository(repository):
    """Argo CD could not resolve it."""
    fleet = replace(sample(), shared=replace(sample().shared, internal_domain="acme.com", repository=repository))
    assert "the private zone acme.com hides git.acme.com" in [each[1] for each in _check_domains(fleet.hub)]


def test_what_a_region_lacks_is_a_warning(monkeypatch):
    """AWS keeps adding types and raises quotas, so rendering goes on."""
    offered = read_instance_offerings()["ca-west-1"] - {"m7i.large"}
    monkeypatch.setitem(read_instance_offerings(), "ca-west-1", offered)
    assert list_messages(check_offers, vary("prod", region="ca-west-1")) == [
        "ca-west-1 does not offer m7i.large",
        "CloudFormation cannot create a budget in ca-west-1",
    ]
    monkeypatch.setattr("sightline_eks.validation.stack._MAX_RULES", 3)
    assert "the security group `vault` has 4 ingress rules" in list_messages(check_offers, environment("hub"))
