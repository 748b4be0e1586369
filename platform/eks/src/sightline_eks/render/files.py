"""The files that `sightline eks render` writes.

ENV/environment.json                     what checks need to know about the environment
ENV/aws/template.json                    the CloudFormation stack
ENV/kubernetes/COMPONENT/values.yaml     Helm values
ENV/kubernetes/COMPONENT/manifests/      our own objects, or a Kustomize overlay
…                                        the further files of components
"""

from __future__ import annotations

from dataclasses import asdict
from importlib.util import find_spec
from typing import TYPE_CHECKING

from sightline_core import yaml_text
from sightline_core.envelope import dumps
from sightline_eks.assembly import components_of
from sightline_eks.model.peers import HUB_PORTS

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Component, Json
    from sightline_eks.model.fleet import Environment

MANIFEST = ".sightline-eks"
"""The list of the written files."""
SUMMARY, SUMMARY_VERSION = "environment.json", "sightline/eks-environment/v1"
TEMPLATE = "aws/template.json"
HEADER = "# Rendered by `sightline eks render`: edit the specs instead.\n"


def render_environment(env: Environment) -> dict[str, str]:
    """Return all files of an environment by their path below the rendered folder. This starts the CDK."""
    if find_spec("sightline_eks.infrastructure") is None or find_spec("sightline_eks.infrastructure.synthesis") is None:
        return render_kubernetes(env)
    from sightline_eks.infrastructure.synthesis import render_template

    return {f"{env.name}/{TEMPLATE}": render_template(env), **render_kubernetes(env)}


def render_kubernetes(env: Environment) -> dict[str, str]:
    """Return all files of an environment but its template."""
    files = {f"{env.name}/{SUMMARY}": dumps(_summarise(env))}
    for part in components_of(env):
        files |= _render_component(env, part)
    return dict(sorted(files.items()))


def _render_component(env: Environment, part: Component) -> Iterator[tuple[str, str]]:
    folder = f"{env.name}/kubernetes/{part.name}"
    if part.release:
        yield f"{folder}/values.yaml", HEADER + yaml_text.dump(part.release.values)
    for name, objects in part.manifests.items():
        yield f"{folder}/manifests/{name}", HEADER + yaml_text.dump(*objects)
    yield from part.files.items()


def _summarise(env: Environment) -> Json:
    spec, fleet, parts = env.spec, env.fleet, components_of(env)
    return {
        "version": SUMMARY_VERSION,
        "name": spec.name,
        "stack": env.prefix,
        "account": spec.account,
        "region": spec.region,
        "production": spec.production,
        "hub": fleet.hub.name,
        "kubernetes": spec.cluster.version,
        "repository": fleet.shared.repository,
        "revision": spec.revision,
        "budget_usd": spec.budget.monthly_usd,
        "path": fleet.shared.path,
        "expected_cpus": spec.karpenter.expected_cpus,
        "administrators": list(spec.access.key_administrators),
        "datadog_site": fleet.shared.datadog_site,
        "hosts": {service: fleet.host(service) for service in HUB_PORTS},
        "accounts": {each.name: each.spec.account for each in fleet.environments},
        "regions": {each.name: each.spec.region for each in fleet.environments},
        "networks": {each.name: str(each.spec.network.cidr) for each in fleet.environments},
        "namespaces": {part.namespace.name: part.namespace.level for part in parts if part.namespace},
        "webhooks": [asdict(webhook) for part in parts for webhook in part.webhooks],
        "images": {image.name: image.digest or "unresolved" for part in parts for image in part.images},
        "components": {part.name: _summarise_component(env, part) for part in parts},
    }


def _summarise_component(env: Environment, part: Component) -> Json:
    release = part.release
    chart = env.fleet.versions.charts[release.chart] if release and not release.local else None
    return {
        "namespace": part.namespace.name if part.namespace else "",
        "chart": release.chart if release else "",
        "local": bool(release and release.local),
        "repository": chart.repository if chart else "",
        "chart_version": chart.version if chart else "",
        "manifests": list(part.manifests),
        "files": list(part.files),
        "own_policies": part.own_policies,
        "source": part.source,
    }
