"""Lists the snapshots in a store with their signed manifests.

A snapshot is written before its manifest, so one without a manifest is incomplete.
"""

from __future__ import annotations

import datetime as dt
import re
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import TYPE_CHECKING

from sightline_vault.snapshots import manifest as manifests
from sightline_vault.snapshots.faults import SnapshotError

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from sightline_signing.signer import Verifier
    from sightline_vault.snapshots.manifest import Manifest
    from sightline_vault.snapshots.store import Store

NEWEST = "newest"
LARGEST_MANIFEST = 64 * 1024
_NAME = re.compile(r"(\d{8}T\d{6}Z)-(\d{12,})-([0-9a-f]{12})\.snap")


@dataclass(frozen=True)
class Entry:
    """A snapshot in the store, by its name. Its manifest is fetched once, when one of the properties needs it.

    `fetch` returns the trusted manifest, if any, and the reason why the snapshot cannot be restored, if any.
    """

    key: str
    size: int
    taken_at: dt.datetime
    fetch: Callable[[], tuple[Manifest | None, str]] = field(compare=False, repr=False)

    @cached_property
    def _fetched(self) -> tuple[Manifest | None, str]:
        return self.fetch()

    @property
    def manifest(self) -> Manifest | None:
        """The manifest, if it is trusted."""
        return self._fetched[0]

    @property
    def why(self) -> str:
        """The reason why it cannot be restored, empty if it can."""
        return self._fetched[1]

    @property
    def whole(self) -> bool:
        """Whether it has a trusted manifest and the size in it."""
        return self.manifest is not None and not self.why


def key_of(prefix: str, manifest: Manifest) -> str:
    """Return the key of a snapshot in the store."""
    return f"{prefix}{manifest.cluster_name}/{manifest.name}"


def entries(
    store: Store,
    prefix: str,
    verifiers: Sequence[Verifier],
    *,
    since: dt.datetime | None = None,
    until: dt.datetime | None = None,
) -> Iterator[Entry]:
    """Yield the snapshots with a prefix, newest first, by their names alone.

    Raises:
        SightlineError: The store cannot be read.
    """
    sizes = {each.key: each.size for each in store.list(prefix)}
    found = []
    for key in sizes:
        match = _NAME.fullmatch(key.rpartition("/")[2])
        if match is None:
            continue
        # Digits that are no date are not the name of a snapshot.
        with suppress(ValueError):
            at = dt.datetime.fromisoformat(match[1])
            if (since is None or at >= since) and (until is None or at <= until):
                found.append((at, key))
    for at, key in sorted(found, reverse=True):
        yield Entry(key, sizes[key], at, partial(_fetch_manifest, store, key, sizes, verifiers))


def newest(store: Store, prefix: str, verifiers: Sequence[Verifier]) -> Entry | None:
    """Return the newest snapshot that can be restored."""
    return next((each for each in entries(store, prefix, verifiers) if each.whole), None)


def find_entry(store: Store, prefix: str, name: str, verifiers: Sequence[Verifier]) -> Entry | None:
    """Return the snapshot with a key or a URL (`s3://BUCKET/KEY`), or the newest one for `newest`."""
    if name == NEWEST:
        return newest(store, prefix, verifiers)
    key = name.removeprefix(f"{store.name}/")
    return next((each for each in entries(store, key, verifiers) if each.key == key), None)


def _fetch_manifest(
    store: Store, key: str, sizes: dict[str, int], verifiers: Sequence[Verifier]
) -> tuple[Manifest | None, str]:
    where = f"{key}{manifests.SUFFIX}"
    if where not in sizes:
        return None, "no manifest: the upload was not completed"
    if sizes[where] > LARGEST_MANIFEST:
        return None, "the manifest is too long"
    try:
        manifest = manifests.read(b"".join(store.get(where)), verifiers, f"{store.name}/{where}")
    except SnapshotError as error:
        return None, error.message
    if key.rpartition("/")[2] != manifest.name:
        return manifest, "the manifest is of another snapshot"
    if sizes[key] != manifest.size:
        return manifest, f"{sizes[key]} bytes, but {manifest.size} in the manifest"
    return manifest, ""
