"""What stays in AWS when a stack is deleted, and the commands that delete it."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.outputs.shell import command
from sightline_eks.infrastructure.needs import render_replicas
from sightline_eks.model.fleet import STACK_TAG, Environment

if TYPE_CHECKING:
    from sightline_eks.operations.changes.deployed_stack import Stack
    from sightline_eks.operations.changes.deployment import DeployOptions

_POLICY = "AWS::S3::BucketPolicy"
_DELETIONS = {
    "AWS::S3::Bucket": "s3api delete-bucket --bucket",
    "AWS::Logs::LogGroup": "logs delete-log-group --log-group-name",
    "AWS::Route53::HostedZone": "route53 delete-hosted-zone --id",
    "AWS::KMS::Alias": "kms delete-alias --alias-name",
    "AWS::KMS::Key": "kms schedule-key-deletion --key-id",
}
"""In a safe order: a key comes after what it encrypts. A policy goes with its bucket."""
_NAMES = ("BucketName", "AliasName", "LogGroupName", "Name")
_VERSIONS = "{Objects: [Versions, DeleteMarkers][].{Key: Key, VersionId: VersionId}}"


def list_retained(env: Environment, stack: Stack, options: DeployOptions) -> Iterator[str]:
    """Yield what the stack will retain or has retained, then what was created beside it."""
    created = stack.list_created()
    for name, resource in stack.template.get("Resources", {}).items():
        is_retained = resource.get("DeletionPolicy", "").startswith("Retain") and resource["Type"] != _POLICY
        if is_retained and (stack.resources is None or name in created):
            properties = resource["Properties"]
            label = next((properties[key] for key in _NAMES if key in properties), created.get(name, name))
            lock = (
                ", whose objects cannot be deleted until their lock ends" if properties.get("ObjectLockEnabled") else ""
            )
            yield f"{resource['Type']} {label}{lock}"
    yield from (f"{kind} {name}, unless it was deleted since" for kind, name in stack.left if kind != _POLICY)
    yield f"the bucket for templates, {env.bucket_name('stacks')}"
    # A volume keeps the tags that it was created with, so `team` and the user's tags may differ.
    tags = [f"Name=tag:{key},Values={value}" for key, value in env.tags.items() if key in {"env", STACK_TAG}]
    filters = ("--filters", "Name=tag-key,Values=ebs.csi.aws.com/cluster", *tags)
    yield f"the volumes of its pods: {options.format_aws(env, 'ec2', 'describe-volumes', *filters)}"
    yield f"their snapshots: {options.format_aws(env, 'ec2', 'describe-snapshots', '--owner-ids', 'self', *filters)}"
    if zone := env.spec.network.dns_zone:
        yield f"its DNS records in {zone}, which ExternalDNS marks with the owner {env.prefix}, and any delegation"
    for path in render_replicas(env):
        yield f"the stack of {options.rendered / path} in the replica's region, and after it its buckets and keys"
    for addon in env.spec.addons.declared.values():
        if addon.roles:
            yield f"whatever the add-on {addon.name} has created with its role, such as log groups or databases"


def list_deletions(env: Environment, stack: Stack, options: DeployOptions) -> Iterator[str]:
    """Yield one line for each resource that a deleted stack has retained, and one for the bucket for templates.

    A line joins its commands with `&&`, as an interactive zsh knows no comments and would run what follows a `;`.
    """
    for kind, words in _DELETIONS.items():
        for name in (name for other, name in stack.left if other == kind):
            deletion = options.format_aws(env, *words.split(), name)
            yield f"{_empty_bucket(env, name, options)} && {deletion}" if kind == "AWS::S3::Bucket" else deletion
    yield options.format_aws(env, "s3", "rb", "--force", f"s3://{env.bucket_name('stacks')}")


def _empty_bucket(env: Environment, name: str, options: DeployOptions) -> str:
    """Delete the policy, which denies deletions, then all versions. The loop ends at an error, such as a lock."""

    def call(operation: str, *words: str) -> str:
        return options.format_aws(env, "s3api", operation, "--bucket", name, "--output", "json", *words)

    listing = call("list-object-versions", "--max-keys", "200", "--no-paginate", "--query", _VERSIONS)
    deletion = f'{call("delete-objects", "--query", "Errors")} --delete "$batch" | {command("grep", "-x", "null")}'
    loop = f'while batch=$({listing}) && echo "$batch" | grep -q VersionId && {deletion}; do :; done'
    return f"{call('delete-bucket-policy')} && {loop}"
