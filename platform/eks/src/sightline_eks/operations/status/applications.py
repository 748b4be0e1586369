"""Checks Argo CD's Applications in the cluster that they deploy to. The hub's copies can be out of date."""

import datetime as dt
from collections.abc import Iterator

from sightline_core.typed_values import pick_list, pick_text
from sightline_eks.component_registry import components_of
from sightline_eks.gitops.sources import is_installed
from sightline_eks.model.argocd import PROJECTS, ROOT, name_application
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment
from sightline_eks.model.own_sources import list_own_sources
from sightline_eks.operations.live_checks import fail, warn
from sightline_eks.operations.readiness.model import Reason
from sightline_eks.operations.status.cluster_reader import ClusterReader

MAX_AGE = dt.timedelta(minutes=30)
"""Argo CD compares an Application every three minutes. If it stops, the last status stays."""


def check_applications(reader: ClusterReader, now: dt.datetime) -> Iterator[Reason]:
    """Yield the problems of the Applications that the spec calls for. Others are not looked at."""
    applications = {item["metadata"]["name"]: item for item in reader.list_objects("Application")}
    own = {name_application(reader.env, name): source for name, source in list_own_sources(reader.env).items()}
    for name in _list_names(reader.env):
        if name in applications:
            wanted = own.get(name, {"targetRevision": reader.env.spec.revision})
            yield from _check_status(f"Application {name}", applications[name], now)
            yield from _check_source(f"Application {name}", applications[name], wanted)
        else:
            yield fail(f"Application {name} is missing")


def _list_names(env: Environment) -> Iterator[str]:
    for part in components_of(env):
        if is_installed(part) and part.name not in {PROJECTS, ROOT}:
            yield name_application(env, part.name)
    if env.spec.is_hub:
        yield ROOT
        yield from (f"{member.name}-{PROJECTS}" for member in env.fleet.environments)


def _check_status(label: str, application: Json, now: dt.datetime) -> Iterator[Reason]:
    status = application.get("status", {})
    for condition in pick_list(status, "conditions"):
        if condition["type"].endswith("Error"):
            yield fail(f"{label} has a {condition['type']}: {condition['message']}")
    compared = pick_text(status, "reconciledAt")
    if not compared or now - dt.datetime.fromisoformat(compared) > MAX_AGE:
        yield fail(f"{label} has not been compared with Git since {compared or 'its creation'}")
    sync, health = (pick_text(status, key, "status") or "Unknown" for key in ("sync", "health"))
    if (sync, health) == ("Synced", "Suspended"):
        yield warn(f"{label} is Suspended")
    elif (sync, health) != ("Synced", "Healthy"):
        yield fail(f"{label} is {sync} and {health}")
    if pick_text(status, "operationState", "phase") in {"Error", "Failed"}:
        yield warn(f"{label} failed in its last sync: {pick_text(status, 'operationState', 'message')}")


def _check_source(label: str, application: Json, wanted: dict[str, str]) -> Iterator[Reason]:
    for source in pick_list(application, "spec", "sources"):
        for key, value in wanted.items():
            followed = pick_text(source, key)
            if "chart" not in source and followed != value:
                yield fail(f"{label} follows `{followed}`, and the spec says `{value}`")
