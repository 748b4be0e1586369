"""Formats values as readable YAML, with the same result in each run."""

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from sightline_core.yaml_writer import dump
from sightline_vault.model.cluster import OMIT_EMPTY, VERSION, VaultClusterSpec

WIDTH = 110


def yaml_text(*documents: Any) -> str:
    """Return documents as YAML, without sorting their keys."""
    return dump(*map(plain, documents), width=WIDTH)


def plain(value: Any) -> Any:
    """Convert dataclasses, mappings and sequences to dicts and lists."""
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        fields = ((field, getattr(value, field.name)) for field in dataclasses.fields(value))
        return {field.name: plain(item) for field, item in fields if _is_rendered(field, item)}
    if isinstance(value, Mapping):
        return {str(key): plain(item) for key, item in value.items()}
    if isinstance(value, Sequence) and not isinstance(value, str):
        return [plain(item) for item in value]
    return value


def _is_rendered(field: dataclasses.Field[Any], value: Any) -> bool:
    is_set = value is not None if field.default is None else bool(value)
    return is_set or OMIT_EMPTY not in field.metadata


def spec_text(spec: VaultClusterSpec) -> str:
    """Return a spec as YAML, including defaults."""
    return yaml_text({"version": VERSION, **{key: value for key, value in plain(spec).items() if value is not None}})
