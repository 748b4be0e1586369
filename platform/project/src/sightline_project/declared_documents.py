"""The documents of a project name, for the `push` of one area (`sightline_core.commands.FIND_DECLARED`)."""

from __future__ import annotations

from collections.abc import Sequence

from sightline_core.diagnostics import has_errors
from sightline_core.project.model import Environment, Project
from sightline_datadog.documents import Document
from sightline_project.compiler import compile_environment


def find_declared(project: Project, env: Environment, owner: str) -> Sequence[Document] | None:
    """Return the documents; None if a part has errors, so that some may be missing."""
    compiled = compile_environment(project, env, owner)
    return None if any(has_errors(part.findings) for part in compiled.parts) else compiled.documents[owner]
