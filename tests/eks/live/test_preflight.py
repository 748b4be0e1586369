"""`preflight` names each planted fault in moto, and none in a clean account."""

import json
import re
from functools import cache
from unittest.mock import patch

import pytest
from botocore.client import BaseClient
from botocore.exceptions import ClientError
from botocore.loaders import create_loader

from sightline_core.cli import run
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.operations.aws_reader import AwsReader
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.preflight.checklist import check_account
from tests.eks.fleets import EXTERNAL_VAULT, RENDERED, SPECS, copy_external_specs, environment, fleet_of
from tests.eks.infrastructure.stacks import vary
from tests.eks.live.account_faults import FAULTS, INDEPENDENT
from tests.eks.live.company import REGION, VCPUS, Company, open_account
from tests.eks.live.reports import ROOT, assert_problems
from tests.eks.operations.aws import use_credentials
from tests.support.servers import cloudformation, moto, ports

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

RIGHTS = set(re.findall(r'"(\w+:\w+)"', (ROOT / "docs/eks/verify.md").read_text()))
LOADER = create_loader()
"""Shared, as a session takes a second to read the models of the services."""
synthesize = cache(render_template)


@pytest.fixture
def company():
    with open_account() as company:
        yield company


@pytest.fixture(scope="module")
def render_once():
    """The planted faults change nothing in a template that is read before it is deployed."""
    templates = {}
    return lambda env: templates.get(env.name) or templates.setdefault(env.name, render_template(env))


def read_rendered(env):
    return (RENDERED / env.name / "aws/template.json").read_text()


def check(env, render=synthesize, denied=(), calls=None):
    """Return the report. Each call must be one of the documented rights, which only read."""
    call_api, calls = BaseClient._make_api_call, set() if calls is None else calls

    def record(client, operation, parameters):
        action = f"{client.meta.service_model.signing_name}:{operation}".replace("ListBuckets", "ListAllMyBuckets")
        calls.add(action)
        if action in denied:
            raise ClientError({"Error": {"Code": "AccessDenied", "Message": f"no {action}"}}, operation)
        return call_api(client, operation, parameters)

    with patch.object(BaseClient, "_make_api_call", record), patch("botocore.session.create_loader", lambda _: LOADER):
        report = check_account(Account(env, AwsReader(env.spec.region, None), render))
    assert calls - RIGHTS == {"sts:GetCallerIdentity"}
    assert all(re.match(r"\w+:(Describe|Get|List)", action) for action in RIGHTS)
    return report


def read_prod(company, folder):
    return fleet_of(company.write_specs(folder)).select(["prod"])[0]


@pytest.mark.long
def test_a_clean_account_passes_and_then_each_fault_is_named(company, tmp_path, render_once):
    company.build_network()
    assert_problems(check(read_prod(company, tmp_path), render_once))
    for plant in INDEPENDENT:
        plant(company)
    report = check(read_prod(company, tmp_path), render_once)
    assert_problems(report, *(pattern for plant in INDEPENDENT for pattern in FAULTS[plant]))
    assert report.exit_code == 1


@pytest.mark.costly_except("leftovers", "full_subnet", "deleted_nat", "closed_endpoint")
@pytest.mark.parametrize("plant", [plant for plant in FAULTS if plant not in INDEPENDENT])
def test_a_fault_is_named(plant, company, tmp_path, render_once):
    company.build_network()
    plant(company)
    assert_problems(check(read_prod(company, tmp_path), render_once), *FAULTS[plant])


def test_another_account_is_not_read(company):
    calls = set()
    report = check(environment("hub"), calls=calls)
    assert_problems(report, f"fail identity: .* account {company.account.number}", "unknown all others")
    assert calls == {"sts:GetCallerIdentity"}


@pytest.mark.long
def test_what_is_denied_is_not_checked(company, tmp_path, render_once):
    company.build_network()
    env, calls = read_prod(company, tmp_path), set()
    assert check(env, render_once, calls=calls).exit_code == 0
    for action in calls & RIGHTS:
        report = check(env, render_once, denied=[action])
        assert_problems(report, f"unknown .*no {action}")
        assert report.exit_code == 3


