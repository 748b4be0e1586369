"""Compares two CloudFormation templates by resource. The schemas in cfn-lint say what would be replaced."""

import json
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING, Any

from sightline_core.plan.changes import Action, Change
from sightline_core.plan.diff import ABSENT, Differ, FieldChange
from sightline_core.typed_values import pick

if TYPE_CHECKING:
    from sightline_eks.model.component import Json

_ALSO_STATEFUL = {"AWS::EKS::Cluster", "AWS::KMS::ReplicaKey", "AWS::Route53::HostedZone"}
"""What cfn-lint's list lacks: a cluster holds all its objects, and a zone the records of ExternalDNS."""

Pointer = tuple[str, ...]
"""The path of a property; `*` stands for each element of a list."""

_NEW_RESOURCE = "(new resource)"
_FAILS = "will fail"


@dataclass(frozen=True, slots=True)
class Schema:
    """The properties whose change replaces a resource, and those whose change may replace it."""

    replacing: tuple[Pointer, ...]
    may_replace: tuple[Pointer, ...]


@dataclass(frozen=True, slots=True)
class ObjectChange(Change):
    """The change of a resource, an object or a file.

    `stateful` marks the deletion or replacement of data, and `fails` a change that AWS or Kubernetes refuses.
    """

    stateful: bool = field(default=False, kw_only=True)
    fails: bool = field(default=False, kw_only=True)


def diff_fields(before: Json, after: Json) -> tuple[FieldChange, ...]:
    """Return the fields that differ, including removed ones."""
    return tuple(Differ().diff(before, dict.fromkeys(before, ABSENT) | after))


def compare_templates(before: Json, after: Json) -> list[ObjectChange]:
    """Return the change of each resource, then those of the other sections.

    A resource that refers to a replaced one changes too, and may be replaced in turn. So does one that follows the
    latest version of a changed launch template.
    """
    old, new = before.get("Resources", {}), after.get("Resources", {})
    for name in old:
        data = [pick(side, name, "Properties", "LaunchTemplateData") for side in (old, new)]
        if all(data) and data[0] != data[1]:
            new = _mark_latest_version(new, name)
    replaced: set[str] = set()
    while True:
        changes = [_compare(name, old.get(name), new.get(name), replaced) for name in new | old]
        keys = {change.key for change in changes if change.action is Action.REPLACE}
        if keys <= replaced:
            break
        replaced |= keys
    rest = diff_fields(*({key: side[key] for key in side if key != "Resources"} for side in (before, after)))
    if old and new and rest:
        changes.append(ObjectChange(Action.UPDATE, "template", "settings", fields=rest))
    return changes


def _compare(name: str, old: Json | None, new: Json | None, replaced: Collection[str]) -> ObjectChange:
    if old is None:
        return ObjectChange(Action.CREATE, (new or {})["Type"], name)
    kind = old["Type"]
    if new is None:
        reason = _describe_loss(kind, old.get("DeletionPolicy"))
        return ObjectChange(Action.DELETE, kind, name, reason=reason, stateful=_is_stateful(kind))
    before, after = _flatten(old), _mark(_flatten(new), replaced)
    if before == after:
        return ObjectChange(Action.KEEP, kind, name)
    fields = diff_fields(before, after)
    if new["Type"] != kind:
        reason = f"{_FAILS}: a type cannot be changed"
        return ObjectChange(Action.UPDATE, kind, name, fields=fields, reason=reason, fails=True)
    action, reason = _classify_update(kind, before, after)
    stateful = action is Action.REPLACE and _is_stateful(kind)
    return ObjectChange(action, kind, name, fields=fields, reason=reason, stateful=stateful, fails=_FAILS in reason)


def _classify_update(kind: str, before: Json, after: Json) -> tuple[Action, str]:
    schema = _find_schema(kind)
    if schema is None:
        return Action.UPDATE, "unknown type: it may be replaced"
    if causes := _list_changed(schema.replacing, before, after):
        reasons = [f"replaced because of {causes}", _describe_loss(kind, after.get("(UpdateReplacePolicy)"))]
        if fixed := _find_fixed_name(kind, schema.replacing, before, after):
            reasons.append(f"{_FAILS} unless {fixed} changes too")
        return Action.REPLACE, "; ".join(filter(None, reasons))
    causes = _list_changed(schema.may_replace, before, after)
    return Action.UPDATE, causes and f"may be replaced: {causes}"


