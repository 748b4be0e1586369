"""The handlers of EC2's resource types; see `cloudformation_types`."""

from collections.abc import Callable
from typing import Any

from tests.support.servers.cloudformation_calls import Call, Json, Made, recreating


def _tag(call: Call, name: str) -> str:
    if tags := call.given.pop("Tags", None):
        call.client("ec2").create_tags(Resources=[name], Tags=tags)
    return name


def _create(call: Call, operation: str, result: str, key: str, **more: Any) -> str:
    """Create a resource, tag it and return its ID."""
    tags = call.take("Tags")
    made = call.send("ec2", operation, **more)
    call.given.update(tags)
    return _tag(call, (made[result] if result else made)[key])


def _plain(noun: str, kind: str) -> Callable[[Call], Made]:
    """Return the handler of a type whose properties are the parameters of `create_NOUN`."""

    def handle(call: Call) -> Made:
        name = _create(call, f"create_{noun}", kind, f"{kind}Id")
        return Made(name, remove=lambda: getattr(call.client("ec2"), f"delete_{noun}")(**{f"{kind}Id": name}))

    return handle


def _vpc(call: Call) -> Made:
    settings = call.take("EnableDnsHostnames", "EnableDnsSupport")
    made = _plain("vpc", "Vpc")(call)
    for setting, value in settings.items():
        call.client("ec2").modify_vpc_attribute(VpcId=made.physical_resource_id, **{setting: {"Value": value}})
    return made


def _subnet(call: Call) -> Made:
    public = {"Value": call.given.pop("MapPublicIpOnLaunch", False)}
    made = _plain("subnet", "Subnet")(call)
    call.client("ec2").modify_subnet_attribute(SubnetId=made.physical_resource_id, MapPublicIpOnLaunch=public)
    return made


def _attachment(call: Call) -> Made:
    given = dict(call.given)
    call.send("ec2", "attach_internet_gateway")
    return Made(f"IGW|{given['VpcId']}", remove=lambda: call.client("ec2").detach_internet_gateway(**given))


def _association(call: Call) -> Made:
    name = call.send("ec2", "associate_route_table")["AssociationId"]
    return Made(name, remove=lambda: call.client("ec2").disassociate_route_table(AssociationId=name))


def _route(call: Call) -> Made:
    key = {name: call.given[name] for name in ("RouteTableId", "DestinationCidrBlock")}
    if gateway := call.given.get("TransitGatewayId"):
        # moto lacks this refusal of EC2.
        ec2 = call.client("ec2")
        (table,) = ec2.describe_route_tables(RouteTableIds=[key["RouteTableId"]])["RouteTables"]
        attachments = ec2.describe_transit_gateway_vpc_attachments()["TransitGatewayVpcAttachments"]
        attached = {(attachment["TransitGatewayId"], attachment["VpcId"]) for attachment in attachments}
        assert (gateway, table["VpcId"]) in attached, f"{gateway} is not attached"
    call.send("ec2", "create_route")
    return Made("|".join(key.values()), remove=lambda: call.client("ec2").delete_route(**key))


def _transit_attachment(call: Call) -> Made:
    ec2, key = call.client("ec2"), "TransitGatewayAttachmentId"
    name = _create(call, "create_transit_gateway_vpc_attachment", "TransitGatewayVpcAttachment", key)
    return Made(name, remove=lambda: ec2.delete_transit_gateway_vpc_attachment(**{key: name}))


def _address(call: Call) -> Made:
    ec2, made = call.client("ec2"), call.client("ec2").allocate_address(**call.take("Domain"))
    name = _tag(call, made["AllocationId"])
    return Made(made["PublicIp"], "", lambda: ec2.release_address(AllocationId=name), {"AllocationId": name})


def _endpoint(call: Call) -> Made:
    options = call.given.get("DnsOptions", {})
    if resolvers := options.get("PrivateDnsOnlyForInboundResolverEndpoint"):
        options["PrivateDnsOnlyForInboundResolverEndpoint"] = resolvers == "OnlyInboundResolver"
    name = _create(call, "create_vpc_endpoint", "VpcEndpoint", "VpcEndpointId")
    return Made(name, remove=lambda: call.client("ec2").delete_vpc_endpoints(VpcEndpointIds=[name]))


def _flow_log(call: Call) -> Made:
    tags = [{"ResourceType": "vpc-flow-log", "Tags": call.given.pop("Tags")}]
    made = call.send("ec2", "create_flow_logs", ResourceIds=[call.given.pop("ResourceId")], TagSpecifications=tags)
    assert not made["Unsuccessful"], made["Unsuccessful"]
    return Made(
        made["FlowLogIds"][0], remove=lambda: call.client("ec2").delete_flow_logs(FlowLogIds=made["FlowLogIds"])
    )


