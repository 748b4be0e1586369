"""Two clusters in one account and region, with a hub elsewhere: their stacks, and each command."""

import json
import shutil
from functools import cache

import pytest
from click.testing import CliRunner

from sightline_aws import iam
from sightline_aws.simulation import Request, Verdict, verdict
from sightline_eks.checks.readers.files import read_files
from sightline_eks.checks.readers.rendered_env import read_rendered
from sightline_eks.checks.runner import check_by_project, check_by_rules
from sightline_eks.cli import main
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.loader import load
from tests.eks.fleets import change_specs, copy_external_specs, copy_specs, fleet_of, write_test_lock
from tests.eks.infrastructure.stacks import find_resources, read_tags
from tests.eks.operations.aws import TODAY
from tests.support import fast_yaml as yaml

pytestmark = pytest.mark.slow

ACCOUNT = "222222222222"
ELB = "elasticloadbalancing"
OWNED = "aws:ResourceTag/kubernetes.io/cluster/{}=owned"
OF_CONTROLLER = "aws:ResourceTag/elbv2.k8s.aws/cluster={}"
OF_CNI = "aws:ResourceTag/cluster.k8s.amazonaws.com/name={}"


def run(*arguments):
    return CliRunner().invoke(main, list(map(str, arguments)), standalone_mode=False, catch_exceptions=False)


def move_to_one_account(folder):
    for file in folder.glob("*.yaml"):
        file.write_text(file.read_text().replace("333333333333", ACCOUNT).replace("111111111111", ACCOUNT))
    return folder


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """A company without the shop, and so without a registry. Prod still checks the signatures of its own images."""
    signing = {"policy": "signing.yaml", "namespaces": {"secret-sample": "audit"}}
    specs = copy_external_specs(
        tmp_path_factory.mktemp("specs"),
        hub={"registry": None, "release": None},
        nonprod={"shop": None},
        prod={"shop": None, "signing": signing},
    )
    assert run("render", write_test_lock(move_to_one_account(specs))).return_value == 0
    return specs


def read_template(folder, name):
    return json.loads((folder / f"rendered/{name}/aws/template.json").read_text())


@cache
def read_managed_policies():
    from moto.iam.aws_managed_policies import aws_managed_policies_data

    return json.loads(aws_managed_policies_data)


def allows(folder, role, action, resource, context):
    """Evaluate all policies of one of nonprod's roles, with moto's copies of those that AWS manages."""
    template = read_template(folder, "nonprod")
    properties = template["Resources"][f"{role}Role"]["Properties"]
    policies = find_resources(template, "IAM::Policy").values()
    attached = [policy for policy in policies if policy["Roles"] == [{"Ref": f"{role}Role"}]]
    documents = [policy["PolicyDocument"] for policy in (*properties.get("Policies", ()), *attached)]
    assert len(json.dumps(documents, separators=(",", ":"))) < 10_240  # IAM's limit
    managed = [arn.rpartition("/")[2] for arn in properties.get("ManagedPolicyArns", ())]
    documents += [read_managed_policies()[name]["Document"] for name in managed]
    policy = iam.document([statement for document in documents for statement in document["Statement"]])
    account = "" if resource.startswith("snapshot/") else ACCOUNT
    arn = f"arn:aws:{action.partition(':')[0]}:eu-central-1:{account}:{resource}"
    # EC2 offers each tag under both keys.
    context = context | {key.replace("aws:Resource", "ec2:Resource"): value for key, value in context.items()}
    return verdict(policy, Request("", action, arn, context)) == Verdict.ALLOWED


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("role", "action", "resource", "tag"),
    [
        ("Velero", "ec2:CreateSnapshot", "volume/vol-1", OWNED),
        ("Velero", "ec2:CreateVolume", "snapshot/snap-1", OWNED),
        ("Velero", "ec2:DeleteSnapshot", "snapshot/snap-1", OWNED),
        ("EbsCsi", "ec2:AttachVolume", "volume/vol-1", OWNED),
        ("EbsCsi", "ec2:DetachVolume", "instance/i-1", OWNED),
        ("EbsCsi", "ec2:DeleteVolume", "volume/vol-1", OWNED),
        ("EbsCsi", "ec2:CreateVolume", "snapshot/snap-1", OWNED),
        ("VpcCni", "ec2:CreateNetworkInterface", "security-group/sg-1", OWNED),
        ("VpcCni", "ec2:DetachNetworkInterface", "instance/i-1", OWNED),
        ("VpcCni", "ec2:CreateTags", "network-interface/eni-1", OF_CNI),
        ("AwsLoadBalancerController", f"{ELB}:CreateRule", "listener/app/a/1/2", OF_CONTROLLER),
        ("AwsLoadBalancerController", f"{ELB}:AddTags", "listener/app/a/1/2", OF_CONTROLLER),
        ("AwsLoadBalancerController", f"{ELB}:ModifyRule", "listener-rule/app/a/1/2/3", OF_CONTROLLER),
    ],
)
def test_nonprod_changes_only_its_own_resources(role, action, resource, tag, folder):
    """The company's resources have no cluster's tag. Neither has a new node's interface, which the CNI must tag."""
    common = {"aws:ResourceTag/ebs.csi.aws.com/cluster": "true", "aws:ResourceTag/velero.io/backup": "daily"}
    own, of_prod = (common | dict([tag.format(name).split("=")]) for name in ("nonprod", "prod"))
    results = [allows(folder, role, action, resource, context) for context in (own, of_prod, common)]
    assert results == [True, False, tag == OF_CNI]


