"""Decides where the files of `sightline init` go, and writes those that do not exist."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.git import query_git
from sightline_core.installation import portable_requirement
from sightline_core.project.model import Project
from sightline_core.project.reader import read_project
from sightline_project.scaffold_texts import Service, render_dashboard, render_project, render_workflow

_FOLDERS = ("slos", "dashboards")


def start_project(name: str, environments: Sequence[str]) -> Project:
    """Return a project for the working directory. Folders that exist stay out of it: their files would be pushed.

    Raises:
        SightlineError: the names give no valid file.
    """
    prefix = "sightline/" if any(map(os.path.lexists, _FOLDERS)) else ""
    text = render_project(name, environments, *(prefix + folder for folder in _FOLDERS))
    project, findings = read_project(text, Path("sightline.yaml"))
    if project is None:
        raise SightlineError("cannot start a project", why=findings[0].message, help="choose another --name or --env")
    return project


def list_service_files(project: Project, services: Sequence[Service]) -> Iterator[tuple[Path, str]]:
    """Yield the spec and the dashboard of each service, in the project's first folders for them.

    Raises:
        SightlineError: the project has no place for such a spec.
    """
    slos, dashboards = (
        next((part for part in project.parts if part.area == area and not part.path.is_file()), None)
        for area in _FOLDERS
    )
    if slos is None or "env" not in project.environments[0].variables:
        fix = "add a folder as `slos:`" if slos is None else "add `vars: {env: …}`"
        raise SightlineError("cannot add a service to the project", where=str(project.file), help=fix)
    for service in services:
        spec = slos.path / f"{service.name}.yaml"
        yield spec, service.spec
        if dashboards is not None:
            with_slo = dashboards.owner == slos.owner and not os.path.lexists(spec)
            file = dashboards.path / f"{service.name.replace('-', '_')}_overview.py"
            yield file, render_dashboard(service, with_slo=with_slo)


def build_workflow(project: Project) -> tuple[Path, str]:
    """Return the workflow of a project in the working directory; GitHub only reads it at the repository's root."""
    here = Path()
    folder = query_git(here, "rev-parse", "--show-prefix").rstrip("/")
    branch = query_git(here, "symbolic-ref", "--short", "refs/remotes/origin/HEAD").removeprefix("origin/")
    if not branch:
        # Not the current branch, which may be that of a feature.
        branch = query_git(here, "branch", "--list", "--format=%(refname:short)", "main", "master").partition("\n")[0]
    name = f"sightline-{project.name}" if folder else "sightline"
    text = render_workflow(
        name,
        [env.name for env in project.environments],
        branch=branch or "main",
        folder=folder or ".",
        requirement=portable_requirement("datadog"),
    )
    return Path(query_git(here, "rev-parse", "--show-cdup"), ".github/workflows", f"{name}.yml"), text
