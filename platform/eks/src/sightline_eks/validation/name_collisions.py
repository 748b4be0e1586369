"""Finds keys, buckets and roles that cannot be part of a stack, or not together."""

import re
from collections.abc import Iterator
from itertools import takewhile
from typing import TYPE_CHECKING

from sightline_aws.names import replica_bucket
from sightline_aws.needs import AwsNeeds
from sightline_core.yaml_document import Path
from sightline_eks.infrastructure.names import CNI_PODS, EBS_PODS, OWN_KEYS, OWN_ROLES, name_key_alias
from sightline_eks.infrastructure.needs import list_needs, list_pod_roles, name_account
from sightline_eks.infrastructure.regions import read_instance_offerings
from sightline_eks.model.fleet import Environment

if TYPE_CHECKING:
    from sightline_eks.model.validation import Problem

Claim = tuple[str, str]
"""The kind and the name of what can exist only once."""

_PLATFORM = "the platform"
# IAM's limits for a description. CloudFormation would replace `{{resolve:…}}` with a parameter or a secret.
_DESCRIPTION = re.compile(r"(?!.*\{\{resolve:)[\t\n\r\x20-\x7e\xa1-\xff]{0,1000}", re.DOTALL)
_ACCOUNT = re.compile(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?/[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?")
_BUCKET = re.compile(r"(?!.*\.\.|([0-9]+\.){3}[0-9]+$).{3,}")
_SERVICE = re.compile(r"(?!com\.amazonaws)[a-z][a-z0-9.-]*")


def check_needs(env: Environment) -> Iterator[Problem]:
    """Yield the problems of an environment's needs. A collision of buckets is reported at the later of the two."""
    owners = dict.fromkeys(_list_own_claims(env), _PLATFORM)
    for other in list_earlier(env):
        owners |= {claim: f"`{other.name}`" for needs in list_needs(other) for claim in _claim_buckets(needs)}
    for other in env.fleet.environments:
        if other.name != env.name and (other.spec.account, other.spec.region) == (env.spec.account, env.spec.region):
            # The alias of a key exists once in an account and a region.
            aliases = [key.name for needs in list_needs(other) for key in needs.keys]
            aliases += [name_key_alias(other, key) for key in OWN_KEYS]
            owners |= {("key", alias): f"`{other.name}`, which is in the same account" for alias in aliases}
    everything = list_needs(env)
    for index, needs in enumerate(everything, start=len(env.needs) - len(everything)):
        at: Path = ("addons", "needs", index) if index >= 0 else ("hub",)
        for kind, name in _list_claims(needs):
            if (kind, name) in owners:
                message = f"the {kind} `{name}` of `{needs.component}` belongs to {owners[kind, name]}"
                yield at, message, f"choose another {kind if kind.endswith('account') else 'name'}"
            owners[kind, name] = f"`{needs.component}`"
        yield from ((at, message, fix) for message, fix in (*_check_texts(needs), *_check_replica(env, needs)))


def list_earlier(env: Environment) -> list[Environment]:
    """Return the environments before one, so that a collision of two is reported once."""
    return list(takewhile(lambda other: other.name != env.name, env.fleet.environments))


def _list_own_claims(env: Environment) -> Iterator[Claim]:
    yield from (("key", name) for key in OWN_KEYS for name in (key, name_key_alias(env, key)))
    yield from (("role", name) for name in OWN_ROLES)
    yield from (("role", name) for name in ("secops-firehose", "secops-logs") if env.spec.secops)
    yield from (("service account", name_account(pods)) for pods in (CNI_PODS, EBS_PODS))
    merged = {name_account(role) for needs in list_needs(env) for role in needs.roles}
    yield from (("role", role.name) for role in list_pod_roles(env) if name_account(role) not in merged)


def _list_claims(needs: AwsNeeds) -> Iterator[Claim]:
    yield "component", needs.component
    yield from (("key", key.name) for key in needs.keys)
    yield from _claim_buckets(needs)
    for role in needs.roles:
        yield from (("role", role.name), ("service account", name_account(role)))


def _claim_buckets(needs: AwsNeeds) -> Iterator[Claim]:
    """Yield the buckets, whose names are unique in all accounts."""
    for bucket in needs.buckets:
        yield "bucket", bucket.name
        if bucket.replica_region:
            yield "bucket", replica_bucket(bucket.name, bucket.replica_region)


def _check_texts(needs: AwsNeeds) -> Iterator[tuple[str, str]]:
    for name, why in [(key.name, key.why) for key in needs.keys] + [(role.name, role.why) for role in needs.roles]:
        if not _DESCRIPTION.fullmatch(why):
            yield f"`why` of `{name}` cannot be a description", "use up to 1000 Latin-1 characters, without {{resolve:"
    for role in needs.roles:
        if not _ACCOUNT.fullmatch(name_account(role)):
            yield f"invalid service account `{name_account(role)}`", "use lower-case letters, digits and -"
    for bucket in needs.buckets:
        if not _BUCKET.fullmatch(bucket.name):
            yield f"S3 refuses the name `{bucket.name}`", "use 3 or more characters, without .., and no IP address"
    for endpoint in needs.endpoints:
        if not _SERVICE.fullmatch(endpoint.service):
            yield f"invalid service `{endpoint.service}`", "write only its last part: sqs"


def _check_replica(env: Environment, needs: AwsNeeds) -> Iterator[tuple[str, str]]:
    region, known = needs.replica_region, read_instance_offerings()
    if region and (
        region == env.spec.region or (known and region not in known) or region.startswith(("cn-", "us-gov"))
    ):
        yield f"`{needs.component}` cannot have replicas in `{region}`", "name another commercial region"
    # The replica's bucket is created before the replicas of multi-Region keys, so it needs a key of its own.
    shared = {key.name for key in needs.keys if key.multi_region}
    for bucket in needs.buckets:
        if bucket.replica_region and bucket.key in shared:
            yield (
                f"the replicated bucket `{bucket.name}` has a multi-Region key",
                "give it a key without `multi_region`",
            )
