"""A company's tags, permissions boundary and API networks reach all that they should, and nothing else."""

import json
import re
from dataclasses import replace
from ipaddress import IPv4Network
from pathlib import Path

import pytest
from cfnlint.schema import PROVIDER_SCHEMA_MANAGER

from sightline_aws.simulation import Request, Verdict, verdict
from sightline_core.cli import run
from sightline_core.programs import name_variable
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.loader import load
from sightline_eks.validation.company_rules import validate
from tests.eks.fleets import RENDERED, SPECS, component, copy_specs, fleet_of, sample, write_test_lock
from tests.eks.infrastructure.stacks import EDGE, INVOICES, find_resources, read_tags, vary
from tests.eks.live.company import REGION, open_account
from tests.support import fast_yaml as yaml
from tests.support.check_pages import examples, run_example

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

TAGS = {"cost-centre": "4711", "acme:Owner": "Zoë Müller +49 a=b/c@d", "backup": "on"}
VPN = "10.8.0.0/16"
ROUTES = [{"cidr": cidr, "transit_gateway": "tgw-0123456789abcdef0"} for cidr in ("10.8.0.0/14", "10.50.0.0/16")]


def add_rules(spec):
    boundary = f"arn:aws:iam::{spec['account']}:policy/company/boundary"
    return spec | {"tags": TAGS, "access": spec["access"] | {"permissions_boundary": boundary}}


@pytest.fixture(scope="module")
def specs(tmp_path_factory):
    """The hub, prod with its detector and its zone, and a spoke with `addons.needs`, a replica and a VPN."""
    folder = copy_specs(tmp_path_factory.mktemp("company"))
    (folder / "nonprod.yaml").unlink()
    for name in ("hub", "prod"):
        spec = add_rules(yaml.safe_load((SPECS / f"{name}.yaml").read_text()))
        (folder / f"{name}.yaml").write_text(yaml.safe_dump(spec))
    edge = add_rules(EDGE) | {"network": EDGE["network"] | {"routes": ROUTES}}
    edge["cluster"] = EDGE["cluster"] | {"allow_from": [VPN]}
    (folder / "edge.yaml").write_text(yaml.safe_dump(edge))
    (folder / "invoices.json").write_text(json.dumps(INVOICES))
    assert run(["eks", "render", str(write_test_lock(folder))]) == 0
    return folder


def read_templates(specs):
    files = sorted((specs / "rendered").glob("*/aws/**/*.json"))
    return {file.relative_to(specs / "rendered").as_posix(): json.loads(file.read_text()) for file in files}


def list_resources(specs):
    for file, template in read_templates(specs).items():
        for name, resource in template["Resources"].items():
            yield f"{file} {name}", resource["Type"], resource.get("Properties", {})


def test_every_role_has_the_boundary_of_its_account(specs):
    accounts = {env.name: env.spec.account for env in fleet_of(specs).environments}
    roles = {name: each for name, kind, each in list_resources(specs) if kind == "AWS::IAM::Role"}
    for name, role in roles.items():
        account = accounts[name.partition("/")[0]]
        assert role.get("PermissionsBoundary") == f"arn:aws:iam::{account}:policy/company/boundary", name
    for part in ("/replicas/", "BillingRole", "SecopsRole", "Vault", "ProdAcceptor", "NodeRole"):
        assert any(part in name for name in roles), part


def test_every_taggable_resource_has_the_tags(specs):
    """CloudFormation's schemas say which are taggable, and by which property."""
    tagged, untagged = set(), []
    for name, kind, properties in list_resources(specs):
        tagging = PROVIDER_SCHEMA_MANAGER.get_resource_schema("eu-central-1", kind).schema.get("tagging", {})
        if tagging.get("taggable"):
            tags = properties.get(tagging.get("tagProperty", "Tags").rpartition("/")[2], {})
            found = tags if isinstance(tags, dict) else read_tags({"Tags": tags})
            tagged.add(kind)
            untagged += [] if TAGS.items() <= found.items() else [name]
    assert untagged == []
    assert tagged >= {"AWS::EKS::Nodegroup", "AWS::Budgets::Budget", "AWS::KMS::ReplicaKey", "AWS::CloudTrail::Trail"}


