"""Finds the stock tools, and runs them on copies of the files, without the user's configuration or credentials."""

import os
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from sightline_core import atomic_files
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.programs import ProgramResult, find_program, name_variable, run_program

TIMEOUT_SECONDS = 1800
_INHERITED = ("PATH", "LANG", "LC_ALL", "SSL_CERT_FILE", "HTTPS_PROXY", "NO_PROXY", "LD_LIBRARY_PATH")


class ToolError(Exception):
    """A program did not give an answer."""


@dataclass(frozen=True, slots=True)
class ToolResult:
    """What a tool did: `note` says what it left out, or why. `findings` has a list for each environment."""

    tool: str
    state: Literal["ran", "not run", "failed"]
    note: str = ""
    findings: Sequence[Sequence[Diagnostic]] = ()


def find_tool(name: str) -> str | None:
    """Return a program, also from this Python environment or `make tools`. An empty or wrong variable turns it off."""
    if os.environ.get(name_variable(name)) == "":
        return None
    try:
        # Not the working directory's `.tools`, which may belong to the files that are checked.
        return find_program(name, folders=(Path(sys.executable).parent, Path(sys.prefix).parent / ".tools/bin"))
    except SightlineError:
        return None


def describe_missing(name: str) -> str:
    """Return why a program was not run."""
    variable = name_variable(name)
    return f"{variable} names no program" if variable in os.environ else f"{name} is not installed"


@contextmanager
def make_workspace(files: Mapping[str, str]) -> Iterator[Path]:
    """Write files into a temporary folder."""
    with tempfile.TemporaryDirectory(prefix="sightline-eks-check-") as folder:
        for name, text in files.items():
            atomic_files.write_text(Path(folder, name), text)
        yield Path(folder)


def run_tool(command: Sequence[str], folder: Path, **variables: str) -> ProgramResult:
    """Run a program in a workspace, which is also its home.

    Raises:
        ToolError: It cannot be started, or does not end.
    """
    environment = {name: os.environ[name] for name in _INHERITED if name in os.environ}
    environment |= {"HOME": str(folder), "TMPDIR": str(folder), "AWS_EC2_METADATA_DISABLED": "true", **variables}
    try:
        return run_program(command, environment, cwd=folder, timeout_s=TIMEOUT_SECONDS)
    except SightlineError as error:
        raise ToolError(f"{error.message}: {error.why}" if error.why else error.message) from error


def describe_failure(done: ProgramResult) -> str:
    """Return the last line of a program's standard error."""
    lines = [line for line in done.stderr.splitlines() if line.strip() and not line.startswith("Use --debug")]
    return lines[-1].strip()[:400] if lines else f"exit code {done.returncode} without a readable answer"
