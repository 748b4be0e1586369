"""docs/datadog/monitor-semantics.md says how sure each behaviour is, and each has a test that exists."""

import re
from pathlib import Path

import pytest

HERE = Path(__file__).parent
PAGE = HERE.parents[2] / "docs/datadog/monitor-semantics.md"
METHOD = HERE.parents[2] / "docs/development/datadog.md"
EVIDENCE = {"recorded", "documented", "assumed"}


def read_sections(page: Path) -> dict[str, str]:
    return dict(section.split("\n", 1) for section in page.read_text().split("\n## ")[1:])


def list_tests(text: str) -> list[str]:
    return re.findall(r"^\d+\. `(.+)`$", text, re.MULTILINE)


def rows(text: str) -> list[list[str]]:
    lines = [line for line in text.splitlines() if line.startswith("| ")]
    cells = [[cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]] for line in lines]
    return [row for row in cells if row[0] != "Behaviour"]


def test_every_behaviour_names_its_evidence() -> None:
    """Recorded, documented or assumed; and there are some of each."""
    assert {evidence for _, evidence in rows(PAGE.read_text())} == EVIDENCE


def test_each_section_names_as_many_tests_as_it_has_behaviours() -> None:
    behaviours = {title: len(rows(text)) for title, text in read_sections(PAGE).items() if rows(text)}
    assert {title: len(list_tests(text)) for title, text in read_sections(METHOD).items()} == behaviours


@pytest.mark.parametrize("named", sorted(set(list_tests(METHOD.read_text()))))
def test_every_named_test_is_there(named: str) -> None:
    """A file beside this one, and a test in it."""
    path, _, name = named.partition("::")
    assert f"\ndef {name}(" in (HERE / path).resolve().read_text()


def test_it_says_that_no_recording_holds_a_burn_rate() -> None:
    """Whoever trusts the page must know."""
    assert "No recording anywhere holds a burn-rate" in PAGE.read_text()
