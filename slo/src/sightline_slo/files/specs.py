"""Finds and reads the files of specs."""

import os
import re
from collections.abc import Callable, Iterable
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import YAML, read_texts
from sightline_core.project.discovery import is_project_file

KUSTOMIZATION = "kustomization"
"""The name of the file that lists a directory's manifests for Kustomize. It may lack `apiVersion` and `kind`."""


def read(paths: Iterable[str], include: Iterable[str] = (), exclude: Iterable[str] = ()) -> dict[str, str]:
    """Read files, every YAML file below directories except Kustomize's, and `-` for standard input.

    `include` and `exclude` are regular expressions that are searched for in the paths of files in directories. A file
    that is given as a path itself is always read.

    Raises:
        SightlineError: an expression is invalid, or a file cannot be read.
    """
    return read_texts(paths, YAML, make_selector(include, exclude))


def make_selector(include: Iterable[str], exclude: Iterable[str], root: Path | None = None) -> Callable[[str], bool]:
    """Return the function that decides by its path whether a YAML file in a directory is read.

    With `root`, the expressions see the path relative to it.

    Raises:
        SightlineError: an expression is invalid.
    """
    included, excluded = _compile_patterns(include), _compile_patterns(exclude)

    def is_selected(path: str) -> bool:
        name = path if root is None else os.path.relpath(path, root)
        matches = not included or any(pattern.search(name) for pattern in included)
        return (
            matches
            and Path(path).stem.lower() != KUSTOMIZATION
            and not is_project_file(Path(path))
            and not any(pattern.search(name) for pattern in excluded)
        )

    return is_selected


def _compile_patterns(texts: Iterable[str]) -> list[re.Pattern[str]]:
    patterns = []
    for text in texts:
        try:
            patterns.append(re.compile(text))
        except re.error as error:
            raise SightlineError("invalid regular expression", where=text, why=str(error)) from error
    return patterns
