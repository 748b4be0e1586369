"""Finds the stock tools, and runs them on copies of the files, without the user's configuration or credentials."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Literal

from sightline_core import atomic

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_core.diagnostics import Diagnostic

TIMEOUT_SECONDS = 1800
_INHERITED = ("PATH", "LANG", "LC_ALL", "SSL_CERT_FILE", "HTTPS_PROXY", "NO_PROXY", "LD_LIBRARY_PATH")


class ToolError(Exception):
    """A program did not give an answer."""


@dataclass(frozen=True, slots=True)
class Outcome:
    """What a tool did: `note` says what it left out, or why. `findings` has a list for each environment."""

    tool: str
    state: Literal["ran", "not run", "failed"]
    note: str = ""
    findings: Sequence[Sequence[Diagnostic]] = ()


def name_variable(name: str) -> str:
    """Return the environment variable that names a program."""
    return f"SIGHTLINE_{name.upper().replace('-', '_')}"


def find_program(name: str) -> str | None:
    """Return a program: that of its variable, of this Python environment, of `make tools`, or of the PATH."""
    if (named := os.environ.get(name_variable(name))) is not None:
        found = shutil.which(named)
    else:
        # Not the working directory's `.tools`, which may belong to the files that are checked.
        folders = (Path(sys.executable).parent, Path(sys.prefix).parent / ".tools/bin", os.environ.get("PATH", ""))
        found = shutil.which(name, path=os.pathsep.join(map(str, folders)))
    return str(Path(found).absolute()) if found else None


def describe_missing(name: str) -> str:
    """Return why a program was not run."""
    variable = name_variable(name)
    return f"{variable} names no program" if variable in os.environ else f"{name} is not installed"


@contextmanager
def make_workspace(files: Mapping[str, str]) -> Iterator[Path]:
    """Write files into a temporary folder."""
    with tempfile.TemporaryDirectory(prefix="sightline-eks-check-") as folder:
        for name, text in files.items():
            atomic.write_text(Path(folder, name), text)
        yield Path(folder)


def run_program(command: Sequence[str], folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run a program in a workspace, which is also its home.

    Raises:
        ToolError: It cannot be started, or does not end.
    """
    environment = {name: os.environ[name] for name in _INHERITED if name in os.environ}
    environment |= {"HOME": str(folder), "TMPDIR": str(folder), "AWS_EC2_METADATA_DISABLED": "true", **variables}
    try:
        return subprocess.run(  # noqa: S603 - a program of `find_program`, without a shell
            command,
            cwd=folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
    except OSError as error:
        raise ToolError(f"cannot start it: {error.strerror}") from error
    except subprocess.TimeoutExpired as error:
        raise ToolError(f"no answer in {TIMEOUT_SECONDS} s") from error


def describe_failure(done: subprocess.CompletedProcess[str]) -> str:
    """Return the last words of a program."""
    lines = [line for line in done.stderr.splitlines() if line.strip() and not line.startswith("Use --debug")]
    return lines[-1].strip()[:400] if lines else f"exit code {done.returncode} without a readable answer"
