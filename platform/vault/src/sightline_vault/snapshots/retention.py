"""Deletes old snapshots, but keeps the newest valid ones."""

from __future__ import annotations

import datetime as dt
from itertools import islice
from typing import TYPE_CHECKING

from sightline_vault.snapshots.manifest import SUFFIX
from sightline_vault.snapshots.store import LockedError

if TYPE_CHECKING:
    from collections.abc import Iterable

    from sightline_vault.snapshots.catalogue import Entry
    from sightline_vault.snapshots.store import Store

KEEP = 3
"""Number of valid snapshots to keep whatever their age, so that a stopped job does not cost all backups."""


def find_expired(found: Iterable[Entry], now: dt.datetime, keep_days: int, keep: int = KEEP) -> list[Entry]:
    """Return the snapshots that may be deleted. `found` is sorted, newest first.

    Their age is in their names. Manifests are read only if one is old, and only until `keep` valid ones are found.
    """
    listed = list(found)
    old = [entry for entry in listed if entry.taken_at < now - dt.timedelta(days=keep_days)]
    kept = list(islice((entry for entry in listed if entry.whole), keep)) if old else []
    return [entry for entry in old if entry not in kept]


def prune(store: Store, old: Iterable[Entry]) -> tuple[list[str], list[str]]:
    """Delete snapshots, and return the deleted keys and the locked ones.

    The manifest is deleted first: if the run is interrupted, the snapshot counts as incomplete, and the next run
    deletes it.

    Raises:
        SightlineError: The store cannot delete an object for another reason than its lock.
    """
    deleted, locked = [], []
    for entry in old:
        try:
            store.delete(f"{entry.key}{SUFFIX}")
            store.delete(entry.key)
        except LockedError:
            locked.append(entry.key)
        else:
            deleted.append(entry.key)
    return deleted, locked
