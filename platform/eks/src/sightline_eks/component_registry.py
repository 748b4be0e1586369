"""Collects the components of an environment.

Those of `components` only read the specs. Each of the stages derives further ones from all before it: Vault has a role
for each component that asks for one, and the others cover Vault, too.
"""

from collections.abc import Mapping
from functools import lru_cache

from sightline_eks.access import component as access
from sightline_eks.components import declared_parts, merge_values
from sightline_eks.gitops import argocd_projects as gitops
from sightline_eks.model.component import Component
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.network import namespace_policies as network
from sightline_eks.vault import component as vault

_STAGES = (vault.derive, network.derive, access.derive, gitops.derive)


def components_of(env: Environment) -> tuple[Component, ...]:
    """Return all components of an environment, sorted by name."""
    return assemble(env.fleet)[env.name]


@lru_cache(maxsize=4)
def assemble(fleet: Fleet) -> Mapping[str, tuple[Component, ...]]:
    """Return all components by environment. The specs must have passed the validation of Vault and access."""
    parts = declared_parts(fleet)
    for derive in _STAGES:
        parts = {env.name: parts[env.name] + merge_values(env, derive(env, parts)) for env in fleet.environments}
    return {name: tuple(sorted(components, key=lambda part: part.name)) for name, components in parts.items()}
