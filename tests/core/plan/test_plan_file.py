"""Saving plans, and refusing files that are not valid plans."""

import json
from pathlib import Path
from typing import Any

import pytest

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.plan.plan_file import PlanFormat, find_outdated, parse, save

CODE = Code("CORE999", "invalid saved plan", "The file is no plan.", fix="Plan again.")
FORMAT = PlanFormat("clusters-plan", 3, CODE, "plan --out FILE", "set CLUSTER")
TEXT = FORMAT.to_text("one", {"changes": [{"key": "a"}]})


def test_a_saved_plan_is_read_back() -> None:
    """The same content gives the same text."""
    content = FORMAT.from_text(TEXT, "plan.json", "one")
    assert content == {"target": "one", "changes": [{"key": "a"}]}
    assert FORMAT.to_text("one", {"changes": [{"key": "a"}]}) == TEXT


def altered(**more: Any) -> str:
    return json.dumps({**json.loads(TEXT), **more})


@pytest.mark.parametrize(
    ("text", "target", "message", "way_out"),
    [
        (TEXT, "two", "`plan.json` is a plan for one, not two", "set CLUSTER"),
        (TEXT.replace('"a"', '"b"'), "one", "`plan.json` was edited", "plan again"),
        (altered(version=2), "one", "unsupported version 2 of the plan `plan.json`, expected 3", "with this release"),
        (altered(format="other"), "one", "`plan.json` is not a saved plan", "`plan --out FILE`"),
        ('{"format": "clusters-plan"}', "one", "`plan.json` is not a saved plan", "`plan --out FILE`"),
        ("[1]", "one", "`plan.json` is not a saved plan", "`plan --out FILE`"),
        ("[" * 9000, "one", "`plan.json` is not a saved plan", "`plan --out FILE`"),
    ],
)
def test_invalid_files_are_refused(text: str, target: str, message: str, way_out: str) -> None:
    """The finding says what is wrong and how to fix it."""
    found = FORMAT.from_text(text, "plan.json", target)
    assert isinstance(found, Diagnostic)
    assert (found.code, found.message) == (CODE, message)
    assert way_out in found.help


def test_an_unwritable_file_is_an_error(tmp_path: Path) -> None:
    """If the path is a directory, the error names it."""
    with pytest.raises(SightlineError, match="cannot save the plan") as error:
        save(tmp_path, "text", help="use a file")
    assert error.value.diagnostic().help == "use a file"


def test_the_first_difference_to_a_saved_plan_is_reported() -> None:
    """The order is that of the reasons, and a field that was not saved counts as changed."""
    reasons = {"spec": "the spec has changed", "plan": "the cluster has changed"}
    recorded = parse('{"spec": "a", "plan": [1, 2]}')
    assert find_outdated(recorded, {"spec": "a", "plan": (1, 2)}, reasons) == ""
    assert find_outdated(recorded, {"spec": "b", "plan": ()}, reasons) == "the spec has changed"
    assert find_outdated({"spec": "a"}, {"spec": "a", "plan": (1, 2)}, reasons) == "the cluster has changed"