def test_what_nodes_and_controllers_create_has_the_tags(specs):
    (env,), template = fleet_of(specs).select(["prod"]), read_templates(specs)["prod/aws/template.json"]
    (launch,) = find_resources(template, "EC2::LaunchTemplate").values()
    specifications = [*launch["TagSpecifications"], *launch["LaunchTemplateData"]["TagSpecifications"]]
    found = {each["ResourceType"]: read_tags(each) for each in specifications}
    assert found.keys() == {"launch-template", "instance", "volume", "network-interface"}
    addons = {each["AddonName"]: each for each in find_resources(template, "EKS::Addon").values()}
    found["ebs"] = json.loads(addons["aws-ebs-csi-driver"]["ConfigurationValues"])["controller"]["extraVolumeTags"]
    found["cni"] = json.loads(json.loads(addons["vpc-cni"]["ConfigurationValues"])["env"]["ADDITIONAL_ENI_TAGS"])
    found["karpenter"] = component(env, "karpenter").manifests["nodes.yaml"][0]["spec"]["tags"]
    found["balancers"] = component(env, "aws-load-balancer-controller").release.values["defaultTags"]
    assert [name for name, tags in found.items() if not TAGS.items() <= tags.items()] == []


@pytest.mark.parametrize(
    ("name", "action", "resource", "creating"),
    [
        ("karpenter", "ec2:CreateTags", "instance/i-1", "CreateFleet"),
        ("karpenter", "ec2:CreateTags", "launch-template/lt-1", "CreateLaunchTemplate"),
        ("aws-load-balancer-controller", "ec2:CreateTags", "security-group/sg-1", "CreateSecurityGroup"),
        ("aws-load-balancer-controller", "elasticloadbalancing:AddTags", "loadbalancer/app/a/1", "CreateLoadBalancer"),
    ],
)
def test_the_controllers_may_set_the_tags(name, action, resource, creating, specs):
    (env,), service = fleet_of(specs).select(["prod"]), action.partition(":")[0]
    own = {"kubernetes.io/cluster/prod": "owned", "karpenter.sh/nodepool": "default"}
    tags = env.tags | own | dict.fromkeys(("eks:eks-cluster-name", "elbv2.k8s.aws/cluster"), "prod")
    context = {f"aws:RequestTag/{key}": value for key, value in tags.items()}
    context |= {"aws:TagKeys": "cost-centre", f"{service}:CreateAction": creating}
    policy = {"Statement": list(component(env, name).pod_roles[0].statements)}
    arn = f"arn:aws:{service}:{env.spec.region}:{env.spec.account}:{resource}"
    assert verdict(policy, Request("role", action, arn, context)) is Verdict.ALLOWED


def test_other_tags_replace_a_node_group_and_another_team_does_not(specs):
    """EKS refuses to update a group's tags together with its launch template."""

    def find_group(template):
        group = find_resources(template, "EKS::Nodegroup")["SystemNodeGroup"]
        return group["NodegroupName"], group.get("Tags")

    without = find_group(json.loads((RENDERED / "prod/aws/template.json").read_text()))
    name, tags = find_group(read_templates(specs)["prod/aws/template.json"])
    other = find_group(json.loads(render_template(vary("prod", tags=TAGS | {"backup": "off"}))))
    assert (without[1], tags) == (None, TAGS)
    assert len({without[0], name, other[0]}) == 3


def test_the_vpn_reaches_only_the_api_server_and_gets_its_responses(specs):
    template = read_templates(specs)["edge-2/aws/template.json"]
    rules = [
        (name, rule["IpProtocol"], rule["FromPort"], rule["ToPort"])
        for name, group in find_resources(template, "EC2::SecurityGroup").items()
        for rule in (*group.get("SecurityGroupIngress", ()), *group["SecurityGroupEgress"])
        if rule["CidrIp"] == VPN
    ]
    assert rules == [("ControlPlaneSecurityGroup", "tcp", 443, 443)]
    assert find_resources(template, "EKS::Cluster")["Cluster"]["ResourcesVpcConfig"]["EndpointPublicAccess"] is False
    routes = [each for each in find_resources(template, "EC2::Route").values() if "TransitGatewayId" in each]
    back = [each["DestinationCidrBlock"] for each in routes if each["RouteTableId"]["Ref"] == "ControlPlaneRouteTable"]
    assert back == ["10.8.0.0/14"]


def check(specs, capsys, *options):
    run(["eks", "check", str(specs), "--json", *options])
    return json.loads(capsys.readouterr().out)["diagnostics"]


@pytest.mark.costly
def test_check_accepts_only_the_declared_network(specs, capsys, monkeypatch):
    for name in ("cfn-lint", "checkov", "kubeconform", "kubectl", "helm"):
        monkeypatch.setenv(name_variable(name), "")

    def list_codes():
        return {each["code"] for each in check(specs, capsys, "--env", "edge-2") if each["code"].startswith("EKS1")}

    assert list_codes() == set()
    file = specs / "rendered/edge-2/aws/template.json"
    text = file.read_text()
    try:
        file.write_text(text.replace(VPN, "10.8.0.0/15"))
        assert list_codes() == {"EKS130"}
    finally:
        file.write_text(text)


