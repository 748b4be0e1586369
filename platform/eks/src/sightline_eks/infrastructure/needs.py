"""The keys, buckets, roles and endpoints that components and `addons.needs` ask for.

Keys, buckets and roles are CloudFormation already, and contain users' text, in which the CDK would look for its tokens.
So they are added to the synthesized template.
"""

from sightline_aws import iam
from sightline_aws.cloudformation import format_template, make_replica_output, replica_template
from sightline_aws.names import identifier
from sightline_aws.needs import AwsNeeds
from sightline_aws.resources import Host, Stack, arn_of, make_pod_role
from sightline_eks.component_registry import components_of
from sightline_eks.infrastructure.audit_logs import make_delivery
from sightline_eks.infrastructure.names import CLUSTER, format_arn, list_tags
from sightline_eks.infrastructure.role_limits import list_denials
from sightline_eks.model.component import Json, PodRole
from sightline_eks.model.fleet import Environment

_TAGGED = {
    "AWS::CloudTrail::Trail",
    "AWS::KinesisFirehose::DeliveryStream",
    "AWS::KMS::Key",
    "AWS::KMS::ReplicaKey",
    "AWS::S3::Bucket",
    "AWS::IAM::Role",
    "AWS::EKS::PodIdentityAssociation",
}

_DEFAULT_ENDPOINTS = ("ec2", "ecr.api", "ecr.dkr", "eks-auth", "ssm", "ssmmessages")
"""With these and the gateway to S3, nodes join and people reach the API server even while NAT is down."""


def list_needs(env: Environment) -> tuple[AwsNeeds, ...]:
    """Return the needs of the components, then those of the spec."""
    return (*(part.needs for part in components_of(env) if part.needs), *env.needs)


def list_pod_roles(env: Environment) -> tuple[PodRole, ...]:
    """Return the components' further roles, except for service accounts that have a role in `addons.needs`."""
    replaced = {name_account(role) for needs in env.needs for role in needs.roles}
    roles = (role for part in components_of(env) for role in part.pod_roles)
    return tuple(role for role in roles if name_account(role) not in replaced)


def name_account(role: iam.Pods) -> str:
    """Return `NAMESPACE/SERVICE_ACCOUNT`."""
    return f"{role.namespace}/{role.service_account}"


def describe_host(env: Environment) -> Host:
    """Return what the resources know about the stack that they are part of."""
    cluster = format_arn(env, "eks", f"cluster/{env.name}")
    return Host({"Ref": CLUSTER}, cluster, sorted(set(env.spec.access.key_administrators)), iam.NAMED_ADMINISTRATION)


def make_resources(env: Environment) -> Json:
    """Return the resources by their logical IDs."""
    host = describe_host(env)
    resources: Json = {}
    for needs in list_needs(env):
        resources |= Stack(needs, env.spec.region, host=host).resources()
    existing = {name_account(role): role.name for needs in list_needs(env) for role in needs.roles}
    for role in list_pod_roles(env):
        policy = iam.document([*role.statements, *list_denials(env, role)]) if role.statements else None
        if name_account(role) not in existing:
            resources |= dict(make_pod_role(role, f"Pods of {name_account(role)}", policy, host))
        elif policy:
            # A service account can only have one role.
            name = f"{identifier(existing[name_account(role)])}Role"
            attached = {"PolicyName": "statements", "Roles": [{"Ref": name}], "PolicyDocument": policy}
            resources[f"{name}Statements"] = {"Type": "AWS::IAM::Policy", "Properties": attached}
    if env.spec.secops:
        resources |= make_delivery(env, env.spec.secops, host)
    _tag_resources(env, resources)
    return resources


def _tag_resources(env: Environment, resources: Json) -> None:
    """Add the environment's tags."""
    tags = [{"Key": key, "Value": value} for key, value in list_tags(env).items()]
    for resource in resources.values():
        if resource["Type"] in _TAGGED:
            resource["Properties"]["Tags"] = tags


def set_boundary(env: Environment, resources: Json) -> None:
    """Give each role among a template's resources the spec's permissions boundary, if it has one."""
    for resource in resources.values():
        if resource["Type"] == "AWS::IAM::Role" and env.spec.access.permissions_boundary:
            resource["Properties"]["PermissionsBoundary"] = env.spec.access.permissions_boundary


def make_outputs(env: Environment) -> Json:
    """Return the parameters of each stack that replicates keys (`VaultReplicaParameters`), and the detector's role."""
    detector = {"SecopsRoleArn": {"Description": "The role that reads the audit logs", "Value": arn_of("SecopsRole")}}
    return (detector if env.spec.secops else {}) | {
        f"{identifier(needs.component)}ReplicaParameters": make_replica_output(needs)
        for needs in list_needs(env)
        if needs.replica_region and any(key.multi_region for key in needs.keys)
    }


def list_endpoints(env: Environment) -> tuple[str, ...]:
    """Return the interface endpoints, sorted: those of each cluster, of `network.endpoints`, and of the components.

    There are none in an existing VPC, where their private DNS would redirect every other machine.
    """
    if env.spec.network.vpc_id:
        return ()
    asked = (endpoint.service for needs in list_needs(env) for endpoint in needs.endpoints)
    return tuple(sorted({*_DEFAULT_ENDPOINTS, *env.spec.network.endpoints, *asked}))


def render_replicas(env: Environment) -> dict[str, str]:
    """Return `ENV/aws/replicas/COMPONENT.json` for each component with a replicated bucket.

    A stack only creates resources in its own region. Deploy such a template to the second region before the
    environment's stack, which refers to its bucket. If it has multi-Region keys, deploy it again afterwards, with that
    stack's output `COMPONENTReplicaParameters`.
    """
    return {
        f"{env.name}/aws/replicas/{identifier(needs.component)}.json": _render_replica(env, needs)
        for needs in list_needs(env)
        if needs.replica_region
    }


def _render_replica(env: Environment, needs: AwsNeeds) -> str:
    host = describe_host(env)
    template = replica_template(needs, env.spec.region, host.administration)
    _tag_resources(env, template["Resources"])
    set_boundary(env, template["Resources"])
    known = {"ClusterName": env.name, "KeyAdministrators": ",".join(host.administrators)}
    parameters = {name: template["Parameters"][name] | {"Default": value} for name, value in known.items()}
    template["Parameters"] |= parameters
    return format_template({name: section for name, section in template.items() if section})
