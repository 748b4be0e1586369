"""Finds the images that the nodes cannot pull or run."""

import re
from collections.abc import Iterator, Mapping, Sequence
from http import HTTPStatus

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.typed_values import items
from sightline_eks.component_registry import components_of
from sightline_eks.images.requirements import Requirements
from sightline_eks.infrastructure.instance_types import find_architecture
from sightline_eks.model.component import SYSTEM_NODES, Component, Json
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.operations.rendered_files import walk

CANNOT_RUN = Code(
    "EKS074",
    "image that the nodes may not run",
    "An image that `lock` looked up lacks the platform of a node that its pods can get, or a registry other than ECR "
    "gave it only with your login, which nodes do not have. `lock` also says if it could not find that out.",
    fix="Push it for the nodes' platforms, to ECR or a registry without a password. Run `sightline eks lock --update`.",
)
KARPENTER_PLATFORM = "linux/amd64"
((_GROUP_LABEL, _SYSTEM),) = SYSTEM_NODES.items()
_ECR = re.compile(r"[0-9]{12}\.dkr[.-]ecr(-fips)?\.[a-z0-9-]+\.(amazonaws\.com(\.cn)?|on\.aws)/")


def check_nodes(fleet: Fleet, found: Mapping[str, Requirements]) -> Iterator[Diagnostic]:
    """Yield the warnings for images by name. All environments count, because they share the digest."""
    parts = [(env, part) for env in fleet.environments for part in components_of(env)]
    for name, requirements in sorted(found.items()):
        users = [(env, part) for env, part in parts if any(image.name == name for image in part.images)]
        yield from _check_platforms(name, requirements, users)
        if requirements.refusal and not _ECR.match(name) and not all(_has_pull_secret(part) for _, part in users):
            yield _report_login(name, requirements.refusal)


def _check_platforms(
    name: str, requirements: Requirements, users: Sequence[tuple[Environment, Component]]
) -> Iterator[Diagnostic]:
    needed = {(env.name, platform) for env, part in users for platform in _list_node_platforms(env, part)}
    platforms = sorted({platform for _, platform in needed})
    for missing in (platform for platform in platforms if platform not in requirements.platforms):
        nodes = f"the {missing} nodes of {', '.join(sorted(env for env, platform in needed if platform == missing))}"
        if requirements.doubt:
            yield _report(f"it is unknown whether {name} runs on {nodes}: {requirements.doubt}", "inspect the image")
        else:
            offered = ", ".join(sorted(requirements.platforms)) or "no platform"
            fix = f"build and push it with `--platform {','.join(platforms)}`"
            yield _report(f"{name} is built for {offered}, not for {nodes}", fix)


def _list_node_platforms(env: Environment, part: Component) -> set[str]:
    """Return the platforms of the nodes on which a component's pods can be scheduled."""
    groups = {group.name: _name_platform(group.instance_types[0]) for group in env.spec.node_groups}
    settings = _list_settings(part)
    if any({"operator": "Exists"} in items(setting.get("tolerations")) for setting in settings):
        return {KARPENTER_PLATFORM, *groups.values()}
    selected = [setting.get(_GROUP_LABEL) for setting in settings]
    if platforms := {platform for group, platform in groups.items() if group in selected}:
        return platforms
    # Only the system group has a taint.
    return {KARPENTER_PLATFORM, *(platform for group, platform in groups.items() if group != _SYSTEM)}


def _name_platform(instance_type: str) -> str:
    return "linux/arm64" if find_architecture(instance_type) == "arm64" else "linux/amd64"


def _has_pull_secret(part: Component) -> bool:
    """Whether `addons.values` gives its chart one. The specs have no other setting for that."""
    keys = (key for setting in _list_settings(part) for key, value in setting.items() if value)
    return any(str(key).lower().endswith("pullsecrets") for key in keys)


def _list_settings(part: Component) -> list[Json]:
    """Return all mappings in a component's Helm values and objects."""
    objects = [manifest for file in part.manifests.values() for manifest in file]
    return [setting for _, setting in walk([part.release.values if part.release else {}, objects])]


def _report_login(name: str, refusal: int) -> Diagnostic:
    if refusal == HTTPStatus.TOO_MANY_REQUESTS:
        return _report(f"it is unknown whether {name} needs a login: too many requests without one", "wait a while")
    return _report(f"{name} needs your login, which the nodes do not have", "move it to ECR, or make it public")


def _report(message: str, fix: str) -> Diagnostic:
    note = "Its digest is kept, so `lock` without `--update` does not look at it again."
    return Diagnostic.warning(CANNOT_RUN, message, None, f"{fix}, then run `sightline eks lock --update`", note=note)
