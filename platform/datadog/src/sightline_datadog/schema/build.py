"""Compiles Datadog's OpenAPI specifications to `vendor.json`.

    python -m sightline_datadog.schema.build RELEASE v1.yaml v2.yaml

The specifications are in the source distribution of Datadog's client. `vendor.json` has the names, types, allowed
values, limits and required fields, but none of their texts.
"""

import json
import sys
from pathlib import Path
from typing import Any

import yaml

from sightline_core import atomic_files
from sightline_datadog.schema.loader import FILE, ROOTS
from sightline_datadog.schema.overrides import CORRECTIONS

_SCALARS = {"string": "text", "number": "number", "integer": "integer", "boolean": "flag"}
_BOUNDS = {
    "minimum": "least", "maximum": "most", "minLength": "shortest", "maxLength": "longest", "minItems": "fewest",
    "maxItems": "longest", "pattern": "like",
}  # fmt: skip


class Builder:
    """Collects the needed schemas. Their names start with the version of the specification, such as `v1.Monitor`."""

    def __init__(self, specifications: dict[str, dict[str, Any]]) -> None:
        self._schemas = {
            f"{version}.{name}": schema
            for version, specification in specifications.items()
            for name, schema in specification["components"]["schemas"].items()
        }
        self.types: dict[str, Any] = {}

    def reach(self, name: str) -> str:
        """Compile a schema and all schemas that it references; return its name."""
        if name not in self.types:
            self.types[name] = {}
            self.types[name] = self._node(self._schemas[name], name.partition(".")[0])
            for key, correction in CORRECTIONS.get(name, {}).items():
                own = self._compile_correction(correction)
                self.types[name][key] = self.types[name].get(key, {}) | own if isinstance(own, dict) else own
        return name

    def _compile_correction(self, value: Any) -> Any:
        """Compile the schemas that a correction references."""
        if isinstance(value, dict):
            return {key: self._compile_correction(item) for key, item in value.items()}
        return self.reach(value) if isinstance(value, str) and value in self._schemas else value

    def _node(self, schema: dict[str, Any], version: str) -> Any:
        if "$ref" in schema:
            return self.reach(f"{version}.{schema['$ref'].rpartition('/')[2]}")
        if "oneOf" in schema:
            return {"is": "either", "members": self._members(schema, version)}
        kind = schema.get("type")
        limits: dict[str, Any] = {new: schema[old] for old, new in _BOUNDS.items() if old in schema}
        if schema.get("default") is not None:
            limits["unless"] = schema["default"]
        if kind in _SCALARS:
            return {"is": _SCALARS[kind], **limits, **({"among": schema["enum"]} if "enum" in schema else {})}
        if kind == "array":
            return {"is": "list", "of": self._node(schema["items"], version), **limits}
        properties = schema.get("properties") or {}
        rest = schema.get("additionalProperties")
        if not properties and rest in (None, {}, True):
            return {"is": "mapping"} if kind == "object" else {"is": "anything"}
        has = {name: self._node(inner, version) for name, inner in properties.items()}
        closed = {} if rest in (None, False) else {"rest": self._node(rest, version) if rest else {"is": "anything"}}
        needs = {"needs": schema["required"]} if schema.get("required") else {}
        return {"is": "object", "has": has, **needs, **closed}

    def _members(self, schema: dict[str, Any], version: str) -> list[Any]:
        """Return the members of a union, including those of inner unions."""
        members: list[Any] = []
        for member in schema["oneOf"]:
            target = self._schemas[f"{version}.{member['$ref'].rpartition('/')[2]}"] if "$ref" in member else member
            members += self._members(target, version) if "oneOf" in target else [self._node(member, version)]
        return members

    def tell_apart(self) -> None:
        """Find the field that distinguishes the members of each union. Call this when all schemas are compiled."""
        for node in list(self.types.values()):
            self._add_discriminator(node)

    def _add_discriminator(self, node: Any) -> None:
        if not isinstance(node, dict):
            return
        for inner in [node.get("of"), node.get("rest"), *node.get("has", {}).values()]:
            self._add_discriminator(inner)
        if node.get("is") != "either":
            return
        words = [self._list_enums(member) for member in node["members"]]
        best = 1
        for field in dict.fromkeys(field for enums in words for field in enums):
            members_by_value: dict[str, list[int]] = {}
            for index, enums in enumerate(words):
                for word in enums.get(field, ()):
                    members_by_value.setdefault(word, []).append(index)
            others = [index for index, enums in enumerate(words) if field not in enums]
            apart = len(members_by_value) - 10 * len(others)
            if apart > best:
                best = apart
                node |= {"by": field, "told": members_by_value, "others": others}

    def _list_enums(self, node: Any) -> dict[str, list[str]]:
        """Return the required enum fields of an object, with their values."""
        target = self._resolved(node)
        enums = {}
        for name in target.get("needs", ()):
            leaf = self._resolved(target.get("has", {}).get(name, {}))
            if leaf.get("among"):
                enums[name] = [str(value) for value in leaf["among"]]
        return enums

    def _resolved(self, node: Any) -> dict[str, Any]:
        while isinstance(node, str):
            node = self.types[node]
        return dict(node)


def build(release: str, specifications: dict[str, dict[str, Any]]) -> str:
    """Return the content of `vendor.json`."""
    builder = Builder(specifications)
    for roots in ROOTS.values():
        for name in roots.values():
            builder.reach(name)
    builder.tell_apart()
    head = {"release": release, "of": "the OpenAPI specifications in the source distribution of datadog-api-client"}
    return json.dumps({**head, "types": dict(sorted(builder.types.items()))}, separators=(",", ":")) + "\n"


def main(release: str, *files: str) -> None:
    """Write the file; `files` are the specifications v1 and v2, in this order."""
    texts = {f"v{number}": Path(file).read_text(encoding="utf-8") for number, file in enumerate(files, 1)}
    loaded = {version: yaml.load(text, Loader=yaml.CSafeLoader) for version, text in texts.items()}
    atomic_files.write_text(FILE, build(release, loaded))


if __name__ == "__main__":
    main(*sys.argv[1:])
