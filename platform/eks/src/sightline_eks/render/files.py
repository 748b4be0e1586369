"""The files that `sightline eks render` writes.

ENV/environment.json                     what checks need to know about the environment, and the digests of its files
ENV/aws/template.json                    the CloudFormation stack
ENV/kubernetes/COMPONENT/values.yaml     Helm values
ENV/kubernetes/COMPONENT/manifests/      our own objects, or a Kustomize overlay
…                                        the further files of components
"""

from collections.abc import Iterator

from sightline_core import yaml_writer
from sightline_core.json_output import dumps
from sightline_eks.component_registry import components_of
from sightline_eks.infrastructure.needs import render_replicas
from sightline_eks.model.component import HEADER, Component
from sightline_eks.model.fleet import Environment
from sightline_eks.render.digests import add_digests
from sightline_eks.render.environment_json import summarise

MANIFEST = ".sightline-eks"
"""The list of the written files."""
SUMMARY = "environment.json"
TEMPLATE = "aws/template.json"


def render_environment(env: Environment) -> dict[str, str]:
    """Return all files of an environment by their path below the rendered folder. This starts the CDK."""
    from sightline_eks.infrastructure.synthesis import render_template

    files = {f"{env.name}/{TEMPLATE}": render_template(env), **render_replicas(env), **render_kubernetes(env)}
    return add_digests(files, f"{env.name}/{SUMMARY}")


def render_kubernetes(env: Environment) -> dict[str, str]:
    """Return all files of an environment but its templates. The summary has no digests, as they cover the templates."""
    files = {f"{env.name}/{SUMMARY}": dumps(summarise(env))}
    for part in components_of(env):
        files |= _render_component(env, part)
    return dict(sorted(files.items()))


def _render_component(env: Environment, part: Component) -> Iterator[tuple[str, str]]:
    folder = f"{env.name}/kubernetes/{part.name}"
    if part.release:
        yield f"{folder}/values.yaml", HEADER + yaml_writer.dump(part.release.values)
    for name, objects in part.manifests.items():
        yield f"{folder}/manifests/{name}", HEADER + yaml_writer.dump(*objects)
    yield from part.files.items()
