"""Parses Vault's audit log, and the records that `sightline vault audit-ship` makes of it.

https://developer.hashicorp.com/vault/docs/audit/schema
"""

import re
from collections.abc import Mapping
from typing import Any

import msgspec

from sightline_core.typed_values import pick
from sightline_secops.events.sources.actors import Actor, name_anonymous, name_person, name_principal, name_workload
from sightline_secops.events.sources.fields import convert, derive_id, find_text, read_time
from sightline_secops.events.sources.parameters import list_parameters
from sightline_secops.events.sources.parse_result import PARTIAL, STARTED, WHOLE, ParseResult, make_event
from sightline_secops.knowledge.marks import find_marks
from sightline_secops.knowledge.vault_paths import name_action
from sightline_secops.model.events import MAX_TEXT, SERVICE_ACCOUNT, Outcome

_HIDDEN = "*"
"""What `audit-ship` writes for a name that is not in the cluster's spec."""
_READS = frozenset({"read", "list", "help", "header", "scan"})
_DENIED = re.compile(r"permission denied|invalid token|missing client token|invalid credentials|invalid username or")
_LOGIN = re.compile(r"auth/.+/(?:login(?:/|$)|oidc/callback$)")
_METHOD = re.compile(r"(?:oidc|jwt|ldap|okta|github|saml|radius|userpass)-(.+)")


class _Auth(msgspec.Struct, gc=False):
    display_name: str = ""
    entity_id: str = ""
    policies: list[str] | None = None
    metadata: dict[str, str] | None = None
    role: str = ""
    service_account_name: str = ""
    service_account_namespace: str = ""


class _Request(msgspec.Struct, gc=False):
    path: str = ""
    operation: str = ""
    id: str = ""
    mount_type: str = ""
    mount_point: str = ""
    remote_address: str = ""
    headers: Any = None


class _Response(msgspec.Struct, gc=False):
    auth: _Auth | None = None
    mount_type: str = ""
    mount_point: str = ""
    data: Any = None


class _Record(msgspec.Struct, gc=False):
    type: str
    request: _Request
    time: str | None = None
    timestamp: str | float | None = None
    auth: _Auth | None = None
    response: _Response | None = None
    error: str | None = None
    outcome: str = ""


def parse(record: Mapping[str, Any], origin: str) -> ParseResult | None:
    """Return the event of a record; None for the test message that Vault writes to a new audit device.

    Raises:
        ValueError: A field is missing or has another type.
    """
    entry = convert(record, _Record, "Vault audit")
    request, response = entry.request, entry.response or _Response()
    if entry.type not in {"request", "response"} or not (request.path or request.operation):
        raise ValueError("invalid Vault audit record: it is neither a request nor a response for a path")
    if request.path == "sys/audit/test" and entry.type == "request" and not request.remote_address:
        return None
    time = read_time(entry.time or entry.timestamp, "time")
    path, address = request.path[:MAX_TEXT], request.remote_address[:MAX_TEXT]
    mount = (request.mount_point or response.mount_point)[:MAX_TEXT]
    action = name_action(request.operation[:32], path, (request.mount_type or response.mount_type)[:64], mount)
    login = path.startswith("auth/") and bool(_LOGIN.match(path))
    auth = (response.auth if login else None) or entry.auth or _Auth()
    actor, proven = _identify(auth, address)
    agents = pick(request.headers, "user-agent") if request.headers else None
    event_id = (request.id or derive_id(record))[:MAX_TEXT]
    marks = find_marks("vault", action, record)
    fields = (
        time,
        "vault",
        event_id,
        actor.name[:MAX_TEXT],
        actor.kind,
        actor.group[:MAX_TEXT],
        action[:MAX_TEXT],
        request.operation not in _READS,
        _find_outcome(entry, record, login=login, known=actor.kind != "anonymous"),
        path,
        mount,
        address,
        marks,
        actor.via,
        str(agents[0])[:MAX_TEXT] if isinstance(agents, list) and agents and isinstance(agents[0], str) else "",
        origin,
        list_parameters("vault", action, marks, record),
        "",
        False,
        "",
        (),
        "",
    )
    # An audit device does not log the response to the request that disables it.
    part = WHOLE if entry.type == "response" else STARTED if action == "delete sys/audit/*" else PARTIAL
    parsed = ParseResult(make_event(fields), f"vault {event_id}", part)
    if auth.entity_id:
        # A token that another token created has its creator's entity, whatever name and metadata it was given.
        entity = (f"entity {auth.entity_id[:64]}",)
        parsed.issues = entity if proven else ()
        # A person may sign in by several methods. Workloads may share an entity, so they keep their own names.
        parsed.uses = entity if not proven or (actor.kind == "person" and not actor.via) else ()
    return parsed


