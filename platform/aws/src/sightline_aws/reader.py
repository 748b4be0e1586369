"""Reads the declaration of AWS resources from JSON or YAML, and checks its names, references and grants."""

import re
from collections.abc import Container, Mapping

from sightline_aws.needs import VERSION, AwsNeeds, Grant
from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.spec import Codes, Spec, read_spec_text

INVALID = Code(
    "NEED001",
    "invalid declaration of AWS resources",
    "The declaration has an unknown or missing field, or a value of the wrong type.",
    fix="Fix the field in the message. `sightline schema aws-needs` lists all fields.",
)
UNSAFE = Code(
    "NEED002",
    "grant too broad, or unknown resource",
    "A role has wildcard actions, grants on undeclared resources, or needs an endpoint that is not declared.",
    fix="List the actions, and declare each key, bucket and endpoint that the role uses.",
)

_SERVICES = {"key": "kms", "bucket": "s3"}
_NAMES = {
    "keys": (r"(?!aws/)[A-Za-z0-9/_-]{1,250}", "use letters, digits, /, _ and -, and do not begin with aws/"),
    "buckets": (r"[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?", "use lower-case letters, digits, . and -"),
    "roles": (r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", "use lower-case letters, digits and -"),
}
_ACTION = re.compile(r"(?P<service>[a-z0-9-]+):[A-Z][A-Za-z0-9]*")


def read_needs(text: str, file: str) -> tuple[AwsNeeds | None, list[Diagnostic]]:
    """Return the needs and all findings; None instead of the needs if a field is invalid (NEED001)."""
    spec, findings = read_spec_text(AwsNeeds, text, file, Codes(INVALID), version=VERSION, nulls=True)
    if spec is None:
        return None, findings
    declared = _check_names(spec)
    _check_storage(spec, declared["keys"])
    _check_roles(spec, declared)
    return spec.value, findings


def _check_names(spec: Spec[AwsNeeds]) -> dict[str, set[str]]:
    """Report invalid and duplicate names; return the names of each kind."""
    declared: dict[str, set[str]] = {kind: set() for kind in (*_NAMES, "endpoints")}
    for kind, names in declared.items():
        for resource in getattr(spec.value, kind):
            name = resource.service if kind == "endpoints" else resource.name
            if name in names:
                spec.report(UNSAFE, f"duplicate {name} under {kind}", spec.span(resource), help="remove one of the two")
            names.add(name)
            if kind in _NAMES and not re.fullmatch(_NAMES[kind][0], name):
                spec.report(UNSAFE, f"invalid name `{name}`", spec.span(resource, "name"), help=_NAMES[kind][1])
    return declared


def _check_storage(spec: Spec[AwsNeeds], keys: Container[str]) -> None:
    for key in spec.value.keys:
        if not 7 <= key.deletion_window_days <= 30:
            text = f"unsupported deletion window of {key.deletion_window_days} days"
            spec.report(UNSAFE, text, spec.span(key, "deletion_window_days"), help="use 7 to 30 days")
    region = spec.value.replica_region
    for bucket in spec.value.buckets:
        if bucket.key not in keys:
            spec.report(UNSAFE, f"unknown key {bucket.key}", spec.span(bucket, "key"), help="declare it under `keys`")
        if 0 < bucket.expire_days <= bucket.lock_days:
            text = f"versions expire after {bucket.expire_days} days, but are locked for {bucket.lock_days}"
            fix = "set the expiration after the end of the lock"
            spec.report(UNSAFE, text, spec.span(bucket, "expire_days"), help=fix)
        if bucket.replica_region not in {"", region}:
            text = f"another bucket is replicated to {region}"
            spec.report(UNSAFE, text, spec.span(bucket, "replica_region"), help="use one region for all replicas")


def _check_roles(spec: Spec[AwsNeeds], declared: Mapping[str, Container[str]]) -> None:
    accounts = set()
    for role in spec.value.roles:
        if (role.namespace, role.service_account) in accounts:
            text = f"{role.service_account} has another role already"
            fix = "Pod Identity supports one role per service account"
            spec.report(UNSAFE, text, spec.span(role, "service_account"), help=fix)
        accounts.add((role.namespace, role.service_account))
        if not role.grants:
            spec.report(
                UNSAFE, f"the role {role.name} has no grants", spec.span(role), help="add a grant, or remove it"
            )
        for grant in role.grants:
            _check_grant(spec, grant, declared)


def _check_grant(spec: Spec[AwsNeeds], grant: Grant, declared: Mapping[str, Container[str]]) -> None:
    kind, _, name = grant.resource.partition("/")
    if kind not in _SERVICES or name not in declared[f"{kind}s"]:
        spec.report(UNSAFE, f"unknown resource {grant.on}", spec.span(grant, "on"), help="use key/… or bucket/…")
        return
    service = _SERVICES[kind]
    if service not in declared["endpoints"]:
        spec.report(
            UNSAFE, f"no endpoint for {grant.on}", spec.span(grant, "on"), help=f"declare the endpoint {service}"
        )
    if not grant.actions:
        spec.report(UNSAFE, f"the grant on {grant.on} has no actions", spec.span(grant, "actions"), help="add actions")
    for index, action in enumerate(grant.actions):
        match, span = _ACTION.fullmatch(action), spec.span(grant, "actions", index)
        if match is None:
            reason = "is too broad" if "*" in action else "is not an action"
            spec.report(UNSAFE, f"`{action}` {reason}", span, help=f"use one such as {service}:…")
        elif match["service"] != service:
            spec.report(UNSAFE, f"unsupported action `{action}` for a {kind}", span, help=f"use actions of {service}")
