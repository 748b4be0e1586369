"""Parses Kubernetes audit events: https://kubernetes.io/docs/reference/config-api/apiserver-audit.v1/."""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

import msgspec

from sightline_secops.events.sources.actors import Actor, name_anonymous, name_person, name_principal, name_workload
from sightline_secops.events.sources.fields import convert, derive_id, find_text, read_time
from sightline_secops.events.sources.parameters import list_parameters
from sightline_secops.events.sources.parse_result import PARTIAL, STARTED, WHOLE, ParseResult, make_event
from sightline_secops.knowledge.marks import find_marks
from sightline_secops.model.events import MAX_TEXT, SERVICE_ACCOUNT, Outcome

_PARTS = {"RequestReceived": PARTIAL, "ResponseStarted": STARTED}
_OUTCOMES: dict[int, Outcome] = {401: "denied", 403: "denied", 429: "throttled"}
_READS = frozenset({"get", "list", "watch", "head", "options"})
_VERBS = _READS | {"create", "update", "patch", "delete", "deletecollection", "post", "put", "proxy", "connect"}
_CONNECTIONS = frozenset({"pods/exec", "pods/attach", "pods/portforward"})
_PATHS = frozenset(
    {"", "api", "apis", "healthz", "livez", "readyz", "metrics", "version", "openapi", "openid", "logs", "debug"}
    | {".well-known"}
)
_CONTROLLER = re.compile(
    r"system:serviceaccount:kube-system:(?:.+-controller|.+-garbage-collector|horizontal-pod-autoscaler)"
)
_PREFIX = re.compile(r"(?:https://[^#]+#|oidc[\w-]*:)(?=.)")
"""What the API server puts before the names of an OIDC provider: its URL, or the usual `--oidc-username-prefix`."""


class _User(msgspec.Struct, gc=False):
    username: str = ""
    groups: list[str] | None = None
    extra: dict[str, list[str] | None] | None = None


class _Object(msgspec.Struct, rename="camel", gc=False):
    resource: str = ""
    subresource: str | None = None
    namespace: str | None = None
    name: str | None = None
    api_group: str | None = None


class _Status(msgspec.Struct, gc=False):
    code: int = 200


class _Record(msgspec.Struct, rename="camel", gc=False):
    verb: str
    user: _User = msgspec.field(default_factory=_User)
    id: str = msgspec.field(default="", name="auditID")
    uri: str = msgspec.field(default="", name="requestURI")
    addresses: list[str] | None = msgspec.field(default=None, name="sourceIPs")
    stage: str = ""
    request_received_timestamp: str | None = None
    stage_timestamp: str | None = None
    timestamp: str | float | None = None
    impersonated_user: _User | None = None
    user_agent: str | None = None
    object_ref: _Object | None = None
    response_status: _Status | None = None


def parse(record: Mapping[str, Any], origin: str) -> ParseResult:
    """Return the event of a record.

    Raises:
        ValueError: A field is missing or has another type.
    """
    call = convert(record, _Record, "Kubernetes audit")
    received = call.request_received_timestamp or call.stage_timestamp or call.timestamp
    time = read_time(received, "requestReceivedTimestamp")
    # The last address is the connection's. The others are from headers, which the client chooses.
    address = call.addresses[-1][:MAX_TEXT] if call.addresses else ""
    actor, uses = _identify(call.user, address)
    via = actor.via
    if call.impersonated_user:
        via = (*via, call.impersonated_user.username[:MAX_TEXT])
    verb, resource, target, place = _describe(call, record)
    action = f"{verb} {resource}"[:MAX_TEXT]
    code = call.response_status.code if call.response_status else 500 if call.stage == "Panic" else 200
    event_id = (call.id or derive_id(record))[:MAX_TEXT]
    marks = find_marks("kubernetes", action, record)
    fields = (
        time,
        "kubernetes",
        event_id,
        actor.name,
        actor.kind,
        actor.group,
        action,
        verb not in _READS and not resource.endswith("reviews"),
        "ok" if code < 400 else _OUTCOMES.get(code, "failed"),
        target[:MAX_TEXT],
        place[:MAX_TEXT],
        address,
        marks,
        via,
        (call.user_agent or "")[:MAX_TEXT],
        origin,
        list_parameters("kubernetes", action, marks, record),
        "",
        False,
        "",
        (),
        "",
    )
    # A client can choose the ID with the header Audit-ID, so the ID alone must not make a request a copy.
    return ParseResult(make_event(fields), f"{event_id} {received} {action}", _PARTS.get(call.stage, WHOLE), uses)


def _describe(call: _Record, record: Mapping[str, Any]) -> tuple[str, str, str, str]:
    """Return the verb, the resource, the target and the namespace."""
    verb, about = call.verb if call.verb in _VERBS else "*", call.object_ref
    if about is None or not about.resource:
        path = call.uri[:MAX_TEXT].partition("?")[0]
        first = path.lstrip("/").partition("/")[0]
        return verb, f"/{first}" if first in _PATHS else "/*", path, ""
    resource = about.resource
    if about.api_group and "." in about.api_group and not about.api_group.endswith(".k8s.io"):
        resource = f"{resource}.{about.api_group}"
    if about.subresource:
        resource = f"{resource}/{about.subresource}"
    if resource in _CONNECTIONS:
        verb = "create"  # over WebSockets, the same request is logged as `get`
    return verb, resource, about.name or find_text(record, "responseObject", "metadata", "name"), about.namespace or ""


def _identify(user: _User, address: str) -> tuple[Actor, tuple[str, ...]]:
    """Return the actor, and the names of its session in AWS."""
    name = user.username[:MAX_TEXT]
    if name in {"", "system:anonymous"}:
        return name_anonymous(address), ()
    if name.startswith(SERVICE_ACCOUNT):
        return _identify_service_account(name), ()
    groups = [group for group in user.groups or () if group != "system:authenticated"]
    group = min(groups)[:MAX_TEXT] if groups else ""
    if name.startswith(("system:node:", "system:bootstrap:")):
        return Actor(name.rpartition(":")[0], "service", group), ()
    if name.startswith(("system:kube-", "system:apiserver", "system:cloud-", "eks:")):
        return Actor(name, "service", group or "system"), ()
    return _identify_outsider(user, name, group)


@lru_cache(maxsize=4096)
def _identify_service_account(name: str) -> Actor:
    group = f"system:serviceaccounts:{name.split(':')[2]}"[:MAX_TEXT]
    return Actor(name, "service" if _CONTROLLER.fullmatch(name) else "workload", group)


def _identify_outsider(user: _User, name: str, group: str) -> tuple[Actor, tuple[str, ...]]:
    # On EKS, many people may share a user name, or it may contain a session name that the caller chose.
    extra = user.extra or {}
    arn = (extra.get("arn") or extra.get("canonicalArn") or [name])[0][:MAX_TEXT]
    if principal := name_principal(arn):
        key = (extra.get("accessKeyId") or [""])[0][:128]
        return principal._replace(group=group or principal.group), (f"{key} {arn}",) if key and principal.via else ()
    bare = _PREFIX.sub("", name, count=1) if name.startswith(("https:", "oidc")) else name
    if not bare.startswith("system:") and (workload := name_workload(bare)):
        return Actor(workload, "workload", group), ()
    return Actor(name_person(name if ":" in bare else bare), "person", group), ()
