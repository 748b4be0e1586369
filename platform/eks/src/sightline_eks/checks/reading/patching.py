"""Approximates Kustomize where there is no kubectl: merge patches, the namespace, labels and images."""

from __future__ import annotations

from copy import deepcopy
from typing import TYPE_CHECKING, Any

from sightline_eks.checks.reading.overlays import place_object
from sightline_kube.manifests import CLUSTER_SCOPED
from sightline_kube.pods import TEMPLATES
from sightline_kube.shapes import dig, items, mapping

if TYPE_CHECKING:
    from sightline_eks.checks.reading.node import Node
    from sightline_eks.checks.reading.overlays import Sources
    from sightline_kube.manifests import Manifest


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
    if items(base) and items(patch) and all(isinstance(dig(each, ("name",)), str) for each in (*base, *patch)):
        return list(_merge({each["name"]: each for each in base}, {each["name"]: each for each in patch}).values())
    return patch


def _transform(value: dict[str, Any], kustomization: Node) -> None:
    if kustomization["namespace"] and value["kind"] not in CLUSTER_SCOPED:
        value["metadata"]["namespace"] = kustomization["namespace"].text
    pod = mapping(dig(value, TEMPLATES[value["kind"]])) if value["kind"] in TEMPLATES else {}
    for each in kustomization["labels"]:
        for owner in (value, pod) if each["includeTemplates"] or each["includeSelectors"] else (value,):
            if isinstance(metadata := owner.get("metadata"), dict):
                metadata["labels"] = {**mapping(metadata.get("labels")), **mapping(each["pairs"].value)}
    for key in ("initContainers", "containers"):
        for container in items(dig(pod, ("spec", key))):
            for image in kustomization["images"]:
                if isinstance(container, dict) and container.get("image") == image["name"].text:
                    tag = f":{image['newTag'].text}" if image["newTag"] else ""
                    digest = f"@{image['digest'].text}" if image["digest"] else ""
                    container["image"] = (image["newName"] or image["name"]).text + tag + digest
