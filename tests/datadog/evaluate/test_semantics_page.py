"""docs/datadog/monitor-semantics.md names tests that exist, and how sure each behaviour is."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

HERE = Path(__file__).parent
PAGE = HERE.parents[2] / "docs/datadog/monitor-semantics.md"
EVIDENCE = {"recorded", "documented", "assumed"}


def rows() -> list[list[str]]:
    lines = [line for line in PAGE.read_text().splitlines() if line.startswith("| ")]
    cells = [[cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]] for line in lines]
    return [row for row in cells if row[0] != "Behaviour"]


def test_every_behaviour_names_its_evidence() -> None:
    """Recorded, documented or assumed; and there are some of each."""
    assert {evidence for _, evidence, _ in rows()} == EVIDENCE


@pytest.mark.parametrize("named", sorted({test.strip("`") for _, _, test in rows()}))
def test_every_named_test_is_there(named: str) -> None:
    """A file beside this one, and a test in it."""
    path, _, name = named.partition("::")
    assert f"\ndef {name}(" in (HERE / path).resolve().read_text()


def test_it_says_that_no_recording_holds_a_burn_rate() -> None:
    """Whoever trusts the page must know."""
    assert "No recording anywhere holds a burn-rate" in PAGE.read_text()
