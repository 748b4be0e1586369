"""The comparisons see each kind of break, and the records have nothing private."""

import gzip
import os
from pathlib import Path
from unittest import mock

import pytest

from tests.released.comparing import list_differences, list_losses
from tests.released.record_python import accepts, list_breaks, record
from tests.released.releases import FOLDERS, LATEST

HERE = Path(__file__).parent


def test_only_compatible_arguments_are_accepted():
    released = "(a, b=0, *, c=0)"
    assert accepts(lambda a, b=1, c=2, d=3: (a, b, c, d), released)
    broken = {
        "renamed": lambda x, b=0, *, c=0: (x, b, c),
        "swapped": lambda b=0, a=0, *, c=0: (a, b, c),
        "removed": lambda a, b=0: (a, b),
        "now required": lambda a, b, *, c=0: (a, b, c),
        "new and required": lambda a, b=0, *, c=0, d: (a, b, c, d),
        "now keyword-only": lambda a, *, b=0, c=0: (a, b, c),
        "now positional-only": lambda a, /, b=0, *, c=0: (a, b, c),
    }
    assert [name for name, function in broken.items() if accepts(function, released)] == []


def test_a_missing_module_name_or_attribute_is_a_break():
    names = (
        "signals.RuntimeValues(limit) .limit",
        "gone",
        "signals.Gone",
        "signals.RuntimeValues .gone",
        "signals.RuntimeValues(size)",
    )
    assert [len(list(list_breaks([f"sightline_telemetry.{name}"]))) for name in names] == [0, 1, 1, 1, 1]


@pytest.mark.parametrize(
    ("old", "new", "losses"),
    [("b\n", "b=text c\n", 0), ("exit: 1", "exit: 0", 1), ("a=text", "a=number", 1), (" b", "", 1), ("[]", "", 2)],
)
def test_a_transcript_may_only_gain_facts(old, new, losses):
    recorded = "$ rule --json\n  exit: 1\n  json.data[]: a=text b\n"
    assert len(list_losses(recorded, recorded.replace(old, new))) == losses


def test_contents_may_only_gain_keys():
    values = ({"a": [{"b": 1, "c": 2}]}, {"a": [{"b": 2}]}, {"a": [{}]}, {"a": []}, {})
    assert [len(list(list_differences({"a": [{"b": 1}]}, value))) for value in values] == [0, 1, 1, 1, 1]


def test_no_record_has_a_private_key_or_a_path_of_a_machine():
    marks = (b"PRIVATE KEY", b"/tmp/", b"/home/", b"/root/", b"/Users/", b"/work/")
    for file in HERE.rglob("*"):
        if file.is_file() and file.suffix not in {".py", ".pyc"}:
            content = gzip.decompress(file.read_bytes()) if file.suffix == ".gz" else file.read_bytes()
            assert [mark for mark in marks if mark in content] == [], file


def test_each_recorded_release_is_listed():
    assert {folder.parent for folder in HERE.rglob("stored")} == set(FOLDERS)
    assert [file.parent for file in HERE.rglob("python.txt")] == [LATEST]


def test_a_class_is_recorded_with_its_methods_and_the_attributes_of_its_instances():
    name = "sightline_core.errors.SightlineError"
    with mock.patch.dict(os.environ):
        lines = record([name])
    assert {".help", ".message", ".where", ".why"} <= set(lines[0].split())
    assert f"{name}.frame(self)" in lines
