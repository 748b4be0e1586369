"""What the templates promise beyond the rules of `sightline eks check`."""

import json
import re

import pytest

from sightline_aws.simulation import Request, Verdict, verdict
from sightline_eks.infrastructure.names import OWN_KEYS, OWN_ROLES, list_tags, name_resource
from sightline_eks.infrastructure.needs import make_resources
from sightline_eks.infrastructure.parameters import list_parameters
from tests.eks.infrastructure.reachability import list_rules, refer
from tests.eks.infrastructure.stacks import INVOICES, NAMES, find_environment, find_resources, read_tags, read_template

pytestmark = pytest.mark.slow
each_environment = pytest.mark.parametrize("name", NAMES)


def walk(value):
    if isinstance(value, dict):
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from walk(inner)


def list_earlier(resources, name):
    """Return the resources that CloudFormation completes before it starts with one."""
    found, waiting = set(), [name]
    while waiting:
        resource = resources[waiting.pop()]
        direct = {refer(each) for each in walk(resource) if each.keys() & {"Ref", "Fn::GetAtt"}}
        new = (direct | set(resource.get("DependsOn", ()))) & resources.keys() - found
        found |= new
        waiting += new
    return found


@each_environment
def test_the_order_works_on_a_new_cluster(name):
    """Nodes come after all that they need to become ready, and Deployments after the nodes."""
    template = read_template(name)
    resources = template["Resources"]
    before_nodes = list_earlier(resources, "SystemNodeGroup")
    assert before_nodes >= {"VpcCniAddon", "KubeProxyAddon", "EksPodIdentityAgentAddon", "EksAuthEndpoint", "S3Gateway"}
    assert before_nodes >= {"ControlPlaneFromNodesTcp443", "NodesToEndpointsTcp443", "PublicDefaultRoute"}
    assert before_nodes >= {each for each in resources if re.fullmatch("NodesDefaultRoute.|NodesSubnet.Routing", each)}
    assert {"SystemNodeGroup", "CorednsAddon"} <= list_earlier(resources, "AwsEbsCsiDriverAddon")
    assert "SystemNodeGroup" in list_earlier(resources, "CorednsAddon")
    assert "ClusterLogGroup" in list_earlier(resources, "Cluster")
    for association in find_resources(template, "EKS::PodIdentityAssociation"):
        assert "Cluster" in list_earlier(resources, association)


def test_deployments_of_addons_fit_the_system_nodes():
    """CoreDNS and the EBS controller select the system nodes and tolerate their taint."""
    template = read_template("prod")
    group, addons = (
        find_resources(template, "EKS::Nodegroup")["SystemNodeGroup"],
        find_resources(template, "EKS::Addon"),
    )
    dns, volumes = (
        json.loads(addons[each]["ConfigurationValues"]) for each in ("CorednsAddon", "AwsEbsCsiDriverAddon")
    )
    for values in (dns, volumes["controller"]):
        assert values["nodeSelector"] == group["Labels"]
        assert [toleration["key"] for toleration in values["tolerations"]] == [each["Key"] for each in group["Taints"]]


def test_node_groups_follow_their_spec():
    """Each group has the image of its types and its own version, and only that of the system has a taint."""
    groups = find_resources(read_template("edge-2"), "EKS::Nodegroup")
    found = {
        name: (each["AmiType"], each["Version"], each["ReleaseVersion"][:4], "Taints" in each, each["ScalingConfig"])
        for name, each in groups.items()
    }
    assert found == {
        "SystemNodeGroup": (
            "AL2023_ARM_64_STANDARD",
            "1.34",
            "1.34",
            True,
            {"MinSize": 3, "DesiredSize": 3, "MaxSize": 6},
        ),
        "GpuNodeGroup": ("AL2023_x86_64_NVIDIA", "1.35", "1.35", False, {"MinSize": 0, "DesiredSize": 0, "MaxSize": 2}),
    }


