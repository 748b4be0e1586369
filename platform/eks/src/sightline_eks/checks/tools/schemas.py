"""Local schemas for kubeconform: Kubernetes' own from the package kubernetes-validate, and those of CRDs."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import yaml

from sightline_core.errors import SightlineError
from sightline_core.files import read_texts
from sightline_core.typed_values import dig, items, mapping

Kind = tuple[str, str]
"""An `apiVersion` and a `kind`."""
_REFERENCE = re.compile(r'"\$ref": "#/\$defs/([^"]+)"')


@dataclass(frozen=True, slots=True)
class BuiltIn:
    """The strict schemas of a version of Kubernetes: the definitions as JSON by name, and the name for each kind."""

    definitions: Mapping[str, str]
    names: Mapping[Kind, str]

    def has_group(self, group: str) -> bool:
        """Whether an API group belongs to Kubernetes. Those of CRDs have a dot."""
        return "." not in group or any(version.startswith(f"{group}/") for version, _ in self.names)

    def build_schema(self, kind: Kind) -> dict[str, Any]:
        """Return the schema of a kind with all that it refers to."""
        needed: dict[str, Any] = {}
        left = [self.names[kind]]
        while left:
            if (name := left.pop()) not in needed:
                needed[name] = json.loads(self.definitions[name])
                left += _REFERENCE.findall(self.definitions[name])
        return {"$ref": f"#/$defs/{self.names[kind]}", "$defs": needed}


@cache
def read_built_in(minor: str) -> BuiltIn | None:
    """Return the schemas of a minor version, if they are installed."""
    package = find_spec("kubernetes_validate")
    if package is None or package.origin is None:
        return None
    file = Path(package.origin).parent / f"kubernetes-json-schema/v{minor}.0-local-strict/_definitions.json"
    if not file.is_file():
        return None
    definitions = json.loads(re.sub(r'("\$ref": ")[^"#]*#', r"\1#", file.read_text("utf-8")))["$defs"]
    names = {
        (f"{kind['group']}/{kind['version']}".removeprefix("/"), kind["kind"]): name
        for name, definition in definitions.items()
        for kind in definition.get("x-kubernetes-group-version-kind", ())
    }
    return BuiltIn({name: json.dumps(definition) for name, definition in definitions.items()}, names)


def read_crds(folders: Sequence[Path]) -> dict[Kind, dict[str, Any]]:
    """Return strict schemas for the served versions of the CRDs in some folders.

    Raises:
        SightlineError: A file cannot be read, or there is no CRD.
    """
    schemas = {}
    for file, text in read_texts(map(str, folders)).items():
        try:
            # Without places, which take seconds for these sizes.
            documents = list(yaml.load_all(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)))
        except yaml.YAMLError as error:
            why = " ".join(str(error).split())
            raise SightlineError(
                "cannot read a CRD", where=file, why=why, help="use `kubectl get crds -o yaml`"
            ) from error
        for crd in (item for document in documents for item in items(dig(document, ("items",))) or [document]):
            for version in items(dig(crd, ("spec", "versions"))):
                if dig(version, ("served",)) and (schema := mapping(dig(version, ("schema", "openAPIV3Schema")))):
                    api = f"{dig(crd, ('spec', 'group'))}/{version.get('name')}"
                    own: dict[str, Any] = {"apiVersion": {}, "kind": {}, "metadata": {}}
                    properties = {**mapping(schema.get("properties")), **own}
                    schemas[api, str(dig(crd, ("spec", "names", "kind")))] = _close(
                        {**schema, "properties": properties}
                    )
    if folders and not schemas:
        raise SightlineError("no CRD found", where=str(folders[0]), help="write them with `kubectl get crds -o yaml`")
    return schemas


def _close(schema: Any) -> dict[str, Any]:
    """Forbid unknown fields, which the API server would drop."""
    closed = {key: value for key, value in mapping(schema).items() if key not in {"description", "default", "$ref"}}
    for key in ("items", "additionalProperties"):
        if isinstance(closed.get(key), dict):
            closed[key] = _close(closed[key])
    if "properties" in closed:
        closed["properties"] = {name: _close(field) for name, field in mapping(closed["properties"]).items()}
        closed.setdefault("additionalProperties", bool(closed.get("x-kubernetes-preserve-unknown-fields")))
    return closed
