"""Runs `sightline` as a user does, with addresses that lead only to servers of the test."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

from tests.support.paths import SIGHTLINE


def make_environ(folder: Path, **more: str) -> dict[str, str]:
    """Return the variables of a runner that sends no telemetry and keeps its files in the folder."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("DD_", "OTEL_"))}
    kept.pop("SIGHTLINE_TARGET", None)
    return kept | {"SIGHTLINE_TELEMETRY": "none", "XDG_CACHE_HOME": str(folder / "cache"), **more}


def sightline(folder: Path, *words: object, **environ: str) -> subprocess.CompletedProcess[str]:
    command = [SIGHTLINE, *map(str, words)]
    env = make_environ(folder, **environ)
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False, timeout=600)


def read_tests(folder: Path) -> dict[str, Any]:
    """Return the compiled tests by their names."""
    return {file.name.split(".")[1]: json.loads(file.read_text()) for file in sorted(folder.glob("synthetics.*.json"))}
