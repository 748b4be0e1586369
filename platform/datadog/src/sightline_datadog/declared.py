"""What the project file declares, so that the `push` of one part does not delete the objects of another."""

from __future__ import annotations

from dataclasses import replace
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.commands import FIND_DECLARED
from sightline_core.diagnostics import Severity
from sightline_core.project import codes
from sightline_core.project.discovery import find_project
from sightline_datadog.sync.targeting import leave_deletions

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sightline_datadog.documents import Document
    from sightline_datadog.sync.plan import Plan


def find_declared(name: str, files: Iterable[str] = ()) -> Sequence[Document] | None:
    """Return the documents of a project name, by the project around the files or the working directory.

    There are none if no such project has the name. None means that they are unknown, because a part has errors.

    Raises:
        SightlineError: the project file is invalid.
    """
    for start in (*islice(files, 1), "."):
        if (project := find_project(Path(start))) and (env := project.find_environment(name)):
            declared: Sequence[Document] | None = FIND_DECLARED.load()(project, env, name)
            return declared
    return ()


def keep_undecided(plan: Plan) -> Plan:
    """Return the plan without deletions, and with a warning that says why."""
    message = f"nothing is deleted, because a part of `{plan.project}` has errors and may declare these objects"
    warning = codes.report(codes.UNREADABLE, message, None, "run `sightline check`", Severity.WARNING)
    return replace(leave_deletions(plan), problems=(*plan.problems, warning))
