"""Rules for what a stack consists of. What they cannot check is a finding."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import flag
from sightline_eks.checks.readers.template import Template, is_function
from sightline_eks.checks.templates.cluster import ADDONS
from sightline_eks.infrastructure.regions import WITHOUT_BUDGETS
from sightline_eks.model import fixed_settings
from sightline_eks.model.component import SYSTEM_NODES

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

RENDER = "run `sightline eks render`"
_TYPES = {
    "Budgets": "Budget",
    "CertificateManager": "Certificate",
    "EC2": "Instance LaunchTemplate SecurityGroup SecurityGroupEgress SecurityGroupIngress",
    "EKS": "AccessEntry Addon Cluster Nodegroup PodIdentityAssociation",
    "Events": "Rule",
    "IAM": "InstanceProfile Policy Role",
    "KMS": "Alias Key",
    "Logs": "LogGroup",
    "Route53": "HostedZone RecordSet",
    "S3": "Bucket BucketPolicy",
    "SQS": "Queue QueuePolicy",
}
_KNOWN = {f"AWS::{service}::{name}" for service, names in _TYPES.items() for name in names.split()}
_VPC_TYPES = """
    EIP FlowLog InternetGateway NatGateway Route RouteTable Subnet SubnetRouteTableAssociation VPC VPCEndpoint
    VPCGatewayAttachment VPCPeeringConnection
"""
"""The types of EC2 that only a stack with its own VPC has."""
_SINGLE = ("EKS::Cluster", "EC2::VPC", "EC2::Instance", "SQS::Queue")
_FROM_PARAMETERS = {"ImageId", "PeerVpcId", "VpcPeeringConnectionId"}
"""The properties whose values are only known at the deployment."""
_CONDITIONAL = {"AWS::EC2::Route", "AWS::CertificateManager::Certificate"}


@rule(
    "EKS102",
    "value that cannot be checked",
    "A value is decided at the deployment: by a parameter, a condition, an import, a dynamic reference or a macro. "
    "Only the IDs of the peering and the access host's image may be parameters.",
    fix="Write the value itself.",
)
def check_static(template: Template, _env: Rendered) -> Iterator[Finding]:
    """Report functions that were not evaluated, and conditions on resources that must exist."""
    if template.root["Transform"]:
        yield flag(template.root["Transform"], "runs a macro", "remove it")
    for resource in template.resources:
        if resource["Condition"] and resource["Type"].text not in _CONDITIONAL:
            yield flag(resource["Condition"], "can leave the resource out", "remove it")
        for node in resource.walk():
            if is_function(node.value) and node.key in _FROM_PARAMETERS and node["Ref"]:
                default = template.root.child("Parameters", node["Ref"].text, "Default")
                if default and not default.text.startswith(fixed_settings.AMAZON_IMAGES):
                    yield flag(default, "is not from AWS or from another stack", RENDER)
            elif (is_function(node.value) and not _is_argument(node.path)) or "{{resolve:" in node.text:
                yield flag(node, "is not known before the deployment", "write the value itself")
            elif node.key in _FROM_PARAMETERS and node.text and node.path[-1] == node.key and "${" not in node.text:
                yield flag(node, "names something outside of the stacks", RENDER)
    if is_function(template.root["Resources"].value):
        yield flag(template.root["Resources"], "is made by a function", "write the resources themselves")


def _list_delivery_types(env: Rendered) -> list[str]:
    if (secops := env.summary.secops) is None:
        return []
    return [
        "KinesisFirehose::DeliveryStream",
        "Logs::SubscriptionFilter",
        *([] if secops.trail else ["CloudTrail::Trail"]),
    ]


def _is_argument(path: tuple[str | int, ...]) -> bool:
    return any(str(step).startswith("Fn::") for step in path)


@rule(
    "EKS103",
    "unexpected resource",
    "The stack has a resource that no rule judges: a Lambda handler, an IAM user, an OIDC provider, a transit gateway, "
    "a second cluster and so on.",
    fix="Move it to a stack of its own. Declare keys, buckets and roles for pods in `addons.needs`.",
)
def check_types(template: Template, env: Rendered) -> Iterator[Finding]:
    """Report unknown types, and a second resource where the platform has one."""
    known, vpc = _KNOWN | {f"AWS::{kind}" for kind in _list_delivery_types(env)}, env.summary.vpc
    if not vpc.vpc_id:
        known |= {f"AWS::EC2::{name}" for name in _VPC_TYPES.split()}
        if vpc.routes:
            known.add("AWS::EC2::TransitGatewayVpcAttachment")
    for resource in template.resources:
        if resource["Type"].text not in known:
            yield flag(resource["Type"], f"is `{resource['Type'].text}`", "move it to a stack of its own")
    for name in (*_SINGLE, *_list_delivery_types(env)):
        resources = template.of(name)
        for resource in resources[1:]:
            yield flag(resource, f"is an AWS::{name} beside {resources[0].owner}", "move one to a stack of its own")


@rule(
    "EKS104",
    "missing resource",
    "The stack lacks a resource that the environment needs. Deploying it would delete that resource.",
    fix="Run `sightline eks render`.",
)
def check_complete(template: Template, env: Rendered) -> Iterator[Finding]:
    """Report the resources that nothing else in the template refers to, so that cfn-lint does not miss them."""
    summary = env.summary

    def list_values(kind: str, *keys: str) -> set[str]:
        return {"/".join(resource[key].text for key in keys) for resource in template.properties(kind)}

    kinds = [*_SINGLE, "EC2::FlowLog", "SQS::QueuePolicy", "Events::Rule", *_list_delivery_types(env)]
    kinds += [] if summary.is_hub or not summary.hub else ["EC2::VPCPeeringConnection"]
    kinds += [] if summary.region in WITHOUT_BUDGETS else ["Budgets::Budget"]
    endpoints = {f"com.amazonaws.{summary.region}.{endpoint}/Interface" for endpoint in summary.endpoints}
    endpoints.add(f"com.amazonaws.{summary.region}.s3/Gateway")
    if summary.vpc.vpc_id:
        kinds = [kind for kind in kinds if kind not in {"EC2::VPC", "EC2::FlowLog"}]
        endpoints.clear()
    groups = {group.child("Labels", *SYSTEM_NODES).text for group in template.properties("EKS::Nodegroup")}
    missing = {
        "": [f"AWS::{kind}" for kind in kinds if not template.of(kind)],
        "add-on ": ADDONS - list_values("EKS::Addon", "AddonName"),
        "node group ": summary.node_groups.keys() - groups,
        "endpoint ": endpoints - list_values("EC2::VPCEndpoint", "ServiceName", "VpcEndpointType"),
        "bucket ": set(summary.buckets) - list_values("S3::Bucket", "BucketName"),
        "log group ": {f"/aws/eks/{summary.name}/cluster"} - list_values("Logs::LogGroup", "LogGroupName"),
        "DNS record ": set(summary.hosts.values() if summary.hub else ()) - list_values("Route53::RecordSet", "Name"),
        "Pod Identity association for ": set(summary.pod_identities)
        - list_values("EKS::PodIdentityAssociation", "Namespace", "ServiceAccount"),
    }
    for word, names in missing.items():
        for name in sorted(names):
            yield Finding(f"the stack has no {word}{name}", template.root["Resources"].span, help=RENDER)
