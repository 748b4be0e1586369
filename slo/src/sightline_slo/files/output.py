"""Writes generated files into a directory: all of them or none. Files that are no longer generated are deleted.

The files are written into a hidden directory first, and moved when the last one is complete. A manifest lists the
generated files; other files are never deleted. It is written twice: before the move with the old and the new names, so
that the next run can clean up if this one is killed, and after it with the new ones.
"""

import json
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_slo.files.staged_files import Staging

MANIFEST = ".sightline-slo"
_NAME = re.compile(r"(corrections/)?[^/\0]+")


def write(directory: Path, backend: str, files: Iterable[tuple[str, str]]) -> tuple[list[Path], list[Path]]:
    """Write files, given by name and text, and delete the other files that this backend generated before.

    Returns:
        The paths of the files, and those of the deleted ones.

    Raises:
        SightlineError: a file cannot be written. Each file then has either its old or its new content.
    """
    manifest = _read_manifest(directory)
    previous = manifest.get(backend, [])
    others = {name for key, names in manifest.items() if key != backend for name in names}
    written: list[str] = []
    path = directory
    try:
        directory.mkdir(parents=True, exist_ok=True)
        with Staging(directory, durable=True) as staging:
            for name, text in files:
                path = directory / name
                written.append(name)
                if not _has_text(path, text):
                    staging.add(path, text)
            path = directory
            _write_manifest(directory, {**manifest, backend: sorted({*previous, *written})})
            staging.move()
        stale = sorted(set(previous) - set(written) - others)
        for name in stale:
            path = directory / name
            path.unlink(missing_ok=True)
        path = directory
        _write_manifest(directory, {**manifest, backend: sorted(written)})
        for temporary in directory.glob(f".{MANIFEST}.*.tmp"):
            temporary.unlink(missing_ok=True)
    except OSError as error:
        raise SightlineError("cannot write the generated files", where=str(path), why=str(error.strerror)) from error
    return [directory / name for name in written], [directory / name for name in stale]


def _has_text(path: Path, text: str) -> bool:
    """Whether a file already has this text. It is then not written, and keeps its timestamp."""
    # Reading from a pipe or a device could block.
    return path.is_file() and path.read_bytes() == text.encode()


def _write_manifest(directory: Path, names: Mapping[str, Iterable[str]]) -> None:
    atomic_files.write_text(
        directory / MANIFEST, json.dumps({"version": 1, "files": names}, indent=1, sort_keys=True) + "\n"
    )


def _read_manifest(directory: Path) -> dict[str, list[str]]:
    path = directory / MANIFEST
    try:
        data: Any = json.loads(path.read_text(encoding="utf-8"))
        # Names outside of the directory are ignored, because files in the manifest may be deleted.
        return {
            str(backend): [name for name in names if _NAME.fullmatch(name) and ".." not in name.split("/")]
            for backend, names in data["files"].items()
        }
    except FileNotFoundError, NotADirectoryError:
        return {}
    except (OSError, ValueError, TypeError, AttributeError, KeyError) as error:
        help_text = "delete it, and delete outdated files of earlier runs by hand"
        raise SightlineError(
            "cannot read the manifest of generated files", where=str(path), why=str(error), help=help_text
        ) from error