@pytest.mark.costly
def test_cfn_lint_finds_nothing(specs):
    from cfnlint.api import ManualArgs, lint

    for name, template in read_templates(specs).items():
        region = "ap-northeast-1" if name.startswith("edge") else "eu-central-1"
        assert lint(json.dumps(template), config=ManualArgs(regions=[region])) == [], name


@pytest.mark.costly
def test_a_stack_is_created_with_the_rules(tmp_path):
    """In the stand-in for AWS, which refuses a property that its API does not have."""
    with open_account() as company:
        company.build_network()
        (env,) = fleet_of(company.write_specs(tmp_path)).select(["prod"])
        iam = company.client("iam")
        policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
        arn = iam.create_policy(PolicyName="boundary", PolicyDocument=json.dumps(policy))["Policy"]["Arn"]
        spec = replace(env.spec, tags=TAGS, access=replace(env.spec.access, permissions_boundary=arn))
        company.account.deploy(render_template(replace(env, spec=spec)), env.prefix, REGION)
        role = iam.get_role(RoleName=env.node_role)["Role"]
    assert role["PermissionsBoundary"]["PermissionsBoundaryArn"] == arn
    assert TAGS.items() <= read_tags(role).items()


def find_problems(**fields):
    member = sample().members[-1]
    fleet = replace(sample(), members=(replace(member, spec=vary("prod", **fields).spec),))
    return [f"{finding.code} {finding.message}" for finding in validate(fleet)]


@pytest.mark.parametrize(
    "tags",
    [
        *(
            {key: "a"}
            for key in ("", "k" * 128, "aws:a", "AWS:a", "Team", "env", "Name", "managed-by", "a=b", "-a", "a,b")
        ),
        *(
            {key: "a"}
            for key in ("sightline-stack", "kubernetes.io/cluster/a", "eks:eks-cluster-name", "CSIVolumeName")
        ),
        *({key: "a"} for key in ("karpenter.sh/nodepool", "karpenter.k8s.aws/ec2nodeclass", "elbv2.k8s.aws/cluster")),
        *(
            {"a": value}
            for value in ("", "v" * 256, "${AWS::Region}", "{{resolve:ssm:a}}", "${Token[TOKEN.1]}", "aws:a")
        ),
        *({"a": value} for value in ("a,b", "a\nb", "a\n", " a", "a: b", "a:", "R&D", '"a"', "a #b")),
        {"owner": "a", "Owner": "a"},
        {f"key-{number}": "a" for number in range(26)},
    ],
    ids=lambda tags: str(tags)[:40],
)
def test_a_tag_that_would_be_refused_or_evaluated_is_an_error(tags):
    assert [problem[:6] for problem in find_problems(tags=tags)] == ["EKS007"]


def test_tags_at_the_limits_pass():
    assert find_problems(tags=TAGS | {"k" * 127: "v" * 255} | {f"key-{number}": "a" for number in range(21)}) == []


@pytest.mark.parametrize(("owner", "count"), [("333333333333", 0), ("aws", 0), ("111111111111", 1)])
def test_the_boundary_belongs_to_the_account_or_to_aws(owner, count):
    assert len(find_problems(access={"permissions_boundary": f"arn:aws:iam::{owner}:policy/a"})) == count


@pytest.mark.parametrize(
    ("cidr", "problem"),
    [("0.0.0.0/0", "public"), ("34.90.10.0/24", "public"), (VPN, "no route"), ("10.2.4.0/24", None)],
)
def test_doubtful_networks(cidr, problem):
    found = find_problems(cluster={"allow_from": (IPv4Network(cidr),)})
    assert [problem in each for each in found] == ([True] if problem else [])


@pytest.mark.parametrize("name", examples("EKS", 7, 9))
def test_the_examples(name, tmp_path, monkeypatch):
    monkeypatch.chdir(copy_specs(tmp_path))

    def read(text, file):
        if not text.startswith("version:"):
            Path("prod.yaml").unlink(missing_ok=True)
            text += re.sub(rf"(?m)^{text.partition(':')[0]}:.*\n( .*\n)*", "", (SPECS / "prod.yaml").read_text())
        Path(file).write_text(text)
        return load(Path()).findings

    run_example(name, read)
