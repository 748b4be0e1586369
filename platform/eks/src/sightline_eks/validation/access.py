"""Finds mistakes in the section `access` of the specs."""

import re
from collections import Counter
from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic
from sightline_core.rules import Finding, rule
from sightline_core.suggestions import suggestion
from sightline_eks.access.api_resources import CLUSTER_SCOPED, KNOWN, VERBS, is_built_in, split
from sightline_eks.access.entries import BREAK_GLASS
from sightline_eks.access.escalations import ESCALATIONS
from sightline_eks.access.personas import (
    Personas,
    collect_further_rights,
    list_included,
    merge_personas,
    read_builtin_personas,
)
from sightline_eks.access.waivers import Place, check_unused, list_escalations, list_waived
from sightline_eks.components import declared_parts
from sightline_eks.model.field_types import DNS_LABEL
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.spec import Access, Permission
from sightline_eks.vault import component as vault

if TYPE_CHECKING:
    from sightline_eks.model.validation import Problem

_CUSTOM_RESOURCE = re.compile(rf"{DNS_LABEL}(\.{DNS_LABEL}){{2,}}(/{DNS_LABEL})?")


def validate(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the findings of all environments. Expired waivers are not among them: rendering has no clock."""
    for env in fleet.environments:
        place = locate(env)
        yield from map(check_fields.report, check_fields.check(env, place))
        for access_rule in (check_escalations, check_unused):
            yield from map(access_rule.report, access_rule.check(env.spec.access, place))


def locate(env: Environment) -> Place:
    """Return the function that finds a path below `access` in an environment's spec."""
    return lambda path: env.document.span_of(("access", *path))


@rule(
    "EKS020",
    "invalid access",
    "A grant, persona or waiver names something unknown, personas include each other, a role is of another account, or "
    "break-glass is missing or shares its role.",
    fix="Follow the help of the finding. `docs/eks/access.md` lists the personas and escalations.",
)
def check_fields(env: Environment, place: Place) -> Iterator[Finding]:
    """Report the mistakes in grants, personas and waivers."""
    access = env.spec.access
    problems = (*_check_grants(env), *_check_namespaces(env), *_check_personas(access), *_check_waivers(access))
    for path, message, fix in problems:
        yield Finding(message, place(path), help=fix)


@rule(
    "EKS021",
    "escalation without a waiver",
    "A granted persona has a right by which it can gain further ones, such as reading Secrets or changing workloads. "
    "Only break-glass may, unless a waiver gives a reason and a last day.",
    fix="Remove the right, or add a waiver for the persona to `access.waivers`.",
)
def check_escalations(access: Access, place: Place) -> Iterator[Finding]:
    """Report each escalation at the first grant of its persona."""
    personas, names = merge_personas(access.personas), [grant.persona for grant in access.grants]
    for persona in dict.fromkeys(names):
        for name, ((resource, verb), *_) in list_escalations(persona, personas).items():
            if name not in list_waived(access.waivers, persona):
                yield Finding(
                    f"`{persona}` may {verb} {resource}: the escalation `{name}` has no waiver",
                    place(("grants", names.index(persona), "persona")),
                    help=f"remove the right, or add a waiver with `persona: {persona}` and `escalations: [{name}]`",
                    note=ESCALATIONS[name].why,
                )


def _suggest(word: str, known: Collection[str]) -> str:
    return suggestion(word, known, f"use one of {', '.join(sorted(known))}")


def _check_grants(env: Environment) -> Iterator[Problem]:
    access, account = env.spec.access, env.spec.account
    personas = merge_personas(access.personas)
    administrators = {grant.role for grant in access.grants if grant.persona == BREAK_GLASS}
    if not administrators:
        yield ("grants",), f"no role has the persona `{BREAK_GLASS}`", "grant it: nobody else can bootstrap the cluster"
    spellings: dict[str, str] = {}
    for index, grant in enumerate(access.grants):
        at = ("grants", index)
        if grant.persona not in personas:
            yield (*at, "persona"), f"unknown persona `{grant.persona}`", _suggest(grant.persona, personas)
        if grant.role.split(":")[4] != account:
            yield (*at, "role"), f"the role is not in the account {account}", "name a role of this account"
        if ":role/aws-service-role/" in grant.role:
            yield (*at, "role"), "a service-linked role cannot have an access entry", "name a role that people assume"
        # IAM tells roles apart by their names alone, ignoring case.
        first = spellings.setdefault(grant.role.rpartition("/")[2].lower(), grant.role)
        if first != grant.role and first.split(":")[4] == grant.role.split(":")[4]:
            yield (*at, "role"), f"this is the same role as {first}", "write its ARN as `aws iam get-role` prints it"
        if grant.namespaces and grant.persona in personas and not collect_further_rights(grant.persona, personas):
            message = f"`namespaces` would not limit `{grant.persona}`: all its rights are for the whole cluster"
            yield (*at, "namespaces"), message, "remove `namespaces`, or grant a persona with `namespaced` rights"
        if grant.persona != BREAK_GLASS and grant.role in administrators:
            message = f"the role of `{grant.persona}` has `{BREAK_GLASS}`, too"
            yield (*at, "role"), message, f"give `{BREAK_GLASS}` a role of its own: it may do everything"


def _check_namespaces(env: Environment) -> Iterator[Problem]:
    grants = env.spec.access.grants
    known = {"kube-system", *(application.name for application in env.spec.applications)}
    if all(known.issuperset(grant.namespaces) for grant in grants):
        return
    # The stages after Vault's add no namespaces, and need specs that are not validated yet.
    declared = declared_parts(env.fleet)
    parts = (*declared[env.name], *vault.derive(env, declared))
    known |= {part.namespace.name for part in parts if part.namespace}
    for index, grant in enumerate(grants):
        for position, name in enumerate(grant.namespaces):
            if name not in known:
                yield ("grants", index, "namespaces", position), f"unknown namespace `{name}`", _suggest(name, known)


def _check_personas(access: Access) -> Iterator[Problem]:
    personas = merge_personas(access.personas)
    for name, persona in access.personas.items():
        at = ("personas", name)
        if name in read_builtin_personas():
            yield at, f"the persona `{name}` is built in", f"choose another name, and write `includes: [{name}]`"
            continue
        if not re.fullmatch(DNS_LABEL, name):
            yield at, f"invalid name of a persona: `{name}`", "use up to 63 lower-case letters, digits and -"
        yield from _check_includes(name, personas)
        for scope in ("cluster", "namespaced"):
            for index, permission in enumerate(getattr(persona, scope)):
                for path, message, fix in _check_permission(permission, namespaced=scope == "namespaced"):
                    yield (*at, scope, index, *path), message, fix


def _check_includes(name: str, personas: Personas) -> Iterator[Problem]:
    for index, other in enumerate(personas[name].includes):
        at = ("personas", name, "includes", index)
        if other not in personas:
            yield at, f"unknown persona `{other}`", _suggest(other, personas)
        elif other == BREAK_GLASS:
            yield at, f"`{BREAK_GLASS}` cannot be included", "grant it to a role of its own"
        elif name in list_included(other, personas):
            yield at, f"`{name}` includes itself by `{other}`", "remove one step of the cycle"


def _check_permission(permission: Permission, *, namespaced: bool) -> Iterator[Problem]:
    for index, verb in enumerate(permission.verbs):
        if verb not in VERBS:
            yield ("verbs", index), f"unknown verb `{verb}`", _suggest(verb, VERBS)
    for index, name in enumerate(permission.resources):
        at, (group, resource) = ("resources", index), split(name)
        if "*" in name:
            yield at, f"`{name}` has a wildcard", "list the resources"
        elif name not in KNOWN and (is_built_in(group) or not _CUSTOM_RESOURCE.fullmatch(name)):
            alike = sorted(known for known in KNOWN if split(known)[1] == resource) or sorted(KNOWN)
            fix = "write PLURAL.GROUP or PLURAL.GROUP/SUBRESOURCE, as `kubectl api-resources -o name` does"
            near = f"did you mean `{alike[0]}`?" if len(alike) == 1 else suggestion(name, alike, fix)
            yield at, f"unknown resource `{name}`", near
        elif namespaced and name in CLUSTER_SCOPED:
            yield at, f"`{name}` is not in a namespace", "move it to `cluster`"


def _check_waivers(access: Access) -> Iterator[Problem]:
    personas, names = merge_personas(access.personas), Counter(waiver.name for waiver in access.waivers)
    for index, waiver in enumerate(access.waivers):
        at = ("waivers", index)
        if names[waiver.name] > 1:
            yield (*at, "name"), f"duplicate waiver `{waiver.name}`", "rename or remove one"
        if waiver.persona not in personas:
            yield (*at, "persona"), f"unknown persona `{waiver.persona}`", _suggest(waiver.persona, personas)
        for position, name in enumerate(waiver.escalations):
            if name not in ESCALATIONS:
                yield (*at, "escalations", position), f"unknown escalation `{name}`", _suggest(name, ESCALATIONS)
