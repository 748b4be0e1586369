"""A new VPC with routes to a transit gateway."""

import json
from pathlib import Path

import pytest

from sightline_eks.checks.readers.files import Files
from sightline_eks.checks.runner import Options, check_environments
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.rendered_files import Rendering
from sightline_eks.render.files import render_environment
from tests.eks.fleets import fleet_of, write_test_lock
from tests.eks.infrastructure.stacks import find_resources, read_tags
from tests.eks.network.company import REGION
from tests.eks.network.vpcs import ACCOUNT, GATEWAY, LARGE, write_specs
from tests.eks.operations.aws import TODAY, use_credentials
from tests.support.servers.cloudformation import Account, in_process

pytestmark = pytest.mark.slow

TEMPLATE = "nonprod/aws/template.json"
DESTINATIONS = ["10.11.1.0/24", "10.1.11.0/24"]
"""They differ only in the place of a dot."""


@pytest.fixture(scope="module")
def env(tmp_path_factory):
    routes = [{"cidr": cidr, "transit_gateway": GATEWAY} for cidr in DESTINATIONS]
    network = {"cidr": "10.7.0.0/16", "nat_gateways": 1, "routes": routes}
    return fleet_of(write_test_lock(write_specs(tmp_path_factory.mktemp("specs"), network, LARGE))).environments[0]


@pytest.fixture(scope="module")
def files(env):
    return render_environment(env)


def test_each_route_waits_for_the_one_attachment(files):
    template = json.loads(files[TEMPLATE])
    (attachment,) = find_resources(template, "EC2::TransitGatewayVpcAttachment")
    routes = [name for name, route in find_resources(template, "EC2::Route").items() if "TransitGatewayId" in route]
    assert [template["Resources"][name]["DependsOn"] for name in routes] == [[attachment]] * 8


def test_the_attachment_has_a_price(env, files):
    cost = estimate(Rendering(env.name, files), read_prices(None), env.fleet.versions, TODAY)
    assert [line.usd for line in cost.lines if line.price == "transit_attachment"] == [43.8]


@pytest.mark.costly
@pytest.mark.timeout(600)
def test_cfn_lint_and_all_checks_pass(files):
    assert check_environments([Files(Path("nonprod"), "nonprod", files)], Options(TODAY)).findings == []


@pytest.mark.costly
@pytest.mark.timeout(600)
def test_only_nodes_and_internal_load_balancers_get_the_routes(env, files, monkeypatch):
    use_credentials(monkeypatch, ACCOUNT)
    with in_process():
        account = Account(None, ACCOUNT)
        ec2 = account.client("ec2", REGION)
        gateway = ec2.create_transit_gateway()["TransitGateway"]["TransitGatewayId"]
        account.deploy(files[TEMPLATE].replace(GATEWAY, gateway), env.prefix, REGION)
        routed = {
            (read_tags(table)["Name"], route["DestinationCidrBlock"])
            for table in ec2.describe_route_tables()["RouteTables"]
            for route in table["Routes"]
            if route.get("TransitGatewayId") == gateway
        }
    tables = ["load-balancers", *(f"nodes-{zone}" for zone in env.spec.zones)]
    assert routed == {(f"{env.prefix}-{table}", cidr) for table in tables for cidr in DESTINATIONS}
