"""What is shipped: small scripts, nothing inline, and a lock that names no registry."""

import gzip
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.console.backend import ROOT

STATIC = ROOT / "platform/local/src/sightline_local/console/static"
SOURCE = ROOT / "platform/local/console"


def test_the_scripts_are_at_most_110_kb() -> None:
    """All scripts together, gzipped as the slowest server would."""
    assert sum(len(gzip.compress(file.read_bytes(), 6)) for file in STATIC.glob("*.js")) <= 110 * 1024


def test_the_page_runs_nothing_inline_and_loads_nothing_from_elsewhere() -> None:
    """The content security policy forbids both; the page does not ask for either."""
    page = (STATIC / "index.html").read_text()
    assert re.findall(r"<script(?![^>]* src=)", page) == []
    names = re.findall(r'(?:src|href)="([^"]+)"', page)
    assert len(names) >= 3
    assert all((STATIC / name).is_file() for name in names)
    assert "url(http" not in (STATIC / "style.css").read_text()


def test_the_lock_pins_hashes_and_no_address() -> None:
    """Every package has a version and a hash; where it is downloaded from is the reader's own setting."""
    packages = json.loads((SOURCE / "package-lock.json").read_text())["packages"]
    named = {name: package for name, package in packages.items() if name}
    assert len(named) > 4
    assert [name for name, each in named.items() if "resolved" in each or "integrity" not in each] == []
    wanted = json.loads((SOURCE / "package.json").read_text())
    asked = {**wanted["dependencies"], **wanted["devDependencies"]}
    assert [version for version in asked.values() if not re.fullmatch(r"[\d.]+", version)] == []


def test_the_bundle_is_made_of_the_source() -> None:
    """Whoever changes the source commits the bundle with it."""
    command = [sys.executable, str(ROOT / ".make/console"), "--hash"]
    current = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert (STATIC.parent / "source.sha256").read_text() == current, "run `make install`, and commit the bundle"


@pytest.mark.costly
@pytest.mark.slow
def test_the_same_source_makes_the_same_bundle(tmp_path: Path) -> None:
    """Nothing of the machine is in it, and nothing was edited by hand."""
    names = subprocess.run(
        ["git", "ls-files", "platform/local/console", ".make"], cwd=ROOT, capture_output=True, text=True, check=True
    )
    for name in names.stdout.splitlines():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    (tmp_path / ".venv").symlink_to(ROOT / ".venv")
    made = tmp_path / STATIC.relative_to(ROOT)
    made.parent.mkdir(parents=True)
    subprocess.run([sys.executable, str(tmp_path / ".make/console")], check=True)
    assert {file.name: file.read_bytes() for file in made.iterdir()} == {
        file.name: file.read_bytes() for file in STATIC.iterdir()
    }
