"""The copies that tools read: one for each content, and without inline suppressions."""

import json
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_core.typed_values import mapping

if TYPE_CHECKING:
    from sightline_eks.checks.readers.template import Template
    from sightline_kube.manifests import Manifest

FOLDER = "copies"
CHECKOV_ANNOTATIONS = ("checkov.io/skip", "bridgecrew.io/skip", "cortex.io/skip")


@dataclass(slots=True)
class Copies[T]:
    """Files for a workspace, each with the things that it stands for."""

    files: dict[str, str] = field(default_factory=dict)
    owners: dict[str, list[T]] = field(default_factory=dict)
    _names: dict[str, str] = field(default_factory=dict)

    def add(self, value: Any, owner: T) -> None:
        """Add a value as JSON."""
        # checkov also finds its comments inside strings.
        text = json.dumps(value, indent=1).replace(":skip=", ":skip ")
        name = self._names.setdefault(text, f"{FOLDER}/{len(self._names)}.json")
        self.files[name] = text
        self.owners.setdefault(name, []).append(owner)


def copy_template(template: Template) -> dict[str, Any]:
    """Return a template without `Metadata`, and without transforms, for which tools would ask AWS."""
    whole = _omit(template.written.value, "Metadata", "Transform")
    resources = {name: _omit(resource, "Metadata") for name, resource in mapping(whole.get("Resources")).items()}
    return whole | {"Resources": resources}


def copy_object(manifest: Manifest) -> dict[str, Any]:
    """Return an object without checkov's annotations."""
    metadata = dict(manifest.mapping("metadata"))
    if isinstance(annotations := metadata.get("annotations"), dict):
        metadata["annotations"] = {
            key: value for key, value in annotations.items() if not any(name in key for name in CHECKOV_ANNOTATIONS)
        }
    return {**manifest.mapping(), "apiVersion": manifest.api_version, "kind": manifest.kind, "metadata": metadata}


def _omit(value: Any, *keys: str) -> dict[str, Any]:
    return {key: item for key, item in mapping(value).items() if key not in keys}
