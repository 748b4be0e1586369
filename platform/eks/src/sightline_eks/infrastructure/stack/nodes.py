"""The managed node groups, and the role and interruption queue of Karpenter's nodes.

https://karpenter.sh/docs/reference/cloudformation/
"""

import hashlib
from collections.abc import Sequence
from typing import TYPE_CHECKING

from aws_cdk import CfnResource, aws_iam
from aws_cdk import aws_ec2 as ec2
from aws_cdk import aws_eks_v2 as eks
from aws_cdk import aws_events as events
from aws_cdk import aws_sqs as sqs

from sightline_aws import iam
from sightline_eks.infrastructure.instance_types import find_ami_type
from sightline_eks.infrastructure.names import list_tags, name_resource
from sightline_eks.infrastructure.stack.base import Stack, as_arguments, make_tags, name_role, wait_for
from sightline_eks.model import fixed_settings
from sightline_eks.model.amis import name_group_pin
from sightline_eks.model.component import SYSTEM_NODES, SYSTEM_TOLERATION

if TYPE_CHECKING:
    from aws_cdk.aws_iam import CfnRole

    from sightline_eks.infrastructure.stack.network import Network
    from sightline_eks.model.spec import EnvironmentSpec, NodeGroup

((_LABEL, _SYSTEM),) = SYSTEM_NODES.items()

_EVENTS = {
    "scheduled-change": ("aws.health", "AWS Health Event"),
    "spot-interruption": ("aws.ec2", "EC2 Spot Instance Interruption Warning"),
    "rebalance": ("aws.ec2", "EC2 Instance Rebalance Recommendation"),
    "instance-state": ("aws.ec2", "EC2 Instance State-change Notification"),
}


def _add_node_role(stack: Stack, name: str, description: str) -> CfnRole:
    """Add a role that lets nodes join and pull images. The CNI has a role of its own."""
    policies = fixed_settings.MANAGED_POLICIES["ec2.amazonaws.com"]
    return stack.add_role(name_role(name), description, iam.trust_service("ec2"), managed=policies)


def add_node_groups(
    stack: Stack, cluster: eks.CfnCluster, network: Network, security_group: str, *, after: Sequence[CfnResource]
) -> eks.CfnNodegroup:
    """Add all groups, and return that of the system."""
    env, kind, made = stack.source, eks.CfnNodegroup, {}
    # EKS creates and deletes the access entry of this role, so Karpenter's nodes have another one.
    role = _add_node_role(stack, "node-group", "The nodes of the managed groups")
    taint = kind.TaintProperty(key=SYSTEM_TOLERATION["key"], value="true", effect="NO_SCHEDULE")
    for group in env.spec.node_groups:
        template = _add_launch_template(stack, group, security_group)
        version = group.version or env.spec.cluster.version
        release = env.fleet.versions.amis.get(name_group_pin(version))
        name = name_resource(group.name, "node-group")
        group_name = _name_group(group, env.spec)
        made[group.name] = kind(
            stack,
            name,
            cluster_name=cluster.ref,
            nodegroup_name=group_name,
            node_role=role.attr_arn,
            subnets=network.subnets["nodes"],
            instance_types=list(group.instance_types),
            ami_type=find_ami_type(group.instance_types[0]),
            capacity_type="ON_DEMAND",
            version=version,
            release_version=release.version if release else None,
            launch_template=kind.LaunchTemplateSpecificationProperty(
                id=template.ref, version=template.attr_latest_version_number
            ),
            # No autoscaler changes these groups. Without a desired size, EKS refuses to raise the minimum.
            scaling_config=kind.ScalingConfigProperty(
                min_size=group.min_size, desired_size=group.min_size, max_size=group.max_size
            ),
            update_config=kind.UpdateConfigProperty(max_unavailable=1),
            force_update_enabled=False,
            node_repair_config=kind.NodeRepairConfigProperty(enabled=True),
            labels={_LABEL: group.name},
            taints=[taint] if group.name == _SYSTEM else None,
            tags=dict(env.spec.tags) or None,
        )
        wait_for(made[group.name], after)
        stack.add_output(f"{name}Name", group_name, f"The name of the node group {group.name} in EKS")
    return made[_SYSTEM]


