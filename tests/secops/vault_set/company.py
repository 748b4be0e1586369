"""The invented company: its people, workloads, secrets and policies, and how its Vault is set up.

Addresses are private, or from the ranges for documentation. 10.20 is the office, 10.30 the VPN, 10.40 the cluster and
10.50 the build servers. Some people work from public addresses, so a public address alone means nothing.
"""

import json
import secrets
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from tests.secops.vault_set.server import Vault

TEAMS = {"shop": ("storefront", "catalog", "cart"), "billing": ("orders", "payments"), "data": ("reporting",)}
SERVICES = tuple(service for services in TEAMS.values() for service in services)
SECRET_NAMES = ("database", "cache", "queue", "api-key", "webhook", "session-key")
SHARED_NAMES = ("dns", "registry", "smtp", "pager", "cloud-billing", "vpn", "idp", "cdn")


def list_secrets(service: str, stage: str) -> list[str]:
    """Return the names of a service's secrets in the KV mount `apps`; the stages are `staging` and `production`."""
    return [f"{stage}/{service}/{name}" for name in SECRET_NAMES]


@dataclass(frozen=True)
class Person:
    """A user of `auth/userpass`, whose policy has the name of the team."""

    name: str
    team: str
    office: str
    home: str
    starts: float
    """The hour in UTC at which the working day begins."""


_STAFF = ("platform",) * 3 + ("shop",) * 5 + ("billing",) * 4 + ("data",) * 2 + ("security",) + ("on-call",) * 2
PEOPLE = {
    f"user-{number:02}": Person(
        f"user-{number:02}",
        team,
        f"10.20.1.{10 + number}",
        f"198.51.100.{10 + number}" if number % 3 == 0 else f"10.30.0.{10 + number}",
        14 if number in {7, 17} else 7 + number % 3,
    )
    for number, team in enumerate(_STAFF, 1)
}
"""platform: 01-03, shop: 04-08, billing: 09-12, data: 13-14, security: 15, on-call: 16-17."""

WORKLOADS = {
    **{service: f"10.40.{number}.10" for number, service in enumerate(SERVICES, 1)},
    "cert-issuer": "10.40.20.10",
    "backup": "10.40.21.10",
    "monitoring": "10.40.22.10",
    "deploy": "10.50.0.10",
    "terraform": "10.50.1.10",
}
"""The roles of `auth/approle`, each with a policy of its name, and their first addresses."""

READ, USE = ["read", "list"], ["update"]
WRITE = ["create", "update", "patch", "delete", *READ]


def allow_secrets(pattern: str, capabilities: list[str]) -> dict[str, list[str]]:
    return {f"apps/data/{pattern}": capabilities, f"apps/metadata/{pattern}": READ}


def _allow_team(services: tuple[str, ...]) -> dict[str, list[str]]:
    rules = {"apps/metadata/": READ, "apps/metadata/+/": READ}
    for service in services:
        rules |= allow_secrets(f"staging/{service}/*", WRITE) | allow_secrets(f"production/{service}/*", READ)
    return rules


_CONFIGURATION = ("sys/policies/acl*", "sys/mounts*", "sys/auth*", "auth/approle/role*", "pki/roles*")
POLICIES: dict[str, dict[str, list[str]]] = {
    "platform": {"*": [*WRITE, "sudo"]},
    **{team: _allow_team(services) for team, services in TEAMS.items()},
    "on-call": allow_secrets("*", READ) | {"shared/*": READ},
    "security": dict.fromkeys((*_CONFIGURATION, "auth/userpass/users*", "identity/*"), READ)
    | {"sys/audit": ["read", "sudo"], "auth/token/accessors*": ["list", "sudo"], "auth/token/lookup-accessor": USE},
    "own-password": {},
    **{service: allow_secrets(f"production/{service}/*", READ) for service in SERVICES},
    "cert-issuer": {"pki/issue/services": USE},
    "backup": {"sys/storage/raft/snapshot": ["read"]},
    "monitoring": {"sys/storage/raft/autopilot/state": ["read"], "sys/storage/raft/configuration": ["read"]},
    "deploy": allow_secrets("staging/*", READ)
    | {"shared/registry": READ, "auth/approle/role/+/secret-id": USE, "transit/sign/releases": USE},
    "terraform": dict.fromkeys(_CONFIGURATION, WRITE) | {"auth/token/create": USE, "transit/keys/*": READ},
}
POLICIES["payments"] |= {"transit/encrypt/cards": USE, "transit/decrypt/cards": USE}
POLICIES["reporting"] |= {"apps/data/production/+/database": READ}


