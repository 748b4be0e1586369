"""Series without noise: a baseline and a window of five minutes each, by default with 1,000 requests of 20 ms."""

import numpy as np

from sightline_investigation.change_events import merge_changes
from sightline_investigation.metrics.division import Divider
from sightline_investigation.metrics.seen_changes import find_releases
from sightline_investigation.metrics.series import Metrics, Peer, Series, Split
from sightline_investigation.model import Question, Window

STEP, SIZE = 30_000, 20
SPLIT = Split(np.arange(10), slice(10, 20))
KINDS = {"db": "database", "cache": "cache", "api.example": "external"}
KEYS = {"resource": "resource_name", "status": "http.status_code"}


def spread(level):
    """Return a value for each interval.

    A pair is for baseline and window, a triple also tells the baseline's halves apart, and a list has all values.
    """
    if isinstance(level, tuple):
        level = np.repeat(level, {2: (10, 10), 3: (5, 5, 10)}[len(level)])
    return np.full(SIZE, level, float) if np.isscalar(level) else np.array(level, float)


def serves(service, *, hits=100, failing=0, ms=20, role="server", operation="", peer=None, **tag):
    """Return `hits` requests in each interval. A single percentage of `failing` is for the window alone."""
    hits, failing = spread(hits), spread((0, failing) if np.isscalar(failing) else failing)
    key, value = next(iter(tag.items()), ("", ""))
    fields = operation or role, role, KEYS.get(key, key), value, peer
    return Series(service, hits, hits * failing / 100, hits * spread(ms), *fields)


def calls(caller, callee="", **levels):
    """Return calls as their caller measures them; without a callee, they have no peer tags."""
    peer = Peer(callee, KINDS.get(callee, "service")) if isinstance(callee, str) else callee
    return serves(caller, **{"role": "client", "peer": peer if callee else None} | levels)


def release(service):
    return serves(service, hits=(0, 100), version="2")


def system(*items, **fields):
    """Return the metrics of series, and of the map of services, whose entries are written `web>bank`."""
    series = tuple(item for item in items if isinstance(item, Series))
    edges = frozenset(tuple(item.split(">")) for item in items if isinstance(item, str))
    return Metrics(0, STEP, len(series[0].hits) if series else SIZE, series, edges, **fields)


def divider(*items):
    metrics = system(*items)
    changes = merge_changes(Question(), find_releases(metrics, SPLIT), "", Window(10 * STEP, SIZE * STEP))
    return Divider(metrics, SPLIT, {"errors": 1, "latency": 1}, changes)


def summarize(parts):
    """Return `bank errors 75%, web latency? 25%`. A guess has a question mark, and the whole has no percentage."""
    return ", ".join(
        f"{part.change.service} {part.change.signal}{'?' * (not part.certain)} {part.fraction:.0%}".removesuffix(
            " 100%"
        )
        for part in parts
    )
