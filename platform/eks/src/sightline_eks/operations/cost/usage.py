"""Counts what has a fixed price in a template, in manifests and in Helm values."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from sightline_core.typed_values import dig, items, mapping
from sightline_eks.operations.rendered_files import Rendering, walk
from sightline_kube.quantities import parse_quantity

HOURS = 730
"""The hours of a month, as AWS counts them."""
_ZONES = 3
_BY_RESOURCE = {
    "AWS::EKS::Cluster": ("EKS control plane", "cluster", HOURS),
    "AWS::EC2::NatGateway": ("NAT gateways", "nat_gateway", HOURS),
    "AWS::EC2::TransitGatewayVpcAttachment": ("transit gateway attachments", "transit_attachment", HOURS),
    "AWS::EC2::EIP": ("public IPv4 addresses", "public_ipv4", HOURS),
    "AWS::KMS::Key": ("KMS keys", "key", 1),
    "AWS::KMS::ReplicaKey": ("KMS keys", "key", 1),
    "AWS::Route53::HostedZone": ("hosted zones", "hosted_zone", 1),
}
_NO_FIXED_PRICE = re.compile(
    "AWS::((Budgets|CertificateManager|CloudTrail|Events|IAM|KinesisFirehose|Logs|S3|SNS|SQS|SSM)::.*"
    "|KMS::Alias|Route53::RecordSet"
    "|EKS::(AccessEntry|Addon|PodIdentityAssociation)|EC2::(FlowLog|InternetGateway|LaunchTemplate|NetworkAcl.*"
    "|Route|RouteTable|SecurityGroup.*|Subnet.*|VPC|VPCEndpoint|VPCGatewayAttachment|VPCPeeringConnection))"
)
"""The types that are free, or paid by use."""


@dataclass(frozen=True, slots=True)
class Usage:
    """A quantity of something; `price` is its name in the table, which is paid `periods` times a month."""

    item: str
    price: str
    quantity: float = 1
    periods: int = HOURS


def count_usage(rendering: Rendering) -> Iterator[Usage]:
    """Yield all that an environment pays for however little it is used."""
    resources = mapping(rendering.template.get("Resources"))
    for name, resource in resources.items():
        yield from _count_resource(
            name, str(dig(resource, ("Type",))), mapping(dig(resource, ("Properties",))), resources
        )
    yield from _count_karpenter(rendering)
    public_zones = len(items(dig(rendering.summary, ("network", "subnets", "public")))) or _ZONES
    yield from _count_objects(rendering, public_zones)
    for component, values in rendering.values.items():
        yield from _count_values(component, mapping(values.value), public_zones)


def _count_resource(name: str, kind: str, given: Mapping[str, Any], resources: Mapping[str, Any]) -> Iterator[Usage]:
    if kind in _BY_RESOURCE:
        item, price, periods = _BY_RESOURCE[kind]
        yield Usage(item, price, 1, periods)
    elif kind in {"AWS::EKS::Nodegroup", "AWS::EC2::Instance"}:
        yield from _count_instances(name, given, resources)
    elif given.get("VpcEndpointType") == "Interface":
        yield Usage("interface endpoints, by zone", "interface_endpoint", len(items(given.get("SubnetIds"))))
    elif not _NO_FIXED_PRICE.fullmatch(kind):
        yield Usage(name, kind)


def _count_instances(name: str, given: Mapping[str, Any], resources: Mapping[str, Any]) -> Iterator[Usage]:
    """Count an instance, or a node group, which starts the first of its types while that is available."""
    launch = (dig(given, ("LaunchTemplate", key, "Ref")) for key in ("Id", "LaunchTemplateId"))
    data = {
        **mapping(dig(resources, (str(next(filter(None, launch), "")), "Properties", "LaunchTemplateData"))),
        **given,
    }
    kind = str(dig(data, ("InstanceTypes", 0)) or data.get("InstanceType"))
    scaling = mapping(data.get("ScalingConfig"))
    count = max(to_number(scaling.get(key)) for key in ("MinSize", "DesiredSize")) if scaling else 1
    yield Usage(f"{name} ({kind})", kind, count)
    for device in items(data.get("BlockDeviceMappings")):
        size, price = to_number(dig(device, ("Ebs", "VolumeSize"))), dig(device, ("Ebs", "VolumeType"))
        yield Usage("root volumes, GiB", str(price or "gp3"), count * size, 1)


def _count_karpenter(rendering: Rendering) -> Iterator[Usage]:
    """Count the expected vCPUs as on-demand nodes of four, of the category `m` if the pools allow it."""
    objects = [item for bundle in rendering.bundles.values() for item in bundle.of("NodePool", "EC2NodeClass")]
    categories = [
        category
        for pool in objects
        for requirement in pool.items("spec", "template", "spec", "requirements")
        if dig(requirement, ("key",)) == "karpenter.k8s.aws/instance-category"
        for category in items(requirement.get("values"))
    ]
    kind = f"{'m' if 'm' in categories or not categories else categories[0]}7i.xlarge"
    nodes = to_number(rendering.summary.get("expected_cpus")) / 4
    yield Usage(f"Karpenter's expected vCPUs, as {kind}", kind, nodes)
    devices = next((item.items("spec", "blockDeviceMappings") for item in objects if item.kind == "EC2NodeClass"), [])
    for device in devices:
        size, price = _to_gib(dig(device, ("ebs", "volumeSize"))), dig(device, ("ebs", "volumeType"))
        yield Usage("root volumes, GiB", str(price or "gp3"), nodes * size, 1)


def _count_objects(rendering: Rendering, zones: int) -> Iterator[Usage]:
    for component, bundle in rendering.bundles.items():
        for manifest in bundle.manifests:
            if manifest.kind == "Ingress":
                yield from _count_load_balancer(component, "application", manifest.annotations, zones)
            elif manifest.kind == "Service" and manifest.get("spec", "type") == "LoadBalancer":
                yield from _count_load_balancer(component, "network", manifest.annotations, zones)
            claims = (
                [manifest.get()]
                if manifest.kind == "PersistentVolumeClaim"
                else manifest.items("spec", "volumeClaimTemplates")
            )
            for claim in claims:
                size = _to_gib(dig(claim, ("spec", "resources", "requests", "storage")))
                yield _count_volumes(component, size * to_number(manifest.mapping("spec").get("replicas", 1)))


def _count_values(component: str, values: Mapping[str, Any], zones: int) -> Iterator[Usage]:
    """Count by the conventions of charts, `type: LoadBalancer` and `persistence.size`, and by those of Vault's."""
    for place, section in walk(values):
        if section.get("type") == "LoadBalancer" or (place == ("loadBalancer",) and section):
            yield from _count_load_balancer(component, "network", mapping(section.get("annotations")), zones)
        elif place[-1:] == ("ingress",) and section.get("enabled"):
            yield from _count_load_balancer(component, "application", mapping(section.get("annotations")), zones)
        elif place[-1:] == ("persistence",):
            yield _count_volumes(component, _to_gib(section.get("size")))
        elif place == ("storage",):
            size = to_number(section.get("dataGib")) + to_number(section.get("auditGib"))
            yield _count_volumes(component, size * len(values.get("servers") or ()))


def _count_load_balancer(component: str, kind: str, annotations: Mapping[str, Any], zones: int) -> Iterator[Usage]:
    yield Usage(f"{kind} load balancer of {component}", f"{kind}_load_balancer")
    if "internet-facing" in annotations.values():
        yield Usage("public IPv4 addresses", "public_ipv4", zones)


def _count_volumes(component: str, gib: float) -> Usage:
    return Usage(f"volumes of {component}, GiB", "gp3", gib, 1)


def to_number(value: Any) -> float:
    """Return a number, which a template may write as text; 0 for all else."""
    return float(value) if re.fullmatch(r"[0-9]{1,12}(\.[0-9]+)?", str(value)) else 0


def _to_gib(quantity: Any) -> float:
    return (parse_quantity(quantity) or 0) / 2**30
