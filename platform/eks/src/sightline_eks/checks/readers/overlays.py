"""Builds Kustomize overlays, and gives each value of the result its position in the base or in a patch.

Without kubectl, `apply_patches` approximates Kustomize: merge patches, the namespace, labels and images.
"""

import posixpath
from collections.abc import Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.typed_values import dig, items, mapping
from sightline_core.yaml_document import Located, Path
from sightline_eks.checks.codes import BROKEN, report
from sightline_eks.checks.programs import ToolError, describe_failure, make_workspace, run_tool
from sightline_eks.checks.readers.files import Files, parse_document, parse_objects
from sightline_eks.checks.readers.yaml_node import Node
from sightline_kube.manifests import CLUSTER_SCOPED, Manifest
from sightline_kube.pods import TEMPLATES

KUSTOMIZATION = "kustomization.yaml"
_FIELDS = frozenset(
    {"apiVersion", "kind", "namespace", "resources", "patches", "images", "labels", "replicas", "configMapGenerator"}
)
"""Other fields download, run programs, make Secrets, or change objects in ways that have no place in a file."""


@dataclass(slots=True)
class Sources:
    """What an overlay is made of; `kustomizations` is ordered from the base to the overlay."""

    texts: dict[str, str] = field(default_factory=dict)
    kustomizations: list[Node] = field(default_factory=list)
    objects: list[Manifest] = field(default_factory=list)
    patches: list[Manifest] = field(default_factory=list)
    findings: list[Diagnostic] = field(default_factory=list)


def collect_sources(files: Files, folder: str, sources: Sources) -> Sources:
    """Add a kustomization and all that it names. Anything outside of the files is a finding, and is never fetched."""
    path = f"{folder}/{KUSTOMIZATION}"
    sources.texts[path] = files.texts[path]
    document, findings = parse_document(files.texts[path], files.locate(path))
    sources.findings += findings
    if document is None:
        return sources
    root = Node.of("the kustomization", document)
    generated = [item[key] for item in root["configMapGenerator"] for key in ("files", "envs", "env") if item[key]]
    for node in (*(entry for entry in root.entries() if entry.key not in _FIELDS), *generated):
        sources.findings.append(report(BROKEN, f"{node} cannot be checked", node.span, "remove it"))
    named = [(resource, sources.objects) for resource in root["resources"]]
    for node, into in (*named, *((patch["path"], sources.patches) for patch in root["patches"] if patch["path"])):
        target = posixpath.normpath(posixpath.join(folder, node.text))
        if f"{target}/{KUSTOMIZATION}" in files.texts.keys() - sources.texts.keys():
            collect_sources(files, target, sources)
        elif target in files.texts:
            sources.texts[target] = files.texts[target]
            objects, findings = parse_objects(files.texts[target], files.locate(target))
            into.extend(objects)
            # A patch may also be a list of operations.
            sources.findings += findings if into is sources.objects else ()
        else:
            sources.findings.append(
                report(BROKEN, f"`{node.text}` is no file or base of the rendered folder", node.span)
            )
    sources.kustomizations.append(root)
    return sources


def build_overlay(sources: Sources, folder: str, kubectl: str) -> list[Manifest]:
    """Return the objects that kubectl builds.

    Raises:
        ToolError: It cannot build them.
    """
    objects, _ = parse_objects(_run_kustomize(kubectl, folder, tuple(sources.texts.items())), "<kustomize>")
    return [place_object(manifest.get(), sources) for manifest in objects]


@lru_cache(maxsize=16)
def _run_kustomize(kubectl: str, folder: str, texts: tuple[tuple[str, str], ...]) -> str:
    with make_workspace(dict(texts)) as workspace:
        done = run_tool([kubectl, "kustomize", f"./{folder}"], workspace)
    if done.returncode:
        raise ToolError(describe_failure(done).replace(f"{workspace}/", ""))
    return done.text


def place_object(value: dict[str, Any], sources: Sources) -> Manifest:
    """Return a built object whose values have the places of the files that set them."""
    kind, name = value["kind"], str(value["metadata"].get("name"))
    origins = [
        Node.of_object(item) for item in (*sources.objects, *sources.patches) if (item.kind, item.name) == (kind, name)
    ]
    overlay = sources.kustomizations[-1]
    values: dict[Path, Span] = {}
    keys: dict[Path, Span] = {}

    def visit(part: Any, path: Path, candidates: Sequence[Node]) -> None:
        if not candidates:
            return
        origin = next((candidate for candidate in candidates if candidate.value == part), candidates[0])
        where = (*origin.root, *origin.path)
        values[path], keys[path] = origin.document.span_of(where), origin.document.key_span(where)
        steps = part.items() if isinstance(part, dict) else enumerate(part) if isinstance(part, list) else ()
        for step, inner in steps:
            counterparts = (_find_counterpart(candidate, step, inner) for candidate in candidates)
            visit(inner, (*path, step), [node for node in counterparts if node.value is not None])

    visit(value, (), origins)
    span = values.get((), overlay["resources"].span)
    return Manifest(Located(value, span, values, keys, {}), (), value["apiVersion"], kind, name)


def _find_counterpart(origin: Node, step: str | int, value: Any) -> Node:
    if isinstance(step, int) and isinstance(value, dict) and "name" in value:
        return next((item for item in origin if item["name"].value == value["name"]), origin.child(-1))
    return origin.child(step)


def apply_patches(sources: Sources) -> list[Manifest]:
    """Return the objects of the base with the changes of the overlay, except inline and JSON patches."""
    built = []
    for manifest in sources.objects:
        value = manifest.get()
        for patch in sources.patches:
            if (patch.kind, patch.name) == (manifest.kind, manifest.name):
                value = _merge(value, patch.get())
        value = deepcopy(value)
        for kustomization in sources.kustomizations:
            _transform(value, kustomization)
        built.append(place_object(value, sources))
    return built


def _merge(base: Any, patch: Any) -> Any:
    if isinstance(base, dict) and isinstance(patch, dict):
        merged = base | {key: _merge(base.get(key), value) for key, value in patch.items()}
        return {key: value for key, value in merged.items() if value is not None}
    if items(base) and items(patch) and all(isinstance(dig(item, ("name",)), str) for item in (*base, *patch)):
        return list(_merge({item["name"]: item for item in base}, {item["name"]: item for item in patch}).values())
    return patch


def _transform(value: dict[str, Any], kustomization: Node) -> None:
    if kustomization["namespace"] and value["kind"] not in CLUSTER_SCOPED:
        value["metadata"]["namespace"] = kustomization["namespace"].text
    pod = mapping(dig(value, TEMPLATES[value["kind"]])) if value["kind"] in TEMPLATES else {}
    for label in kustomization["labels"]:
        for owner in (value, pod) if label["includeTemplates"] or label["includeSelectors"] else (value,):
            if isinstance(metadata := owner.get("metadata"), dict):
                metadata["labels"] = {**mapping(metadata.get("labels")), **mapping(label["pairs"].value)}
    for key in ("initContainers", "containers"):
        for container in items(dig(pod, ("spec", key))):
            for image in kustomization["images"]:
                if isinstance(container, dict) and container.get("image") == image["name"].text:
                    tag = f":{image['newTag'].text}" if image["newTag"] else ""
                    digest = f"@{image['digest'].text}" if image["digest"] else ""
                    container["image"] = (image["newName"] or image["name"]).text + tag + digest