def test_the_controllers_still_create_resources(folder):
    creating = {f"{ELB}:CreateAction": "CreateListener"}
    assert allows(folder, "AwsLoadBalancerController", f"{ELB}:AddTags", "listener/app/a/1/*", creating)
    assert allows(folder, "EbsCsi", "ec2:CreateVolume", "volume/*", {"aws:RequestTag/ebs.csi.aws.com/cluster": "true"})
    assert allows(folder, "Karpenter", "ec2:RunInstances", "snapshot/snap-1", {"ec2:Owner": "amazon"})
    assert not allows(folder, "Karpenter", "ec2:RunInstances", "snapshot/snap-1", {"ec2:Owner": ACCOUNT})


def test_the_stacks_share_no_name(folder):
    def list_names(name):
        return {
            (key, value)
            for resource in read_template(folder, name)["Resources"].values()
            for key, value in resource.get("Properties", {}).items()
            if key.endswith("Name") and isinstance(value, str)
        }

    # These belong to AWS, or are unique only in their cluster or role.
    scoped = {"ServiceName", "AddonName", "NodegroupName", "PolicyName"}
    assert {key for key, _ in list_names("nonprod") & list_names("prod")} == scoped


def test_the_budget_and_external_dns_select_by_the_tag_of_the_stack(folder):
    template, kubernetes = read_template(folder, "prod"), folder / "rendered/prod/kubernetes"
    properties = {name: resource.get("Properties") for name, resource in template["Resources"].items()}
    assert properties["Budget"]["Budget"]["CostFilters"] == {"TagKeyValue": ["user:sightline-stack$sightline-prod"]}
    assert read_tags(properties["Cluster"])["sightline-stack"] == "sightline-prod"
    for file in ("karpenter/manifests/nodes.yaml", "aws-load-balancer-controller/values.yaml"):
        assert "sightline-stack: sightline-prod" in (kubernetes / file).read_text()
    values = yaml.safe_load((kubernetes / "external-dns/values.yaml").read_text())
    key, value = values["extraArgs"]["aws-zone-tags"].split("=")
    assert {"Key": key, "Value": value} in properties["DnsZone"]["HostedZoneTags"]


def test_the_hub_is_reached_at_its_addresses_without_a_peering(folder):
    template = read_template(folder, "prod")
    assert not find_resources(template, "EC2::VPCPeeringConnection")
    assert list(find_resources(template, "Route53::HostedZone")) == ["DnsZone"]
    egress = template["Resources"]["NodesSecurityGroup"]["Properties"]["SecurityGroupEgress"]
    expected = {("0.0.0.0/0", 443), ("34.90.10.0/28", 8243), ("34.90.20.7/32", 9443)}
    assert {(rule["CidrIp"], rule["FromPort"]) for rule in egress} == expected
    flows = yaml.safe_load((folder / "rendered/prod/flows.yaml").read_text())["flows"]
    assert [flow["ports"] for flow in flows if flow["from"] == "secret-sample" and "vault" in flow["to"]] == [[8243]]
    assert sorted(path.name for path in (folder / "rendered/hub").iterdir()) == ["argocd", "vault"]
    assert "sightline-" not in (folder / "images.lock").read_text()


def test_the_checks_report_only_a_stray_file_among_those_of_the_owners(folder, tmp_path):
    shutil.copytree(folder / "rendered", tmp_path, dirs_exist_ok=True)
    (tmp_path / "hub/vault/stray.sh").write_text("")
    env, findings = read_rendered(read_files(tmp_path / "prod", "prod"), None, None)
    findings += [*check_by_rules(env, TODAY), *check_by_project(env, TODAY)]
    assert [finding.message for finding in findings] == ["no component of `prod` has the file stray.sh"]


@pytest.mark.parametrize(
    ("command", "exit_code", "text"),
    [
        ("check", 0, "of nonprod, prod checked"),
        ("diff", 0, "no changes"),
        ("diff --between nonprod prod", 1, "only in prod"),
        ("plan --offline --env prod", 1, "cost allocation tag"),
        ("cost", 0, "nonprod"),
        ("access --env prod", 0, "break-glass"),
    ],
)
def test_a_command_needs_no_hub(command, exit_code, text, folder):
    result = run(*command.split(), folder)
    assert (result.return_value, text in result.output) == (exit_code, True), result.output


def test_two_environments_cannot_have_one_key_alias(tmp_path):
    specs = copy_external_specs(tmp_path)
    (specs / "keys.yaml").write_text("version: sightline/aws-needs/v1\ncomponent: a\nkeys: [{name: invoices, why: b}]")
    addons = {"addons": {"needs": ["keys.yaml"]}}
    assert load(change_specs(specs, nonprod=addons, prod=addons)).fleet
    assert {finding.code for finding in load(move_to_one_account(specs)).findings if finding.is_error} == {"EKS041"}


def test_a_spoke_in_the_account_of_our_hub_is_peered_without_a_role(tmp_path):
    (env,) = fleet_of(move_to_one_account(copy_specs(tmp_path))).select(["nonprod"])
    assert "PeerRoleArn" not in json.loads(render_template(env))["Resources"]["HubPeering"]["Properties"]