def test_other_instance_types_give_a_group_another_name():
    """CloudFormation can only replace a resource with a fixed name if that changes."""
    hub, prod, edge = (
        find_resources(read_template(name), "EKS::Nodegroup")["SystemNodeGroup"]["NodegroupName"]
        for name in ("hub", "prod", "edge-2")
    )
    assert hub == prod != edge


@each_environment
def test_controllers_find_one_group_and_the_right_subnets(name):
    """Only the nodes' group has the cluster's tag, and only it and their subnets have Karpenter's."""
    resources, env = read_template(name)["Resources"], find_environment(name)

    def find(tag):
        tagged = {key: each["Properties"] for key, each in resources.items() if each["Type"].startswith("AWS::EC2")}
        return {read_tags(each)["Name"] for each in tagged.values() if tag in read_tags(each)}

    assert find(f"kubernetes.io/cluster/{name}") == {f"{env.prefix}-nodes"}
    subnets = {env.subnet_name("nodes", zone) for zone in env.spec.zones}
    assert find("karpenter.sh/discovery") == {f"{env.prefix}-nodes", *subnets}


@each_environment
def test_each_rule_has_a_description_that_ec2_accepts(name):
    """The reasons of flows are free text."""
    for *_, rule in list_rules(read_template(name)):
        assert re.fullmatch(r"[a-zA-Z0-9. _\-:/()#,@\[\]+=&;{}!$*]{1,255}", rule["Description"])


@each_environment
def test_no_allowed_action_has_a_wildcard(name):
    """This includes the policies of keys."""
    allowed = [each["Action"] for each in walk(read_template(name)) if each.get("Effect") == "Allow"]
    assert len(allowed) > 40
    assert "*" not in json.dumps(allowed)


@each_environment
def test_each_service_account_has_one_role_that_trusts_only_it(name):
    """Velero declares two roles for one account, which EKS would refuse."""
    template = read_template(name)
    associations = find_resources(template, "EKS::PodIdentityAssociation").values()
    accounts = {(each["Namespace"], each["ServiceAccount"]): refer(each["RoleArn"]) for each in associations}
    assert len(accounts) == len(associations)
    for (namespace, account), role in accounts.items():
        (trust,) = template["Resources"][role]["Properties"]["AssumeRolePolicyDocument"]["Statement"]
        assert {namespace, account} <= set(map(str, trust["Condition"]["StringEquals"].values()))
        assert trust["Condition"]["ArnEquals"]["aws:SourceArn"].endswith(f":cluster/{name}")
    policies = find_resources(template, "IAM::Policy").values()
    of_velero = [each["PolicyName"] for each in policies if each["Roles"] == [{"Ref": accounts["velero", "velero"]}]]
    assert sorted(of_velero) == ["sightline", "statements"]


@pytest.mark.parametrize(
    ("key", "role", "action", "context", "expected"),
    [
        ("SecretsKey", "role/deploy", "kms:PutKeyPolicy", {}, Verdict.ALLOWED),
        ("SecretsKey", "role/deploy", "kms:CreateGrant", {}, Verdict.ALLOWED),
        ("SecretsKey", "role/deploy", "kms:Decrypt", {}, Verdict.SILENT),
        ("SecretsKey", "root", "kms:ScheduleKeyDeletion", {}, Verdict.SILENT),
        ("LogsKey", "root", "kms:Decrypt", {"kms:ViaService": "logs.eu-central-1.amazonaws.com"}, Verdict.ALLOWED),
        ("LogsKey", "root", "kms:Decrypt", {}, Verdict.SILENT),
    ],
)
def test_who_may_use_the_keys(key, role, action, context, expected):
    """Administrators manage the keys, and the account only uses that of the logs, through CloudWatch."""
    policy = find_resources(read_template("prod"), "KMS::Key")[key]["KeyPolicy"]
    assert verdict(policy, Request(f"arn:aws:iam::333333333333:{role}", action, context=context)) == expected


