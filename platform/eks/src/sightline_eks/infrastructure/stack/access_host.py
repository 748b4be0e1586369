"""The host through which Session Manager forwards a port to the private endpoint.

It has no inbound rule, no public address, no key pair, and no right in the cluster.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING

import aws_cdk as cdk
from aws_cdk import aws_ec2 as ec2
from aws_cdk import aws_iam

from sightline_aws import iam
from sightline_eks.infrastructure.names import format_arn
from sightline_eks.infrastructure.stack.base import Stack, as_arguments, name_role, wait_for
from sightline_eks.model import fixed_settings

if TYPE_CHECKING:
    from sightline_eks.infrastructure.stack.network import Network

_CHANNELS = [f"ssmmessages:{verb}{kind}Channel" for verb in ("Create", "Open") for kind in ("Control", "Data")]


def add_access_host(stack: Stack, network: Network, group: str, *, after: Sequence[cdk.CfnResource]) -> None:
    """Add the host. A deployment replaces it if AWS has a newer image, which is how it is patched."""
    # AmazonSSMManagedInstanceCore would also let it read all parameters of the account.
    statements = [
        iam.allow("Register", ("ssm:UpdateInstanceInformation",), format_arn(stack.source, "ec2", "instance/*")),
        iam.allow("Sessions", _CHANNELS, "*"),
    ]
    role = stack.add_role(
        name_role("access-host"), "Session Manager's agent", iam.trust_service("ec2"), statements=statements
    )
    profile = aws_iam.CfnInstanceProfile(stack, "AccessHostInstanceProfile", roles=[role.ref])
    image = cdk.CfnParameter(
        stack,
        "AccessHostImage",
        type="AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>",
        description="The SSM parameter with the ID of the access host's image.",
        default=f"{fixed_settings.AMAZON_IMAGES}al2023-ami-kernel-default-arm64",
    )
    kind = ec2.CfnInstance
    disk = kind.EbsProperty(volume_size=8, volume_type="gp3", encrypted=True, delete_on_termination=True)
    host = kind(
        stack,
        "AccessHost",
        image_id=image.value_as_string,
        instance_type="t4g.micro",
        iam_instance_profile=profile.ref,
        subnet_id=network.subnets["nodes"][0],
        security_group_ids=[group],
        block_device_mappings=[kind.BlockDeviceMappingProperty(device_name=fixed_settings.ROOT_DEVICE, ebs=disk)],
        metadata_options=kind.MetadataOptionsProperty(
            http_endpoint="enabled", **as_arguments(fixed_settings.INSTANCE_METADATA)
        ),
        propagate_tags_to_volume_on_creation=True,
        tags=stack.tag_name("access"),
    )
    # An agent that cannot register at its start waits for up to half an hour.
    wait_for(host, after)
    stack.add_output("AccessHostId", host.ref, "The target of aws ssm start-session")