def _find_outcome(entry: _Record, record: Mapping[str, Any], *, login: bool, known: bool) -> Outcome:
    data = entry.response.data if entry.response else None
    error = (entry.error or "")[:4096] or (find_text(data, "error") if data else "")
    if "rate limit quota" in error:
        return "throttled"
    failed = bool(error) or entry.outcome == "error"
    if entry.outcome == "denied" or (error and _DENIED.search(error)):
        return "denied"
    if login and not known and entry.type == "response" and (failed or not _is_pending(record)):
        return "denied"
    return "failed" if failed else "ok"


def _is_pending(record: Mapping[str, Any]) -> bool:
    """Return whether a login succeeded without showing for whom: it is wrapped, or waits for a second factor."""
    return any(pick(record, "response", key) for key in ("wrap_info", "wrap", "auth"))


def _identify(auth: _Auth, address: str) -> tuple[Actor, bool]:
    """Return the actor, and whether an auth method vouches for its name."""
    name, metadata = auth.display_name, auth.metadata or {}
    policies = ",".join(sorted([policy for policy in auth.policies or () if policy != "default"]))
    if name == "root" or (not name and policies == "root"):
        return Actor("vault:root", "person", "root"), False
    # Whoever creates a token chooses its metadata, and its name after `token-`.
    created = name == "token" or name.startswith("token-")
    if not created and (actor := _identify_by_method(auth, metadata, policies)):
        return actor, True
    if auth.entity_id:
        return Actor(f"vault:entity/{auth.entity_id}", "person", policies), False
    if not name and not auth.policies:
        return name_anonymous(address), False
    label = f"token/{policies or 'default'}" if name in {"", "token", _HIDDEN} else name
    return Actor(f"vault:{label}", "workload", policies), False


def _identify_by_method(auth: _Auth, metadata: Mapping[str, str], policies: str) -> Actor | None:
    name = auth.display_name
    role = metadata.get("role_name") or metadata.get("role") or auth.role
    group = role if role and role != _HIDDEN else policies
    if "role_name" in metadata:
        # AppRole. The creator of a secret ID chooses all other metadata.
        return Actor(f"vault:{name or 'approle'}/{role}", "workload", group)
    namespace = metadata.get("service_account_namespace") or auth.service_account_namespace
    account = metadata.get("service_account_name") or auth.service_account_name
    if namespace and account and _HIDDEN not in {namespace, account} and name != _HIDDEN:
        return Actor(f"{SERVICE_ACCOUNT}{namespace}:{account}", "workload", group)
    arn = metadata.get("client_arn") or metadata.get("canonical_arn")
    if arn and (principal := name_principal(arn[:MAX_TEXT])):
        return principal._replace(group=group)
    return None if name in {"", _HIDDEN} else _identify_by_name(name, metadata.get("username", ""), group)


def _identify_by_name(name: str, user: str, group: str) -> Actor:
    """Return the actor for a display name, which is the mount's path and the name that the auth method found."""
    method = _METHOD.fullmatch(name)
    subject = user or (method[1] if method else "")
    if workload := name_workload(subject):
        return Actor(workload, "workload", group)
    if subject and ":" not in subject and (not name.startswith("jwt-") or "@" in subject):
        return Actor(name_person(subject), "person", group)
    return Actor(f"vault:{name}", "person" if "@" in name else "workload", group)
