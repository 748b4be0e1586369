"""Copies the example project, edits the copy, and runs its tests."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

BILLING = Path(__file__).parent / "billing"


def copy_billing(folder: Path) -> Path:
    return Path(shutil.copytree(BILLING, folder / "billing", ignore=shutil.ignore_patterns("__pycache__", ".*")))


def replace_text(project: Path, old: str, new: str) -> None:
    """Replace a text in the application and in its tests, as the author of a change would, but not in the monitors."""
    files = [*project.glob("billing/*.py"), *project.glob("tests/*.py")]
    assert any(old in file.read_text() for file in files), old
    for file in files:
        file.write_text(file.read_text().replace(old, new))


def run_pytest(project: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run pytest with the plugins that such a project has, among the many of this repository."""
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("SIGHTLINE_", "PYTEST_"))}
    plugins = ["--disable-plugin-autoload", "-p", "ddtrace", "-p", "xdist"]
    command = [sys.executable, "-m", "pytest", "-q", "--tb=short", *plugins, *arguments]
    return subprocess.run(command, cwd=project, env=variables, capture_output=True, text=True, check=False)
