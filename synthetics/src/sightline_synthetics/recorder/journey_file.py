"""Finds the file for a recorded journey, and writes it without replacing another."""

import os
from collections.abc import Mapping
from itertools import count
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.project.discovery import find_folder
from sightline_synthetics.catalog import VARIABLE, load_catalog
from sightline_synthetics.recorder.conversion import name_function


def prepare_file(name: str, directory: Path | None, environ: Mapping[str, str]) -> Path:
    """Return the path for a new journey, and create its directory. Called first, so that nobody records in vain.

    Raises:
        SightlineError: the file or the name is taken, or the directory cannot be written.
    """
    # Not `find_directory`, whose last resort is the shop in the installation.
    directory = directory or Path(environ.get(VARIABLE) or find_folder("journeys") or "synthetics/journeys")
    path = directory / f"{name_function(name)}.py"
    if os.path.lexists(path):
        raise SightlineError("the file exists", where=str(path), help="choose another name, or remove the file")
    try:
        directory.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise SightlineError("cannot create the directory", where=str(directory), why=error.strerror or "") from error
    if not os.access(directory, os.W_OK):
        raise SightlineError("cannot write to the directory", where=str(directory), help="use --dir")
    if taken := load_catalog(directory).checks.get(name):
        raise SightlineError(f"the name `{name}` is taken", where=str(taken.span), help="choose another name")
    return path


def save_journey(path: Path, text: str) -> Path:
    """Write a new file; if the path has been taken meanwhile, beside it. Return its path.

    Raises:
        SightlineError: it cannot be written.
    """
    for number in count(1):
        free = path if number == 1 else path.with_stem(f"{path.stem}_{number}")
        try:
            with free.open("x", encoding="utf-8") as file:
                file.write(text)
        except FileExistsError:
            continue
        except OSError as error:
            if free.is_file():
                free.unlink()
            raise SightlineError("cannot write the journey", where=str(free), why=error.strerror or "") from error
        break
    return free
