"""An object that was found in one of the sources of an import."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_datadog.documents import Kind


@dataclass(frozen=True, slots=True)
class ImportedObject:
    """An object to import.

    Args:
        kind: its kind.
        body: its fields, without an envelope; with `id` if it has one.
        key: its name in the source; empty if it only has a title.
        names: further names by which other objects of the source reference it, besides the ID.
    """

    kind: Kind
    body: Mapping[str, Any]
    key: str = ""
    names: tuple[str, ...] = ()

    @property
    def id(self) -> str:
        """Datadog's ID; empty if the object was never created."""
        return str(self.body.get("id") or "")
