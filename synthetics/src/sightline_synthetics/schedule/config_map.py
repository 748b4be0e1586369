"""The files of a directory of journeys that go into a ConfigMap."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_synthetics.directory import is_source, list_files

LARGEST = 1024 * 1024
"""Kubernetes' limit for the data of a ConfigMap."""
_PRIVATE_KEY = re.compile(rb"-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY-----")


@dataclass(frozen=True, slots=True)
class Bundle:
    """The contents by relative path; the paths of other files, and of those with private keys, which are left out."""

    files: Mapping[str, bytes]
    others: Sequence[str] = ()
    private: Sequence[str] = ()


def read_bundle(directory: Path, include: Sequence[str] = ()) -> Bundle:
    """Return the code, YAML and certificates of a directory, and the files that match a pattern of `include`.

    Raises:
        SightlineError: a file cannot be read, or they are too large together.
    """
    files: dict[str, bytes] = {}
    others, private, size = [], [], 0
    for file in list_files(directory):
        path = file.relative_to(directory).as_posix()
        wanted = is_source(file) or file.suffix in {".pem", ".crt"} or any(fnmatchcase(path, one) for one in include)
        if not file.is_file() or not wanted:
            others.append(path)
            continue
        try:
            content = read_bytes(file)
        except OSError as error:
            raise SightlineError("cannot read a file", where=str(file), why=error.strerror or "") from None
        if _PRIVATE_KEY.search(content):
            private.append(path)
            continue
        files[path] = content
        size += len(content)
        if size > LARGEST:
            why = f"with {path}, the files have more than 1 MiB"
            fix = "split the directory, or put large files into an image of your own"
            raise SightlineError("too large for a ConfigMap", where=str(directory), why=why, help=fix)
    return Bundle(files, others, private)
