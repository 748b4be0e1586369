"""Reads files by names that are relative to the project, so that evidence names no folder of a machine."""

from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.files import YAML_AND_JSON, read_texts

if TYPE_CHECKING:
    from sightline_compliance.project.model import Project

Texts = tuple[tuple[str, str], ...]
"""Names and texts. It is hashable, so that the findings of unchanged files can be cached."""


def read_files(project: Project, paths: Sequence[str], suffixes: Collection[str] = YAML_AND_JSON) -> Texts:
    """Read files, and those in folders that have one of the suffixes.

    Raises:
        SightlineError: A file cannot be read, or a folder has none.
    """
    texts: dict[str, str] = {}
    for path in paths:
        # With a folder before it, `-` is not standard input.
        contents = read_texts([f"{project.root}/-" if path == "-" else str(project.root / path)], suffixes)
        if not contents:
            raise SightlineError("no files found", where=path, why=f"none ends in {' or '.join(sorted(suffixes))}")
        texts |= {project.shorten(name): text for name, text in contents.items()}
    for name, text in texts.items():
        project.record(name, text.encode())
    return tuple(texts.items())
