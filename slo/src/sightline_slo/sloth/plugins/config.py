"""Reads the configuration of built-in plugins as Go's `encoding/json` does."""

from __future__ import annotations

from typing import Any

from sightline_slo.sloth.go import formats
from sightline_slo.sloth.model import SlothError
from sightline_slo.sloth.specs.decoder import Sigs


class Config(Sigs):
    """A mapping whose keys match in any case, without conversions to strings."""

    __slots__ = ()

    def __init__(self, value: Any, notes: Any = None, known: frozenset[str] | None = None) -> None:
        try:
            super().__init__(value, notes, known)
        except SlothError as error:
            raise SlothError(f"invalid config: {error}") from error

    def _as_text(self, key: str, value: Any) -> str:
        raise self._type_error(key, value, "string")

    def words(self, key: str) -> list[str]:
        """Return a list of strings; an empty one if it is missing."""
        value = self.raw(key)
        if value is None:
            return []
        if not isinstance(value, list) or not all(isinstance(item, str) for item in value):
            raise self._type_error(key, value, "[]string")
        return value

    def duration(self, key: str) -> int:
        """Return a duration in milliseconds; 0 if it is missing."""
        if not self.has(key):
            return 0
        try:
            return formats.parse_duration(self.text(key))
        except formats.DurationError as error:
            raise SlothError(f"invalid config: {error}") from error
