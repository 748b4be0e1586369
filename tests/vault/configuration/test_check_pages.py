"""The codes of plan and apply are what their pages say: a model, and what Vault answers."""

from __future__ import annotations

import datetime as dt
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
import yaml

from sightline_core.render import render
from sightline_vault.client import Secret
from sightline_vault.configuration.request import PlanRequest
from sightline_vault.configuration.saved import PlanInputs, find_stale
from sightline_vault.model import read_spec_file
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer
from tests.vault.configuration.canned import Canned

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic

CODES = [each for each in examples("VLT") if "VLT200" <= each < "VLT250"]
NOW = dt.datetime.fromtimestamp(1_800_000_000, dt.UTC)


def findings(folder: Path, vault: dict[str, Any]) -> list[Diagnostic]:
    """Plan the model of a folder against what Vault answers, as the command does."""
    file = folder / "cluster.yaml"
    spec, found = read_spec_file(file)
    assert spec is not None, found
    reviewers = {name: Secret(text) for name, text in vault.get("reviewers", {}).items()}
    request = PlanRequest(str(file), file.read_text(), spec, reviewers=reviewers, now=NOW, **vault.get("options", {}))
    made = request.find_drift(Canned(vault.get("get"), vault.get("lists"), vault.get("denied", ())))
    problems = list(made.problems)
    saved = folder / "plan.json"
    if saved.exists():
        problems += find_stale(saved.read_text(), PlanInputs(request.text, "", prune=False, destroy=()), made)
    return problems


@pytest.mark.parametrize("code", CODES)
def test_the_bad_example_gives_this_code_alone_and_the_answer_of_the_page(
    code: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One fault gives one finding, at its place."""
    monkeypatch.chdir(EXAMPLES)
    folder = Path(code)
    found = findings(folder, yaml.safe_load((folder / "vault.yaml").read_text()))
    assert [each.code for each in found] == [code]
    hold_answer(code, render(found, {str(folder / "cluster.yaml"): (folder / "cluster.yaml").read_text()}))


@pytest.mark.parametrize("code", ["VLT200", "VLT201", "VLT202", "VLT204", "VLT205", "VLT206", "VLT207", "VLT208"])
def test_the_good_example_has_no_findings(code: str, tmp_path: Path) -> None:
    """With the file at fault replaced by what the page recommends."""
    for each in (EXAMPLES / code).iterdir():
        (tmp_path / each.name).write_text(each.read_text())
    for _, name, text in good(code):
        (tmp_path / name).write_text(text)
    assert findings(tmp_path, yaml.safe_load((tmp_path / "vault.yaml").read_text())) == []