@pytest.mark.long
def test_two_stacks_in_an_existing_vpc(company, tmp_path, capsys):
    company.build_network()
    company.set_quota(*VCPUS, 176)
    company.connection["port"] = 6432
    company.application["connections"].append(company.connection | {"name": "own", "port": 1, "add_ingress_rule": True})
    prod = read_prod(company, tmp_path)
    assert_problems(check(prod), "warning connections: .* 6432")
    for env in prod.fleet.environments:
        outputs = company.account.deploy(synthesize(env), env.prefix, REGION)
    nodes = outputs["NodeSecurityGroupId"]
    assert_problems(check(prod), f"fail connections: .* 6432; their group is {nodes}")
    company.admit(company.database, 6432, UserIdGroupPairs=[{"GroupId": nodes}])
    assert run(["eks", "preflight", str(tmp_path), "--env", "prod", "--json"]) == 0
    output = json.loads(capsys.readouterr().out)
    assert {reason["status"] for reason in output["data"]["reasons"]} == {"ok"}
    assert "EKS005" in [finding["code"] for finding in output["diagnostics"]]  # The shared account.


def test_the_quotas_and_versions_for_a_new_vpc(company, monkeypatch):
    assert_problems(check(environment("prod"), read_rendered))
    company.build_network()
    company.log_in(monkeypatch, "auditor")
    for service, code in (("ec2", "L-0263D0A3"), ("vpc", "L-F678F1CE"), ("vpc", "L-A4707A72"), ("vpc", "L-FE5A380F")):
        company.set_quota(service, code, 1)
    version = environment("prod").fleet.versions.addons["coredns"].versions["1.36"]
    assert_problems(
        check(environment("prod"), lambda env: read_rendered(env).replace(version, "v9.9.9")),
        "warning identity: .* cannot deploy",
        "fail quotas: Elastic IPs: 1 in use and 3 ",
        "fail quotas: VPCs: 2 in use and 1 ",
        "fail quotas: internet gateways",
        "fail quotas: NAT gateways in eu-central-1a: 1 in use and 1 ",
        f"fail add-ons: EKS has no coredns v9.9.9 .*{version}",
    )


def test_the_amis_and_the_boundary_must_exist(company):
    """SSM is asked at Karpenter's paths. A release of the node groups must also have the right patch version."""
    boundary = f"arn:aws:iam::{company.account.number}:policy/boundary"
    env = vary("prod", karpenter={"ami": "al2023@v20260304"}, access={"permissions_boundary": boundary})
    assert_problems(
        check(env, lambda env: read_rendered(env).replace("1.36.2-", "1.36.9-")),
        "fail images: .* /aws/service/eks/optimized-ami/1.36/amazon-linux-2023/x86_64/standard/"
        "amazon-eks-node-al2023-x86_64-standard-1.36-v20260304/image_id",
        "fail images: EKS has no release 1.36.9-20260714 .* it has 1.36.2-20260714",
        "fail roles: the permissions boundary",
    )
    policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
    company.client("iam").create_policy(PolicyName="boundary", PolicyDocument=json.dumps(policy))
    env = vary("prod", karpenter={"ami": "bottlerocket@v1.50.0"}, access={"permissions_boundary": boundary})
    assert_problems(check(env, read_rendered), "fail images: .* /aws/service/bottlerocket/aws-k8s-1.36/x86_64/1.50.0/")


@pytest.mark.usefixtures("company")
def test_zones_that_cannot_hold_a_cluster():
    env = vary("prod", region="us-east-1", network={"zones": ("us-east-1a", "us-east-1e", "us-east-1z")})
    patterns = ("fail zones: us-east-1e is use1-az3", "fail zones: us-east-1z is not", "fail zones: .*1[ez] has no m7i")
    assert_problems(check(env, read_rendered), *patterns, "fail quotas: .* of 5 ")  # Each region has its own.


