"""The descriptions of fields, from their annotations."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Annotated, ClassVar, Literal

import pytest

from sightline_core.durations import parse_seconds
from sightline_core.spec import Codes, Doc, Named, Parsed, Pattern, Range, read_spec_text, spec_class
from sightline_core.spec.reference import describe_result, describe_spec, is_within


@spec_class
class Port:
    number: Annotated[int, Range(above=0), Doc("Where it listens.")]
    protocols: tuple[Literal["tcp", "udp"], ...] = ("tcp",)


@spec_class
class Service:
    ONE_OF: ClassVar = ("image", "from")

    name: Annotated[str, Pattern("[a-z]+", help="use lower-case letters")]
    image: str = ""
    source: Annotated[str, Named("from")] = ""
    ports: Port | tuple[Port, ...] = ()
    sidecars: Mapping[str, Port] = field(default_factory=dict)
    every: Annotated[int, Parsed(parse_seconds)] = 5400
    size: Annotated[int, Parsed(len)] = 3
    public: bool = False
    zones: Literal[1, 3] = 3


class Colour(StrEnum):
    RED = "red"


@dataclass
class Count:
    """A count.

    Attributes:
        bad, total: of the
            last hour.
    """

    bad: float
    total: float | None


@dataclass
class Result:
    colour: Colour
    counts: tuple[Count, ...]


def rows(fields):
    return [(entry.path, entry.facts, entry.description) for entry in fields]


def test_a_spec():
    """A parsed default is shown only as a text that is read as it, so that of `size` is not."""
    assert rows(describe_spec(Service)) == [
        ("name", "string; required", "Use lower-case letters."),
        ("image", "string", "Give exactly one of `image`, `from`."),
        ("from", "string", "Give exactly one of `image`, `from`."),
        ("ports", "mapping or list[mapping]", ""),
        ("ports.number", "integer above 0; required", "Where it listens."),
        ("ports.protocols", 'list[one of tcp, udp]; default: ["tcp"]', ""),
        ("sidecars", "mapping[mapping]", "It has the fields of `ports`."),
        ("every", "string; default: 90m", ""),
        ("size", "string", ""),
        ("public", "boolean; default: false", ""),
        ("zones", "one of 1, 3; default: 3", ""),
    ]


def test_a_section_does_not_refer_to_fields_outside_it():
    paths = [entry.path for entry in describe_spec(Service, "sidecars")]
    assert paths == ["sidecars", "sidecars.*.number", "sidecars.*.protocols"]


def test_a_result():
    assert rows(describe_result(Result)) == [
        ("colour", "one of red", ""),
        ("counts", "list[mapping]", ""),
        ("counts[].bad", "number", "Of the last hour."),
        ("counts[].total", "number or null", "Of the last hour."),
    ]


@pytest.mark.parametrize(
    ("section", "expected"),
    [("", True), ("a", True), ("a.b", True), ("a[].b.*.c", True), ("a.b.c.d", False), ("b", False), ("a.bb", False)],
)
def test_is_within(section, expected):
    assert is_within("a[].b.*.c", section) is expected


@pytest.mark.parametrize(("value", "fix"), [("2", ""), ('"3"', "write 3, without quotes"), ("many", ""), ("[1]", "")])
def test_a_wrong_choice_among_numbers_is_a_finding(value, fix):
    text = f"{{version: v1, name: a, image: b, zones: {value}}}"
    spec, (finding,) = read_spec_text(Service, text, "a.yaml", Codes("T001"), version="v1")
    assert spec is None
    assert "must be one of 1, 3" in finding.message
    assert finding.help == fix
