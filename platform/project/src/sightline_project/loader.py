"""Loads the project of the working directory."""

from pathlib import Path

from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.project.discovery import is_project_file, list_candidates
from sightline_core.project.model import Project
from sightline_core.project.reader import read_project


def find_file() -> Path | None:
    """Return the nearest project file, or else the nearest file of such a name, whose mistakes are then reported."""
    candidates = list(list_candidates(Path()))
    return next(filter(is_project_file, candidates), candidates[0] if candidates else None)


def load_project() -> tuple[Project | None, list[Diagnostic], dict[str, str]]:
    """Return the project, None if its file has errors, with the findings and the text by file name.

    Raises:
        SightlineError: there is no project file, or it cannot be read.
    """
    file = find_file()
    if file is None:
        raise SightlineError(
            "no sightline.yaml in this folder or above it",
            where=str(Path.cwd()),
            help="create one with `sightline init`",
        )
    text = read_text(file)
    return (*read_project(text, file), {str(file): text})
