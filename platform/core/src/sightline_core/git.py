"""Asks Git about a folder."""

from __future__ import annotations

import os
import subprocess
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pathlib import Path


def run_git(directory: Path, *arguments: str) -> str:
    """Return the output of Git; empty if it fails or is not installed."""
    command = ["git", "-C", str(directory), *arguments]
    try:
        done = subprocess.run(command, capture_output=True, check=False)  # noqa: S603 - fixed arguments
    except OSError:
        return ""
    return os.fsdecode(done.stdout).strip()
