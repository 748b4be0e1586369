"""Rules for the control plane and its add-ons."""

import json
from collections.abc import Iterator
from typing import TYPE_CHECKING

import yaml

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, NOT_OFF, OFF, SET, Want, between, expect, flag, one_of, require
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model import fixed_settings
from sightline_eks.model.addon_spec import OUR_EKS_ADDONS
from sightline_eks.model.versions import MAX_SKEW

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_eks.checks.readers.template import Template

ADDONS = set(OUR_EKS_ADDONS)


@rule(
    "EKS110",
    "API server exposed",
    "The API server must have a private endpoint only, take its users from access entries only, and give nobody rights "
    "for having created it. EKS has the opposite defaults.",
    fix="Restore the setting. People reach the private endpoint through Session Manager.",
)
def check_endpoint(template: Template, _env: Rendered) -> Iterator[Finding]:
    """Require each setting, also where the endpoint is limited to some addresses."""
    for cluster in template.properties("EKS::Cluster"):
        yield from require(cluster["ResourcesVpcConfig"], fixed_settings.CLUSTER_ENDPOINT)
        yield from require(cluster["AccessConfig"], fixed_settings.CLUSTER_ACCESS)
        yield from expect(cluster["RemoteNetworkConfig"], EMPTY)


@rule(
    "EKS111",
    "logs are incomplete",
    "An investigation needs all five logs of the control plane, the flow logs of all traffic in the VPC, and at least "
    "30 days of both.",
    fix="Restore the setting. The retention is `cluster.log_days` and `network.flow_log_days` in the spec.",
)
def check_logs(template: Template, _env: Rendered) -> Iterator[Finding]:
    """Report missing types of logs, filtered flow logs, and a short retention."""
    for cluster in template.properties("EKS::Cluster"):
        enabled = cluster["Logging.ClusterLogging.EnabledTypes"]
        types = {log["Type"].text for log in enabled}
        if missing := [name for name in fixed_settings.CLUSTER_LOGS if name not in types]:
            yield flag(enabled, f"lacks {', '.join(missing)}", "enable all five types")
    for log in template.properties("EC2::FlowLog"):
        wanted = {
            "TrafficType": "ALL",
            "ResourceId": Want("the VPC", lambda node: template.follow(node, "EC2::VPC") is not None),
            "LogGroupName": Want(
                "a log group of the stack", lambda node: template.follow(node, "Logs::LogGroup") is not None
            ),
        }
        yield from require(log, wanted)
    for group in template.properties("Logs::LogGroup"):
        yield from require(group, {"RetentionInDays": between(30)})


@rule(
    "EKS112",
    "stack differs from its spec",
    "The account, the budget, and the cluster's name, version and networks must be those of the spec. Another name "
    "or network replaces the cluster, and EKS cannot downgrade. Nodes may be three minor versions older, never newer.",
    fix="Change the spec instead, and run `sightline eks readiness` before an upgrade.",
)
def check_identity(template: Template, env: Rendered) -> Iterator[Finding]:
    """Compare with `environment.json`."""
    summary = env.summary
    for cluster in template.properties("EKS::Cluster"):
        wanted = {
            "Name": summary.name,
            "Version": summary.kubernetes,
            "KubernetesNetworkConfig.ServiceIpv4Cidr": str(summary.vpc.service_cidr),
            "KubernetesNetworkConfig.IpFamily": one_of(None, "ipv4"),
            "UpgradePolicy.SupportType": one_of(None, fixed_settings.SUPPORT_TYPE),
            "ComputeConfig.Enabled": OFF,
            "Force": EMPTY,
        }
        yield from require(cluster, wanted)
    for vpc in template.properties("EC2::VPC"):
        cidr = str(summary.networks[summary.name])
        yield from require(vpc, {"CidrBlock": cidr, "EnableDnsHostnames": True, "EnableDnsSupport": NOT_OFF})
    for budget in template.properties("Budgets::Budget"):
        yield from expect(budget["Budget.BudgetLimit.Amount"], env.declared["budget_usd"].number)
    assertions = [
        assertion["Assert"].child("Fn::Equals").texts
        for one in template.root["Rules"].entries()
        for assertion in one["Assertions"]
    ]
    if [summary.account] * 2 not in assertions:
        yield flag(template.root["Rules"], f"does not limit the stack to the account {summary.account}", "restore it")
    minor = int(summary.kubernetes.partition(".")[2])
    for group in template.properties("EKS::Nodegroup"):
        yield from expect(group["Version"], one_of(*(f"1.{minor - behind}" for behind in range(MAX_SKEW + 1))))
        if (release := group["ReleaseVersion"]) and not release.text.startswith(f"{group['Version'].text}."):
            yield flag(release, "is not of the group's version", "take it from the table of versions")


@rule(
    "EKS113",
    "unsafe add-on",
    "Without `enableNetworkPolicy` the VPC CNI ignores all network policies. Add-ons get their rights from Pod "
    "Identity, not from IRSA or the node, and the stack must undo changes that are made in the cluster.",
    fix="Restore the setting. Declare further add-ons in `addons.eks` or `addons.own`.",
)
def check_addons(template: Template, env: Rendered) -> Iterator[Finding]:
    """Check the add-ons, with the JSON or YAML in their configuration."""
    for cluster in template.properties("EKS::Cluster"):
        yield from require(cluster, {"BootstrapSelfManagedAddons": False})
    for addon in template.properties("EKS::Addon"):
        name, settings = addon["AddonName"].text, _read_configuration(addon["ConfigurationValues"])
        names = sorted({*ADDONS, *env.summary.eks_addons})
        wanted = {"AddonName": one_of(*names), "ServiceAccountRoleArn": EMPTY, "ResolveConflicts": "OVERWRITE"}
        yield from require(addon, wanted)
        if name in {"vpc-cni", "aws-ebs-csi-driver"}:
            yield from require(addon, {"PodIdentityAssociations": SET})
        if name == "vpc-cni":
            yield from require(settings, {"enableNetworkPolicy": "true", "nodeAgent.enabled": NOT_OFF})
        if name == "coredns":
            yield from require(settings, {"replicaCount": between(2), "corefile": EMPTY})


def _read_configuration(node: Node) -> Node:
    """Return the settings in a string, all with the place of that string."""
    try:
        value = json.loads(json.dumps(yaml.safe_load(node.text), default=str))
    except yaml.YAMLError, ValueError, TypeError, RecursionError:
        value = None
    return Node(node.owner, node.document, node.root, node.path, value)
