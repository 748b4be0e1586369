"""The estimate counts what is rendered, and never guesses a price."""

import datetime as dt
import json

import pytest

from sightline_core.errors import SightlineError
from sightline_eks.model.versions import read_builtin_versions
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.rendered_files import Rendering
from tests.eks.operations.aws import TODAY

GROUP = {"InstanceTypes": ["m7i.2xlarge"], "ScalingConfig": {"MinSize": 2}, "LaunchTemplate": {"Id": {"Ref": "Launch"}}}
RESOURCES = {
    "Cluster": ("EKS::Cluster", {}),
    "Nat": ("EC2::NatGateway", {}),
    "Endpoint": ("EC2::VPCEndpoint", {"VpcEndpointType": "Interface", "SubnetIds": ["a", "b", "c"]}),
    "Gateway": ("EC2::VPCEndpoint", {"VpcEndpointType": "Gateway"}),
    "Group": ("EKS::Nodegroup", GROUP),
    "Launch": ("EC2::LaunchTemplate", {"LaunchTemplateData": {"BlockDeviceMappings": [{"Ebs": {"VolumeSize": 50}}]}}),
}
DATABASE = """
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db},
 spec: {replicas: 2, volumeClaimTemplates: [{spec: {resources: {requests: {storage: 1Ti}}}}]}}
"""
FILES = {
    "prod/kubernetes/shop/manifests/kustomization.yaml": "resources: [../../../../bases/shop]",
    "bases/shop/db.yaml": DATABASE,
    "bases/unused/db.yaml": DATABASE,
    "prod/kubernetes/proxy/values.yaml": "{service: {type: LoadBalancer}, persistence: {enabled: false, size: 9Gi}}",
}


def price(resources=None, table=None, today=TODAY, **summary):
    given = {"region": "us-east-1", "kubernetes": "1.36", "budget_usd": 2000, "expected_cpus": 8} | summary
    declared = (RESOURCES | (resources or {})).items()
    template = {"Resources": {name: {"Type": f"AWS::{kind}", "Properties": each} for name, (kind, each) in declared}}
    files = FILES | {"prod/environment.json": json.dumps(given), "prod/aws/template.json": json.dumps(template)}
    return estimate(Rendering("prod", files), read_prices(table), read_builtin_versions(), today)


def test_the_lines_are_those_of_a_calculation_from_the_list_prices():
    """A gateway endpoint, a base that no overlay uses and a disabled volume cost nothing."""
    expected = {
        "Group (m7i.2xlarge)": 2 * 0.4032 * 730,
        "Karpenter's expected vCPUs, as m7i.xlarge": 2 * 0.2016 * 730,
        "volumes of shop, GiB": 2048 * 0.08,
        "EKS control plane": 73,
        "NAT gateways": 32.85,
        "interface endpoints, by zone": 3 * 7.3,
        "network load balancer of proxy": 16.43,
        "root volumes, GiB": 100 * 0.08,
    }
    found = price()
    assert {line.item: line.usd for line in found.lines} == pytest.approx(expected, abs=0.011)
    assert (found.total, found.findings) == (pytest.approx(sum(expected.values()), abs=0.03), [])


def test_extended_support_begins_after_the_last_day():
    """It adds 0.50 USD an hour."""
    last, after = (price(today=dt.date(2027, 8, day)).total for day in (2, 3))
    assert after - last == pytest.approx(365)


@pytest.mark.parametrize(
    ("arguments", "named"),
    [
        ({"region": "af-south-1"}, "no prices for af-south-1"),
        ({"resources": {"Group": ("EKS::Nodegroup", GROUP | {"InstanceTypes": ["p5.48xlarge"]})}}, "p5.48xlarge in"),
        ({"resources": {"Group": ("EKS::Nodegroup", GROUP | {"InstanceTypes": ["m7i.metal-24xl"]})}}, "metal-24xl in"),
        ({"resources": {"Database": ("RDS::DBInstance", {})}}, "AWS::RDS::DBInstance in"),
    ],
)
def test_an_unknown_price_is_named(arguments, named):
    """No price of another region or type takes its place."""
    (finding,) = price(**arguments).findings
    assert (finding.code, named in finding.message) == ("EKS061", True)


def test_a_table_of_the_user_replaces_single_prices(tmp_path):
    """A price for `large` covers its family; a mistake in the table is an error at its place."""
    table = tmp_path / "prices.yaml"
    table.write_text('version: sightline/eks-prices/v1\ndate: "2026-12-01"\nregions: {us-east-1: {m7i.large: 0}}\n')
    assert price().total - price(table=table).total == pytest.approx(3 * 0.4032 * 730, abs=0.02)
    for wrong in ("-1", "cheap", ".inf", ".nan"):
        table.write_text(table.read_text().rpartition(": ")[0] + f": {wrong}}}}}\n")
        with pytest.raises(SightlineError, match="invalid table of prices"):
            read_prices(table)


def test_a_template_with_wrong_types_is_still_counted():
    """`check` asks about files that were changed by hand."""
    wrong = {
        "Group": ("EKS::Nodegroup", {"ScalingConfig": {"MinSize": []}, "LaunchTemplate": 3}),
        "Nat": ("EC2::EIP", 7),
    }
    assert 0 < price(wrong, expected_cpus="many").total < price().total
