"""Reading specs as dataclasses, and reporting mistakes."""

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, ClassVar, Literal

import jsonschema
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.json_output import dumps
from sightline_core.spec import (
    Codes,
    Doc,
    Each,
    Named,
    Parsed,
    ParseError,
    Pattern,
    Range,
    json_schema,
    read_spec,
    read_spec_text,
    spec_class,
)
from sightline_core.yaml_document import load_all

CODES = Codes("T001", type="T002", missing="T003", unknown="T004", choice="T005")


def _minutes(text: str) -> int:
    if not text.endswith("m") or not text[:-1].isdigit():
        raise ParseError(f"`{text}` is not a duration", len(text) - 1, len(text))
    return int(text[:-1])


@spec_class
class Port:
    number: Annotated[int, Range(above=0), Doc("Where it listens.")]
    protocol: Literal["tcp", "udp"] = "tcp"


@spec_class
class Service:
    ONE_OF: ClassVar = ("image", "command")
    ANY_OF: ClassVar = (("ports", "tags"),)

    name: Annotated[str, Pattern("[a-z]+", "capital letters", "use lower-case letters", "T006")]
    image: str | None = None
    command: str | None = None
    ports: Annotated[tuple[Port, ...], Each()] = ()
    tags: Mapping[str, str] = field(default_factory=dict)
    share: float = 1.0
    public: bool = False
    every: Annotated[int, Parsed(_minutes, "T007", "write it such as 5m")] = 1
    source: Annotated[str, Named("from")] = ""
    hosts: str | tuple[str, ...] = ()


def read(text: str) -> tuple[Service | None, list[str]]:
    """Return the service and the findings as `code line:column message (help)`."""
    documents, findings = load_all(text, "a.yaml")
    found = read_spec(Service, documents[0], findings, CODES)
    reported = [f"{finding.code} {str(finding.span)[7:]} {finding.message} ({finding.help})" for finding in findings]
    return (found.value if found else None), reported


def test_a_document_becomes_its_dataclass() -> None:
    """Lists become tuples, strings are parsed, and fields can have other names."""
    text = "{name: a, image: i, ports: [{number: 80}], share: 1, every: 5m, from: git, hosts: [x, y]}"
    assert read(text) == (
        Service("a", image="i", ports=(Port(80),), every=5, source="git", hosts=("x", "y")),
        [],
    )


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("{name: a, image: i, tags: {}, imge: x}", "T004 1:31 unknown field `imge` (did you mean `image`?)"),
        ("{image: i, tags: {}}", "T003 1:1 missing field `name` (add `name:`)"),
        (
            "{name: 5, image: i, tags: {}}",
            "T002 1:8 `name` must be a string, not the number 5 (use lower-case letters)",
        ),
        (
            "{name: a, image: 5, tags: {}}",
            'T002 1:18 `image` must be a string, not the number 5 (put it in quotes: "5")',
        ),
        ("{name: A, image: i, tags: {}}", "T006 1:8 invalid value `A` for `name` (use lower-case letters)"),
        (
            "{name: a, image: , tags: {}}",
            "T002 1:18 `image` must be a string, not null (leave it out, or give it a value)",
        ),
        ("{name: a, tags: {}}", "T005 1:1 exactly one of `image`, `command` is required ()"),
        (
            "{name: a, image: i, command: c, tags: {}}",
            "T005 1:1 exactly one of `image`, `command` is required, not `image` and `command` ()",
        ),
        ("{name: a, image: i}", "T005 1:1 at least one of `ports`, `tags` is required ()"),
        ("{name: a, image: i, tags: [b]}", "T002 1:27 `tags` must be a mapping, not a list ()"),
        ("{name: a, image: i, tags: {}, share: .inf}", "T002 1:38 `share` must be a number, not the number inf ()"),
        (
            "{name: a, image: i, tags: {}, share: '99,9 %'}",
            "T002 1:38 `share` must be a number, not a string (write 99.9)",
        ),
        (
            "{name: a, image: i, tags: {}, public: 'True'}",
            "T002 1:39 `public` must be true or false, not a string (write true, without quotes)",
        ),
        (
            "{name: a, image: i, tags: {}, public: yes please}",
            "T002 1:39 `public` must be true or false, not a string ()",
        ),
        ("{name: a, image: i, tags: {}, every: 5h}", "T007 1:39 `5h` is not a duration (write it such as 5m)"),
        (
            "{name: a, image: i, tags: {}, hosts: 5}",
            "T002 1:38 `hosts` must be a string or a list, not the number 5 ()",
        ),
        ("[a]", "T002 1:1 the document must be a mapping with "),
    ],
)
def test_a_mistake_is_reported_at_its_position(text: str, told: str) -> None:
    """Each mistake gives one finding."""
    value, findings = read(text)
    assert value is None
    assert len(findings) == 1
    assert findings[0].startswith(told)


def test_wrong_entries_marked_each_are_left_out() -> None:
    """The other entries are read and checked."""
    value, reported = read("{name: a, image: i, ports: [{number: 0}, {number: 80}, {number: 81, protocol: tpc}]}")
    assert value is not None
    assert value.ports == (Port(80),)
    assert reported == [
        "T002 1:38 `number` must be an integer above 0, not the number 0 ()",
        "T001 1:79 invalid value `tpc` for `protocol` (did you mean `tcp`?)",
    ]


def test_each_part_has_its_position() -> None:
    """Further checks use it for their findings."""
    documents, findings = load_all("{name: a, image: i, ports: [{number: 80}]}", "a.yaml")
    spec = read_spec(Service, documents[0], findings, CODES)
    assert spec is not None
    assert str(spec.span(spec.value.ports[0])) == "a.yaml:1:29"
    assert str(spec.span(spec.value.ports[0], "number")) == "a.yaml:1:38"


VALUES = st.recursive(
    st.none()
    | st.booleans()
    | st.integers(-2, 90)
    | st.floats(allow_nan=False, allow_infinity=False)
    | st.sampled_from(["a", "A", "tcp", "5m"]),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(st.sampled_from(["name", "image", "command", "ports", "number", "tags", "hosts"]), inner)
    ),
    max_leaves=8,
)


@pytest.mark.slow
@given(VALUES)
def test_the_schema_accepts_what_the_reader_accepts(value: object) -> None:
    """So editors and commands agree."""
    documents, findings = load_all(dumps(value), "a.json")
    schema = json_schema(Service, "A service")
    read_spec(Service, documents[0], findings, CODES)
    assert jsonschema.Draft202012Validator(schema).is_valid(value) == (not findings)


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("", "the file is empty (begin with `version: v1`)"),
        ("version: v1\nnumber: 1\n---\nnumber: 2", "only one document is allowed (remove the others)"),
        ("number: 1", "missing field `version` (add `version: v1`)"),
        ("version: v2\nnumber: 1", "unsupported version `v2` (use `version: v1`)"),
    ],
)
def test_a_spec_is_one_document_of_a_known_version(text: str, told: str) -> None:
    """Other versions are refused."""
    spec, findings = read_spec_text(Port, text, "a.yaml", CODES, version="v1")
    assert spec is None
    assert [f"{finding.message} ({finding.help})" for finding in findings] == [told]
    spec, findings = read_spec_text(Port, "version: v1\nnumber: 1", "a.yaml", CODES, version="v1")
    assert (spec and spec.value, findings) == (Port(1), [])
