"""The raw audit record of a request, as its source writes it."""

import datetime as dt
import json
from typing import TYPE_CHECKING, Any

from sightline_secops.bench.company.resources import DETAILS, POOLS
from sightline_secops.bench.company.roster import PEOPLE, TEAMS, Actor

if TYPE_CHECKING:
    from sightline_secops.bench.company.steps import Call, Step

_ACCOUNTS = {team: f"1111222200{number:02}" for number, team in enumerate(TEAMS)}
_GLOBAL_SERVICES = frozenset({"iam", "signin", "route53", "ce", "health", "notifications"})
_AWS_ERRORS = {"denied": "AccessDenied", "failed": "ResourceNotFoundException", "throttled": "ThrottlingException"}
_STATUS_CODES = {"ok": 200, "denied": 403, "failed": 404, "throttled": 429}
_CLUSTER_WIDE = ("cluster", "nodes", "namespaces", "certificatesigning", "mutatingwebhook", "selfsubject")
_BUILT_IN = {
    "replicaset": "replicaset-controller",
    "endpointslice": "endpointslice-controller",
    "autoscaler": "horizontal-pod-autoscaler",
    "garbage": "generic-garbage-collector",
}
_MOUNT_TYPES = {"secret": "kv", "sys": "system"}


def build_record(actor: Actor, call: Call, time: float, event_id: str, address: str) -> dict[str, Any]:
    """Return the record. CloudTrail has whole seconds, the others have milliseconds; a sign-in has no ID."""
    source = call.step.source
    precision = "seconds" if source == "cloudtrail" else "microseconds"
    stamp = dt.datetime.fromtimestamp(time, dt.UTC).isoformat(timespec=precision).replace("+00:00", "Z")
    if source == "cloudtrail":
        return {"eventTime": stamp, "eventID": event_id, "sourceIPAddress": address, **_describe_aws(actor, call)}
    if source == "kubernetes":
        times = {"requestReceivedTimestamp": stamp, "stageTimestamp": stamp}
        return {**_describe_kubernetes(actor, call), "auditID": event_id, "sourceIPs": [address], **times}
    if source == "vault":
        return {"time": stamp, **_describe_vault(actor, call, event_id, address)}
    outcome = "success" if call.step.outcome == "ok" else "failure"
    return {
        "timestamp": stamp,
        "service": "storefront",
        "message": "sign-in",
        "evt": {"category": "authentication", "name": "sign-in", "outcome": outcome},
        "usr": {"id": actor.name},
        "network": {"client": {"ip": address}},
        "http": {"useragent": "Mozilla/5.0"},
    }


def _find_details(step: Step) -> dict[str, Any]:
    named = DETAILS[step.name, step.detail] if step.detail else {}
    return {**named, **json.loads(step.extra)} if step.extra else named


def _name_service_account(actor: Actor) -> str:
    if actor.name in _BUILT_IN:
        return f"system:serviceaccount:kube-system:{_BUILT_IN[actor.name]}"
    return f"system:serviceaccount:{actor.team}:{actor.name}"


def _describe_aws(actor: Actor, call: Call) -> dict[str, Any]:
    step, account = call.step, _ACCOUNTS[call.team]
    service, _, name = step.name.partition(":")
    target = f"arn:aws:iam::{account}:role/{call.target}" if step.pool == "own-role" else call.target
    parameters = {POOLS[step.pool].parameter: target} if target else {}
    parameters |= _find_details(step)
    record = {
        "eventVersion": "1.10",
        "userIdentity": _identify_in_aws(actor, name, account),
        "eventSource": f"{service}.amazonaws.com",
        "eventName": name,
        "awsRegion": "us-east-1" if service in _GLOBAL_SERVICES else call.region,
        "userAgent": "aws-cli/2.27.0" if actor.role in PEOPLE else "aws-sdk-go-v2/1.36.3",
        "requestParameters": parameters or None,
        "responseElements": None,
        "eventType": "AwsConsoleSignIn" if service == "signin" else "AwsApiCall",
        "recipientAccountId": account,
    }
    if step.console:
        record |= {"sessionCredentialFromConsole": "true", "userAgent": "AWS Internal"}
    return record if step.outcome == "ok" else {**record, "errorCode": _AWS_ERRORS[step.outcome]}


