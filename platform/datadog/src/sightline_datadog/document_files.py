"""Reads and writes documents as files called `<kind>.<key>.json` or `.yaml`, with the JSON of Datadog's API."""

import json
import os
import re
from collections.abc import Iterable, Sequence
from pathlib import Path
from urllib.parse import quote

from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.project.discovery import is_project_file
from sightline_datadog.documents import Document, Kind
from sightline_datadog.reader import ENDINGS, parse_documents

TEST_ENDINGS = (".test.yaml", ".test.yml")
_TEST_FIELD = re.compile(r"""\btests["']?\s*:""")


def file_name(document: Document) -> str:
    """Return the file name of a document, which is unique and from which the key can be read back."""
    return f"{document.kind}.{quote(document.key, safe='')}.json"


def to_json(document: Document) -> str:
    """Return the body as JSON with sorted keys, and the ID of the object that it was imported from."""
    return json.dumps({**document.body, **_id_field(document)}, indent=2, sort_keys=True, ensure_ascii=False) + "\n"


def _id_field(document: Document) -> dict[str, int | str]:
    """Return the ID as Datadog returns it: a number for monitors."""
    if not document.id:
        return {}
    if document.kind is Kind.MONITOR and document.id.isdecimal():
        return {"id": int(document.id)}
    return {"public_id" if document.kind is Kind.SYNTHETICS else "id": document.id}


def write(directory: Path, documents: Iterable[Document]) -> list[Path]:
    """Write each document; other files in the directory are kept.

    Raises:
        SightlineError: the directory or a file cannot be written. No file is written partly.
    """
    # Imported here, because it is slow to import, and checks only read.
    from sightline_core import atomic_files

    written = []
    for document in documents:
        path = directory / file_name(document)
        try:
            atomic_files.write_text(path, to_json(document))
        except OSError as error:
            raise SightlineError("cannot write a document", where=str(path), why=str(error.strerror)) from error
        written.append(path)
    return written


def read(paths: Sequence[Path], *, guess: bool = False) -> tuple[list[Document], list[Diagnostic], dict[str, str]]:
    """Read documents from files, and from the JSON and YAML files of directories.

    Args:
        paths: files and directories.
        guess: whether to guess the kind from the content if neither the file's name nor a header has it.

    Returns:
        The documents, the findings, and the text of each file by its name.

    Raises:
        SightlineError: a file cannot be read.
    """
    documents: list[Document] = []
    findings: list[Diagnostic] = []
    files = [file for path in paths for file in (list_documents(path) if path.is_dir() else [path])]
    # All are read before any is parsed, so that one that is too large is refused at once.
    sources = {str(path): read_text(path) for path in files}
    for path in files:
        parsed, wrong = parse_documents(sources[str(path)], str(path), path.name, guess=guess)
        documents += parsed
        findings += wrong
    return documents, findings, sources


def list_documents(directory: Path) -> list[Path]:
    """Return the JSON and YAML files of a directory, without tests and the project file."""
    with os.scandir(directory) as entries:
        names = sorted(entry.name for entry in entries if entry.name.endswith(ENDINGS))
    return [
        path
        for name in names
        if (path := directory / name).is_file() and not is_test(path) and not is_project_file(path)
    ]


def is_test(file: Path) -> bool:
    """Whether a file has tests of monitors. Its name does not tell: `monitor.test.yaml` has the key `test`."""
    return file.name.endswith(TEST_ENDINGS) and bool(_TEST_FIELD.search(read_text(file)))
