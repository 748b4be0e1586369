"""Finds who made a call to AWS, and which session the call used or created.

https://docs.aws.amazon.com/awscloudtrail/latest/userguide/cloudtrail-event-reference-user-identity.html
https://docs.aws.amazon.com/singlesignon/latest/userguide/sign-in-events-examples.html
"""

import re
from collections.abc import Mapping
from typing import Any

import msgspec

from sightline_core.typed_values import pick
from sightline_secops.events.sources.actors import Actor, name_anonymous, name_person, name_principal, name_workload
from sightline_secops.events.sources.fields import find_text
from sightline_secops.model.events import MAX_TEXT, SERVICE_ACCOUNT

ISSUERS = frozenset({"AssumeRole", "AssumeRoleWithSAML", "AssumeRoleWithWebIdentity", "AssumeRoot"})
IDENTITY_CENTER_TYPES = frozenset({"IdentityCenterUser", "Unknown"})
CLUSTER_ARN = re.compile(r"arn:[\w-]+:eks:[\w-]+:(\d{12}):cluster/(.+)")
_NOBODY = frozenset({"HIDDEN_DUE_TO_SECURITY_REASONS", "anonymous", "ANONYMOUS_PRINCIPAL"})


class _Attributes(msgspec.Struct, rename="camel", gc=False):
    creation_date: str | None = None


class _Issuer(msgspec.Struct, gc=False):
    arn: str | None = None


class _Session(msgspec.Struct, rename="camel", gc=False):
    session_issuer: _Issuer | None = None
    attributes: _Attributes | None = None
    source_identity: str | None = None


class Identity(msgspec.Struct, rename="camel", gc=False):
    """The element `userIdentity`."""

    type: str | None = None
    arn: str | None = None
    principal_id: str | None = None
    account_id: str | None = None
    access_key_id: str | None = None
    user_name: str | None = None
    invoked_by: str | None = None
    identity_provider: str | None = None
    on_behalf_of: dict[str, Any] | None = None
    session_context: _Session | None = None

    @property
    def session_start(self) -> str:
        """When the session of temporary credentials began, as logged; empty for others."""
        session = self.session_context
        return (session.attributes.creation_date or "")[:32] if session and session.attributes else ""


def identify(who: Identity, record: Mapping[str, Any], address: str) -> Actor:
    """Return the actor, as far as this record shows it."""
    session = who.session_context
    actor = name_principal(who.arn[:MAX_TEXT]) if who.arn else None
    if actor is None and session and session.session_issuer and session.session_issuer.arn:
        # Whoever calls GetFederationToken chooses the federated user's name, so the caller is the actor.
        actor = name_principal(session.session_issuer.arn[:MAX_TEXT])
    if actor is None:
        return _identify_without_arn(who, record, address)
    if session and session.source_identity and actor.kind == "workload":
        return Actor(name_person(session.source_identity), "person", actor.group, actor.via)
    return actor


def _identify_without_arn(who: Identity, record: Mapping[str, Any], address: str) -> Actor:
    name, account = (who.user_name or "")[:MAX_TEXT], (who.account_id or "")[:32]
    if name in _NOBODY or account in _NOBODY:
        return name_anonymous(address)
    if who.type in {"SAMLUser", "WebIdentityUser"} and name:
        return _identify_federated(who, name, record)
    if who.type == "Root" or (who.type == "IAMUser" and name):
        path = "root" if who.type == "Root" else f"user/{name}"
        return name_principal(f"arn:aws:iam::{account}:{path}"[:MAX_TEXT]) or name_anonymous(address)
    if who.type == "AWSService" or (who.invoked_by and who.type in {None, "Unknown", "AWSAccount"}):
        return Actor((who.invoked_by or address or "AWS Internal")[:MAX_TEXT], "service", "aws-services")
    return _identify_in_identity_center(who, record, address) or _identify_other_account(who, account, address)


def _identify_in_identity_center(who: Identity, record: Mapping[str, Any], address: str) -> Actor | None:
    if user := _find_user_name(who, record) or find_text(who.on_behalf_of, "userId"):
        return Actor(name_person(user), "person", "identity-center")
    return name_anonymous(address) if pick(record, "additionalEventData", "AuthWorkflowID") else None


