"""Collects the components of an environment.

Three stages follow each other, because the later ones are derived from the earlier ones:

1. the modules of `components`, which only read the specs;
2. `vault`, which has a role for each component of each environment that asks for one;
3. `network`, `access` and `gitops`, which cover the namespaces and components of both.
"""

from __future__ import annotations

import pkgutil
from dataclasses import replace
from functools import lru_cache
from importlib import import_module
from typing import TYPE_CHECKING, Any

from sightline_eks import components

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_eks.model.component import Component, Json
    from sightline_eks.model.fleet import Environment, Fleet

Parts = tuple["Component", ...]


def components_of(env: Environment) -> Parts:
    """Return all components of an environment, by name."""
    return _assemble(env.fleet)[env.name]


@lru_cache(maxsize=4)
def declared_parts(fleet: Fleet) -> Mapping[str, Parts]:
    """Return the components of the first stage by environment; the later stages need validated specs."""
    names = [module.name for module in pkgutil.iter_modules(components.__path__) if not module.name.startswith("_")]
    builders = [import_module(f"{components.__name__}.{name}").build for name in names]
    return {env.name: _finish(env, (part for build in builders for part in build(env))) for env in fleet.environments}


@lru_cache(maxsize=4)
def _assemble(fleet: Fleet) -> dict[str, Parts]:
    parts = declared_parts(fleet)
    for stage in ("vault", "network", "access", "gitops"):
        derive = import_module(f"sightline_eks.{stage}.stage").derive
        parts = {env.name: parts[env.name] + _finish(env, derive(env, parts)) for env in fleet.environments}
    return {name: tuple(sorted(found, key=lambda part: part.name)) for name, found in parts.items()}


def _finish(env: Environment, parts: Iterable[Component]) -> Parts:
    """Merge the Helm values of the spec into the components."""
    wanted = env.spec.addons.values
    return tuple(
        replace(part, release=replace(part.release, values=_merge(part.release.values, wanted[part.name])))
        if part.release and part.name in wanted
        else part
        for part in parts
    )


def _merge(ours: Json, theirs: Mapping[str, Any]) -> Json:
    """Merge as Helm does: mappings by key, and all else is replaced."""
    both = {
        key: _merge(ours[key], value) if isinstance(ours.get(key), dict) and isinstance(value, dict) else value
        for key, value in theirs.items()
    }
    return ours | both
