"""Two clusters in one account and in one VPC that was made beforehand, with a hub elsewhere."""

import json
from dataclasses import replace
from ipaddress import IPv4Network
from pathlib import Path

import pytest

from sightline_core.diagnostic_printer import render
from sightline_eks.checks.readers.files import Files
from sightline_eks.checks.readers.rendered_env import read_rendered
from sightline_eks.checks.runner import Options, check_by_rules, check_environments
from sightline_eks.component_registry import components_of
from sightline_eks.infrastructure.ports import list_rules
from sightline_eks.infrastructure.synthesis import render_template
from sightline_eks.model.flow_peers import Peers
from sightline_eks.network.flows import list_flows
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.rendered_files import Rendering
from sightline_eks.render.files import render_environment
from tests.eks.fleets import EXTERNAL_VAULT, change_specs, component, fleet_of, write_test_lock
from tests.eks.infrastructure.stacks import find_resources
from tests.eks.network.company import REGION, create_vpc, describe_vpc
from tests.eks.network.vpcs import ACCOUNT, LARGE, PRIVATE, PUBLIC, SECONDARY, SMALL, VPC_ID, write_specs
from tests.eks.operations.aws import TODAY, use_credentials
from tests.support import fast_yaml as yaml
from tests.support.check_pages import EXAMPLES, hold_answer
from tests.support.servers.cloudformation import Account, in_process

pytestmark = pytest.mark.slow

BILLING = {
    "name": "billing",
    "path": "apps/billing",
    "connections": [
        {"name": "database", "network": PRIVATE[0]["cidr"], "port": 5432},
        {"name": "partners", "network": "0.0.0.0/0", "port": 443},
    ],
}
CONTROLLER = "aws-load-balancer-controller"


@pytest.fixture(scope="module")
def fleet(tmp_path_factory):
    """Nonprod's nodes share their subnets with a database, Vault, and prod's load balancers and API server."""
    folder = write_specs(tmp_path_factory.mktemp("specs"), SMALL | {"prefix_delegation": False}, LARGE)
    vault = EXTERNAL_VAULT | {"networks": ["172.20.1.16/28"]}
    return fleet_of(write_test_lock(change_specs(folder, nonprod={"applications": [BILLING]}, hub={"vault": vault})))


@pytest.fixture(scope="module")
def files(fleet):
    return {env.name: render_environment(env) for env in fleet.environments}


def read_template(files, name):
    return json.loads(files[name][f"{name}/aws/template.json"])


def list_ids(subnets):
    return [subnet["id"] for subnet in subnets]


def list_address_rules(env, direction):
    return {
        (rule.group, str(rule.peer), rule.port.protocol, rule.port.number)
        for rule in list_rules(env)
        if rule.direction == direction and isinstance(rule.peer, IPv4Network)
    }


def check_rules(name, texts):
    rendered, findings = read_rendered(Files(Path(name), name, texts), None, None)
    return [*findings, *check_by_rules(rendered, TODAY)]


@pytest.mark.known_harm
@pytest.mark.parametrize("name", ["nonprod", "prod"])
def test_the_template_has_nothing_that_changes_a_vpc(files, name):
    template = read_template(files, name)
    types = {resource["Type"].removeprefix("AWS::") for resource in template["Resources"].values()}
    of_network = {kind for kind in types if kind.startswith(("EC2", "Route53Resolver", "Custom", "Lambda"))}
    rules = ("EC2::SecurityGroupIngress", "EC2::SecurityGroupEgress")
    assert of_network == {"EC2::Instance", "EC2::LaunchTemplate", "EC2::SecurityGroup", *rules}
    for kind in rules:
        assert all("Fn::GetAtt" in rule["GroupId"] for rule in find_resources(template, kind).values())
    assert not any("VPCs" in zone for zone in find_resources(template, "Route53::HostedZone").values())


@pytest.mark.costly
@pytest.mark.timeout(600)
def test_both_stacks_are_created_and_leave_the_vpc_as_it_was(tmp_path, monkeypatch):
    use_credentials(monkeypatch, ACCOUNT)
    with in_process():
        account = Account(None, ACCOUNT)
        nonprod, prod = create_vpc(account)
        before = describe_vpc(account, prod["vpc_id"])

        for env in fleet_of(write_specs(tmp_path, nonprod, prod)).environments:
            account.deploy(render_template(env), env.prefix, REGION)

        after = describe_vpc(account, prod["vpc_id"])
        old_groups, new_groups = before.pop("SecurityGroups"), after.pop("SecurityGroups")
        assert after == before
        assert [group for group in old_groups if group not in new_groups] == []
        assert len(new_groups) > len(old_groups)
        eks = account.client("eks", REGION)
        for name, network in {"nonprod": nonprod, "prod": prod}.items():
            (group,) = eks.list_nodegroups(clusterName=name)["nodegroups"]
            nodes = eks.describe_nodegroup(clusterName=name, nodegroupName=group)["nodegroup"]
            assert nodes["subnets"] == list_ids(network["subnets"]["nodes"])


@pytest.mark.costly
@pytest.mark.timeout(600)
def test_cfn_lint_and_all_checks_pass(files):
    result = check_environments([Files(Path(name), name, texts) for name, texts in files.items()], Options(TODAY))
    assert [finding.code for finding in result.findings] == ["EKS084", "EKS084"], result.findings
    assert {tool.tool: tool.state for tool in result.tools}["cfn-lint"] == "ran"