def _find_user_name(who: Identity, record: Mapping[str, Any]) -> str:
    name = find_text(record, "additionalEventData", "UserName") or (who.user_name or "")[:MAX_TEXT]
    return "" if name in _NOBODY else name


def _identify_other_account(who: Identity, account: str, address: str) -> Actor:
    # After the colon comes the name of the session.
    principal = (who.principal_id or "").partition(":")[0][:128]
    if not account and not principal:
        return name_anonymous(address)
    return Actor(f"aws:{account}/{principal}".rstrip("/"), "person" if principal[:4] == "AIDA" else "workload", account)


def _identify_federated(who: Identity, subject: str, record: Mapping[str, Any]) -> Actor:
    role = find_text(record, "requestParameters", "roleArn").rpartition("/")[2]
    provider = (who.identity_provider or "").rpartition("oidc-provider/")[2][:128]
    if who.type == "SAMLUser":
        # In SAML, the identity provider sets the session's name. The subject may be opaque, or new for each sign-in.
        session = name_principal(find_text(record, "responseElements", "assumedRoleUser", "arn"))
        if session and session.kind == "person":
            return session._replace(via=())
        name = find_text(record, "requestParameters", "roleSessionName")
        opaque = find_text(record, "responseElements", "subjectType").endswith("transient") or "@" in name
        return Actor(name_person(name if name and opaque and "@" not in subject else subject), "person", role)
    if workload := name_workload(subject):
        return Actor(workload, "workload", role)
    if "@" in subject:
        return Actor(name_person(subject), "person", role)
    return Actor(f"{provider}:{subject}"[:MAX_TEXT], "workload", role)


def name_used_session(who: Identity) -> tuple[str, ...]:
    """Return the names of the caller's session: by its access key, and by its start, as the console changes keys."""
    if who.type == "AssumedRole":
        arn = (who.arn or "")[:MAX_TEXT]
        return f"{(who.access_key_id or '')[:128]} {arn}", f"{who.session_start} {arn}"
    return (f"{who.access_key_id[:128]} ",) if who.type == "Root" and who.access_key_id else ()


def name_issued_session(record: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the names of the session that a call to STS created, as `name_used_session` will give them."""
    key = find_text(record, "responseElements", "credentials", "accessKeyId")[:128]
    arn = find_text(record, "responseElements", "assumedRoleUser", "arn")
    if not key:
        return ()
    if not arn and (role := name_principal(find_text(record, "requestParameters", "roleArn"))):
        session = find_text(record, "requestParameters", "roleSessionName")
        arn = f"{role.name.replace(':iam:', ':sts:').replace(':role/', ':assumed-role/')}/{session}"[:MAX_TEXT]
    return (f"{key} {arn}", f"{find_text(record, 'eventTime')[:32]} {arn}") if arn else (f"{key} ",)


def link_identity_center_user(who: Identity, record: Mapping[str, Any]) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return `ParseResult.uses` and `ParseResult.issues`.

    Only one record of a sign-in has the user's name. The others have the user's ID or, as after a wrong password, only
    that of the sign-in.
    """
    ids = find_text(who.on_behalf_of, "userId"), find_text(record, "additionalEventData", "AuthWorkflowID")
    names = tuple(f"identity-center {key}" for key in ids if key)
    return ((), names) if _find_user_name(who, record) else (names, ())


def name_pod(record: Mapping[str, Any]) -> str:
    """Return the service account for which EKS Pod Identity assumes a role; empty for another call."""
    tags = pick(record, "requestParameters", "tags")
    if pick(record, "userIdentity", "invokedBy") != "pods.eks.amazonaws.com" or not isinstance(tags, list):
        return ""
    values = {find_text(tag, "key"): find_text(tag, "value") for tag in tags}
    namespace, account = values.get("kubernetes-namespace"), values.get("kubernetes-service-account")
    arn = CLUSTER_ARN.fullmatch(values.get("eks-cluster-arn", ""))
    cluster = f"{arn[1]}/{arn[2]}/" if arn else ""
    return f"{cluster}{SERVICE_ACCOUNT}{namespace}:{account}"[:MAX_TEXT] if namespace and account else ""
