"""The compiled specifications, and validating bodies by them."""

from typing import Any

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.schema.build import build
from sightline_datadog.schema.loader import FILE, ROOTS, schema
from sightline_datadog.schema.validator import Mode
from tests.support import fast_yaml
from tests.support.conformance import conformance

SPECIFICATION: dict[str, Any] = {
    "Thing": {
        "type": "object",
        "required": ["name"],
        "properties": {
            "name": {"type": "string", "maxLength": 3},
            "part": {"oneOf": [{"$ref": "#/components/schemas/Round"}, {"$ref": "#/components/schemas/Square"}]},
        },
    },
    "Round": {
        "type": "object",
        "required": ["shape", "radius"],
        "properties": {"shape": {"type": "string", "enum": ["round"]}, "radius": {"type": "number", "minimum": 0}},
    },
    "Square": {
        "type": "object",
        "required": ["shape"],
        "properties": {"shape": {"type": "string", "enum": ["square"]}, "side": {"type": "integer", "default": 1}},
    },
}


@pytest.mark.slow
def test_the_compiled_specifications_are_up_to_date() -> None:
    """`vendor.json` is exactly what the builder writes for the release that it names."""
    folder = conformance("datadog", "openapi")
    loaded = {
        version: fast_yaml.safe_load((folder / f"{version}-openapi.yaml").read_text(encoding="utf-8"))
        for version in ("v1", "v2")
    }
    assert FILE.read_text(encoding="utf-8") == build(schema().release, loaded)


def test_every_kind_has_a_schema() -> None:
    """This includes each type of the kinds that have several."""
    for roots in ROOTS.values():
        for name in roots.values():
            assert schema().node(name).check({}, Mode.STRICT) is not None
    assert set(ROOTS) == set(Kind)


@pytest.mark.parametrize(
    ("body", "said"),
    [
        ({"name": "a", "type": "query alert", "query": "q"}, []),
        ({"name": None, "type": "query alert", "query": "q"}, []),
        ({"type": "query alert"}, ["missing field `query`"]),
        ({"type": "query alert", "query": "q", "nam": "a"}, ["unknown field `nam`"]),
        ({"type": "query alert", "query": "q", "tags": ["a", 1]}, ["must be a string, not a number"]),
        ({"type": "query alert", "query": "q", "priority": True}, ["must be an integer, not true"]),
        ({"type": "query alert", "query": "q", "priority": 1.5}, ["must be an integer, not a number"]),
    ],
)
def test_types_names_and_required_fields_are_checked(body: dict[str, Any], said: list[str]) -> None:
    """Null is the same as a missing field."""
    assert [each.message for each in schema().node("v1.Monitor").check(body, Mode.STRICT)] == said


def test_a_reference_may_replace_a_number() -> None:
    """The ID is only known during the push."""
    body = {"name": "s", "type": "monitor", "thresholds": [], "monitor_ids": ["${monitor:a}"]}
    assert schema().node("v1.ServiceLevelObjectiveRequest").check(body, Mode.STRICT) == []
    target = {**body, "thresholds": [{"timeframe": "7d", "target": "${slo:a}"}]}
    assert len(schema().node("v1.ServiceLevelObjectiveRequest").check(target, Mode.STRICT)) == 1
    body["monitor_ids"] = ["12"]
    assert len(schema().node("v1.ServiceLevelObjectiveRequest").check(body, Mode.STRICT)) == 1


@pytest.mark.parametrize(
    ("definition", "soft"),
    [
        ({"type": "note", "content": "x", "background_colour": "red"}, True),
        ({"type": "note"}, False),
        ({"type": "notee", "content": "x"}, False),
        ({"type": "note", "content": 5}, False),
        ({"type": "note", "content": "x", "text_align": "middle"}, True),
    ],
)
def test_unknown_fields_of_widgets_are_warnings(definition: dict[str, Any], *, soft: bool) -> None:
    """An unknown type, a missing field and a wrong type are still errors."""
    body = {"title": "d", "layout_type": "ordered", "widgets": [{"definition": definition}]}
    (issue,) = schema().node("v1.Dashboard").check(body, Mode.STRICT)
    assert issue.soft is soft
