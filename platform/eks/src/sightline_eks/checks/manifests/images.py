"""Rules for images: each is one of the lock file, with its digest."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.quantities import count_of
from sightline_core.rules import Finding, rule
from sightline_eks.checks.codes import report
from sightline_eks.checks.expectations import flag
from sightline_eks.checks.readers.environment_json import UNRESOLVED
from sightline_eks.components.canary import ROLLOUTS

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_eks.checks.readers.yaml_node import Node

NO_DIGEST = Code(
    "EKS210",
    "unresolved image",
    "The lock file has no digest for an image, so its tag could be moved to other code. This is an error in production "
    "environments, and a warning in others.",
    fix="Run `sightline eks lock` where the registry can be reached, then `sightline eks render`.",
)
_OTHER_REGISTRY = {"defaultRegistry", "imageRegistry", "imageNamespace", "imageOverride", "registry"}


@dataclass(frozen=True, slots=True)
class Use:
    """A reference to an image; parts that it does not have are empty."""

    repository: str
    tag: str
    digest: str
    node: Node


def list_unresolved(env: Rendered) -> Iterator[Diagnostic]:
    """Yield one finding if an environment has images without a digest; the summary lists them."""
    severity = Severity.ERROR if env.summary.production else Severity.WARNING
    if names := env.summary.unresolved:
        message = f"`{env.summary.name}` has {count_of(len(names), 'unresolved image')}"
        yield report(NO_DIGEST, message, env.declared.document.key_span(("images",)), severity=severity)


@rule(
    "EKS211",
    "image is not the locked one",
    "An image in a manifest or in Helm values is not in the table of versions, or lacks the digest of the lock file. "
    "If values do not set an image, the chart's default is used, which has no digest.",
    fix="Change the table of versions instead, and run `sightline eks lock` and `sightline eks render`.",
)
def check_locked(env: Rendered) -> Iterator[Finding]:
    """Compare each reference with `environment.json`, and report images that nothing refers to."""
    locked = {name: "" if digest == UNRESOLVED else digest for name, digest in env.summary.images.items()}
    used = set()
    for use in _list_uses(env):
        name = f"{use.repository}:{use.tag}"
        if not use.tag and use.digest:
            name = next((key for key in locked if key.startswith(name) and locked[key] == use.digest), name)
        used.add(name)
        if name not in locked:
            yield flag(use.node, f"is {name.strip(':')}, which is not in the lock file", "restore the image")
        elif use.digest != locked[name]:
            yield flag(
                use.node, "has another digest than the lock file" if use.digest else "has no digest", "restore it"
            )
    for node in env.settings:
        if node.key in _OTHER_REGISTRY and node.text and not _has_split_name(env, node):
            yield flag(node, "changes the registry of images", "change the table of versions instead")
    for name in sorted(locked.keys() - used):
        place = env.declared.document.key_span(("images", name))
        yield Finding(
            f"no file of `{env.summary.name}` sets the image {name}", place, help="run `sightline eks render`"
        )


def _list_uses(env: Rendered) -> Iterator[Use]:
    local = (values for name, values in env.values.items() if env.summary.components[name].local)
    for node in (*env.everything, *(entry for values in local for entry in values.entries())):
        if not node.key.endswith(("image", "Image")):
            continue
        if node.text:
            yield _parse(node.text, "", "", node)
        elif _has_split_name(env, node["registry"]):
            yield _parse(f"{node['registry'].text}/{node['repository'].text}", node["tag"].text, "", node)
        elif any(node[key] for key in ("repository", "name", "tag", "digest")):
            yield _parse((node["repository"] or node["name"]).text, node["tag"].text, node["digest"].text, node)


def _has_split_name(env: Rendered, registry: Node) -> bool:
    """Whether a value is the registry of Argo Rollouts' image, without which its chart makes no valid name."""
    values = env.values.get(ROLLOUTS)
    return values is not None and (registry.owner, registry.path) == (values.owner, ("controller", "image", "registry"))


def _parse(reference: str, tag: str, digest: str, node: Node) -> Use:
    """Split `REPOSITORY[:TAG][@DIGEST]`, to which charts may add `TAG[@DIGEST]` and a digest."""
    name, _, own_digest = reference.partition("@")
    tag, _, tag_digest = tag.partition("@")
    if ":" in name.rpartition("/")[2]:
        name, _, tag = name.rpartition(":")
    return Use(name, tag, own_digest or tag_digest or digest, node)
