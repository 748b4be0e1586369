"""Passes the guards, and collects what the steps need. Nothing is changed until all of this has succeeded."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.plan.changes import Plan
from sightline_core.programs import require_program
from sightline_eks.bootstrap.credentials import read_issued, read_repository_credentials
from sightline_eks.bootstrap.installer import Installer, render_chart
from sightline_eks.bootstrap.preconditions import is_managed, verify_cluster
from sightline_eks.bootstrap.programs import Cluster
from sightline_eks.bootstrap.steps import Hub, Inputs, Step, plan_steps
from sightline_eks.model.fleet import Environment


@dataclass(frozen=True, slots=True)
class Settings:
    """The options of `sightline eks bootstrap`. An empty context is the one called like the environment."""

    folder: Path
    context: str
    hub_context: str
    charts: Path | None
    repository_credentials: Path | None
    timeout_s: float
    reinstall: bool


def prepare(env: Environment, settings: Settings) -> tuple[Plan[Step], Inputs]:
    """Return the steps for the cluster as it is, and their inputs.

    Raises:
        SightlineError: A guard refuses, or an input cannot be read.
    """
    file = settings.repository_credentials
    repository = read_repository_credentials(file, env.fleet.shared.repository) if file else None
    require_program("kubectl")
    require_program("helm")
    cluster = Cluster(settings.context or env.name)
    marked = verify_cluster(env, cluster, settings.folder)
    hub = None if env.spec.is_hub else _reach_hub(env, settings)
    managed = is_managed(cluster)
    if managed and not marked and not settings.reinstall:
        fix = "use --reinstall if it is to be replaced"
        raise SightlineError("the cluster has an Argo CD that this command did not install", help=fix)
    plan = plan_steps(env, managed=managed and not settings.reinstall)
    parts = [step.component for step in plan.changes if step.component]
    charts = {part.name: render_chart(env, part, part.release, settings.charts) for part in parts if part.release}
    installer = Installer(cluster, settings.timeout_s)
    return plan, Inputs(installer, settings.folder, charts, repository, hub, owns_argocd=marked or managed)


def _reach_hub(spoke: Environment, settings: Settings) -> Hub:
    hub = spoke.fleet.hub
    cluster = Cluster(settings.hub_context or hub.name)
    if not verify_cluster(hub, cluster, settings.folder):
        raise SightlineError("the hub is not bootstrapped", help=f"run `sightline eks bootstrap --env {hub.name}`")
    return Hub(cluster, read_issued(spoke, cluster))
