"""A CloudFormation template with its functions evaluated, so that rules see one spelling of each value."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Any

from sightline_core.lookup_indexes import group_by
from sightline_eks.checks.readers.yaml_node import Node

if TYPE_CHECKING:
    from sightline_core.yaml_document import Located

_REFERENCE = re.compile(r"\$\{([A-Za-z0-9]+)(\.[\w.]+)?\}")
_VARIABLE = re.compile(r"\$\{([^!}][^}]*)\}")


@dataclass(frozen=True)
class Template:
    """A template. `Ref` and `Fn::GetAtt` of a resource are the strings `${ID}` and `${ID.ATTRIBUTE}`.

    Functions that cannot be evaluated stay as they are. `written` is the document as it is in the file.
    """

    root: Node
    written: Located

    def of(self, *types: str) -> list[Node]:
        """Return the resources of some types, which are named without `AWS::`."""
        return [resource for name in types for resource in self._by_type.get(f"AWS::{name}", ())]

    def properties(self, *types: str) -> list[Node]:
        """Return the properties of the resources of some types."""
        return [resource["Properties"] for resource in self.of(*types)]

    def follow(self, reference: Node, *types: str) -> Node | None:
        """Return the properties of the resource that a value refers to, if it has one of the types."""
        name = refers_to(reference)
        return next((node for node in self.properties(*types) if node.owner == name), None)

    def pointing_at(self, resource: Node, kind: str, key: str) -> list[Node]:
        """Return the properties of the resources of a type whose `key` refers to a resource."""
        return [node for node in self.properties(kind) if resource.owner in map(refers_to, node[key])]

    @cached_property
    def resources(self) -> list[Node]:
        """All resources; their owner is their logical ID."""
        document = self.root.document
        return [Node.of(str(node.path[-1]), document, node.path) for node in self.root["Resources"].entries()]

    @cached_property
    def _by_type(self) -> Mapping[str, list[Node]]:
        return group_by(self.resources, lambda resource: resource["Type"].text)


def refers_to(node: Node) -> str:
    """Return the logical ID that a value refers to; empty if it is no reference."""
    match = _REFERENCE.fullmatch(node.text)
    return match[1] if match else ""


def is_function(value: Any) -> bool:
    """Whether a value is a function of CloudFormation."""
    return isinstance(value, dict) and any(key == "Ref" or str(key).startswith("Fn::") for key in value)


def read_template(document: Located, account: str, region: str) -> Template:
    """Evaluate a template for an account and a region."""
    known = {"AWS::AccountId": account, "AWS::Region": region, "AWS::Partition": "aws"}
    known |= {"AWS::URLSuffix": "amazonaws.com", "AWS::StackName": "stack", "AWS::StackId": "stack"}
    known |= {node.key: f"${{{node.key}}}" for node in Node.of("", document)["Resources"].entries()}
    value = _read_booleans(_evaluate(document.value, known))
    return Template(Node.of("the template", document.changed(value, ())), document)


def _evaluate(value: Any, known: Mapping[str, str]) -> Any:
    if isinstance(value, list):
        return [_evaluate(item, known) for item in value]
    if not isinstance(value, dict):
        return value
    inner = {key: _evaluate(item, known) for key, item in value.items()}
    return _call(inner, known) if len(inner) == 1 else inner


def _call(call: dict[str, Any], known: Mapping[str, str]) -> Any:
    result: Any = call
    match call:
        case {"Ref": "AWS::NoValue"}:
            result = None
        case {"Ref": str(name)} if name in known:
            result = known[name]
        case {"Fn::GetAtt": [str(name), str(attribute)]}:
            result = f"${{{name}.{attribute}}}"
        case {"Fn::GetAtt": str(dotted)}:
            result = f"${{{dotted}}}"
        case {"Fn::Base64": str(text)}:
            result = text
        case {"Fn::Join": [str(separator), list(parts)]} if all(isinstance(part, str) for part in parts):
            result = separator.join(parts)
        case {"Fn::Sub": str(text)}:
            result = _substitute(text, known) or call
        case {"Fn::Sub": [str(text), dict(own)]} if all(isinstance(item, str) for item in own.values()):
            result = _substitute(text, {**known, **own}) or call
    return result


def _substitute(text: str, known: Mapping[str, str]) -> str:
    """Return the text with its variables replaced; empty if one is unknown."""
    if any(name not in known and name.partition(".")[0] not in known for name in _VARIABLE.findall(text)):
        return ""
    return _VARIABLE.sub(lambda match: known.get(match[1], match[0]), text)


def _read_booleans(value: Any) -> Any:
    """Convert as CloudFormation does. The conditions of IAM policies compare strings."""
    if isinstance(value, list):
        return [_read_booleans(item) for item in value]
    if isinstance(value, dict):
        return {key: item if key == "Condition" else _read_booleans(item) for key, item in value.items()}
    return {"true": True, "false": False}.get(value.lower(), value) if isinstance(value, str) else value
