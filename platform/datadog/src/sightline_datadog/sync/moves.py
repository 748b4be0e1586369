"""Applies `moved`: remote objects get the marks that their documents have now, so that a plan updates them.

Only the marks in memory change. An object that an interrupted push has already renamed matches no move any more.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from itertools import product
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import group_by
from sightline_core.project.moves import PROJECT, SERVICE, Move, fold, follow_project
from sightline_core.quantities import count_of
from sightline_datadog.documents import Document, Kind
from sightline_datadog.sync.managed_objects import changeable

if TYPE_CHECKING:
    from sightline_datadog.references import Address
    from sightline_datadog.sync.remote import RemoteObject

INVALID_MOVE = Code(
    "DDP012",
    "move cannot be followed",
    "The old name of an entry of `moved` is still declared, or its new name is not declared or has an object already. "
    "A push would delete an object or give it to another document. It is a warning if undeclared objects stay under "
    "an old project name, because they may be another repository's.",
    fix="Correct the entry. Once every environment has been pushed, it can be removed.",
)


def apply_moves(
    remote: Iterable[RemoteObject],
    moves: Sequence[Move],
    declared: Mapping[str, Collection[Address]],
    may_delete: Callable[[RemoteObject], bool],
) -> list[RemoteObject]:
    """Return the objects with their new marks.

    Args:
        remote: the objects.
        moves: the moves of the environment.
        declared: the documents of each project name that is in use.
        may_delete: whether an object that nothing declares follows its project name, under which it is deleted.
    """
    moved = []
    for existing in remote:
        mark = existing.mark
        names = [name for name in follow_project(mark.project, moves) if name in declared] if mark else []
        if mark and names:
            keys = follow_key(mark.kind, mark.key, moves, existing.tags)
            found = next(((name, key) for key in keys for name in names if (mark.kind, key) in declared[name]), None)
            if found or may_delete(existing):
                name, key = found or (names[0], mark.key)
                mark = replace(mark, project=name, key=key)
        moved.append(existing if mark == existing.mark else replace(existing, mark=mark, former=existing.mark))
    return moved


def follow_key(kind: Kind, key: str, moves: Sequence[Move], tags: Sequence[str] = ()) -> Iterator[str]:
    """Yield a key and all keys that it was moved to, the nearest first.

    A move counts once on the way to a key, because a new name such as `billing-v2` may start with the old one.
    """
    seen = {key}
    pending = [(key, list(moves))]
    for current, unused in pending:
        yield current
        for move in unused:
            following = move.new + current.removeprefix(move.old)
            if following not in seen and _covers(move.kind, move.old, (kind, current), tags):
                seen.add(following)
                pending.append((following, [other for other in unused if other is not move]))


def follow_service(name: str, moves: Sequence[Move]) -> list[str]:
    """Return the name of a service and all names that it was moved to, the nearest first."""
    names = [name]
    for current in names:
        following = [move.new for move in moves if move.kind == SERVICE and fold(move.old) == fold(current)]
        names += [new for new in following if new not in names]
    return names


def _covers(scope: str, name: str, address: Address, tags: Sequence[str]) -> bool:
    """Whether an address is that of the object `scope.name`, or of one that belongs to that SLO or service."""
    kind, key = address
    if scope == kind or scope not in {Kind.SLO, SERVICE}:
        return scope == kind and key == name
    # The keys of `billing-api` start like those of `billing`. Their tags tell them apart.
    owners = [fold(tag.partition(":")[2]) for tag in tags if tag.startswith(f"{scope}:")]
    if any(len(owner) > len(name) and fold(key).startswith(f"{owner}-") for owner in owners):
        return False
    return key.startswith(f"{name}-") or (scope == SERVICE and key == name)


def is_removed(existing: RemoteObject, removed: Iterable[str], moves: Sequence[Move]) -> bool:
    """Whether an entry of `removed` names a managed object, or its SLO or service. A key may have `*` in it."""
    if existing.mark is None:
        return False
    for entry, key in product(removed, follow_key(existing.kind, existing.mark.key, moves, existing.tags)):
        scope, _, name = entry.partition(".")
        if any(_covers(scope, spelling, (existing.kind, key), existing.tags) for spelling in (name, fold(name))):
            return True
        if scope == existing.kind and fnmatchcase(key, name):
            return True
    return False


def find_dead_ends(
    deleted: Sequence[RemoteObject], moves: Sequence[Move], declared: Collection[Address]
) -> Iterator[Diagnostic]:
    """Find the moves whose objects would be deleted, because nothing has the new name. It may be misspelt."""
    for move in moves:
        lost = [
            existing
            for existing in deleted
            if existing.mark and _covers(move.kind, move.old, (existing.kind, existing.mark.key), existing.tags)
        ]
        if not lost or move.kind == PROJECT:
            continue
        if move.kind == SERVICE:
            prefixes = tuple(f"{fold(name)}-" for name in follow_key(Kind.SLO, move.new, moves))
            arrives = any(f"{fold(key)}-".startswith(prefixes) for _, key in declared)
        else:
            kind = Kind(move.kind)
            arrives = any((kind, key) in declared for key in follow_key(kind, move.new, moves))
        if not arrives:
            message = f"{move.kind} {move.old} would be deleted, because `{move.kind}.{move.new}` is not declared"
            yield Diagnostic.error(INVALID_MOVE, message, move.span, "correct `to`, or remove the entry to delete it")


def find_reused_names(moves: Sequence[Move], documents: Sequence[Document]) -> Iterator[Diagnostic]:
    """Find the moves whose old name is still declared. Its document would get the objects that were to move."""
    for move in moves:
        if move.kind == SERVICE:
            reused = any(_is_slo_of(document, move) for document in documents)
        else:
            reused = any(document.address == (move.kind, move.old) for document in documents)
        if reused:
            message = f"`{move.kind}.{move.old}` has moved, but is still declared"
            fix = "rename it in its file; to use the old name again, push every environment and remove this entry"
            yield Diagnostic.error(INVALID_MOVE, message, move.span, fix)


def _is_slo_of(document: Document, move: Move) -> bool:
    tags = [str(tag) for tag in document.body.get("tags") or ()]
    if document.kind is not Kind.SLO or fold(f"{SERVICE}:{move.old}") not in map(fold, tags):
        return False
    return _covers(SERVICE, move.old, document.address, tags) and not document.key.startswith(f"{move.new}-")


def find_collisions(owned: Sequence[RemoteObject], moves: Sequence[Move]) -> Iterator[Diagnostic]:
    """Find the objects that would move to a key which has an object already. One of the two would be deleted."""
    named = {(move.kind, move.old) for move in moves}
    for mark, objects in group_by(owned, lambda existing: existing.mark).items():
        by_key = {stored.key: existing for existing in objects if (stored := existing.former or existing.mark)}
        for key, existing in by_key.items():
            # The other monitors of an SLO are left out, because an interrupted push can leave two of them.
            if mark is None or key == mark.key or not (mark.kind is Kind.SLO or (mark.kind, key) in named):
                continue
            for other in by_key.values():
                if other is not existing and changeable(mark.kind, existing.body, other):
                    message = f"{mark.kind} {key} (ID {existing.id}) cannot move to {mark.key}, which is ID {other.id}"
                    fix = "remove the entry from `moved` to delete the first, or delete the second in Datadog"
                    yield Diagnostic.error(INVALID_MOVE, message, fix=fix)


def find_stranded(remote: Iterable[RemoteObject], former: Collection[str], repository: str) -> Iterator[Diagnostic]:
    """Name the objects that stay under a `former` project name, because another repository may have pushed them."""
    marks = [existing.mark for existing in remote if existing.mark and existing.mark.project in former]
    unknown = [mark for mark in marks if not (mark.repository and repository)]
    for name, left in group_by(unknown, lambda mark: mark.project).items():
        message = f"{count_of(len(left), 'object')} left alone in `{name}`, such as {left[0].kind} {left[0].key}"
        fix = "if they are yours and no longer needed, list them under `removed`"
        yield Diagnostic.warning(INVALID_MOVE, message, fix=fix, note="these files do not declare them")
