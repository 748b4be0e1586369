"""Checks that what the spec refers to exists, and that what the stack will create does not."""

from collections.abc import Iterator

from sightline_core.typed_values import pick_text
from sightline_eks.operations.aws_reader import AwsReader
from sightline_eks.operations.changes.deployed_stack import read_state
from sightline_eks.operations.live_checks import fail, passed, unknown, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason

NAME_PROPERTIES = {
    "EKS::Cluster": "Name",
    "IAM::InstanceProfile": "InstanceProfileName",
    "IAM::Role": "RoleName",
    "KMS::Alias": "AliasName",
    "Logs::LogGroup": "LogGroupName",
    "S3::Bucket": "BucketName",
    "SQS::Queue": "QueueName",
}


def check_identity(account: Account) -> Iterator[Reason]:
    """Yield whose the credentials are."""
    caller, spec = account.aws.get("sts", "get_caller_identity"), account.env.spec
    # The ARN of a session lacks the path of its role.
    role = caller["Arn"].partition(":assumed-role/")[2].partition("/")[0]
    if caller["Account"] != spec.account:
        yield fail(f"the credentials belong to account {caller['Account']}, and the spec says {spec.account}")
    elif role not in {arn.rpartition("/")[2] for arn in spec.access.key_administrators}:
        yield warn(f"{caller['Arn']} cannot deploy the stack, as it is not in `access.key_administrators`")
    else:
        yield passed(f"{caller['Arn']} in {spec.region}")


def check_roles(account: Account) -> Iterator[Reason]:
    """Yield the roles of `access` that key policies and access entries would refuse."""
    spec = account.env.spec
    for arn in (*spec.access.key_administrators, *(grant.role for grant in spec.access.grants)):
        if arn.split(":")[4] != spec.account:
            yield unknown(f"{arn} is in another account")
            continue
        actual = pick_text(account.aws.get("iam", "get_role", RoleName=arn.rpartition("/")[2]), "Role", "Arn")
        if actual != arn:
            yield fail(f"{arn} does not exist" + (f"; the role of that name is {actual}" if actual else ""))


def check_boundary(account: Account) -> Iterator[Reason]:
    """Yield a permissions boundary that does not exist."""
    arn = account.env.spec.access.permissions_boundary
    if not account.aws.get("iam", "get_policy", PolicyArn=arn):
        yield fail(f"the permissions boundary {arn} does not exist")


def check_stack(account: Account) -> Iterator[Reason]:
    """Yield the state of the stack."""
    name = account.env.prefix
    stack = read_state(account.aws, name)
    was_complete = stack.state.verdict in {"deployed", "rolled back"}
    facts = " ".join(stack.describe())
    if was_complete and account.list_created(account.env).get("Cluster") != account.env.name:
        yield fail(f"{name} exists without the cluster `{account.env.name}`: a deployment would delete its resources")
    elif not stack.state.is_settled:
        yield fail(f"{name}: {facts} `sightline eks plan --env {account.env.name}` prints the commands that go on.")
    elif facts:
        yield warn(f"{name}: {facts}")
    else:
        yield passed(f"{name} is {stack.status or 'not deployed'}")


def check_names(account: Account) -> Iterator[Reason]:
    """Yield the fixed names of the stack's future resources that are taken."""
    for kind, key in NAME_PROPERTIES.items():
        for properties in account.list_pending(account.env, kind):
            if isinstance(name := properties.get(key), str) and _is_taken(account.aws, kind, name):
                yield fail(f"the {kind} `{name}` exists already, outside the stack")


def check_dns_zone(account: Account) -> Iterator[Reason]:
    """Yield what is wrong with `network.dns_zone_id`."""
    network = account.env.spec.network
    zone = account.aws.get("route53", "get_hosted_zone", Id=network.dns_zone_id).get("HostedZone")
    if zone is None:
        yield fail(f"the zone {network.dns_zone_id} does not exist")
    elif zone["Name"] != f"{network.dns_zone}.":
        yield fail(f"the zone {network.dns_zone_id} is `{zone['Name']}`, and the spec says `{network.dns_zone}`")
    elif zone.get("Config", {}).get("PrivateZone"):
        yield fail(
            f"the zone {network.dns_zone_id} is private: remove it from the spec, and give each host a `certificate`"
        )


def check_certificate(account: Account, arn: str, host: str) -> Iterator[Reason]:
    """Yield why an existing certificate cannot serve a host."""
    certificate = account.aws.get("acm", "describe_certificate", CertificateArn=arn).get("Certificate")
    if certificate is None:
        yield fail(f"{arn} does not exist")
    elif not {host, f"*.{host.partition('.')[2]}"} & set(certificate.get("SubjectAlternativeNames", ())):
        yield fail(f"{arn} is not valid for {host}")
    elif certificate["Status"] != "ISSUED":
        yield fail(f"{arn} is {certificate['Status']}")


def _is_taken(aws: AwsReader, kind: str, name: str) -> bool:
    match kind:
        case "IAM::InstanceProfile":
            return bool(aws.get("iam", "get_instance_profile", InstanceProfileName=name))
        case "IAM::Role":
            return bool(aws.get("iam", "get_role", RoleName=name))
        case "EKS::Cluster":
            names = aws.list_items("eks", "list_clusters", "clusters")
        case "KMS::Alias":
            names = [alias["AliasName"] for alias in aws.list_items("kms", "list_aliases", "Aliases")]
        case "Logs::LogGroup":
            groups = aws.list_items("logs", "describe_log_groups", "logGroups", logGroupNamePrefix=name)
            names = [group["logGroupName"] for group in groups]
        case "S3::Bucket":
            names = [bucket["Name"] for bucket in aws.list_items("s3", "list_buckets", "Buckets", Prefix=name)]
        case _:
            urls = aws.list_items("sqs", "list_queues", "QueueUrls", QueueNamePrefix=name)
            names = [url.rpartition("/")[2] for url in urls]
    return name in names
