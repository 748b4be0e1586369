"""Finds mistakes in what a Vault elsewhere is told to trust: `vault.roles`, and the issuers in the saved outputs."""

import re
from collections.abc import Iterator, Sequence

from sightline_core.diagnostics import Diagnostic
from sightline_core.suggestions import suggestion
from sightline_eks.components import declared_parts
from sightline_eks.model.component import Component
from sightline_eks.model.external_hub import HTTPS_URL, ExternalHub
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.reader import STACK_NAME
from sightline_eks.model.secret_injection import auth_path
from sightline_eks.vault.codes import CROSSING, INVALID_ISSUER, INVALID_ROLE
from sightline_eks.vault.derived_spec import list_roles
from sightline_eks.vault.support import check_support


def validate_external_vault(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the findings, at their places in the user's files; none with a hub of ours."""
    hub = fleet.external
    if hub is None:
        return
    yield from check_support(fleet)
    yield from _check_references(fleet, hub)
    yield from _check_policies(fleet, hub)
    for env in fleet.environments:
        yield from _check_names(env, hub, declared_parts(fleet)[env.name])
        yield from _check_issuer(env)


def _check_references(fleet: Fleet, hub: ExternalHub) -> Iterator[Diagnostic]:
    injected = {env.name: [app.name for app in env.spec.applications if app.vault] for env in fleet.environments}
    for index, role in enumerate(hub.vault.roles):
        if role.environment not in injected:
            field, message = "environment", f"unknown environment `{role.environment}`"
            fix = suggestion(role.environment, injected, f"use one of {', '.join(injected)}")
        elif role.application not in injected[role.environment]:
            field = "application"
            message = f"{role.environment} has no application `{role.application}` with `vault: true`"
            fix = suggestion(role.application, injected[role.environment], "declare it so in `applications`")
        else:
            continue
        yield Diagnostic.error(INVALID_ROLE, message, hub.document.span_of(("vault", "roles", index, field)), fix)


def _check_policies(fleet: Fleet, hub: ExternalHub) -> Iterator[Diagnostic]:
    owners = {auth_path(env).removeprefix("auth/"): env.name for env in fleet.environments}
    for index, role in enumerate(hub.vault.roles):
        for place, name in enumerate(role.policies):
            span = hub.document.span_of(("vault", "roles", index, "policies", place))
            owner = owners.get(name.rpartition(".")[0], role.environment)
            if name == "root":
                yield Diagnostic.error(INVALID_ROLE, "Vault gives no login the policy `root`", span, "remove it")
            elif owner != role.environment:
                message = f"the role {role.role_name} of {role.environment} has access to the secrets of {owner}"
                yield Diagnostic.error(CROSSING, message, span, "remove this policy")


def _check_names(env: Environment, hub: ExternalHub, parts: Sequence[Component]) -> Iterator[Diagnostic]:
    written = {index: role for index, role in enumerate(hub.vault.roles) if role.environment == env.name}
    covered = {role.application for role in written.values()}
    names = [
        (app.name, env.document.span_of(("applications", index, "name")))
        for index, app in enumerate(env.spec.applications)
        if app.vault and app.name not in covered
    ]
    names += [(role.role_name, hub.document.span_of(("vault", "roles", index))) for index, role in written.items()]
    taken = {role.name for role in list_roles(parts)}
    for name, span in names:
        if name in taken:
            fix = "give this one another `name` in `vault.roles`"
            yield Diagnostic.error(INVALID_ROLE, f"{env.name} has a role `{name}` in Vault already", span, fix)
        taken.add(name)


def _check_issuer(env: Environment) -> Iterator[Diagnostic]:
    if not env.outputs:
        return
    file, span = f"outputs/{env.name}.json", env.document.span_of(("name",))
    fix = f"save the outputs of the stack {env.prefix} again"
    issuer = env.outputs.get("OidcIssuer")
    sharing = [other.name for other in env.fleet.environments if other.outputs.get("OidcIssuer") == issuer]
    if not issuer:
        yield Diagnostic.warning(INVALID_ISSUER, f"{file} has no OidcIssuer, so no pod can log in to Vault", span, fix)
    elif not re.fullmatch(HTTPS_URL, issuer):
        yield Diagnostic.error(INVALID_ISSUER, f"the OidcIssuer of {file} is not an HTTPS URL", span, fix)
    elif (stack := env.outputs.get(STACK_NAME, env.prefix)) != env.prefix:
        yield Diagnostic.error(INVALID_ISSUER, f"{file} has the outputs of the stack {stack}", span, fix)
    elif len(sharing) > 1:
        yield Diagnostic.error(INVALID_ISSUER, f"the outputs of {' and '.join(sharing)} have one issuer", span, fix)
