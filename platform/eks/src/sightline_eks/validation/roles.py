"""Checks the roles that AWS itself creates: those of IAM Identity Center, and service-linked ones."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.yaml_document import Path
from sightline_eks.infrastructure.names import format_arn

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

INCOMPLETE_ROLE = Code(
    "EKS063",
    "incomplete ARN of a role",
    "A role of IAM Identity Center has a path and a suffix. The ConfigMap `aws-auth` wanted its ARN without the path, "
    "but access entries and key policies refuse that as an invalid principal.",
    fix="Write the ARN as `aws iam get-role --role-name NAME --query Role.Arn` prints it.",
)
NO_LASTING_ADMINISTRATOR = Code(
    "EKS064",
    "keys that can be locked for good",
    "Only `access.key_administrators` may manage the keys, including that of Vault's seal. A role of IAM Identity "
    "Center gets a new suffix when its permission set is assigned again. Unless the account has an ordinary role among "
    "the administrators, only AWS Support can then recover the keys.",
    fix="Add an ordinary IAM role of the same account, and never delete it.",
)
_PATH = "aws-reserved/sso.amazonaws.com/"
_IDENTITY_CENTER = re.compile(r"/(aws-reserved/|AWSReservedSSO_)", re.IGNORECASE)
_NAME = re.compile(r"AWSReservedSSO_[^/]+_[0-9a-f]+")
_COMPLETE = re.compile(rf".*:role/{re.escape(_PATH)}([a-z]+-[a-z]+-[0-9]/)?{_NAME.pattern}")
_SERVICE_LINKED = re.compile(r"/(aws-service-role/|AWSServiceRoleFor)")


def check_role_paths(env: Environment) -> Iterator[Diagnostic]:
    """Check each field that takes a role."""
    access = env.spec.access
    roles: dict[Path, str] = {("grants", index, "role"): grant.role for index, grant in enumerate(access.grants)}
    roles |= {("key_administrators", index): role for index, role in enumerate(access.key_administrators)}
    for path, role in roles.items():
        span, name = env.document.span_of(("access", *path)), role.rpartition("/")[2]
        if not name:
            yield Diagnostic.error(INCOMPLETE_ROLE, "the ARN lacks the role's name", span, "add it after the last /")
        elif _IDENTITY_CENTER.search(role) and not _COMPLETE.fullmatch(role):
            lacking, name = ("path", name) if _NAME.fullmatch(name) else ("full name", "AWSReservedSSO_NAME_SUFFIX")
            yield Diagnostic.error(
                INCOMPLETE_ROLE,
                f"the role of IAM Identity Center lacks its {lacking}",
                span,
                f"put `{_PATH}REGION/` between `role/` and `{name}`",
                note="REGION is that of Identity Center (leave out us-east-1); `aws iam list-roles` has the ARN",
            )


def check_key_administrators(env: Environment) -> Iterator[Diagnostic]:
    """Warn unless one is an ordinary role of the account. Roles of other accounts cannot change a key's policy."""
    own = [role for role in env.spec.access.key_administrators if role.startswith(format_arn(env, "iam", "role/"))]
    if own and all(_IDENTITY_CENTER.search(role) or _SERVICE_LINKED.search(role) for role in own):
        yield Diagnostic.warning(
            NO_LASTING_ADMINISTRATOR,
            f"no key administrator is an ordinary role of {env.spec.account}",
            env.document.span_of(("access", "key_administrators")),
            "add one: a role of IAM Identity Center loses the keys when its permission set is assigned again",
        )
