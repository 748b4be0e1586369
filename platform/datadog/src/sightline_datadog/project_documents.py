"""What the project file declares, so that the `push` of one part does not delete the objects of another."""

import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote

from sightline_core.commands import FIND_DECLARED
from sightline_core.diagnostics import Severity
from sightline_core.git import name_repository, query_git
from sightline_core.plan.changes import Action
from sightline_core.project import codes
from sightline_core.project.discovery import find_project
from sightline_core.project.model import Environment, Project
from sightline_core.project.moves import Move, follow_project
from sightline_datadog.documents import Document
from sightline_datadog.sync.moves import is_removed
from sightline_datadog.sync.repositories import FOLDER_SEPARATOR
from sightline_datadog.sync.target_filter import leave_deletions

if TYPE_CHECKING:
    from sightline_datadog.sync.plan import Change, Plan
    from sightline_datadog.sync.remote import RemoteObject


@dataclass(frozen=True, slots=True)
class Origin:
    """Where documents come from.

    Args:
        repository: its name; empty if that is unknown. With None, objects of all repositories count as its own.
        moves: the entries of `moved` for the environment.
        removed: the entries of `removed`.
        owners: the project names that the environment uses.
    """

    repository: str | None = None
    moves: tuple[Move, ...] = ()
    removed: tuple[str, ...] = ()
    owners: tuple[str, ...] = ()

    def is_removed(self, existing: RemoteObject) -> bool:
        """Whether `removed` names an object."""
        return is_removed(existing, self.removed, self.moves)

    def may_delete(self, existing: RemoteObject) -> bool:
        """Whether an object is known to be this repository's; `removed` vouches for one that records none."""
        recorded = existing.mark.repository if existing.mark else ""
        return recorded == self.repository if recorded else self.is_removed(existing)

    def list_former_names(self, name: str) -> set[str]:
        """Return the project names that were moved to a name."""
        return {move.old for move in self.moves if name in follow_project(move.old, self.moves)[1:]}


def describe_origin(project: Project, env: Environment) -> Origin:
    """Return the origin of an environment's documents."""
    name = project.repository
    if not name and (name := name_repository(project.file.parent)):
        folder = query_git(project.file.parent, "rev-parse", "--show-prefix").rstrip("/")
        name += f"{FOLDER_SEPARATOR}{folder}" if folder else ""
    return Origin(_quote(name), env.moves, project.removed, tuple(env.owners))


def read_origin(name: str, files: Iterable[str] = ()) -> Origin:
    """Return the origin of files that are pushed under a project name, inside or outside of a project.

    Raises:
        SightlineError: the project file is invalid.
    """
    first = list(islice(files, 1))
    if found := _find_environment(name, first):
        return describe_origin(*found)
    return Origin(_quote(name_repository(Path(*first).parent)))


def _quote(name: str) -> str:
    """Return a name without spaces, and without what a monitor's message would take for a handle or a variable."""
    return quote(os.fsencode(name), safe="/")


def _find_environment(name: str, files: Iterable[str]) -> tuple[Project, Environment] | None:
    for start in (*islice(files, 1), "."):
        if (project := find_project(Path(start))) and (env := project.find_environment(name)):
            return project, env
    return None


def find_declared(name: str, files: Iterable[str] = ()) -> Sequence[Document] | None:
    """Return the documents of a project name, by the project around the files or the working directory.

    There are none if no such project has the name. None means that they are unknown, because a part has errors.

    Raises:
        SightlineError: the project file is invalid.
    """
    found = _find_environment(name, files)
    declared: Sequence[Document] | None = FIND_DECLARED.load()(*found, name) if found else ()
    return declared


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
