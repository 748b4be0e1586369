"""What the project file declares, so that the `push` of one part does not delete the objects of another."""

from __future__ import annotations

from dataclasses import replace
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.commands import FIND_DECLARED
from sightline_core.diagnostics import Severity
from sightline_core.plan.changes import Action
from sightline_core.project import codes
from sightline_core.project.discovery import find_project
from sightline_datadog.sync.target_filter import leave_deletions

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sightline_datadog.documents import Document
    from sightline_datadog.sync.plan import Change, Plan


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


def find_takeovers(plan: Plan) -> list[Change]:
    """Return the updates that give the object of another key to a document; only these have a reason."""
    return [change for change in plan.of(Action.UPDATE) if change.reason]


def keep_undecided(plan: Plan) -> Plan:
    """Return the plan without deletions, and with a warning that says why. A takeover is an error, which blocks it."""
    message = f"nothing is deleted, because a part of `{plan.project}` has errors and may declare these objects"
    warning = codes.report(codes.UNREADABLE, message, None, "run `sightline check`", Severity.WARNING)
    fix = "fix the errors that `sightline check` shows, or choose another title"
    why = "would overwrite an object that a part with errors may declare"
    errors = [
        codes.report(codes.UNREADABLE, f"{change.name} ({change.reason}) {why}", None, fix)
        for change in find_takeovers(plan)
    ]
    return replace(leave_deletions(plan), problems=(*plan.problems, *(errors or [warning])))
