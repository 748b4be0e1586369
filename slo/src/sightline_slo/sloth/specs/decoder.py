"""Reads fields from YAML as Go does. Unknown fields are ignored.

Sloth's own specs are read by sigs.k8s.io/yaml (`SigsDocument`), Kubernetes objects strictly (`KubeDocument`), OpenSLO
and alert windows by go-yaml v2 (`Document`), which converts every scalar to a string, and the configuration of plugins
by encoding/json (`Config`). `Notes.needs_check` is set if Sightline's own reader may have findings, so that it does not
need to read all specs.
"""

from typing import Any, Self

from sightline_slo.sloth.go import formats
from sightline_slo.sloth.go.formats import as_text
from sightline_slo.sloth.model import SlothError
from sightline_slo.sloth.specs.yaml_parser import Notes, Plain


class Document:
    """A mapping that is read as go-yaml v2 does."""

    __slots__ = ("_notes", "_value")

    def __init__(self, value: Any, notes: Notes | None = None, known: frozenset[str] | None = None) -> None:
        self._notes = notes or Notes()
        if isinstance(value, Plain):
            value = value.value
        if value is None:
            value = {}
        if not isinstance(value, dict):
            raise SlothError(f"cannot unmarshal {_kind(value)} into a mapping")
        if known is not None and not value.keys() <= known:
            self._notes.needs_check = True
            value = self._select_known(value, known)
        self._value: dict[str, Any] = value

    def _select_known(self, value: dict[str, Any], known: frozenset[str]) -> dict[str, Any]:
        return {key: item for key, item in value.items() if key in known}

    def has(self, key: str) -> bool:
        """Whether a field exists, and is not null."""
        value = self._value.get(key)
        return value is not None and not (isinstance(value, Plain) and value.value is None)

    def raw(self, key: str) -> Any:
        """Return the value of a field without conversion."""
        return self._value.get(key)

    def text(self, key: str) -> str:
        """Return a string; empty if it is missing."""
        value = self._value.get(key)
        if isinstance(value, str):
            return value
        return "" if value is None else self._as_text(key, value)

    def number(self, key: str) -> float:
        """Return a number; 0 if it is missing."""
        value = self._value.get(key)
        if isinstance(value, Plain):
            value = value.value
        if value is None:
            return 0.0
        if isinstance(value, bool) or not isinstance(value, int | float):
            raise self._type_error(key, value, "float64")
        return float(value)

    def integer(self, key: str) -> int:
        """Return an integer; 0 if it is missing."""
        value = self.number(key)
        if value != int(value):
            raise self._type_error(key, value, "int")
        return int(value)

    def flag(self, key: str) -> bool:
        """Return a boolean; False if it is missing."""
        value = self._value.get(key)
        if isinstance(value, Plain):
            value = value.value
        if value is None or isinstance(value, bool):
            return bool(value)
        raise self._type_error(key, value, "bool")

    def texts(self, key: str) -> dict[str, str] | None:
        """Return a mapping of strings; None if it is missing."""
        value = self._value.get(key)
        if value is None:
            return None
        if not isinstance(value, dict):
            raise self._type_error(key, value, "map[string]string")
        if all(type(item) is str for item in value.values()):
            return value
        return {name: "" if item is None else self._text(name, item) for name, item in value.items()}

    def inner(self, key: str, known: frozenset[str] | None = None) -> Self:
        """Return a mapping; an empty one if it is missing."""
        return type(self)(self._value.get(key), self._notes, known)

    def items(self, key: str, known: frozenset[str] | None = None) -> list[Self]:
        """Return a list of mappings; an empty one if it is missing."""
        value = self._value.get(key)
        if value is None:
            return []
        if not isinstance(value, list):
            raise self._type_error(key, value, "a list")
        return [type(self)(item, self._notes, known) for item in value]

    def _text(self, key: str, value: Any) -> str:
        return value if isinstance(value, str) else self._as_text(key, value)

    def _as_text(self, key: str, value: Any) -> str:
        if isinstance(value, Plain):
            return "" if value.value is None else value.text
        raise self._type_error(key, value, "string")

    def _type_error(self, key: str, value: Any, wanted: str) -> SlothError:
        return SlothError(f"json: cannot unmarshal {_kind(value)} into field {key} of type {wanted}")


class KubeDocument(Document):
    """A mapping that is read as Kubernetes does: without conversions to strings."""

    __slots__ = ()


class SigsDocument(Document):
    """A mapping that is read as sigs.k8s.io/yaml does: keys match in any case, and scalars are converted to strings."""

    __slots__ = ()

    def _select_known(self, value: dict[str, Any], known: frozenset[str]) -> dict[str, Any]:
        by_folded = {name.casefold(): name for name in known}
        # encoding/json reads the keys in sorted order. If two only differ in case, the last one is used.
        fields: dict[str, Any] = {}
        for key in sorted(value):
            name = key if key in known else by_folded.get(key.casefold())
            if name is None:
                continue
            earlier, current = fields.get(name), value[key]
            if earlier is not None and isinstance(earlier, dict | list) != isinstance(current, dict | list):
                raise self._type_error(key, earlier, _kind(current))
            fields[name] = (
                {**earlier, **current} if isinstance(earlier, dict) and isinstance(current, dict) else current
            )
        return fields

    def _as_text(self, key: str, value: Any) -> str:
        if not isinstance(value, bool | int | float):
            raise self._type_error(key, value, "string")
        self._notes.needs_check = True
        return as_text(value)


def _kind(value: Any) -> str:
    if isinstance(value, Plain):
        value = value.value
    if isinstance(value, bool):
        return "bool"
    if isinstance(value, int | float):
        return "number"
    if isinstance(value, str):
        return "string"
    return "array" if isinstance(value, list) else "object" if isinstance(value, dict) else "null"


class Config(SigsDocument):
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
