"""Rules about the permissions of service accounts, tokens and policies."""

import re
from collections.abc import Iterable, Iterator

from sightline_core.diagnostics import Severity
from sightline_core.durations import VAULT, parse_seconds
from sightline_core.lookup_indexes import TermIndex
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import dig, items, words
from sightline_kube.manifests import Bundle, Manifest
from sightline_vault.lint.lint_input import Accepted, LintInput
from sightline_vault.lint.server_finder import Server, commands, containers, variables
from sightline_vault.model.derived_names import ADMIN_ROLE, Naming

_INIT = re.compile(r"\b(vault|bao)\s+operator\s+init\b|/v1/sys/init\b")


@rule(
    "VLT124",
    "initialisation in a pod",
    "A command, probe or hook runs `vault operator init`, which prints recovery keys and the root "
    "token to the pod's log.",
    fix="Run `sightline vault init` once; it encrypts the recovery keys and revokes the root token.",
)
def check_init_in_pod(inputs: LintInput) -> Iterator[Finding]:
    """Search all commands, probes and hooks for the initialisation."""
    for container in containers(inputs.bundle):
        for command, span in commands(container):
            if _INIT.search(command):
                text = f"container {container.name} of {container.pod.owner} initialises Vault"
                help_text = "use `sightline vault init`, which encrypts the recovery keys"
                yield Finding(text, span, help=help_text, subject=container.pod.owner)


_TOKEN_VARIABLES = {"VAULT_TOKEN", "BAO_TOKEN", "VAULT_ROOT_TOKEN"}
_KEY = re.compile(r"(root[-_]?token|recovery[-_]?keys?|unseal[-_]?keys?([-_].*)?)(\.json)?", re.IGNORECASE)


@rule(
    "VLT125",
    "static Vault token",
    "A container has a static Vault token, or a Secret has a root token or recovery keys. Static "
    "tokens are rarely rotated, and the audit log does not show who uses them.",
    fix="Use a login by the pod's service account, and revoke the token.",
)
def check_root_token(inputs: LintInput) -> Iterator[Finding]:
    """Search environment variables for tokens, and Secrets for root tokens and recovery keys."""
    for container in containers(inputs.bundle):
        for name, _, span in variables(container):
            if name in _TOKEN_VARIABLES:
                text = f"container {container.name} of {container.pod.owner} has a static Vault token"
                help_text = "use a login by its service account, and revoke the token"
                yield Finding(text, span, help=help_text, subject=container.pod.owner)
    for secret in inputs.bundle.of("Secret"):
        for where in ("data", "stringData"):
            for key in secret.mapping(where):
                if _KEY.fullmatch(key):
                    help_text = "revoke the root token; give recovery keys to people, encrypted for each"
                    yield Finding(f"{secret} has {key}", secret.key_at(where, key), help=help_text, subject=secret)


_NEEDED = {"pods": {"get", "update", "patch"}, "tokenreviews": {"create"}}
"""The permissions for the service registration and for token reviews:
https://developer.hashicorp.com/vault/docs/configuration/service-registration/kubernetes."""


@rule(
    "VLT136",
    "service account too powerful",
    "The servers' service account has more rights than Vault requires, which is to label its own pods.",
    fix="Only allow get, update and patch on its own pods, by `resourceNames`.",
)
def check_rights(inputs: LintInput) -> Iterator[Finding]:
    """Compare the roles of the service account with the required permissions."""
    for server, binding in _find_bindings(inputs.bundle, inputs.servers):
        role = _find_role(inputs.bundle, binding)
        for index, entry in enumerate(items(role.get("rules")) if role else ()):
            resources, verbs = ([str(one) for one in items(dig(entry, (key,)))] for key in ("resources", "verbs"))
            more = [resource for resource in resources if resource not in _NEEDED]
            more += [
                verb
                for resource in resources
                for verb in verbs
                if resource in _NEEDED and verb not in _NEEDED[resource]
            ]
            if role and more:
                text = f"the account of {server.manifest} may {', '.join(verbs)} {', '.join(resources)}"
                help_text = "only allow it to get, update and patch its own pods"
                yield Finding(text, role.at("rules", index), help=help_text, subject=role)


_BROAD_ROLES = {"system:auth-delegator", "cluster-admin", "admin", "edit"}


@rule(
    "VLT137",
    "unneeded token review permission",
    "The servers can review tokens and permissions of the whole cluster. That is only required if "
    "pods of this cluster log in to Vault.",
    fix="Remove the binding, or check the manifests together with the cluster's spec.",
)
def check_delegator(inputs: LintInput) -> Iterator[Finding]:
    """Find broad built-in roles. `system:auth-delegator` is required if a spec has roles for the local cluster."""
    specs = [model.spec for model in inputs.models]
    reviewers = {
        (spec.namespace, Naming(spec).service_account)
        for spec in specs
        if any(role.cluster == spec.local.name for role in spec.roles)
    }
    for server, binding in _find_bindings(inputs.bundle, inputs.servers):
        name = str(binding.get("roleRef", "name"))
        local = (server.pod.namespace, server.pod.service_account) in reviewers
        if name in _BROAD_ROLES and not (local and name == "system:auth-delegator"):
            text = f"{binding} binds the servers of {server.manifest} to {name}"
            help_text = "only bind it if pods of this cluster log in, and then to `system:auth-delegator`"
            yield Finding(text, binding.at("roleRef"), help=help_text, subject=binding)