def _flatten(resource: Json) -> Json:
    """Return the properties, and the attributes in brackets: some types have a property `Type`.

    `DependsOn` only orders the steps of a deployment.
    """
    attributes = {f"({key})": value for key, value in resource.items() if key not in {"Properties", "DependsOn"}}
    return {**attributes, **resource.get("Properties", {})}


def _mark(value: Any, replaced: Collection[str]) -> Any:
    """Return a value in which each reference to a replaced resource is changed."""
    match value:
        case {"Ref": str(name)} if name in replaced:
            return {"Ref": f"{name} {_NEW_RESOURCE}"}
        case {"Fn::GetAtt": [str(name), attribute]} if name in replaced:
            return {"Fn::GetAtt": [f"{name} {_NEW_RESOURCE}", attribute]}
        case str() if "${" in value:
            return re.sub(
                r"(?<=\$\{)\w+", lambda name: f"{name[0]} {_NEW_RESOURCE}" if name[0] in replaced else name[0], value
            )
        case dict():
            return {key: _mark(item, replaced) for key, item in value.items()}
        case list():
            return [_mark(item, replaced) for item in value]
    return value


def _mark_latest_version(resources: Json, template: str) -> Json:
    latest = json.dumps([template, "LatestVersionNumber"])
    marked: Json = json.loads(json.dumps(resources).replace(latest, json.dumps([template, "(new version)"])))
    return marked


def _list_changed(pointers: tuple[Pointer, ...], before: Json, after: Json) -> str:
    return ", ".join(".".join(path) for path in pointers if list(_select(before, path)) != list(_select(after, path)))


def _select(value: Any, pointer: Pointer) -> Iterator[Any]:
    if not pointer:
        yield value
    elif isinstance(value, list):
        for item in value:
            yield from _select(item, pointer[pointer[0] == "*" :])
    elif isinstance(value, dict) and pointer[0] in value:
        yield from _select(value[pointer[0]], pointer[1:])


def _find_fixed_name(kind: str, replacing: tuple[Pointer, ...], before: Json, after: Json) -> str:
    """Return the property with a name that stays: CloudFormation creates the new resource while the old one exists."""
    names = (f"{kind.rpartition('::')[2]}Name", "Name", "GroupName")
    return next((name for name in names if (name,) in replacing and before.get(name, ABSENT) == after.get(name)), "")


def _describe_loss(kind: str, policy: str | None) -> str:
    if policy and policy.startswith("Retain"):
        prefix = "STATEFUL: " if _is_stateful(kind) else ""
        return f"{prefix}the old resource is retained, outside of the stack"
    return "STATEFUL: its data is lost" if _is_stateful(kind) else ""


@cache
def _find_schema(kind: str) -> Schema | None:
    """Return the schema of a resource type; None if cfn-lint has none."""
    from cfnlint import schema as schemas  # type: ignore[import-untyped]  # cfn-lint ships none

    try:
        # This region has every type, and cfn-lint may not know a new one.
        schema = schemas.PROVIDER_SCHEMA_MANAGER.get_resource_schema("us-east-1", kind).schema
    except schemas.ResourceNotFoundError:
        return None
    replacing, may_replace = (
        tuple(tuple(pointer.split("/")[2:]) for pointer in schema.get(key, ()))
        for key in ("createOnlyProperties", "conditionalCreateOnlyProperties")
    )
    return Schema(replacing, may_replace)


@cache
def _is_stateful(kind: str) -> bool:
    """Whether a resource of this type holds data that a new one would not have."""
    from cfnlint.data import AdditionalSpecs  # type: ignore[import-untyped]  # cfn-lint ships none
    from cfnlint.helpers import load_resource  # type: ignore[import-untyped]  # cfn-lint ships none

    return kind in _ALSO_STATEFUL or kind in load_resource(AdditionalSpecs, "StatefulResources.json")["ResourceTypes"]