def _peering(call: Call) -> Made:
    """Request the peering, and accept it with the role of the other account, which must exist and trust this one."""
    role, owner, region = call.given.pop("PeerRoleArn"), call.given["PeerOwnerId"], call.given["PeerRegion"]
    found = call.client("iam", region, owner).get_role(RoleName=role.rpartition("/")[2])["Role"]
    assert found["Arn"] == role
    assert f":{call.account}:" in str(found["AssumeRolePolicyDocument"]), f"{role} does not trust {call.account}"
    made = _plain("vpc_peering_connection", "VpcPeeringConnection")(call)
    call.client("ec2", region, owner).accept_vpc_peering_connection(VpcPeeringConnectionId=made.physical_resource_id)
    return made


def _to_permission(rule: Json) -> Json:
    described = {key: rule.pop(key) for key in ("Description",) if key in rule}
    if "CidrIp" in rule:
        peer = {"IpRanges": [{"CidrIp": rule.pop("CidrIp"), **described}]}
    else:
        group = rule.pop("SourceSecurityGroupId", None) or rule.pop("DestinationSecurityGroupId")
        peer = {"UserIdGroupPairs": [{"GroupId": group, **described}]}
    # boto3 refuses what else is left.
    return rule | peer


def _authorize(ec2: Any, direction: str, group: str, rules: list[Json]) -> Callable[[], object]:
    """Add rules to a group, and return what removes them."""
    asked = {"GroupId": group, "IpPermissions": [_to_permission(dict(rule)) for rule in rules]}
    getattr(ec2, f"authorize_security_group_{direction}")(**asked)
    return lambda: getattr(ec2, f"revoke_security_group_{direction}")(**asked)


def _security_group(call: Call) -> Made:
    ec2 = call.client("ec2")
    settings = call.take("VpcId", Description="GroupDescription")
    if call.old:
        name = call.old.physical_resource_id
        for revoke in call.old.attributes["revoke"]:
            revoke()
    else:
        name = ec2.create_security_group(GroupName=call.name, **settings)["GroupId"]
        if "SecurityGroupEgress" in call.given:
            everything = {"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}
            ec2.revoke_security_group_egress(GroupId=name, IpPermissions=[everything])
    inline = call.take(ingress="SecurityGroupIngress", egress="SecurityGroupEgress")
    attributes = {"GroupId": name, "revoke": [_authorize(ec2, way, name, rules) for way, rules in inline.items()]}
    return Made(_tag(call, name), "", lambda: ec2.delete_security_group(GroupId=name), attributes)


def _rule(direction: str) -> Callable[[Call], Made]:
    def handle(call: Call) -> Made:
        group = call.given.pop("GroupId")
        return Made(call.name, remove=_authorize(call.client("ec2"), direction, group, [call.take(*call.given)]))

    return handle


def _launch_template(call: Call) -> Made:
    if call.old:
        name = call.old.physical_resource_id
        # These tag the template itself, which a new version cannot do.
        for own in call.given.pop("TagSpecifications", ()):
            call.client("ec2").create_tags(Resources=[name], Tags=own["Tags"])
        made = call.send("ec2", "create_launch_template_version", LaunchTemplateId=name)
        version = made["LaunchTemplateVersion"]["VersionNumber"]
    else:
        made = call.send("ec2", "create_launch_template", LaunchTemplateName=call.name)
        name, version = made["LaunchTemplate"]["LaunchTemplateId"], 1
    attributes = {"LatestVersionNumber": str(version)}
    return Made(name, "", lambda: call.client("ec2").delete_launch_template(LaunchTemplateId=name), attributes)


def _instance(call: Call) -> Made:
    kinds = ("instance", "volume") if call.given.pop("PropagateTagsToVolumeOnCreation", False) else ("instance",)
    tags, profile = call.given.pop("Tags"), {"Name": call.given.pop("IamInstanceProfile")}
    tagged = [{"ResourceType": kind, "Tags": tags} for kind in kinds]
    made = call.send(
        "ec2", "run_instances", MinCount=1, MaxCount=1, IamInstanceProfile=profile, TagSpecifications=tagged
    )
    name = made["Instances"][0]["InstanceId"]
    return Made(name, remove=lambda: call.client("ec2").terminate_instances(InstanceIds=[name]))


_RECREATED = {
    "VPC": _vpc,
    "Subnet": _subnet,
    "InternetGateway": _plain("internet_gateway", "InternetGateway"),
    "VPCGatewayAttachment": _attachment,
    "RouteTable": _plain("route_table", "RouteTable"),
    "SubnetRouteTableAssociation": _association,
    "Route": _route,
    "TransitGatewayVpcAttachment": _transit_attachment,
    "EIP": _address,
    "NatGateway": _plain("nat_gateway", "NatGateway"),
    "VPCEndpoint": _endpoint,
    "FlowLog": _flow_log,
    "VPCPeeringConnection": _peering,
    "SecurityGroupIngress": _rule("ingress"),
    "SecurityGroupEgress": _rule("egress"),
    "Instance": _instance,
}
HANDLERS: dict[str, Callable[[Call], Made]] = {
    **{f"AWS::EC2::{kind}": recreating(handler) for kind, handler in _RECREATED.items()},
    "AWS::EC2::SecurityGroup": _security_group,
    "AWS::EC2::LaunchTemplate": _launch_template,
}
