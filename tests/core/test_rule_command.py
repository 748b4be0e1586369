"""`sightline rule` explains codes."""

import copy
import json
import pickle

import pytest
from click.testing import CliRunner

from sightline_core.codes import Code, find
from sightline_core.rule_command import main


def run(*arguments: str):
    """Run the command."""
    return CliRunner().invoke(main, arguments, standalone_mode=False)


@pytest.mark.slow
def test_it_prints_title_text_and_fix() -> None:
    """The code can be in lower case."""
    printed = run("slo012").output
    assert printed.startswith("SLO012: alert that cannot trigger\n\nThe alert can never trigger.")
    assert "\n\nFix: Increase the objective" in printed


@pytest.mark.slow
def test_json_holds_each_code_with_its_page() -> None:
    """The codes are in the order of the arguments."""
    rows = json.loads(run("VLT131", "CORE002", "--json").output)["data"]
    assert [row["code"] for row in rows] == ["VLT131", "CORE002"]
    assert rows[1]["url"] == "sightline rule CORE002"
    assert all(row["title"] and row["explanation"] and row["fix"] for row in rows)


@pytest.mark.costly
@pytest.mark.slow
def test_all_prints_every_code() -> None:
    """With their titles."""
    printed = run("--all").output
    assert all(f"{code}: {code.summary}\n" in printed for code in find().values())


@pytest.mark.slow
@pytest.mark.parametrize(("given", "said"), [(["SLO912"], "did you mean SLO"), ([], "missing argument CODE")])
def test_unknown_codes_are_errors(given: list[str], said: str) -> None:
    """The error suggests a similar code."""
    assert said in str(run(*given).exception)


def test_a_code_is_a_string_that_keeps_its_explanation() -> None:
    """Also after copying and pickling."""
    code = Code("ABC001", "title", "text", fix="fix")
    assert code == "ABC001"
    for twin in (copy.deepcopy(code), pickle.loads(pickle.dumps(code))):  # noqa: S301 - our own
        assert (twin, twin.summary, twin.explanation, twin.fix, twin.family) == (
            "ABC001",
            "title",
            "text",
            "fix",
            "ABC",
        )
