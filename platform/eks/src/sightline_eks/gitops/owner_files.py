"""The files that the owner of an Argo CD elsewhere applies.

hub/argocd/prepare.sh                   checks that Argo CD, and issues the certificates
hub/argocd/manifests/agents.yaml        the clusters
hub/argocd/manifests/gitops/ENV.yaml    an environment's projects and its ApplicationSet
hub/argocd/manifests/principal.yaml     unless there is a principal
hub/argocd/follow-git.yaml              optional: an Application that applies `gitops`
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_core.outputs import shell
from sightline_eks.components.argocd.common import AGENTS_UNIT
from sightline_eks.components.argocd.external_principal import build_external_principal
from sightline_eks.components.argocd.principal import AGENT_LABEL, build_cluster_secret
from sightline_eks.model.argocd import FOR_AGENTS, name_fleet
from sightline_eks.model.component import HEADER, Json
from sightline_eks.model.external_hub import OWNERS_FOLDER, ExternalArgoCd
from sightline_eks.model.versions import DATA

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, Fleet

FOLDER = f"{OWNERS_FOLDER}/argocd"
SCRIPT, GITOPS = f"{FOLDER}/prepare.sh", f"{FOLDER}/manifests/gitops"


def render_owner_files(
    env: Environment, argocd: ExternalArgoCd, own: Sequence[Json], follower: Sequence[Json]
) -> dict[str, str]:
    """Return the file of an environment's `own` objects, and the shared files, one of which has `follower`."""
    fleet = env.fleet
    proxy = f"{name_fleet(fleet)}-resource-proxy" if argocd.installs_principal else argocd.resource_proxy
    manifests = {f"{GITOPS}/{env.name}.yaml": own, f"{FOLDER}/follow-git.yaml": follower}
    manifests[f"{FOLDER}/manifests/agents.yaml"] = [build_cluster_secret(spoke, proxy) for spoke in fleet.spokes]
    if argocd.installs_principal:
        manifests[f"{FOLDER}/manifests/principal.yaml"] = list(build_external_principal(fleet, argocd))
    files = {SCRIPT: _render_script(fleet, argocd)}
    for path, objects in manifests.items():
        files[path] = HEADER + yaml_writer.dump(*(_move(manifest, argocd.namespace) for manifest in objects))
    return files


def _move(manifest: Json, namespace: str) -> Json:
    if "namespace" not in manifest["metadata"]:
        return manifest
    return manifest | {"metadata": manifest["metadata"] | {"namespace": namespace}}


def _render_script(fleet: Fleet, argocd: ExternalArgoCd) -> str:
    prefix, host = name_fleet(fleet), argocd.address.host
    variables = {
        "NAMESPACE": argocd.namespace,
        "PREFIX": prefix,
        "ENVIRONMENTS": " ".join(spoke.name for spoke in fleet.spokes),
        "PRINCIPAL": argocd.principal,
        "VERSION": fleet.image("argocd-agent").tag,
        "ALTERNATIVE_NAME": f"IP:{host}" if argocd.address.is_numeric else f"DNS:{host}",
        "CA_SECRET": f"{prefix}-ca" if argocd.installs_principal else argocd.ca_secret,
        "REDIS_SECRET": argocd.redis_secret if argocd.redis else "",
        "LABELS": ",".join(map("=".join, (FOR_AGENTS, *argocd.labels.items()))),
        "AGENTS_UNIT": AGENTS_UNIT,
        "AGENT_LABEL": AGENT_LABEL,
        "IGNORE_LABEL": "argocd-agent.argoproj-labs.io/ignore-sync",
    }
    assignments = "".join(f"{name}={shell.command(value)}\n" for name, value in variables.items())
    return f"#!/bin/sh\n{HEADER}{assignments}" + (DATA / "prepare-argocd.sh").read_text(encoding="utf-8")
