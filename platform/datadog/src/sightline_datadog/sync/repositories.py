"""Tells the objects of this repository from those that another one pushed under the same project name."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_datadog.documents import Document
    from sightline_datadog.ownership import Mark
    from sightline_datadog.references import Address
    from sightline_datadog.sync.remote import RemoteObject

OTHER_REPOSITORY = Code(
    "DDP007",
    "objects of another repository",
    "Another repository has pushed objects under this project name. They are never deleted. A document with the key "
    "of one of them is an error, because it would overwrite it.",
    fix=(
        "Give each repository its own project name. If the repository was renamed, or the objects have moved here, "
        "push once with `--adopt`."
    ),
)
FOLDER_SEPARATOR = "//"
"""Stands between a repository and the folder of its `sightline.yaml`, as in the sources of Terraform's modules."""


def find_foreign(marks: Iterable[Mark], repository: str, declared: Collection[Address]) -> list[Mark]:
    """Return the marks of the objects that a push must leave alone. `repository` is empty if its name is unknown.

    A fork, a transferred repository and a moved folder keep the last part of the name, but so do `team-a/monitoring`
    and `team-b/monitoring`. If the files declare most such objects, those may be updated. The others are left alone.
    """
    foreign = []
    for name, pushed in group_by(marks, lambda mark: mark.repository).items():
        if name in {"", repository}:
            continue
        related = not repository or _shorten(name) == _shorten(repository)
        undeclared = [mark for mark in pushed if (mark.kind, mark.key) not in declared]
        foreign += undeclared if related and 2 * len(undeclared) < len(pushed) else pushed
    return foreign


def _shorten(repository: str) -> str:
    return repository.partition(FOLDER_SEPARATOR)[0].rpartition("/")[2]


def claim(existing: RemoteObject, repository: str, *, adopt: bool) -> RemoteObject:
    """Return a declared object without its repository if it is adopted or its folder has moved."""
    mark = existing.mark
    if mark is None or not repository:
        return existing
    moved = mark.repository.partition(FOLDER_SEPARATOR)[0] == repository.partition(FOLDER_SEPARATOR)[0]
    if mark.repository != repository and (adopt or moved):
        return replace(existing, mark=replace(mark, repository=""))
    return existing


def report_foreign(foreign: Sequence[Mark], documents: Sequence[Document], repository: str) -> Iterator[Diagnostic]:
    """Yield an error for each other repository whose objects the documents would overwrite, else a warning."""
    by_address = {document.address: document for document in documents}
    for name, marks in group_by(foreign, lambda mark: mark.repository).items():
        taken = [by_address[mark.kind, mark.key] for mark in marks if (mark.kind, mark.key) in by_address]
        note = f"this repository is `{repository}`" if repository else "this folder has no Git remote `origin`"
        if taken:
            message = f"{count_of(len(taken), 'object')} of `{name}` would be overwritten, such as {taken[0].name}"
            yield Diagnostic.error(OTHER_REPOSITORY, message, taken[0].span, OTHER_REPOSITORY.help, note=note)
        else:
            message = (
                f"`{name}` also pushes to `{marks[0].project}`; {count_of(len(marks), 'object')} left alone, "
                f"such as {marks[0].kind} {marks[0].key}"
            )
            fix = f"give each repository its own project name; if that is this one, set `repository: {name}`"
            yield Diagnostic.warning(OTHER_REPOSITORY, message, fix=fix, note=note)