def test_the_check_says_what_it_cannot_see(files):
    assert yaml.safe_load((EXAMPLES / "EKS084.yaml").read_text())["network"] == SMALL
    (notice,) = check_rules("nonprod", files["nonprod"])
    hold_answer("EKS084", render([replace(notice, span=None)], {}))


def test_the_rules_find_other_subnets_and_an_added_endpoint(files):
    template = read_template(files, "nonprod")
    template["Resources"]["Added"] = {"Type": "AWS::EC2::VPCEndpoint", "Properties": {"VpcId": VPC_ID}}
    edited = files["nonprod"] | {"nonprod/aws/template.json": json.dumps(template)}
    for path in edited.keys() - {"nonprod/environment.json"}:
        edited[path] = edited[path].replace(PRIVATE[0]["id"], PUBLIC[0]["id"])
    codes = {finding.code for finding in check_rules("nonprod", edited)}
    assert codes >= {"EKS103", "EKS121", "EKS122", "EKS240"}


def test_no_neighbour_is_admitted_for_its_address(fleet):
    nonprod, prod = fleet.environments
    assert list_address_rules(nonprod, "ingress") == set()
    assert list_address_rules(prod, "ingress") == {("ingress-public", "0.0.0.0/0", "tcp", port) for port in (80, 443)}


def test_servers_in_the_subnets_of_the_cluster_are_not_taken_for_its_groups(fleet):
    expected = {("nodes", "172.20.0.0/24", "tcp", 5432), ("nodes", "172.20.1.16/28", "tcp", 8243)}
    assert expected <= list_address_rules(fleet.environments[0], "egress")


@pytest.mark.parametrize("group", ["nodes", "access-host"])
def test_resolvers_and_endpoints_are_reachable(fleet, group):
    expected = {(group, "10.50.0.53/32", protocol, 53) for protocol in ("tcp", "udp")}
    assert expected | {(group, "0.0.0.0/0", "tcp", 443)} <= list_address_rules(fleet.environments[1], "egress")


def test_only_the_platform_gets_the_endpoints_with_the_internet(fleet):
    env = fleet.environments[0]
    flows, peers = list_flows(env, components_of(env)), Peers(env)
    public = {flow.source.name for flow in flows if flow.target == peers.internet}
    private = {flow.source.name for flow in flows if flow.target == peers.endpoints}
    assert public ^ private == {"billing"}


def test_missing_public_subnets_do_not_open_a_policy_to_everyone(fleet):
    _, policy = component(fleet.environments[0], "network-policies").manifests["billing.yaml"]
    blocks = [{"ipBlock": {"cidr": subnet["cidr"]}} for subnet in PRIVATE]
    assert [rule["from"] for rule in policy["spec"]["ingress"]] == [blocks]


def test_karpenter_finds_and_may_use_its_subnets_by_id(fleet):
    karpenter = component(fleet.environments[1], "karpenter")
    assert list_ids(karpenter.manifests["nodes.yaml"][0]["spec"]["subnetSelectorTerms"]) == list_ids(SECONDARY)
    (use,) = (statement for statement in karpenter.pod_roles[0].statements if ":subnet/" in str(statement))
    assert [arn.partition("/")[2] for arn in use["Resource"]] == list_ids(SECONDARY)
    assert "Condition" not in use


def test_ingress_classes_name_the_subnets(fleet, files):
    controller = component(fleet.environments[1], CONTROLLER)
    parameters, public_class = controller.manifests["public-class.yaml"]
    assert controller.release.values["ingressClassParams"]["spec"]["subnets"]["ids"] == list_ids(PRIVATE)
    assert parameters["spec"]["subnets"]["ids"] == list_ids(PUBLIC)
    assert f"ingressClassName: {public_class['metadata']['name']}\n" in "".join(files["prod"].values())


def test_the_range_of_services_reaches_the_cluster_and_the_policies(fleet, files):
    (cluster,) = find_resources(read_template(files, "prod"), "EKS::Cluster").values()
    assert cluster["KubernetesNetworkConfig"]["ServiceIpv4Cidr"] == "10.200.0.0/20"
    assert "10.200.0.1/32" in str(component(fleet.environments[1], "network-policies").manifests)


def test_pods_take_single_addresses_of_the_given_subnets(fleet, files):
    cni = find_resources(read_template(files, "nonprod"), "EKS::Addon")["VpcCniAddon"]
    variables = json.loads(cni["ConfigurationValues"])["env"]
    assert variables["ENABLE_PREFIX_DELEGATION"] == variables["ENABLE_SUBNET_DISCOVERY"] == "false"
    assert "kubelet" not in component(fleet.environments[0], "karpenter").manifests["nodes.yaml"][0]["spec"]


def test_other_subnets_give_a_node_group_another_name(fleet):
    """CloudFormation cannot replace a resource that keeps its name."""
    from sightline_eks.infrastructure.stack.nodes import _name_group  # This starts the CDK.

    nonprod, prod = (env.spec for env in fleet.environments)
    delegating = replace(nonprod, network=replace(nonprod.network, prefix_delegation=True))
    assert len({_name_group(prod.node_groups[0], spec) for spec in (nonprod, delegating, prod)}) == 3


def test_the_estimate_has_only_what_the_cluster_adds(fleet, files):
    cost = estimate(Rendering("prod", files["prod"]), read_prices(None), fleet.versions, TODAY)
    quantities = {line.price: line.quantity for line in cost.lines}
    assert quantities["public_ipv4"] == 2
    assert not quantities.keys() & {"nat_gateway", "interface_endpoint", "transit_attachment"}
