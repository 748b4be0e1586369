"""The components that follow from the specs alone.

Each module or package has `build(env)`, which yields those that it adds to an environment.
"""

import pkgutil
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import lru_cache
from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_eks.model.component import Component, Json
    from sightline_eks.model.fleet import Environment, Fleet


@lru_cache(maxsize=4)
def declared_parts(fleet: Fleet) -> Mapping[str, tuple[Component, ...]]:
    """Return the components of this package by environment."""
    names = [module.name for module in pkgutil.iter_modules(__path__) if not module.name.startswith("_")]
    builders = [import_module(f"{__name__}.{name}").build for name in names]
    return {
        env.name: merge_values(env, (part for build in builders for part in build(env))) for env in fleet.environments
    }


def merge_values(env: Environment, parts: Iterable[Component]) -> tuple[Component, ...]:
    """Return the components with the Helm values of the spec."""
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
