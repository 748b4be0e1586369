"""Checks what a company adds to an environment: tags, a permissions boundary, and networks that reach the API."""

import re
from collections.abc import Iterator

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.rules import rule
from sightline_eks.model.fleet import STACK_TAG, Environment, Fleet
from sightline_eks.model.subnets import is_public
from sightline_eks.model.validation import Problem, apply_rules

_MAX_TAGS = 25
"""AWS allows 50 on a resource. Sightline, the EBS driver and Velero put about 20 of their own on a snapshot."""
# The narrowest limits among the schemas of the stack's resources: the lengths of AWS::EKS::Addon, and the characters of
# AWS::IAM::Role. Without `$` and `{`, no tag can be a reference of CloudFormation or of the CDK.
_MAX_LENGTHS = {"key": 127, "value": 255}
_CHARACTERS = re.compile(r"[\w .:/=+@-]*")
_OWN_KEYS = {"env", "team", "managed-by", STACK_TAG, "name", "kubernetescluster"}
# Controllers find their resources by these, and refuse them as further tags:
# https://github.com/aws/karpenter-provider-aws/blob/v1.14.1/pkg/apis/v1/ec2nodeclass.go
# https://github.com/kubernetes-sigs/aws-ebs-csi-driver/blob/master/pkg/driver/validation.go
# https://github.com/kubernetes-sigs/aws-load-balancer-controller/blob/v3.5.0/pkg/config/controller_config.go
_RESERVED = re.compile(
    r"eks:|csivolume|kubernetes\.io|(karpenter\.sh|velero\.io|ebs\.csi\.aws\.com)/|[\w.]*k8s\.(aws|amazonaws\.com)[./]"
)


def validate(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the findings of all environments."""
    for env in fleet.environments:
        yield from apply_rules((check_tags_and_boundary, check_api_clients), env.document, env)


@rule(
    "EKS007",
    "tag or boundary that cannot be used",
    "AWS or a controller would refuse an entry of `tags`, or Sightline sets that tag itself. IAM ignores the case of "
    "keys, so `Team` is the same as `team`. A permissions boundary must be a policy of the account, or one of AWS.",
    fix="Follow the help of the finding. `docs/eks/company.md` has the limits.",
)
def check_tags_and_boundary(env: Environment) -> Iterator[Problem]:
    """Report each tag once, and a boundary in another account."""
    spec = env.spec
    if len(spec.tags) > _MAX_TAGS:
        yield ("tags",), f"{len(spec.tags)} tags leave no room for those of the controllers", f"keep {_MAX_TAGS}"
    spellings: dict[str, str] = {}
    for key, value in spec.tags.items():
        first = spellings.setdefault(key.lower(), key)
        if first != key:
            yield ("tags", key), f"`{first}` and `{key}` are the same tag for IAM", "remove one"
        elif problem := _check_key(key) or _check_text("key", key) or _check_text("value", value):
            yield ("tags", key), *problem
    boundary = spec.access.permissions_boundary
    if boundary and boundary.split(":")[4] not in {spec.account, "aws"}:
        fix = f"name a policy of the account {spec.account}"
        yield ("access", "permissions_boundary"), "the boundary is a policy of another account", fix


def _check_key(key: str) -> tuple[str, str] | None:
    if key.lower() in _OWN_KEYS:
        fix = "set `team` in the hub's spec instead" if key.lower() == "team" else "use another key"
        return f"Sightline or a controller sets the tag `{key.lower()}` itself", fix
    if reserved := _RESERVED.match(key.lower()):
        return f"keys that start with `{reserved[0]}` are reserved", "use another key"
    if "=" in key or key.startswith("-"):
        return "the key cannot be passed to a program as KEY=VALUE", "remove `=`, and a `-` at its start"
    return None


def _check_text(part: str, text: str) -> tuple[str, str] | None:
    if not 1 <= len(text) <= _MAX_LENGTHS[part]:
        return f"the tag's {part} has {len(text)} characters", f"use 1 to {_MAX_LENGTHS[part]}"
    if not _CHARACTERS.fullmatch(text):
        return f"the tag's {part} has a character that AWS refuses", "use letters, digits, spaces and _.:/=+-@"
    if text.lower().startswith("aws:"):
        return f"a tag's {part} must not start with `aws:`", "remove the prefix"
    # The load balancer controller's chart puts all tags into one line of YAML, without quotes.
    if text != text.strip() or ": " in f"{text} ":
        fix = "remove spaces at its ends, a space after a colon, and a colon at its end"
        return f"the load balancer controller cannot take the tag's {part}", fix
    return None


@rule(
    "EKS008",
    "doubtful network for the API server",
    "The API server has only private addresses. So a public network in `cluster.allow_from` does not help a client on "
    "the internet, and 0.0.0.0/0 admits everything that has a route to the VPC. A network outside a new VPC also "
    "needs an entry in `network.routes`, or its clients get no response.",
    fix="Name the private network of your VPN or your CI runners, as the VPC sees their addresses.",
    severity=Severity.WARNING,
)
def check_api_clients(env: Environment) -> Iterator[Problem]:
    """Report networks that are public, or that a new VPC has no route to."""
    network = env.spec.network
    for index, cidr in enumerate(env.spec.cluster.allow_from):
        at = ("cluster", "allow_from", index)
        if is_public(cidr) and not any(map(cidr.subnet_of, network.cidrs)):
            yield (
                at,
                f"{cidr} has public addresses, but the API server is private",
                "name your clients' private network",
            )
        elif not network.vpc_id and not network.has_route_to(cidr):
            yield at, f"the API server has no route to {cidr}", "add the network to `network.routes`"
