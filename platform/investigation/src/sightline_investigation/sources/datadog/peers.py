"""Names whom calls went to, by their peer tags: https://docs.datadoghq.com/tracing/services/inferred_services/."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from sightline_investigation.metrics.series import INNER, Peer, Series, add_series
from sightline_investigation.model import Kind
from sightline_investigation.stores import name_store

_ORDER: dict[Kind, tuple[str, ...]] = {
    "external": ("peer.service", "peer.hostname", "peer.rpc.service"),
    # Datadog prefers a database's name, but that does not tell its instances apart.
    "database": ("peer.hostname", "peer.service", "peer.db.name", "peer.db.system"),
    "cache": ("peer.hostname", "peer.service", "peer.db.system"),
    "queue": ("peer.hostname", "peer.messaging.destination"),
}
TAGS = tuple(dict.fromkeys(tag for tags in _ORDER.values() for tag in tags))
QUERIES = re.compile(r".+\.(query|command|cmd)")
"""The operations of databases and caches."""
_CACHES = re.compile(r"redis|valkey|memcache")
_EMBEDDED = re.compile(r"sqlite|h2\b|duckdb")
"""These run inside of their caller."""
_NO_NAME = re.compile(r"|localhost(:.*)?|127\.0\.0\.1.*|[_:]+1|.*blocked-ip-address.*")


class Naming(NamedTuple):
    """The tag that names the peers of an operation, and what they are. Of a store, the only system and database."""

    tag: str
    kind: Kind
    system: str | None = None
    database: str | None = None

    def name(self, tags: Mapping[str, str]) -> Peer | None:
        """Return the peer of a group; None for an address that may be anybody's."""
        value = tags.get(self.tag, "")
        return None if _NO_NAME.fullmatch(value) else Peer(value, self.kind)


def choose_naming(operation: str, hits: Mapping[str, Mapping[str, float]]) -> Naming | None:
    """Return the tag that names most calls of an operation, from their numbers by tag and value."""
    kind: Kind = "queue" if "peer.messaging.destination" in hits else "external"
    if hits.keys() & {"peer.db.system", "peer.db.name"} or QUERIES.fullmatch(operation):
        systems = [operation, *hits.get("peer.db.system", ())]
        if any(map(_EMBEDDED.match, systems)):
            return None
        kind = "cache" if any(map(_CACHES.match, systems)) else "database"
    named = {
        tag: sum(count for value, count in hits.get(tag, {}).items() if not _NO_NAME.fullmatch(value))
        for tag in _ORDER[kind]
    }
    tag = max(named, key=named.__getitem__)
    if not named[tag]:
        return None
    return Naming(tag, kind, _find_only(hits.get("peer.db.system", {})), _find_only(hits.get("peer.db.name", {})))


def _find_only(hits: Mapping[str, float]) -> str | None:
    return next(iter(hits)) if len(hits) == 1 else None


def list_stores(series: Iterable[Series], namings: Mapping[tuple[str, str], Naming]) -> dict[str, str]:
    """Return what to call the peers whose system is known."""
    stores = {}
    for spans in series:
        naming = namings.get((spans.service, spans.operation))
        if spans.peer and naming and naming.system:
            stores[spans.peer.name] = name_store(spans.peer.name, naming.system, naming.database)
    return stores


def subtract_named(series: Sequence[Series]) -> Iterator[Series]:
    """Yield the series, with only those calls left in the totals of operations that have no peer."""
    named = defaultdict(list)
    for spans in series:
        if spans.peer and not spans.key:
            named[spans.service, spans.operation].append(spans)
    for spans in series:
        if spans.peer or spans.key or spans.role not in INNER or (spans.service, spans.operation) not in named:
            yield spans
            continue
        known = add_series(named[spans.service, spans.operation])
        hits = np.maximum(spans.hits - known.hits, 0)
        if hits.any():
            errors = np.clip(spans.errors - known.errors, 0, hits)
            yield replace(spans, hits=hits, errors=errors, time_ms=np.maximum(spans.time_ms - known.time_ms, 0))
