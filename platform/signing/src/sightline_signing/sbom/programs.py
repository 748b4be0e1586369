"""Finds and runs syft, grype and cyclonedx-py."""

import re
from collections.abc import Mapping, Sequence

from sightline_core.errors import SightlineError
from sightline_core.outputs.urls import mask_logins
from sightline_core.programs import require_program, run_program

_TIMEOUT_S = 4 * 3600
"""syft may have to download and unpack an image of many gigabytes."""
_DECORATION = re.compile(r"\x1b\[[0-9;]*m|^\[[0-9]{4}\] +[A-Z]+ ", re.MULTILINE)
"""The colours, times and levels in the messages of syft and grype."""


def require_tool(name: str, environ: Mapping[str, str]) -> str:
    """Return the path of syft or grype, or raise a `SightlineError` that says how to install it."""
    fix = f"install it with `brew install {name}` or `conda install -c conda-forge {name}`"
    return require_program(name, environ, fix=fix)


def run_tool(
    command: Sequence[str], environ: Mapping[str, str], *, failure: str, where: str, fix: str = ""
) -> tuple[bytes, list[str]]:
    """Return the standard output of a program, and the lines of its messages.

    Raises:
        SightlineError: It failed; the cause has the end of its messages.
    """
    result = run_program(command, environ, timeout_s=_TIMEOUT_S)
    messages = _DECORATION.sub("", mask_logins(result.stderr)).strip().splitlines()
    if result.returncode:
        why = "\n".join(messages[-6:])[-1500:] or f"exit code {result.returncode}"
        raise SightlineError(failure, where=where, why=why, help=fix)
    return result.stdout, messages
