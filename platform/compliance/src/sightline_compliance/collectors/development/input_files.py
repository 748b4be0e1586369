"""Finds and reads the files that `development:` names, and records them as inputs."""

import glob
import json
import os
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_compliance.project import time_values
from sightline_core.errors import SightlineError
from sightline_core.spec import ParseError
from sightline_core.yaml_document import Located, load_all
from sightline_signing.unverified_json import parse_json

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

    from sightline_compliance.project.model import Project


def expand(project: Project, patterns: Sequence[str], *, folders: bool = False) -> list[str]:
    """Return the files, or the folders, that patterns match, relative to the project.

    Raises:
        SightlineError: A pattern matches nothing.
    """
    paths: dict[str, None] = {}
    wanted = Path.is_dir if folders else Path.is_file
    for pattern in patterns:
        listed = glob.glob(pattern, root_dir=project.root, recursive=True)  # noqa: PTH207 - `Path.glob` refuses absolute patterns
        names = sorted(os.path.normpath(name) for name in {*listed, pattern} if wanted(project.root / name))
        if not names:
            fix = "create it before the run, or correct compliance.yaml"
            raise SightlineError(f"no such {'folder' if folders else 'file'}", where=pattern, help=fix)
        paths |= dict.fromkeys(names)
    return list(paths)


def read_content(project: Project, name: str) -> bytes:
    """Return the content of a regular file.

    Raises:
        SightlineError: It cannot be read.
    """
    try:
        if not (project.root / name).is_file():
            raise SightlineError(
                "no such file", where=name, help="create it before the run, or correct compliance.yaml"
            )
        return project.read(name)
    except OSError as error:
        raise SightlineError("cannot read a file", where=name, why=error.strerror or "") from error


def decode(content: bytes) -> str:
    """Return text in any Unicode encoding, with line feeds as the ends of lines. Invalid bytes are replaced."""
    return content.decode(json.detect_encoding(content), "replace").replace("\r\n", "\n").replace("\r", "\n")


def read_text(project: Project, name: str) -> str:
    """Return the text of a file; see `read_content` and `decode`."""
    return decode(read_content(project, name))


def read_json(project: Project, name: str) -> Any:
    """Return the value of a JSON file.

    Raises:
        SightlineError: It cannot be read, or is not JSON.
    """
    return parse_json(read_text(project, name), name)


def parse_yaml(text: str, name: str) -> list[Located]:
    """Return the documents of a text.

    Raises:
        SightlineError: It is not YAML, or has a key twice.
    """
    documents, findings = load_all(text, name)
    if error := next((finding for finding in findings if finding.is_error), None):
        raise SightlineError("invalid YAML", where=f"{name}:{error.span.line}" if error.span else name)
    return documents


def parse_xml(content: bytes, name: str) -> Element:
    """Return the root of an XML document. Entities are refused.

    Raises:
        SightlineError: It is not XML.
    """
    from defusedxml import ElementTree

    try:
        root: Element = ElementTree.fromstring(content.lstrip(b" \t\r\n"))
    except (ElementTree.ParseError, ValueError, LookupError) as error:
        raise SightlineError("invalid XML", where=name, why=str(error)[:200]) from error
    return root


def parse_time(text: object) -> datetime | None:
    """Return a time in ISO 8601, which is in UTC unless it has a zone; None for anything else."""
    try:
        return time_values.parse_time(text.strip() if isinstance(text, str) else "")
    except ParseError:
        return None


def parse_epoch(number: Any) -> datetime | None:
    """Return a time since 1970, which some tools write in seconds and others in milliseconds; None for all else."""
    try:
        return datetime.fromtimestamp(number / 1000 if number > 1e11 else number, UTC) if number else None
    except TypeError, ValueError, OverflowError, OSError:
        return None


def count_days(start: datetime, end: datetime) -> float:
    """Return the days between two times."""
    return (end - start).total_seconds() / time_values.DAY
