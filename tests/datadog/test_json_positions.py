"""The line and column of values in JSON files."""

import json
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from hypothesis import given
from hypothesis import strategies as st

from sightline_core.diagnostics import Span
from sightline_datadog.json_positions import JsonPlaces

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path

VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False, allow_infinity=False) | st.text(max_size=8),
    lambda inner: st.lists(inner, max_size=4) | st.dictionaries(st.text(max_size=4), inner, max_size=4),
    max_leaves=12,
)


def inside(value: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    yield path, value
    entries = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, each in entries:
        yield from inside(each, (*path, key))


def cut(text: str, span: Span) -> str:
    lines = text.split("\n")[span.line - 1 : span.end_line]
    lines[-1] = lines[-1][: span.end_column - 1]
    lines[0] = lines[0][span.column - 1 :]
    return "\n".join(lines)


@given(value=VALUES, indent=st.sampled_from([None, 0, 2]), ascii_only=st.booleans())
def test_places_of_values_and_keys(*, value: Any, indent: int | None, ascii_only: bool) -> None:
    """In any JSON, the text at a place is the value, or its key."""
    text = " " + json.dumps(value, indent=indent, ensure_ascii=ascii_only)
    places = JsonPlaces(text, "f")
    for path, each in inside(value):
        assert json.loads(cut(text, places.span_of(path))) == each
        if path and isinstance(path[-1], str):
            assert json.loads(cut(text, places.key_span(path))) == path[-1]


@given(value=st.text(min_size=1, max_size=20), data=st.data(), ascii_only=st.booleans())
def test_places_of_characters_after_escapes(*, value: str, data: st.DataObject, ascii_only: bool) -> None:
    """Characters are found at the right place, even if the string has escapes."""
    index = data.draw(st.integers(0, len(value) - 1))
    text = json.dumps({"a": value}, ensure_ascii=ascii_only)
    found = cut(text, JsonPlaces(text, "f").inside(("a",), index, index + 1))
    assert json.loads(f'"{found}"') == value[index]


def test_a_missing_field_has_the_place_of_its_mapping() -> None:
    """The place of a missing field is that of the mapping around it."""
    text = '{"a": {"b": 1}}'
    assert cut(text, JsonPlaces(text, "f").span_of(("a", "c", 3))) == '{"b": 1}'
