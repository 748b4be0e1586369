"""What CloudFormation's schemas say about a resource type. They come with cfn-lint."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache

_ALSO_STATEFUL = {"AWS::EKS::Cluster", "AWS::KMS::ReplicaKey", "AWS::Route53::HostedZone"}
"""What cfn-lint's list lacks: a cluster holds all its objects, and a zone the records of ExternalDNS."""

Pointer = tuple[str, ...]
"""The path of a property; `*` stands for each element of a list."""


@dataclass(frozen=True, slots=True)
class Schema:
    """The properties whose change replaces a resource, and those whose change may replace it."""

    replacing: tuple[Pointer, ...]
    may_replace: tuple[Pointer, ...]


@cache
def find_schema(kind: str) -> Schema | None:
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
def is_stateful(kind: str) -> bool:
    """Whether a resource of this type holds data that a new one would not have."""
    from cfnlint.data import AdditionalSpecs  # type: ignore[import-untyped]  # cfn-lint ships none
    from cfnlint.helpers import load_resource  # type: ignore[import-untyped]  # cfn-lint ships none

    return kind in _ALSO_STATEFUL or kind in load_resource(AdditionalSpecs, "StatefulResources.json")["ResourceTypes"]
