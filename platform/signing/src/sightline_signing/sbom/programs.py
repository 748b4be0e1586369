"""Finds and runs syft, grype and cyclonedx-py."""

from __future__ import annotations

import re
import shutil
import subprocess
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.outputs.urls import mask_logins

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

_DECORATION = re.compile(r"\x1b\[[0-9;]*m|^\[[0-9]{4}\] +[A-Z]+ ", re.MULTILINE)
"""The colours, times and levels in the messages of syft and grype."""


def find_program(name: str, environ: Mapping[str, str]) -> str:
    """Return the program that `SIGHTLINE_NAME` names, or the one in the PATH.

    Raises:
        SightlineError: There is none.
    """
    variable = f"SIGHTLINE_{name.upper()}"
    named = environ.get(variable)
    if found := shutil.which(named or name, path=environ.get("PATH")):
        return found
    raise SightlineError(
        f"{variable} names no program" if named else f"{name} is not installed",
        help=f"install it with `brew install {name}` or `conda install -c conda-forge {name}`, or set {variable}",
    )


def run_program(
    command: Sequence[str], environ: Mapping[str, str], *, failure: str, where: str, fix: str = ""
) -> tuple[bytes, list[str]]:
    """Return the standard output of a program, and the lines of its messages.

    Raises:
        SightlineError: It failed; the cause has the end of its messages.
    """
    try:
        done = subprocess.run(command, env=environ, stdin=subprocess.DEVNULL, capture_output=True, check=False)  # noqa: S603 - no shell
    except OSError as error:
        raise SightlineError(failure, where=command[0], why=error.strerror or "") from error
    said = _DECORATION.sub("", mask_logins(done.stderr.decode(errors="replace"))).strip().splitlines()
    if done.returncode:
        why = "\n".join(said[-6:])[-1500:] or f"exit code {done.returncode}"
        raise SightlineError(failure, where=where, why=why, help=fix)
    return done.stdout, said
