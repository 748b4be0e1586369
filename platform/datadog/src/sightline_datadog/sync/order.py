"""The order of changes: objects are created before those that reference them, and deleted after them.

Changes of the same level do not depend on each other and can be made at the same time.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, TypeVar

from sightline_datadog.documents import CREATE_ORDER, NATURAL, Kind
from sightline_datadog.references import references

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from sightline_datadog.documents import Document
    from sightline_datadog.references import Address
    from sightline_datadog.sync.remote import RemoteObject

Node = TypeVar("Node")

_WORD = re.compile(r"[A-Za-z0-9-]+")


def creation_levels(documents: Iterable[Document]) -> dict[Address, int]:
    """Return the level at which each document is created: above all documents that it references.

    Kinds in `NATURAL` come first, because queries for percentiles require the configuration of the metric.
    """
    referenced = {(document.kind, document.key): references(document.body) for document in documents}
    return _levels(referenced, lambda address: 0 if address[0] in NATURAL else 1)


def creation_order(address: Address, level: int) -> tuple[int, int, str]:
    """Return a sort key for creations: level, kind and key."""
    return level, CREATE_ORDER.index(address[0]), address[1]


def deletion_levels(gone: Sequence[RemoteObject]) -> dict[str, int]:
    """Return the level at which each object is deleted, by `kind/id`: after all objects whose bodies have its ID.

    Datadog refuses to delete a monitor that a composite or an SLO uses, and an SLO that a dashboard shows.
    """
    ids = {each.id: _name(each) for each in gone}
    users: dict[str, list[str]] = {_name(each): [] for each in gone}
    for each in gone:
        for found in _ids_in(each.body, ids):
            if ids[found] != _name(each):
                users[ids[found]].append(_name(each))
    return _levels(users, lambda _name: 0)


def deletion_order(found: RemoteObject, level: int) -> tuple[int, bool, int, int, str]:
    """Return a sort key for deletions: level, then dashboards first and SLOs last."""
    later = found.kind is not Kind.DASHBOARD
    return level, later, -CREATE_ORDER.index(found.kind), len(found.id), found.id


def _name(found: RemoteObject) -> str:
    return f"{found.kind}/{found.id}"


def _levels(below: Mapping[Node, Iterable[Node]], least: Callable[[Node], int]) -> dict[Node, int]:
    """Return a level for each node that is higher than those of the nodes `below` it. Cycles are allowed."""
    levels: dict[Node, int] = {}

    def settle(node: Node) -> None:
        """Visit the nodes without recursion, because a chain may be longer than Python's stack allows."""
        path = [(node, [each for each in below[node] if each in below])]
        under_way = {node}
        while path:
            top, left = path[-1]
            if left:
                following = left.pop()
                if following not in levels and following not in under_way:
                    under_way.add(following)
                    path.append((following, [each for each in below[following] if each in below]))
                continue
            path.pop()
            levels[top] = max([least(top), *(levels[each] + 1 for each in below[top] if each in levels)])

    for node in below:
        if node not in levels:
            settle(node)
    return levels


def _ids_in(value: Any, ids: Mapping[str, Any]) -> set[str]:
    if isinstance(value, str):
        return {word for word in _WORD.findall(value) if word in ids}
    if isinstance(value, dict):
        return {found for each in value.values() for found in _ids_in(each, ids)}
    if isinstance(value, list):
        return {found for each in value for found in _ids_in(each, ids)}
    return {str(value)} if isinstance(value, int) and str(value) in ids else set()