def format_policy(rules: dict[str, list[str]]) -> dict[str, str]:
    """Return the body of a request that writes a policy."""
    return {"policy": "\n".join(f'path "{path}" {{ capabilities = {json.dumps(can)} }}' for path, can in rules.items())}


def make_value() -> str:
    return secrets.token_hex(12)


@dataclass
class Credentials:
    """The passwords of people, and the bodies with which workloads log in. They exist only in memory."""

    passwords: dict[str, str] = field(default_factory=dict)
    approles: dict[str, dict[str, str]] = field(default_factory=dict)


def describe_audit_device(vault: Vault) -> dict[str, Any]:
    """Return the body that enables the audit device `sys/audit/file`, from which the set is made."""
    return {"type": "file", "options": {"file_path": str(vault.audit_log)}}


def set_up(vault: Vault) -> Credentials:
    """Set Vault up, then start the audit log and revoke the root token."""

    def call(path: str, body: object = None, method: str = "POST") -> Any:
        return vault.send(method, path, body, token=vault.root).expect()

    call("sys/mounts/apps", {"type": "kv", "options": {"version": "2"}})
    call("sys/mounts/shared", {"type": "kv"})
    call("sys/mounts/transit", {"type": "transit"})
    call("sys/mounts/pki", {"type": "pki", "config": {"max_lease_ttl": "8760h"}})
    call("transit/keys/cards", {})
    call("transit/keys/releases", {"type": "ecdsa-p256"})
    call("pki/root/generate/internal", {"common_name": "example.com", "key_type": "ec", "ttl": "8760h"})
    role = {"allowed_domains": "svc.example.com", "allow_subdomains": True, "key_type": "ec", "ttl": "24h"}
    call("pki/roles/services", role)
    credentials = _add_identities(call)
    for name in SHARED_NAMES:
        call(f"shared/{name}", {"value": make_value()})
    for stage in ("staging", "production"):
        for name in (name for service in SERVICES for name in list_secrets(service, stage)):
            call(f"apps/data/{name}", {"data": {"value": make_value()}})
    call("sys/audit/file", describe_audit_device(vault))
    call("auth/token/revoke-self")
    return credentials


def _add_identities(call: Callable[..., Any]) -> Credentials:
    call("sys/auth/userpass", {"type": "userpass"})
    # A lockout lasts 15 real minutes, which would be the whole calendar.
    call("sys/auth/userpass/tune", {"user_lockout_config": {"lockout_disable": True}})
    call("sys/auth/approle", {"type": "approle"})
    accessor = call("sys/auth/userpass", method="GET")["data"]["accessor"]
    own_password = {"auth/userpass/users/{{identity.entity.aliases." + accessor + ".name}}/password": USE}
    for name, rules in (POLICIES | {"own-password": own_password}).items():
        call(f"sys/policies/acl/{name}", format_policy(rules))
    credentials = Credentials({name: make_value() for name in PEOPLE})
    for name, person in PEOPLE.items():
        call(f"auth/userpass/users/{name}", describe_user(person, credentials.passwords[name]))
    for name in WORKLOADS:
        credentials.approles[name] = add_role(call, name, name)
    return credentials


def describe_user(person: Person, password: str) -> dict[str, Any]:
    return {"password": password, "token_policies": [person.team, "own-password"], "token_ttl": "12h"}


def add_role(call: Callable[..., Any], name: str, policy: str) -> dict[str, str]:
    """Create an AppRole with `call(path, body, method)`, and return the body that logs in."""
    path = f"auth/approle/role/{name}"
    call(path, {"token_policies": [policy], "token_ttl": "12h"})
    role_id = call(f"{path}/role-id", method="GET")["data"]["role_id"]
    return {"role_id": role_id, "secret_id": call(f"{path}/secret-id", {})["data"]["secret_id"]}
