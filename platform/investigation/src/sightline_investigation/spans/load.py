"""Finds who puts a new load on a service or dependency."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from statistics import median

from sightline_investigation.spans.duckdb_tables import MS, Database

_MIN_MULTIPLE = 2
"""A client's calls must grow this many times as much as the traffic, which varies by less between routes."""
_MIN_ADDED = 0.5
"""The share of its usual work that a callee must get on top. Servers have room for less."""
_MIN_OF_TENANT = 0.7
"""The share of the added work that makes it one tenant's."""
_CALLS = f"""
WITH roots AS (SELECT trace, arg_min(service, id) AS root FROM requests WHERE parent IS NULL GROUP BY ALL)
SELECT callee, w.service, coalesce(root, ''), coalesce(tenant, ''),
    coalesce(sum(w.weight * usual_cost_ms) FILTER (NOT w.during), 0),
    -- Calls count with their usual duration, since those of victims are slow too. Failed ones are often retries.
    coalesce(sum(w.weight * coalesce(usual_cost_ms, w.duration_ns / {MS})) FILTER (w.during AND NOT w.error), 0)
FROM work w JOIN spans USING (id) LEFT JOIN roots ON roots.trace = w.trace WHERE callee <> '' GROUP BY ALL ORDER BY ALL
"""
_GROWTH = """
SELECT service, coalesce(sum(weight) FILTER (NOT during), 0), coalesce(sum(weight) FILTER (during), 0) FROM requests
GROUP BY ALL
"""


@dataclass(frozen=True, slots=True)
class Load:
    """The heaviest new load on a callee.

    Attributes:
        client: the service that makes the calls; empty if they are a tenant's.
        root: the service at which their traces begin, unless that is where most traces began before.
        tenant: the one whose requests they are, if there is one.
        before, after: their work, as a share of all that the callee usually has.
    """

    client: str
    root: str
    tenant: str
    before: float
    after: float


def find_loads(sample: Database) -> Iterator[tuple[str, Load]]:
    """Yield the callees that have much more work from one client or tenant than the traffic explains."""
    counts = sample.rows(_GROWTH)
    growth = median([after / before for _, before, after in counts if before] or [0])
    by_callee = defaultdict(list)
    for callee, *row in sample.rows(_CALLS) if growth else ():
        by_callee[callee].append(row)
    roots: Counter[str] = Counter()
    for _, root, _, before, _ in (row for rows in by_callee.values() for row in rows):
        roots[root] += before
    for callee, rows in by_callee.items():
        usual = growth * sum(before for *_, before, _ in rows)
        if not usual:
            continue
        shares = [(*names, growth * before / usual, after / usual) for *names, before, after in rows]
        by_client = _find_heaviest([Load(name, root, "", *figures) for name, root, _, *figures in shares])
        by_tenant = _find_heaviest([Load("", "", tenant, *figures) for _, _, tenant, *figures in shares if tenant])
        if by_client and by_client.root == roots.most_common(1)[0][0]:
            by_client = replace(by_client, root="")
        # A job can be stopped, whichever tenant it works for.
        if by_client and by_client.root:
            by_tenant = None
        if by_tenant and by_tenant.after - by_tenant.before >= _MIN_OF_TENANT * (sum(row[-1] for row in shares) - 1):
            yield callee, by_tenant
        elif by_client:
            yield callee, by_client


def _find_heaviest(loads: Iterable[Load]) -> Load | None:
    """Add up the loads of the same source, and return the one that multiplied and grew most."""
    totals: dict[Load, Load] = {}
    for load in loads:
        key = replace(load, before=0, after=0)
        total = totals.get(key, key)
        totals[key] = replace(total, before=total.before + load.before, after=total.after + load.after)
    grown = [
        load for load in totals.values() if load.after >= max(_MIN_MULTIPLE * load.before, load.before + _MIN_ADDED)
    ]
    return max(grown, key=lambda load: load.after - load.before, default=None)
