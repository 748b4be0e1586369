"""Limits a plan to the documents that match `--target`, and to no deletions with `--no-delete`."""

from collections.abc import Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

from sightline_core.plan.changes import Action
from sightline_datadog.documents import Document
from sightline_datadog.references import Address, references

if TYPE_CHECKING:
    from sightline_datadog.sync.plan import Plan


def _matches(address: Address, patterns: Sequence[str]) -> bool:
    """Whether `kind.key` matches one of the patterns, such as `monitor.pay-*`."""
    return any(fnmatchcase(f"{address[0]}.{address[1]}", pattern) for pattern in patterns)


def select_targets(documents: Sequence[Document], patterns: Sequence[str]) -> list[Document]:
    """Return the documents that match a pattern, and those that they reference. Without patterns, return all."""
    if not patterns:
        return list(documents)
    known = {document.address: document for document in documents}
    chosen: set[Address] = set()
    pending = [address for address in known if _matches(address, patterns)]
    while pending:
        address = pending.pop()
        if address in known and address not in chosen:
            chosen.add(address)
            pending += references(known[address].body)
    return [document for document in documents if document.address in chosen]


def drop_other_deletions(plan: Plan, patterns: Sequence[str]) -> Plan:
    """Return the plan without deletions of objects that match no pattern."""
    if not patterns:
        return plan
    kept = [
        change
        for change in plan.changes
        if change.action is not Action.DELETE or _matches((change.kind, change.key), patterns)
    ]
    return replace(plan, changes=tuple(kept))


def leave_deletions(plan: Plan) -> Plan:
    """Return the plan with the objects that it would delete as unmanaged ones, which are listed and left."""
    changes = [
        replace(change, action=Action.UNMANAGED) if change.action is Action.DELETE else change
        for change in plan.changes
    ]
    return replace(plan, changes=tuple(changes))
