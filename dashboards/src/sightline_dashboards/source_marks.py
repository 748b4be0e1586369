"""Records the directory that a dashboard was pushed from, so that several directories can share a project.

The source is a line of the description, because dashboards only take tags of teams. The shop's dashboard has none.
"""

import hashlib
import os
import re
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote

from sightline_core.git import name_repository, query_git
from sightline_dashboards.loader import SAMPLES
from sightline_datadog.documents import Document
from sightline_datadog.ownership import without_mark

if TYPE_CHECKING:
    from sightline_datadog.sync.remote import RemoteObject

_LABEL = "Sightline source: "
_LINE = re.compile(rf"^{_LABEL}(\S+)\s*$", re.MULTILINE)


def name_source(directory: Path, given: str | None = None) -> str:
    """Return the name of a directory as a source: `given`, or else one that every clone of its repository shares.

    Outside of a Git repository with an `origin`, the name depends on the absolute path, but does not reveal it.
    """
    directory = directory.resolve()
    if given:
        name = given
    elif directory == SAMPLES:
        return ""
    elif origin := name_repository(directory):
        repository = origin.rpartition("/")[2]  # forks have another owner
        name = f"{repository}/{query_git(directory, 'rev-parse', '--show-prefix')}".rstrip("/")
    else:
        name = f"{directory.name}-{hashlib.sha256(os.fsencode(directory)).hexdigest()[:8]}"
    return quote(os.fsencode(name), safe="/%")


def add_source(document: Document, source: str) -> Document:
    """Return the document with its source, which replaces that of an exported dashboard."""
    description = str(document.body.get("description") or "")
    text = _LINE.sub("", without_mark(description)).rstrip()
    if source:
        text = f"{text}\n\n{_LABEL}{source}".lstrip()
    return replace(document, body={**document.body, "description": text})


def read_source(dashboard: RemoteObject) -> str:
    """Return the source of a pushed dashboard; empty if it has none."""
    match = _LINE.search(str(dashboard.body.get("description") or ""))
    return match[1] if match else ""
