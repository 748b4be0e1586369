"""Tells which files of a directory are pytest's, without running any."""

import ast
import re
from dataclasses import dataclass
from pathlib import Path

from sightline_synthetics.journey_files import list_files

_TESTS = re.compile(rb"(?m)^[ \t]*(?:async )?def test|^class Test|^test_\w+ =")
_PYTEST_FILE = re.compile(r"test_.*\.py|.*_test\.py|conftest\.py|pytest\.(?:ini|toml)")
_DECLARES = re.compile(
    rb"(?m)^(?:@|\w+ = )[\w.]*(?<!mark\.)(?<!no_)journey\w*\("
    rb"|sightline_synthetics[\w.]* import (?:[\w, ]*|\([^)]*)\b(?i:journeys?)\b|import sightline_synthetics\.journeys"
)
_RELATIVE_IMPORT = re.compile(rb"(?m)^[ \t]*from \.")


@dataclass(frozen=True, slots=True)
class Layout:
    """What a directory holds.

    Args:
        has_suite: whether pytest may find tests.
        declaring: the files to search for `@journey`. Scripts beside a suite, such as `reset_db.py`, must not run.
        loose: files with tests that pytest would not find by their names, or whose relative imports need a package.
    """

    has_suite: bool
    declaring: tuple[Path, ...]
    loose: tuple[Path, ...]


def read_layout(directory: Path) -> Layout:
    """Return the layout of a directory."""
    # In the volume of a ConfigMap, folders are links.
    folders = [directory, *(path for path in directory.glob("[!.]*") if path.is_symlink())]
    texts = {file: _read_code(file) for folder in folders for file in list_files(folder)}
    tests = {file for file, text in texts.items() if _PYTEST_FILE.fullmatch(file.name) or _TESTS.search(text)}
    declares = {file for file, text in texts.items() if _DECLARES.search(text)}
    top = [file for file in sorted(directory.glob("[!_.]*.py")) if file.name != "conftest.py"]
    # A file that is cut off may have had journeys, whose monitors must not be deleted for that.
    others = {file for file in top if file not in tests and (declares or not tests or not _is_python(file))}
    declaring = [file for file in top if file in declares or file in others]
    is_package = directory / "__init__.py" in texts
    loose = [
        file
        for file in top
        if file in tests
        and (not _PYTEST_FILE.fullmatch(file.name) or (not is_package and _RELATIVE_IMPORT.search(texts[file])))
    ]
    return Layout(bool(tests), tuple(declaring), tuple(loose))


def _is_python(file: Path) -> bool:
    try:
        ast.parse(file.read_bytes())
    except OSError, SyntaxError, ValueError:
        return False
    return True


def _read_code(file: Path) -> bytes:
    try:
        return file.read_bytes() if file.suffix == ".py" and file.is_file() else b""
    except OSError:
        return b""  # the import reports it