@pytest.mark.long
def test_a_hub_of_ours_and_its_spoke_after_the_deployment(company, monkeypatch):
    hub, prod = environment("hub"), environment("prod")
    owner = Company(hub.spec.account)
    hub_vpc = owner.account.deploy(read_rendered(hub), hub.prefix, REGION)["VpcId"]
    company.account.deploy(read_rendered(prod), prod.prefix, REGION, HubVpcId=hub_vpc)
    with monkeypatch.context() as other:
        owner.log_in(other)
        assert_problems(check(hub, read_rendered))
    assert_problems(check(prod, read_rendered))

    ids = Account(prod, AwsReader(REGION, None), read_rendered).list_created(prod)
    company.ec2.delete_tags(Resources=[ids["NodesSubnetA"]], Tags=[{"Key": "karpenter.sh/discovery"}])
    company.ec2.delete_tags(Resources=[ids["PublicSubnetB"]], Tags=[{"Key": "kubernetes.io/role/elb"}])
    company.ec2.delete_vpc_peering_connection(VpcPeeringConnectionId=ids["HubPeering"])
    assert_problems(
        check(prod, read_rendered),
        f"fail tags: {ids['NodesSubnetA']} lacks the tag karpenter.sh/discovery=prod",
        f"fail tags: {ids['PublicSubnetB']} lacks the tag kubernetes.io/role/elb=1",
        "fail routes: the stack's route to 10.0",
    )


@pytest.mark.long
def test_a_new_vpc_with_a_transit_gateway(company, tmp_path):
    gateway = company.ec2.create_transit_gateway()["TransitGateway"]["TransitGatewayId"]
    network = {"cidr": "10.2.0.0/16", "routes": [{"cidr": "10.50.0.0/16", "transit_gateway": gateway}]}
    (prod,) = fleet_of(copy_external_specs(tmp_path, prod={"network": network, "shop": None})).select(["prod"])
    assert_problems(check(prod))
    company.account.deploy(synthesize(prod), prod.prefix, REGION)
    assert_problems(check(prod))
    company.vpc = company.ec2.create_vpc(CidrBlock="10.2.8.0/24")["Vpc"]["VpcId"]
    subnets = [company.add_subnet("a", "10.2.8.0/28")["id"]]
    company.ec2.create_transit_gateway_vpc_attachment(TransitGatewayId=gateway, VpcId=company.vpc, SubnetIds=subnets)
    assert_problems(check(prod), f"fail routes: 10.2.0.0/16 overlaps {company.vpc}")
    company.ec2.delete_transit_gateway(TransitGatewayId=gateway)
    assert_problems(check(prod), f"fail routes: {gateway} does not exist", "fail routes: .*10.50.0.0/16 .* blackhole")


@pytest.mark.parametrize(("account", "cause"), [(None, "locate credentials"), ("333333333333", "Could not connect")])
def test_without_aws_nothing_is_checked(account, cause, monkeypatch, capsys):
    use_credentials(monkeypatch, account)
    monkeypatch.setenv("AWS_ENDPOINT_URL", f"http://127.0.0.1:{ports.free(1)[0]}")
    assert run(["eks", "preflight", str(SPECS), "--env", "prod"]) == 2
    output = capsys.readouterr().out
    assert cause in output
    assert output.endswith("incomplete (0 failed, 2 not checked, 0 warned, 0 ok)\n")


@pytest.mark.usefixtures("company")
def test_a_private_vault_needs_a_route_from_a_new_vpc(tmp_path):
    specs = copy_external_specs(tmp_path, hub={"vault": EXTERNAL_VAULT | {"networks": ["10.50.1.0/24"]}})
    (prod,) = fleet_of(specs).select(["prod"])
    assert_problems(check(prod, read_rendered), "warning routes: the stack creates no route to Vault")


@pytest.mark.long
@pytest.mark.parametrize(
    ("serve", "patterns"),
    [
        (cloudformation.serving, ["fail quotas: On-Demand .* of 5 "]),
        (moto.moto, ["unknown quotas", "unknown add-ons", "fail images"]),
    ],
)
def test_the_stand_in_answers_what_plain_moto_leaves_unchecked(serve, patterns, tmp_path, monkeypatch):
    use_credentials(monkeypatch, cloudformation.ACCOUNT)
    with serve(tmp_path, 180) as server:
        monkeypatch.setenv("AWS_ENDPOINT_URL", server.url)
        report = check(vary("prod", account=cloudformation.ACCOUNT), read_rendered)
    assert_problems(report, "warning identity", "unknown roles: .* in another account", *patterns)
