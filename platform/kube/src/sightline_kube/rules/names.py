"""The rule for names and labels that the API server refuses."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.kubernetes_labels import DNS_SUBDOMAIN, LABEL_VALUE, is_label_key
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import Path, items, mapping
from sightline_kube.pods import CONTAINER_LISTS, templates

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest

# https://kubernetes.io/docs/concepts/overview/working-with-objects/names/
_LABEL = re.compile(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")
_IS_LABEL = frozenset({"Namespace", "Service"})
_FREE_GROUPS = ("rbac.authorization.k8s.io", "openshift.io")
"""API groups whose objects may have almost any name, such as `system:node`."""
_NAME_HELP = "use lower-case letters, digits and -, at most 63 characters"
_VALUE_HELP = "use letters, digits, - _ and ., at most 63 characters, or an annotation"


@rule(
    "KUBE008",
    "invalid name or label",
    "The name of the object or a container, or a label, is too long or has characters that Kubernetes does not "
    "support. The API server would reject it.",
    fix="Use the characters in the help. Free text, such as a team's full name, belongs into an annotation.",
)
def check_names(bundle: Bundle) -> Iterator[Finding]:
    """Check the names of objects and containers, and the labels of objects, pods and selectors."""
    for manifest in bundle.manifests:
        yield from _name(manifest)
        yield from _labels(manifest, ("metadata", "labels"))
        yield from _labels(manifest, ("spec", "selector", "matchLabels"))
    for pod in templates(bundle):
        if pod.root:
            yield from _labels(pod.owner, (*pod.root, "metadata", "labels"))
        for kind in CONTAINER_LISTS:
            for index, container in enumerate(items(pod.get("spec", kind))):
                name = mapping(container).get("name")
                if isinstance(name, str) and not _LABEL.fullmatch(name):
                    path = (*pod.root, "spec", kind, index, "name")
                    yield _finding(pod.owner, path, f"invalid name `{name}` of a container", _NAME_HELP)


def _name(manifest: Manifest) -> Iterator[Finding]:
    name = manifest.get("metadata", "name")
    if not isinstance(name, str) or manifest.kind == "IPAddress" or manifest.group.endswith(_FREE_GROUPS):
        return
    form = _LABEL if manifest.kind in _IS_LABEL and not manifest.group else DNS_SUBDOMAIN
    if not form.fullmatch(name):
        fix = _NAME_HELP if form is _LABEL else "use lower-case letters, digits, - and ."
        yield _finding(manifest, ("metadata", "name"), f"invalid name `{name}` of a {manifest.kind}", fix)


def _labels(manifest: Manifest, path: Path) -> Iterator[Finding]:
    for key, value in mapping(manifest.get(*path)).items():
        if not is_label_key(str(key)):
            yield _finding(manifest, (*path, key), f"invalid label key `{key}`", "use PREFIX/NAME or NAME, such as app")
        elif isinstance(value, str) and not LABEL_VALUE.fullmatch(value):
            yield _finding(manifest, (*path, key), f"invalid value `{value}` of the label `{key}`", _VALUE_HELP)


def _finding(manifest: Manifest, path: Path, message: str, fix: str) -> Finding:
    return Finding(message, manifest.at(*path), help=fix, subject=manifest)
