"""The roles of an environment in a Vault elsewhere: those of the components, and those of the user's applications."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_eks.model.component import Component
from sightline_eks.model.external_hub import ApplicationRole
from sightline_eks.model.secret_injection import secret_path, vault_layout
from sightline_eks.vault.derived_spec import list_roles

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


@dataclass(frozen=True, slots=True)
class JwtRole:
    """A role for the tokens with one of `subjects`. It reads `paths`, and has the owner's `policies` besides."""

    name: str
    subjects: tuple[str, ...]
    paths: tuple[str, ...]
    policies: tuple[str, ...] = ()


def list_jwt_roles(env: Environment, parts: Sequence[Component]) -> Iterator[JwtRole]:
    """Yield all roles of an environment."""
    for role in list_roles(parts):
        subjects = _name_subjects({pods.namespace for pods in role.pods}, role.service_accounts)
        yield JwtRole(role.name, subjects, tuple(secret_path(env, secret) for secret in role.secrets))
    for entry in list_application_roles(env):
        folder = f"{vault_layout(env).data_path}/{entry.application}"
        subjects = _name_subjects([entry.application], entry.accounts)
        yield JwtRole(entry.role_name, subjects, (folder, f"{folder}/*"), entry.policies)


def list_application_roles(env: Environment) -> list[ApplicationRole]:
    """Return an environment's entries of `vault.roles`, and a default for each injected application without one."""
    if env.fleet.external is None:
        return []
    written = [role for role in env.fleet.external.vault.roles if role.environment == env.name]
    covered = {role.application for role in written}
    others = [app.name for app in env.spec.applications if app.vault and app.name not in covered]
    return [*written, *(ApplicationRole(environment=env.name, application=name) for name in others)]


def _name_subjects(namespaces: Iterable[str], accounts: Sequence[str]) -> tuple[str, ...]:
    return tuple(sorted({f"system:serviceaccount:{namespace}:{name}" for namespace in namespaces for name in accounts}))
