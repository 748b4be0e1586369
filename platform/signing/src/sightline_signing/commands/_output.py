"""Writes a command's JSON document to the file of `--out`, or to standard output."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.json_output import dumps
from sightline_signing.files import write_file

if TYPE_CHECKING:
    from sightline_core.console import Console

out_option = click.option(
    "-o", "--out", type=click.Path(dir_okay=False, path_type=Path), help="The file to write; default: standard output."
)


def write_document(document: Any, out: Path | None, console: Console) -> None:
    """Write JSON to a file, or to standard output.

    Raises:
        SightlineError: The file cannot be written.
    """
    if out is None or str(out) == "-":
        console.out(dumps(document), end="")
    else:
        write_file(out, dumps(document).encode())
