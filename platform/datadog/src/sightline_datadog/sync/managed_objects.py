"""Sorts remote objects into those that a project manages and those that nobody manages."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.normalise import normalise
from sightline_datadog.ownership import without_mark
from sightline_datadog.sync.endpoints import ENDPOINTS

if TYPE_CHECKING:
    from sightline_datadog.references import Address
    from sightline_datadog.sync.remote import RemoteObject


@dataclass(frozen=True, slots=True)
class Inventory:
    """The remote objects.

    Args:
        managed: the objects of the project by kind and key, the oldest first.
        unmanaged: the objects without a mark by kind and title, the oldest first.
        others: all objects that the project does not manage, including copies of its own, by kind and ID.
    """

    managed: Mapping[Address, tuple[RemoteObject, ...]]
    unmanaged: Mapping[tuple[Kind, str], tuple[RemoteObject, ...]]
    others: Mapping[tuple[Kind, str], RemoteObject]

    def find_managed(self, document: Document, body: Mapping[str, Any]) -> RemoteObject | None:
        """Return the object of a document; None if it does not exist, or must be replaced.

        There can be several with the same mark, after an interrupted push. Then this is the oldest
        that can be updated to `body`, which is the document's with references replaced by IDs.
        """
        candidates = self.managed.get(document.address, ())
        return next((candidate for candidate in candidates if changeable(document.kind, body, candidate)), None)


def take_inventory(remote: Iterable[RemoteObject], project: str) -> Inventory:
    """Sort the remote objects."""
    managed: dict[Address, list[RemoteObject]] = {}
    unmanaged: dict[tuple[Kind, str], list[RemoteObject]] = {}
    others: dict[tuple[Kind, str], RemoteObject] = {}
    for existing in sorted(remote, key=_age):
        if existing.mark is not None and existing.mark.project == project:
            same_mark = managed.setdefault((existing.kind, existing.mark.key), [])
            if not (same_mark and _is_copy(existing, same_mark[0])):
                same_mark.append(existing)
                continue
        others[existing.kind, existing.id] = existing
        if (
            existing.mark is None
            and existing.title
            and (existing.kind is Kind.METRIC or ENDPOINTS[existing.kind].named)
        ):
            unmanaged.setdefault((existing.kind, existing.title), []).append(existing)
    return Inventory(
        {address: tuple(objects) for address, objects in managed.items()},
        {name: tuple(objects) for name, objects in unmanaged.items()},
        others,
    )


def _age(existing: RemoteObject) -> tuple[str, bool, int, str]:
    """Sort the oldest first. Numeric IDs ascend.

    Of others that were created in the same second, a moved one is older, and a copy has the longer title.
    """
    if existing.id.isdigit():
        return "", False, len(existing.id), existing.id
    created = str(existing.body.get("created_at") or existing.body.get("created") or "")
    return created, existing.former is None, len(existing.title), existing.id


def _is_copy(existing: RemoteObject, original: RemoteObject) -> bool:
    """Whether somebody cloned an object with its mark. A push only leaves duplicates of one title, or replacements."""
    if original.former and not existing.former:
        return False  # it was pushed under the new name before the move was declared
    return existing.title != original.title and changeable(existing.kind, existing.body, original)


def title(document: Document) -> str:
    """Return the title of a document, as Datadog shows it."""
    if document.kind is Kind.METRIC:
        return document.key
    return ENDPOINTS[document.kind].titled(document.body)


def bare_title(existing: RemoteObject) -> str:
    """Return the title of an object without an ownership mark."""
    return without_mark(existing.title)


def changeable(kind: Kind, body: Mapping[str, Any], existing: RemoteObject) -> bool:
    """Whether an object can be updated to `body`, which must not change its fixed fields."""
    endpoint = ENDPOINTS.get(kind)
    if endpoint is None:
        return True
    return not endpoint.locked(existing.body, body) and not list_fixed_changes(kind, body, existing.body)


def list_fixed_changes(kind: Kind, body: Mapping[str, Any], remote: Mapping[str, Any]) -> list[str]:
    """Return the fields in which a body differs from a remote one, and which Datadog cannot change."""
    differing = [field for field in ENDPOINTS[kind].fixed if body.get(field) != remote.get(field)]
    if not differing:
        return []
    after = normalise(kind, body)
    before = normalise(kind, remote)
    return [field for field in differing if field in after and field in before and after[field] != before[field]]
