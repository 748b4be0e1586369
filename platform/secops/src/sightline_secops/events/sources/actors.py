"""Names actors, so that one person or workload has the same name in every source."""

import re
from functools import lru_cache
from typing import NamedTuple

from sightline_secops.model.events import MAX_TEXT, SERVICE_ACCOUNT, ActorKind

_IDENTITY_CENTER = re.compile(r"AWSReservedSSO_(.+?)(?:_[0-9a-f]{16})?")
_ARN = re.compile(r"arn:([\w-]+):(?:iam|sts)::([^:]*):([\w-]+)(?:/(.+))?")
_PIPELINE = re.compile(r"(repo|project_path):[^:]+")
"""The part of a token's subject in GitHub Actions and GitLab CI that is the same for every branch and run."""


class Actor(NamedTuple):
    """The fields of an event that tell who acted."""

    name: str
    kind: ActorKind
    group: str
    via: tuple[str, ...] = ()


def name_person(name: str) -> str:
    """Return the actor for a name that an identity provider vouches for; an e-mail address is put in lower case."""
    return (name.lower() if "@" in name else name)[:MAX_TEXT]


def name_anonymous(address: str) -> Actor:
    """Return the actor for a client that proved no identity. Only its address tells it from others."""
    return Actor(f"anonymous:{address}"[:MAX_TEXT] if address else "anonymous", "anonymous", "anonymous")


def name_workload(subject: str) -> str:
    """Return the workload that the subject of an OIDC token names; empty if it names none."""
    if subject.startswith(SERVICE_ACCOUNT):
        return subject[:MAX_TEXT]
    pipeline = _PIPELINE.match(subject)
    return pipeline[0][:MAX_TEXT] if pipeline else ""


@lru_cache(maxsize=4096)
def name_principal(arn: str) -> Actor | None:
    """Return the actor for the ARN of an IAM principal; None for another text.

    A session is named after its role, because the caller chooses the session's name. IAM Identity Center is the
    exception: it sets the user's name, and only it can assume its roles.
    """
    match = _ARN.fullmatch(arn)
    if not match:
        return None
    partition, account, form, path = match.groups("")
    prefix = f"arn:{partition}:iam::{account}"
    if form == "root":
        return Actor(f"{prefix}:root", "person", "root")
    if form == "user":
        return Actor(f"{prefix}:user/{path.rpartition('/')[2]}", "person", "iam-users")
    if form not in {"role", "assumed-role"}:
        return None
    role, _, session = path.partition("/") if form == "assumed-role" else (path.rpartition("/")[2], "", "")
    via = (f"{prefix}:role/{role}",)
    if session and (permissions := _IDENTITY_CENTER.fullmatch(role)):
        return Actor(name_person(session), "person", permissions[1], via)
    return Actor(via[0], "service" if role.startswith("AWSServiceRoleFor") else "workload", role, via)
