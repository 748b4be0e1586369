"""Rules for duplicate objects and fields of the wrong type."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Related
from sightline_core.rules import Finding, rule
from sightline_core.typed_values import Path, items, mapping
from sightline_kube.pods import CONTAINER_LISTS, PodTemplate, templates

if TYPE_CHECKING:
    from sightline_kube.manifests import Bundle, Manifest


@rule(
    "KUBE003",
    "duplicate object",
    "Two objects have the same kind, namespace and name. The one applied last wins.",
    fix="Remove or rename one of them.",
)
def check_duplicate_object(bundle: Bundle) -> Iterator[Finding]:
    """Report the second object. Those with `generateName` are never duplicates."""
    firsts: dict[tuple[str, str, str, str], Manifest] = {}
    for manifest in bundle.manifests:
        if manifest.get("metadata", "name") is None:
            continue
        first = firsts.setdefault(manifest.key, manifest)
        if first is not manifest:
            where = f" in namespace {manifest.effective_namespace}" if manifest.effective_namespace else ""
            yield Finding(
                f"duplicate {manifest}{where}",
                manifest.head,
                "again here",
                "remove one of the two",
                related=(Related(first.head, "first here"),),
                subject=manifest,
            )


_SECURITY: dict[str, Any] = {
    "privileged": bool,
    "allowPrivilegeEscalation": bool,
    "readOnlyRootFilesystem": bool,
    "runAsNonRoot": bool,
    "runAsUser": int,
    "procMount": str,
    "capabilities": {"add": [str], "drop": [str]},
    "seccompProfile": {"type": str},
    "appArmorProfile": {"type": str},
    "seLinuxOptions": {"type": str, "user": str, "role": str},
    "windowsOptions": {"hostProcess": bool},
    "sysctls": [{"name": str, "value": str}],
}
_HANDLER = {"httpGet": {"host": str}, "tcpSocket": {"host": str}}
_CONTAINER: dict[str, Any] = {
    "name": str,
    "image": str,
    "securityContext": _SECURITY,
    "ports": [{"name": str, "containerPort": int, "hostPort": int, "protocol": str}],
    "resources": {"requests": {}, "limits": {}},
    "volumeMounts": [{"name": str, "mountPath": str}],
    **dict.fromkeys(("livenessProbe", "readinessProbe", "startupProbe"), _HANDLER),
    "lifecycle": {"postStart": _HANDLER, "preStop": _HANDLER},
}
_POD: dict[str, Any] = {
    **dict.fromkeys(("hostNetwork", "hostPID", "hostIPC", "hostUsers", "automountServiceAccountToken"), bool),
    "securityContext": _SECURITY,
    "serviceAccountName": str,
    "volumes": [{"name": str}],
    "os": {"name": str},
    **{key: [_CONTAINER] for key in CONTAINER_LISTS},
}
_METADATA = {"labels": {"*": str}, "annotations": {"*": str}, "namespace": str}
_TYPE_NAMES = {bool: "true or false", int: "a number", str: "a string"}


@rule(
    "KUBE004",
    "wrong type",
    'The field has the wrong type, such as `privileged: "true"`. The API server would reject it.',
    fix="Use the type in the message: booleans without quotes, labels and annotations with quotes.",
)
def check_shape(bundle: Bundle) -> Iterator[Finding]:
    """Report each field of the wrong type.

    Other rules treat these fields as missing, so without this one an unsafe pod could pass.
    """
    for manifest in bundle.manifests:
        yield from _check_types(manifest, ("metadata",), _METADATA)
    for pod in templates(bundle):
        if pod.root:
            yield from _check_types(pod.owner, (*pod.root, "metadata"), _METADATA)
        yield from _check_types(pod.owner, (*pod.root, "spec"), _POD)
        yield from _check_has_container(pod)


def _check_has_container(pod: PodTemplate) -> Iterator[Finding]:
    if not items(pod.get("spec", "containers")):
        yield Finding(f"the pods of {pod.owner} have no container", pod.at("spec", "containers"), subject=pod.owner)


def _check_types(manifest: Manifest, path: Path, shape: Any) -> Iterator[Finding]:
    value = manifest.get(*path)
    if value is None:
        return
    if isinstance(shape, dict):
        if not isinstance(value, dict):
            yield _finding(manifest, path, "a mapping")
            return
        every = dict.fromkeys(value, shape["*"]) if "*" in shape else shape
        for key, inner in every.items():
            if key in value:
                yield from _check_types(manifest, (*path, key), inner)
    elif isinstance(shape, list):
        if not isinstance(value, list):
            yield _finding(manifest, path, "a list")
            return
        for index in range(len(value)):
            yield from _check_types(manifest, (*path, index), shape[0])
    elif type(value) is not shape:
        yield _finding(manifest, path, _TYPE_NAMES[shape])


def _finding(manifest: Manifest, path: Path, wanted: str) -> Finding:
    field = ".".join(str(step) for step in path if isinstance(step, str))
    value = manifest.get(*path)
    hint = "write it in quotes" if wanted == "a string" and not mapping(value) and not items(value) else f"use {wanted}"
    return Finding(f"`{field}` of {manifest} is not {wanted}", manifest.at(*path), help=hint, subject=manifest)
