"""Finds what Vault would accept, but what gives no pod a secret."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.suggest import suggestion
from sightline_eks.model.injection import KV_MOUNT
from sightline_eks.vault.pending import is_deployed
from sightline_vault.model.validation import BAD_SPEC

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_core.diagnostics import Span
    from sightline_eks.model.component import Component
    from sightline_eks.model.fleet import Fleet
    from sightline_vault.model.cluster import VaultClusterSpec


def find_ineffective(
    fleet: Fleet, parts: Mapping[str, Sequence[Component]], spec: VaultClusterSpec
) -> Iterator[Diagnostic]:
    """Yield a warning for each unknown namespace, each path without `data/`, and each file of unusable outputs."""
    for index, role in enumerate(spec.roles):
        known = {spec.namespace, *(part.namespace.name for part in parts.get(role.cluster, ()) if part.namespace)}
        for place, name in enumerate(role.namespaces):
            if role.cluster in parts and name not in known and "*" not in name:
                span = fleet.vault.span_of(("roles", index, "namespaces", place))
                fix = suggestion(name, sorted(known), "add it to `applications`")
                yield _warn(f"{role.cluster} has no namespace `{name}`", span, fix)
    for index, policy in enumerate(spec.policies):
        for path in policy.paths:
            mount, _, rest = path.partition("/")
            if mount == KV_MOUNT and rest.partition("/")[0] in parts:
                span = fleet.vault.span_of(("policies", index, "paths", path))
                yield _warn(f"`{path}` matches no secret", span, f"write {mount}/data/{rest}")
    for env in fleet.environments:
        if env.outputs and not is_deployed(env):
            message = f"outputs/{env.name}.json lacks a valid ClusterEndpoint, CertificateAuthorityData or OidcIssuer"
            fix = f"save the outputs of {env.prefix} again: until then, Vault does not know this cluster"
            yield _warn(message, env.document.span_of(("name",)), fix)


def _warn(message: str, span: Span, fix: str) -> Diagnostic:
    return Diagnostic(BAD_SPEC, Severity.WARNING, message, span, help=fix, url=page(BAD_SPEC))