@pytest.mark.parametrize("name", NAMES[1:])
def test_the_hub_has_the_role_that_a_spoke_names(name):
    """The peering names the hub's account, region and role, and that role trusts only the spoke's administrators."""
    spec = find_environment(name).spec
    (peering,) = find_resources(read_template(name), "EC2::VPCPeeringConnection").values()
    assert (peering["PeerOwnerId"], peering["PeerRegion"]) == ("111111111111", "eu-central-1")
    roles = find_resources(read_template("hub"), "IAM::Role").values()
    (role,) = (
        each for each in roles if f"arn:aws:iam::111111111111:role/{each.get('RoleName')}" == peering["PeerRoleArn"]
    )
    (trust,) = role["AssumeRolePolicyDocument"]["Statement"]
    assert trust["Principal"] == {"AWS": f"arn:aws:iam::{spec.account}:root"}
    assert trust["Condition"] == {"ArnEquals": {"aws:PrincipalArn": sorted(spec.access.key_administrators)}}


def test_the_hub_can_be_deployed_before_its_spokes():
    """Whatever uses a peering is under the condition that this peering is known."""
    template = read_template("hub")
    assert all("Default" in each for each in template["Parameters"].values())
    for parameter in list_parameters(find_environment("hub")):
        users = [each for each in template["Resources"].values() if {"Ref": parameter} in walk(each)]
        assert len(users) == 8
        for user in users:
            assert template["Conditions"][user["Condition"]] == {"Fn::Not": [{"Fn::Equals": [{"Ref": parameter}, ""]}]}


@each_environment
def test_parameters_and_outputs_are_those_that_others_use(name):
    """`list_parameters` has all parameters but the image, and the outputs have what `env.outputs` promises."""
    template = read_template(name)
    assert template["Parameters"].keys() == {"AccessHostImage", *list_parameters(find_environment(name))}
    promised = {"VpcId", "ClusterEndpoint", "OidcIssuer", "CertificateAuthorityData", "AccessHostId"}
    assert template["Outputs"].keys() >= promised | ({"PeeringId"} if name != "hub" else set())


def test_each_vpc_resolves_the_hubs_services():
    """The records have the fixed addresses of the load balancers."""
    records = find_resources(read_template("edge-2"), "Route53::RecordSet").values()
    assert {record["Name"]: record["ResourceRecords"] for record in records} == {
        "vault.platform.internal": ["10.0.224.4", "10.0.224.36", "10.0.224.68"],
        "argocd-agent.platform.internal": ["10.0.224.5", "10.0.224.37", "10.0.224.69"],
    }


def test_endpoints_of_needs_resolve_to_their_subnets():
    """Network policies allow KMS and S3 only at these addresses, although S3 also has a gateway."""
    endpoints = find_resources(read_template("edge-2"), "EC2::VPCEndpoint")
    assert endpoints["KmsEndpoint"]["PrivateDnsEnabled"] is endpoints["S3Endpoint"]["PrivateDnsEnabled"] is True
    assert endpoints["S3Endpoint"]["DnsOptions"] == {"PrivateDnsOnlyForInboundResolverEndpoint": "AllResolvers"}
    assert endpoints["S3Gateway"]["VpcEndpointType"] == "Gateway"


@pytest.mark.known_harm
def test_a_text_of_the_user_stays_text():
    """The CDK would take it for one of its tokens."""
    key = find_resources(read_template("edge-2"), "KMS::Key")["InvoicesKey"]
    assert key["Description"] == INVOICES["keys"][0]["why"]
    assert read_tags(key) == list_tags(find_environment("edge-2"))


@each_environment
def test_the_reserved_names_are_all_that_needs_could_collide_with(name):
    """No other logical ID of the stack ends like one of a key, a bucket or a role."""
    own = read_template(name)["Resources"].keys() - make_resources(find_environment(name)).keys()
    alike = {
        each for each in own if re.search("(Key|Alias|(Bucket|Copier|Role)(Policy|Association|Statements)?)$", each)
    }
    keys = {name_resource(key, kind) for key in OWN_KEYS for kind in ("key", "alias")}
    assert alike == keys | {name_resource(role, "role") for role in OWN_ROLES}
