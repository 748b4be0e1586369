"""YAML is read as in Go."""

import pytest

from sightline_slo.sloth.go.scalars import resolve
from sightline_slo.sloth.model import SlothError
from sightline_slo.sloth.specs.decoder import KubeDocument, SigsDocument
from sightline_slo.sloth.specs.loader import split
from sightline_slo.sloth.specs.yaml_parser import Notes


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("yes", True),
        ("y", True),
        ("Off", False),
        ("~", None),
        ("0x1F", 31),
        ("010", 8),
        ("0o10", 8),
        ("0b101", 5),
        ("1_000", 1000),
        ("1.50", 1.5),
        (".5", 0.5),
        ("-.inf", float("-inf")),
        ("1e3", 1000.0),
        ("2020-01-01", "2020-01-01"),
        ("1:30", "1:30"),
        ("99.9%", "99.9%"),
        ("1e999", "1e999"),
        ("08", 8.0),
        ("+12", 12),
        ("yEs", "yEs"),
        ("-", "-"),
    ],
)
def test_scalars_are_resolved_as_in_go_yaml(text: str, value: object) -> None:
    """`y` is true, and a number in base 60 is a string."""
    assert resolve(text) == value
    assert type(resolve(text)) is type(value)


def test_only_one_decoder_converts_numbers_to_strings() -> None:
    """sigs.k8s.io/yaml converts them with 32 bits; Kubernetes rejects them."""
    labels = {"labels": {"a": 1, "b": 0.1, "c": True, "d": None, "e": 16777217.0}}
    assert SigsDocument(labels).texts("labels") == {"a": "1", "b": "0.1", "c": "true", "d": "", "e": "1.6777216e+07"}
    with pytest.raises(SlothError, match="cannot unmarshal number"):
        KubeDocument(labels).texts("labels")


def test_only_one_decoder_ignores_the_case_of_keys() -> None:
    """Both note that the strict reader must check the spec."""
    known = frozenset({"name", "labels"})
    notes = Notes()
    assert SigsDocument({"NAME": "x", "Labels": {"a": "b"}, "labels": {"c": "d"}}, notes, known).text("name") == "x"
    assert notes.needs_check
    assert KubeDocument({"NAME": "x"}, Notes(), known).text("name") == ""


def test_documents_are_split_at_lines() -> None:
    """As in Sloth, which also removes comment lines from strings."""
    assert split("a: 1\n---\n\n--- \n# b\nc: |\n  x\n# y\n  z\n") == ["a: 1", "c: |\n  x\n\n  z"]