def _name_group(group: NodeGroup, spec: EnvironmentSpec) -> str:
    """Return `NAME-HASH`. Other types or subnets replace a group, and CloudFormation needs another name for that."""
    replacing = " ".join((*group.instance_types, *spec.network.subnets.list_ids("nodes")))
    if not spec.network.prefix_delegation:
        # A group's limit of pods follows from the CNI's settings at its creation.
        replacing += " single-addresses"
    # Other tags also change the launch template, and EKS refuses to update both. So they replace the group.
    # https://github.com/aws/aws-cdk/issues/16644
    replacing += "".join(f",{key}={value}" for key, value in sorted(spec.tags.items()))
    return f"{group.name}-{hashlib.sha256(replacing.encode()).hexdigest()[:6]}"


def _add_launch_template(stack: Stack, group: NodeGroup, security_group: str) -> ec2.CfnLaunchTemplate:
    kind = ec2.CfnLaunchTemplate
    disk = kind.EbsProperty(volume_size=group.disk_gib, volume_type="gp3", encrypted=True, delete_on_termination=True)
    tags = [*stack.tag_name(group.name), *make_tags(list_tags(stack.source))]
    data = kind.LaunchTemplateDataProperty(
        security_group_ids=[security_group],
        block_device_mappings=[kind.BlockDeviceMappingProperty(device_name=fixed_settings.ROOT_DEVICE, ebs=disk)],
        metadata_options=kind.MetadataOptionsProperty(
            http_endpoint="enabled", **as_arguments(fixed_settings.INSTANCE_METADATA)
        ),
        tag_specifications=[
            kind.TagSpecificationProperty(resource_type=resource_type, tags=tags)
            for resource_type in ("instance", "volume", "network-interface")
        ],
    )
    own = kind.LaunchTemplateTagSpecificationProperty(resource_type="launch-template", tags=tags)
    name = name_resource(group.name, "launch-template")
    return kind(stack, name, launch_template_data=data, tag_specifications=[own] if stack.source.spec.tags else None)


def add_karpenter_role(stack: Stack, cluster: eks.CfnCluster) -> None:
    """Add the role of Karpenter's nodes, with its instance profile and its access entry."""
    name = stack.source.node_role
    role = _add_node_role(stack, "node", "The nodes that Karpenter starts")
    role.role_name = name
    aws_iam.CfnInstanceProfile(stack, "NodeInstanceProfile", instance_profile_name=name, roles=[role.ref])
    eks.CfnAccessEntry(stack, "NodeAccess", cluster_name=cluster.ref, principal_arn=role.attr_arn, type="EC2_LINUX")


def add_interruption_queue(stack: Stack) -> None:
    """Add the queue that tells Karpenter to drain a node before EC2 takes it away."""
    queue = sqs.CfnQueue(
        stack,
        "InterruptionQueue",
        queue_name=stack.source.interruption_queue,
        message_retention_period=300,
        sqs_managed_sse_enabled=True,
    )
    rules = [
        events.CfnRule(
            stack,
            name_resource(name, "rule"),
            description=f"{kind}, for Karpenter",
            event_pattern={"source": [source], "detail-type": [kind]},
            targets=[events.CfnRule.TargetProperty(id="karpenter", arn=queue.attr_arn)],
        )
        for name, (source, kind) in _EVENTS.items()
    ]
    ours = {"ArnEquals": {"aws:SourceArn": [rule.attr_arn for rule in rules]}}
    send = iam.allow("Events", ("sqs:SendMessage",), queue.attr_arn, condition=ours)
    plaintext = {
        "Sid": "DenyPlaintext",
        "Effect": "Deny",
        "Principal": "*",
        "Action": ["sqs:DeleteMessage", "sqs:ReceiveMessage", "sqs:SendMessage"],
        "Resource": queue.attr_arn,
        "Condition": {"Bool": {"aws:SecureTransport": "false"}},
    }
    policy = iam.document([send | {"Principal": {"Service": "events.amazonaws.com"}}, plaintext])
    sqs.CfnQueuePolicy(stack, "InterruptionQueuePolicy", queues=[queue.ref], policy_document=policy)
