"""Derives the components `projects` and `gitops`, and each component's `application.json`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.json_output import dumps
from sightline_eks.gitops.projects import build_projects
from sightline_eks.gitops.root_application import build_root
from sightline_eks.gitops.sources import DESCRIPTION, describe, is_installed
from sightline_eks.model.argocd import NAMESPACE, PROJECTS
from sightline_eks.model.component import Component, Namespace

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_eks.model.fleet import Environment


def derive(env: Environment, parts: Mapping[str, Sequence[Component]]) -> Iterator[Component]:
    """Yield an environment's `projects`, which are applied to the hub, and for the hub also `gitops`."""
    installed = list(filter(is_installed, parts[env.name]))
    yield Component(
        PROJECTS,
        Namespace(NAMESPACE),
        manifests={"projects.yaml": tuple(build_projects(env, installed))},
        files={f"{env.name}/kubernetes/{part.name}/{DESCRIPTION}": dumps(describe(env, part)) for part in installed},
    )
    if env.spec.is_hub:
        yield build_root(env)