def _identify_in_aws(actor: Actor, call_name: str, called_account: str) -> dict[str, Any]:
    if actor.role == "aws":
        return {"type": "AWSService", "invokedBy": f"{actor.name}.amazonaws.com"}
    if call_name == "AssumeRoleWithWebIdentity":
        return {
            "type": "WebIdentityUser",
            "userName": _name_service_account(actor),
            "identityProvider": "oidc.example.com",
        }
    account, role, session = _ACCOUNTS[actor.team], "eks-node" if actor.role == "node" else actor.name, actor.name
    if actor.role in PEOPLE:
        account, role, session = (
            called_account,
            f"AWSReservedSSO_{actor.role}_0123456789abcdef",
            f"{session}@example.com",
        )
    issuer = {"type": "Role", "arn": f"arn:aws:iam::{account}:role/{role}", "accountId": account, "userName": role}
    return {
        "type": "AssumedRole",
        "principalId": f"AROAEXAMPLE:{session}",
        "arn": f"arn:aws:sts::{account}:assumed-role/{role}/{session}",
        "accountId": account,
        "sessionContext": {"sessionIssuer": issuer, "attributes": {"mfaAuthenticated": "false"}},
    }


def _describe_kubernetes(actor: Actor, call: Call) -> dict[str, Any]:
    step, details = call.step, _find_details(call.step)
    verb, _, path = step.name.partition(" ")
    resource, _, subresource = path.partition("/")
    namespace, name = "" if resource.startswith(_CLUSTER_WIDE) else call.team, call.target.replace("/", "-")
    user, group = _name_service_account(actor), "system:serviceaccounts"
    if actor.role in PEOPLE:
        user, group = f"{actor.name}@example.com", actor.role
    elif actor.role == "node":
        user, group = f"system:node:{actor.name}", "system:nodes"
    about = {"resource": resource, "namespace": namespace, "name": name, "subresource": subresource}
    parts = ("/api/v1", namespace and f"namespaces/{namespace}", resource, name, subresource)
    record = {
        "kind": "Event",
        "apiVersion": "audit.k8s.io/v1",
        "level": "Request" if details else "Metadata",
        "stage": "ResponseComplete",
        "requestURI": "/".join(filter(None, parts)),
        "verb": verb,
        "user": {"username": user, "groups": [group, "system:authenticated"]},
        "userAgent": "kubectl/v1.33.1" if actor.role in PEOPLE else "Go-http-client/2.0",
        "objectRef": {key: value for key, value in about.items() if value},
        "responseStatus": {"metadata": {}, "code": _STATUS_CODES[step.outcome]},
    }
    return {**record, "requestObject": details} if details else record


def _describe_vault(actor: Actor, call: Call, event_id: str, address: str) -> dict[str, Any]:
    operation, _, path = call.step.name.format(call.target).partition(" ")
    first, second = path.split("/")[:2]
    mount, kind = (f"auth/{second}/", second) if first == "auth" else (f"{first}/", _MOUNT_TYPES.get(first, first))
    name, metadata = f"oidc-{actor.name}@example.com", {"role": actor.role}
    if actor.role not in PEOPLE:
        name = f"kubernetes-{actor.team}-{actor.name}"
        metadata = {"role": actor.name, "service_account_name": actor.name, "service_account_namespace": actor.team}
    record = {
        "type": "response",
        "auth": {
            "display_name": name,
            "policies": ["default", actor.team],
            "metadata": metadata,
            "token_type": "service",
        },
        "request": {
            "id": event_id,
            "operation": operation,
            "mount_point": mount,
            "mount_type": kind,
            "namespace": {"id": "root"},
            "path": path,
            "remote_address": address,
        },
        "response": {"mount_point": mount, "mount_type": kind},
    }
    return record if call.step.outcome == "ok" else {**record, "error": "1 error occurred:\n\t* permission denied\n\n"}
