"""Finds and runs external programs, such as git or kubectl. `SIGHTLINE_<PROGRAM>` overrides PATH.

Not for commands that a user writes: the variable of `env` or `host` would be one of Sightline's settings.
"""

import os
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.outputs import shell

DEFAULT_TIMEOUT_S = 600


@dataclass(frozen=True, slots=True, repr=False)
class ProgramResult:
    """The exit code and the output of a program. The repr hides them, as output may have secrets."""

    returncode: int
    stdout: bytes
    stderr: str

    @property
    def text(self) -> str:
        """The standard output as UTF-8, with invalid bytes replaced."""
        return self.stdout.decode(errors="replace")


def name_variable(program: str) -> str:
    """Return the environment variable that overrides a program, such as `SIGHTLINE_CFN_LINT`."""
    return f"SIGHTLINE_{program.upper().replace('-', '_')}"


def find_program(
    name: str, environ: Mapping[str, str] = os.environ, *, folders: Sequence[Path] = (), fix: str = "install it"
) -> str | None:
    """Return the absolute path of a program: from its variable unless that is empty, else from `folders` or PATH.

    Raises:
        SightlineError: The variable names no program. `fix` says how to install one.
    """
    variable, search_path = name_variable(name), environ.get("PATH", os.defpath)
    if override := environ.get(variable):
        path = shutil.which(override, path=search_path)
        if path is None:
            raise SightlineError(f"{variable} names no program", where=override, help=f"{fix}, or correct {variable}")
    else:
        path = shutil.which(name, path=os.pathsep.join([*map(str, folders), search_path]))
    return str(Path(path).absolute()) if path else None


def require_program(
    name: str, environ: Mapping[str, str] = os.environ, *, folders: Sequence[Path] = (), fix: str = "install it"
) -> str:
    """Return the path that `find_program` finds.

    Raises:
        SightlineError: There is none.
    """
    if path := find_program(name, environ, folders=folders, fix=fix):
        return path
    raise SightlineError(f"{name} is not installed", help=f"{fix}, or set {name_variable(name)} to its path")


def run_program(
    command: Sequence[str],
    environ: Mapping[str, str] | None = None,
    *,
    stdin: str | None = "",
    cwd: Path | None = None,
    timeout_s: float = DEFAULT_TIMEOUT_S,
    fix: str = "",
) -> ProgramResult:
    """Run a program, given by name or by path, and return its result whatever the exit code.

    With None, it inherits `environ` or `stdin`. Errors do not show its arguments, input or output.

    Raises:
        SightlineError: It is not installed, cannot be started, or was killed at the timeout. `fix` is the help of
            the last two.
    """
    program, *arguments = command
    name = Path(program).name
    if program == name:
        program = require_program(name, os.environ if environ is None else environ)
    try:
        process = subprocess.run(  # noqa: S603 - no shell
            [program, *arguments],
            input=stdin.encode() if stdin else None,
            # Not an empty pipe, which some programs take for their input.
            stdin=subprocess.DEVNULL if stdin == "" else None,
            env=environ,
            cwd=cwd,
            capture_output=True,
            timeout=timeout_s,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise SightlineError(f"{name} did not finish in {timeout_s:g} s", where=program, help=fix) from None
    except OSError as error:
        raise SightlineError(f"cannot run {name}", where=program, why=error.strerror or "", help=fix) from None
    return ProgramResult(process.returncode, process.stdout, process.stderr.decode(errors="replace"))


def check_output(*command: str, stdin: str | None = "", timeout_s: float = DEFAULT_TIMEOUT_S, fix: str = "") -> str:
    """Return the standard output of a program that must succeed.

    Raises:
        SightlineError: See `run_program`; or it failed. That error has the command and its standard error.
    """
    result = run_program(command, stdin=stdin, timeout_s=timeout_s, fix=fix)
    if result.returncode:
        name = Path(command[0]).name
        raise SightlineError(f"{name} failed", where=shell.command(*command), why=result.stderr.strip(), help=fix)
    return result.text
