"""The command that opens the console of a run after it has ended."""

from __future__ import annotations

import shutil
import sysconfig
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.outputs import shell
from sightline_demo.context import command
from sightline_demo.summary import REOPEN

if TYPE_CHECKING:
    from sightline_demo.context import RunContext


def format_reopen_command(context: RunContext) -> str:
    """Return a command line that works in any directory, and serves the console at the address that it had."""
    words = [*_find_program(), "local", "serve", "--data", str(context.backend_folder)]
    if context.options.free_ports or context.ports.moved:
        words += ["--api-port", str(context.ports["api"])]
        words += ["--agent-port", "0", "--otlp-port", "0", "--dogstatsd-port", "0"]
    return shell.command(*words)


def print_reopen_hint(context: RunContext) -> None:
    """Say how to open a run that was stopped, if the backend has stored anything."""
    if context.backend_folder.is_dir():
        context.console.note(REOPEN)
        context.note(format_reopen_command(context))


def _find_program() -> list[str]:
    """Return how to start this installation, which after `make demo` is not on the PATH."""
    script = Path(sysconfig.get_path("scripts")) / "sightline"
    if not script.is_file():
        return command()
    found = shutil.which("sightline")
    # `uv run` and `uvx` put the script's own directory on the PATH, but only while the demo runs.
    linked = found is not None and Path(found) != script and script.samefile(found)
    return ["sightline" if linked else str(script)]
