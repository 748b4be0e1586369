"""Finds the version, pod, node, zone or tenant to which the bad spans of parts are confined."""

from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal, NamedTuple

from sightline_investigation.spans.findings import (
    MIN_EVIDENCE,
    SUPPORTING_SCORE,
    Finding,
    Part,
    score_shares,
    weigh_shares,
)

if TYPE_CHECKING:
    from sightline_investigation.spans.duckdb_tables import Database

_MIN_INSIDE = 0.8
"""The share of the bad spans that a place must have. The rest are the outliers that every system has."""
_MIN_CONTRAST = 5
"""Spans inside must be bad this many times as often as those outside."""
_MIN_MISSING = 0.5
"""The share of the unanswered calls that a place must lack. Retries and load balancers send some elsewhere."""
_MIN_SERVICES = 2
"""The fault of one service is that service's, wherever it runs."""
_NARROWEST_FIRST = ("pod", "node", "zone", "tenant")
_PROFILE = """
WITH seen AS (
    SELECT s.*, bad, [c.pod, c.node, c.zone] AS other FROM ({observations}) o JOIN spans s USING (id)
    LEFT JOIN spans c ON c.parent = s.id AND s.called IS NOT NULL AND c.entry WHERE s.during),
placed AS (
    SELECT DISTINCT id, bad, unnest(['version', 'tenant', 'pod', 'node', 'zone', 'pod', 'node', 'zone']) AS key,
        unnest([nullif(version, ''), tenant, pod, node, zone] || other) AS value FROM seen)
SELECT key, value, count_if(bad), count(*), (SELECT [count_if(bad), count(*)] FROM seen) FROM placed
WHERE value IS NOT NULL GROUP BY ALL HAVING count_if(bad) > 0 ORDER BY ALL
"""
_SERVED = """
SELECT key, value, list(DISTINCT service), coalesce(sum(weight) FILTER (NOT during), 0) AS before,
    sum(before) OVER (PARTITION BY key), coalesce(sum(weight) FILTER (during), 0) AS after,
    sum(after) OVER (PARTITION BY key)
FROM (SELECT *, unnest(['node', 'zone']) AS key, unnest([node, zone]) AS value FROM spans WHERE entry)
WHERE value IS NOT NULL AND during IS NOT NULL AND list_contains($services, service)
GROUP BY key, value ORDER BY key, value
"""


class Place(NamedTuple):
    """The value of a column of `spans`. A call is at the pod, node and zone of both its ends."""

    key: Literal["version", "pod", "node", "zone", "tenant"]
    value: str


@dataclass(frozen=True, slots=True)
class Confinement:
    """The places that have the bad spans of a part.

    Attributes:
        proven: those outside of which its spans are healthy.
        untested: those outside of which it has too few spans to tell.
    """

    proven: frozenset[Place]
    untested: frozenset[Place]


def confine(sample: Database, finding: Finding) -> Confinement:
    """Compare the bad spans of a finding with its other spans in the window."""
    proven: set[Place] = set()
    untested: set[Place] = set()
    rows = sample.rows(_PROFILE.format(observations=finding.observations), **finding.parameters)
    for key, value, bad, count, (all_bad, total) in rows:
        if bad < _MIN_INSIDE * all_bad:
            continue
        outside, bad_outside = total - count, all_bad - bad
        if bad / count < _MIN_CONTRAST * bad_outside / max(outside, 1):
            continue
        is_clear = outside and score_shares(bad_outside, outside, bad, count) >= SUPPORTING_SCORE
        (proven if is_clear else untested).add(Place(key, value))
    return Confinement(frozenset(proven), frozenset(untested))


def find_shared_place(
    confinements: Mapping[Part, Confinement], clear: Collection[Part]
) -> tuple[Place, set[Part]] | None:
    """Return the node, zone or tenant that has the faults of several services, and their parts.

    A service without instances elsewhere proves nothing, but its parts go to that place too if they are `clear`.
    """
    proven, untested = defaultdict(set), defaultdict(set)
    for part, confinement in confinements.items():
        for place in confinement.proven:
            proven[place].add(part)
        for place in confinement.untested if part in clear else ():
            untested[place].add(part)
    candidates = {
        place: parts | untested[place]
        for place, parts in sorted(proven.items())
        if place.key != "version" and len({part.owner for part in parts}) >= _MIN_SERVICES
    }
    # One pod has a node and a zone, too, and one node has a zone.
    best = max(candidates, key=lambda p: (len(candidates[p]), -_NARROWEST_FIRST.index(p.key)), default=None)
    return (best, candidates[best]) if best and best.key != "pod" else None


def find_unreached_place(sample: Database, unanswered: Mapping[str, int]) -> tuple[Place, Collection[str]] | None:
    """Return the node or zone that lacks the calls which several services did not answer, and those services.

    Such a call does not say where its callee was, but that place serves less than its usual share.
    """
    best, best_evidence = None, MIN_EVIDENCE
    for key, value, services, before, of_before, after, of_after in sample.rows(_SERVED, services=[*unanswered, ""]):
        if len(services) < _MIN_SERVICES or not 0 < before < of_before or not of_after:
            continue
        missing = (of_after - after) * before / (of_before - before) - after
        evidence = weigh_shares(before, of_before, after, of_after)
        if missing >= _MIN_MISSING * sum(unanswered.values()) and evidence > best_evidence:
            best, best_evidence = (Place(key, value), services), evidence
    return best
