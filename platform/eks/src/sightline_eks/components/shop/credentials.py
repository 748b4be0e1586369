"""The shop's secrets in Vault, and the files that each pod gets of them.

A service and its store read the same secret, so that they cannot disagree. Passwords may have any characters.
"""

from typing import TYPE_CHECKING

from sightline_eks.components.shop.topology import (
    NAMESPACE,
    POSTGRES,
    REDIS,
    SERVICES,
    STORE_PORTS,
    list_clients,
    select_pods,
)
from sightline_eks.model.component import Secret, VaultRole
from sightline_eks.model.secret_injection import ANNOTATION_PREFIX, build_annotations, secret_path

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

Template = tuple[str | tuple[Secret, str], ...]
"""The parts of a file: texts, and secrets with the functions that their value passes through."""

TRAFFIC_KEY = Secret("shop/traffic", ("key",), "signs forms, and marks journeys and load tests", random=True)
REDIS_USERS = "users.acl"
# `urlquery` writes a space as +, which is itself in the user information of a URL.
_IN_URL = ' | urlquery | replaceAll "+" "%20"'


def list_files(name: str) -> dict[str, Template]:
    """Return the files of a service or a store. Those of a service are called like its variables."""
    if name == POSTGRES:
        return {client: ((_describe_password(POSTGRES, client), ""),) for client in list_clients(POSTGRES)}
    if name == REDIS:
        return {REDIS_USERS: _list_redis_users()}
    calls = next(service.calls for service in SERVICES if service.name == name)
    files: dict[str, Template] = {"traffic-key": ((TRAFFIC_KEY, ""),)}
    if POSTGRES in calls:
        files["database-url"] = _build_url("postgresql+psycopg", name, POSTGRES, name)
    if REDIS in calls:
        files["redis-url"] = _build_url("redis", name, REDIS, "0")
    return files


def build_role(name: str) -> VaultRole:
    """Return the login of a service or a store, which may read the secrets of its files."""
    secrets = (part[0] for template in list_files(name).values() for part in template if not isinstance(part, str))
    return VaultRole(f"{NAMESPACE}-{name}", (select_pods(name),), (name,), tuple(secrets))


def annotate(env: Environment, name: str) -> dict[str, str]:
    """Return the annotations with which the injector writes the files of a service or a store."""
    templates = {file: "".join(_write(env, part) for part in parts) for file, parts in list_files(name).items()}
    # All read their files once, at the start, so a sidecar would have nothing to do.
    once = {f"{ANNOTATION_PREFIX}agent-pre-populate-only": "true"}
    return build_annotations(env, build_role(name), templates) | once


def _describe_password(store: str, client: str) -> Secret:
    return Secret(f"shop/{store}/{client}", ("password",), f"the password of the user {client} in {store}", random=True)


def _build_url(scheme: str, client: str, store: str, database: str) -> Template:
    password = (_describe_password(store, client), _IN_URL)
    return f"{scheme}://{client}:", password, f"@{store}:{STORE_PORTS[store]}/{database}"


def _list_redis_users() -> Template:
    # Nobody can log in as `default`, but Redis replays the append-only file with its rights.
    parts: Template = ("user default off ~* +@all\nuser probe on nopass +ping\n",)
    for client in list_clients(REDIS):
        password = (_describe_password(REDIS, client), " | sha256Hex")
        parts += (f"user {client} on #", password, " ~* +@stream +@connection -@dangerous\n")
    return parts


def _write(env: Environment, part: str | tuple[Secret, str]) -> str:
    if isinstance(part, str):
        return part
    secret, functions = part
    value = f".Data.data.{secret.keys[0]}{functions}"
    return f'{{{{ with secret "{secret_path(env, secret)}" }}}}{{{{ {value} }}}}{{{{ end }}}}'
