"""What Karpenter needs beside its own role.

https://karpenter.sh/docs/reference/cloudformation/
"""

from __future__ import annotations

from aws_cdk import aws_eks_v2 as eks
from aws_cdk import aws_events as events
from aws_cdk import aws_iam
from aws_cdk import aws_sqs as sqs

from sightline_aws import iam
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.infrastructure.stack.base import Stack
from sightline_eks.infrastructure.stack.nodes import add_node_role

_EVENTS = {
    "scheduled-change": ("aws.health", "AWS Health Event"),
    "spot-interruption": ("aws.ec2", "EC2 Spot Instance Interruption Warning"),
    "rebalance": ("aws.ec2", "EC2 Instance Rebalance Recommendation"),
    "instance-state": ("aws.ec2", "EC2 Instance State-change Notification"),
}


def add_karpenter_role(stack: Stack, cluster: eks.CfnCluster) -> None:
    """Add the role of Karpenter's nodes, with its instance profile and its access entry."""
    name = stack.source.node_role
    role = add_node_role(stack, "node", "The nodes that Karpenter starts")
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