_WRITE_CAPABILITIES = {"create", "update", "patch", "delete", "sudo"}
_BROAD_PATHS = {"*", "+/*", "sys/*", "auth/*", "sys/policies/*", "sys/policies/acl/*"}


@rule(
    "VLT151",
    "policy too broad",
    "The policy allows too much on a whole tree of paths, or sudo. The policy `admin` is accepted if only "
    "the `administrators` of the spec have it.",
    fix="List the paths and capabilities that are required.",
)
def check_wide_policies(inputs: LintInput) -> Iterator[Finding]:
    """Find policies with write permissions on broad paths, or with sudo."""
    for model in inputs.models:
        spec = model.spec
        holders = {(role.cluster, role.name) for role in spec.roles if ADMIN_ROLE in role.policies}
        for_administrators = spec.administrators is not None and holders == {(spec.local.name, ADMIN_ROLE)}
        for index, policy in enumerate(spec.policies):
            kind = Accepted if for_administrators and policy.name == ADMIN_ROLE else Finding
            for path, capabilities in policy.rules.items():
                power = sorted(set(capabilities) & _WRITE_CAPABILITIES)
                if (path in _BROAD_PATHS and power) or "sudo" in power:
                    span = model.document.span_of(("policies", index, "paths", path))
                    text = f"the policy {policy.name} allows {', '.join(power)} on {path}"
                    yield kind(text, span, help="list the paths and capabilities that are required")


_MAX_TTL_S = 24 * 3600


@rule(
    "VLT152",
    "token valid too long",
    "Tokens of the role are valid for more than a day. A stolen token could be used for as long.",
    fix="Set `max_ttl: 1h`; pods can log in again at any time.",
)
def check_long_tokens(inputs: LintInput) -> Iterator[Finding]:
    """Check that the maximum TTL of each role is at most a day."""
    for model in inputs.models:
        for index, role in enumerate(model.spec.roles):
            if (parse_seconds(role.max_ttl, VAULT) or 0) > _MAX_TTL_S:
                is_derived = index >= len(items(model.document.value.get("roles")))
                span = model.document.span_of(("administrators", "ttl") if is_derived else ("roles", index, "max_ttl"))
                text = f"tokens of the role {role.name} are valid for up to {role.max_ttl}"
                yield Finding(text, span, help="set `max_ttl: 1h`; clients log in again")


@rule(
    "VLT163",
    "role creates service account tokens",
    "Who may create tokens of service accounts in Vault's namespace can log in to Vault with their roles.",
    fix="Remove the permission. For people, declare `administrators` in the cluster spec.",
    severity=Severity.WARNING,
)
def check_token_creation(inputs: LintInput) -> Iterator[Finding]:
    """Find Roles with this permission in the servers' namespace. The administrators may have it for their account."""
    accounts = {
        (model.spec.namespace, Naming(model.spec).admin_account) for model in inputs.models if model.spec.administrators
    }
    for namespace in sorted({server.pod.namespace for server in inputs.servers}):
        for role in inputs.bundle.in_namespace("Role", namespace):
            for index, entry in enumerate(role.items("rules")):
                resources, verbs, names = (
                    {str(one) for one in items(dig(entry, (key,)))} for key in ("resources", "verbs", "resourceNames")
                )
                if "serviceaccounts/token" in resources and verbs & {"create", "*"}:
                    kind = Accepted if names == {role.name} and (namespace, role.name) in accounts else Finding
                    text = f"{role} may create tokens of {', '.join(sorted(names)) or 'all service accounts'}"
                    help_text = "remove it, or declare `administrators` in the spec"
                    yield kind(text, role.at("rules", index), help=help_text, subject=role)


def _find_bindings(bundle: Bundle, servers: Iterable[Server]) -> Iterator[tuple[Server, Manifest]]:
    """Yield each server with each role binding of its service account."""
    bindings = TermIndex(bundle.of("RoleBinding", "ClusterRoleBinding"), _list_accounts)
    for server in servers:
        account = server.pod.service_account
        yield from (
            (server, binding) for binding in bindings.find_any([(server.pod.namespace, account), (None, account)])
        )


def _list_accounts(binding: Manifest) -> Iterator[tuple[str | None, str | None]]:
    for subject in map(words, binding.items("subjects")):
        if subject.get("kind") == "ServiceAccount":
            yield subject.get("namespace"), subject.get("name")


def _find_role(bundle: Bundle, binding: Manifest) -> Manifest | None:
    """Return the role of a binding, None if it is not in the manifests."""
    kind, name = str(binding.get("roleRef", "kind")), str(binding.get("roleRef", "name"))
    return bundle.find(kind, "" if kind == "ClusterRole" else binding.effective_namespace, name)
