"""The marks of Vault's audit entries.

Vault hashes the texts in requests and responses. Paths, booleans and the description of tokens stay readable, and most
marks come from those. The text of a policy is readable only if the audit device has `log_raw`.
"""

import re
from collections.abc import Iterator
from typing import Any

from sightline_core.typed_values import pick, pick_text
from sightline_secops.knowledge.typed_values import as_list, as_number, as_texts, is_on

_MONTH_S = 32 * 86400  # Vault's default and longest lifetime of a token, unless it is configured.
_WRITES = ("create ", "update ", "patch ")
_BROAD_POLICY = re.compile(r'"sudo"|"(?:\*|\+/\*|sys/\*|auth/\*)"\s{0,20}[{:]')
_MAX_POLICY = 200_000
_OWNED = {
    "sys/policies/acl/*": "policy",
    "sys/policy/*": "policy",
    "auth/userpass/users/*": "user",
    "auth/userpass/users/*/policies": "user",
    "auth/approle/role/*": "role",
    "auth/approle/role/*/policies": "role",
    "identity/entity/id/*": "entity",
}


def find_marks(action: str, record: dict[str, Any]) -> list[str]:
    """Return the marks of an entry, possibly with repeats."""
    marks = ["root-token"] if "root" in as_list(pick(record, "auth", "policies")) else []
    if "error" in record and "invalid token" in pick_text(record, "error")[:400]:
        marks.append("invalid-token")
    if action.startswith(_WRITES):
        template = action.partition(" ")[2]
        if template.startswith("auth/token/create"):
            marks.extend(_mark_new_token(template, record))
        elif template.startswith(("sys/", "auth/", "identity/", "transit/keys/")):
            marks.extend(_mark_change(template, record))
    return marks


def _mark_new_token(template: str, record: dict[str, Any]) -> Iterator[str]:
    by_role = template.endswith("*")
    token = pick(record, "response", "auth")
    policies = set(as_texts(pick(token, "policies")))
    own = {*as_texts(pick(record, "auth", "policies")), "default"}
    if "root" in policies:
        yield "new-root-token"
    elif policies - own and "root" not in own and not by_role:
        yield "more-policies"
    if template.endswith("-orphan") or pick(record, "request", "data", "no_parent") is True:
        yield "orphan-token"
    # The request's `period` shows nothing: it is hashed, and the CLI always sends one.
    if (as_number(pick(token, "token_ttl")) or 0) >= _MONTH_S:
        yield "long-lived-token"


def _mark_change(template: str, record: dict[str, Any]) -> Iterator[str]:
    data = pick(record, "request", "data")
    kind = _OWNED.get(template, "")
    only_password = kind == "user" and isinstance(data, dict) and data.keys() <= {"password"}
    if kind and not only_password and _find_name(template, record) in _find_own_names(kind, record):
        yield "own-permissions"
    if kind == "policy" and _BROAD_POLICY.search(pick_text(data, "policy")[:_MAX_POLICY]):
        yield "wildcard-policy"
    sets_password = template == "auth/userpass/users/*/password" or (
        kind == "user" and pick(record, "request", "operation") == "update" and pick(data, "password")
    )
    if sets_password and _find_name(template, record) not in _find_own_names("user", record):
        yield "other-user"
    if template.startswith("transit/") and is_on(data, "exportable", "allow_plaintext_backup"):
        yield "exportable-key"
    if (template.startswith("transit/") and is_on(data, "deletion_allowed")) or is_on(data, "lockout_disable"):
        yield "protection-off"
    if template == "sys/audit/*" and pick(data, "options", "log_raw") is not None:
        yield "protection-off"


def _find_name(template: str, record: dict[str, Any]) -> str:
    """Return the name that the `*` of a template stands for; Vault keeps these names in lower case."""
    path = pick_text(record, "request", "path").removesuffix(template.rpartition("*")[2])
    return path.rstrip("/").rpartition("/")[2].lower()


def _find_own_names(kind: str, record: dict[str, Any]) -> set[str]:
    auth = record.get("auth")
    names = {
        "policy": pick(auth, "policies"),
        "user": pick(auth, "metadata", "username"),
        "role": pick(auth, "metadata", "role_name"),
        "entity": pick(auth, "entity_id"),
    }
    return {name.lower() for name in as_texts(names[kind]) if name}
