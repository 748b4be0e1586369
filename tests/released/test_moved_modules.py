"""Moved modules keep their old names for users, and the project itself uses the new ones."""

import os
import re
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from sightline_core.moved_modules import read_moves

ROOT = Path(__file__).parents[2]
MOVES = read_moves()


def test_an_old_name_is_the_same_module():
    from sightline_kube import checker, judging
    from sightline_slo.backtest import replay
    from sightline_slo.backtesting import replay as old_replay

    assert (judging, old_replay) == (checker, replay)
    assert judging.__spec__.name == "sightline_kube.checker"


@pytest.mark.parametrize("name", ["sightline_kube.unknown", "sightline_slo.backtesting.unknown"])
def test_an_unknown_module_is_not_found(name):
    with pytest.raises(ModuleNotFoundError, match=name):
        import_module(name)


@pytest.mark.slow
@pytest.mark.parametrize("package", sorted({name.partition(".")[0] for name in MOVES}))
def test_old_names_work_in_a_new_process(package):
    """Nothing else has imported `sightline_core` there."""
    names = [name for name in MOVES if name.startswith(f"{package}.")]
    environment = os.environ | {"LOCUST_SKIP_MONKEY_PATCH": "1"}
    subprocess.run([sys.executable, "-I", "-c", f"import {', '.join(names)}"], env=environment, check=True)


def test_the_project_uses_no_old_name():
    command = ["git", "grep", "-hIF", "sightline_", "--", ":!tests/released", ":!*/moved_modules.txt"]
    text = subprocess.check_output(command, cwd=ROOT, text=True)
    used = set(re.findall(r"sightline_\w+(?:\.\w+)+", text))
    assert "sightline_core.errors" in used
    assert (used | {name.rpartition(".")[0] for name in used}) & MOVES.keys() == set()
