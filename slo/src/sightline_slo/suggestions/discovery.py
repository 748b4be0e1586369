"""Finds what to measure: the entry operations of each service, and the environment."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_slo.suggestions.known_names import AMBIGUOUS, CONSUMER, GUESSED, SERVER, is_inner, rank_operation
from sightline_slo.telemetry.traces import OUTGOING_KINDS, Spans

if TYPE_CHECKING:
    from sightline_slo.suggestions.api import Api

DAY_S = 86400
PERIOD_S = 30 * DAY_S
ACTIVE_S = 7 * DAY_S
COARSE_STEP_S = 1800
_MAX_FILTERED = 10
"""The services in the filter of a query; for more, all are read."""
_PRODUCTION = re.compile(r"(prod|production|prd|live)([-_.].+)?")


class NotMeasurableError(Exception):
    """A service has nothing to measure; the message says why."""


@dataclass(frozen=True, slots=True)
class Operation:
    """A service's operation in the last week. `hits` leaves out outgoing calls; `kinds` are values of `span.kind`."""

    name: str
    env: str
    hits: float
    kinds: frozenset[str]


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry operation; `first` and `last` start the half hours of its first and last request."""

    operation: Operation
    spans: Spans
    rank: int
    hits: float
    first: int
    last: int


def is_production(env: str) -> bool:
    """Whether an environment is named like production."""
    return _PRODUCTION.fullmatch(env) is not None


def list_operations(api: Api, services: Sequence[str]) -> dict[str, list[Operation]]:
    """Return the operations of each service. They are listed once: Datadog allows 100 such lists an hour."""
    scope = f"service IN ({','.join(services)})" if len(services) <= _MAX_FILTERED else "service:*"
    names = api.list_operations(scope, api.now - ACTIVE_S) if services else []
    served = scope + "".join(f" AND NOT span.kind:{kind}" for kind in OUTGOING_KINDS)
    # Spans without a kind may be in no group of the second query.
    parts = (f"{{{served}}} by {{service,env}}", f"{{{scope}}} by {{service,env,span.kind}}")
    queries = [f"sum:trace.{name}.hits{part}.as_count()" for name in names for part in parts]
    hits: dict[tuple[str, str, str], float] = {}
    kinds: dict[tuple[str, str, str], set[str]] = defaultdict(set)
    for index, tags, points in api.read_groups(queries, api.now - ACTIVE_S, DAY_S):
        key = tags["service"], names[index // len(parts)], tags["env"]
        if "span.kind" in tags:
            kinds[key].add(tags["span.kind"])
        else:
            hits[key] = sum(points.values())
    found: dict[str, list[Operation]] = {service: [] for service in services}
    for key in sorted({*hits, *kinds}):
        service, name, env = key
        if service in found and env != "N/A":
            found[service].append(Operation(name, env, hits.get(key, 0), frozenset(kinds[key])))
    return found


def rank_entries(service: str, operations: Sequence[Operation], wanted: str | None) -> dict[Operation, int]:
    """Return the entry operations of a service in all environments, or only the `wanted` one, with their ranks.

    Raises:
        NotMeasurableError: it has none.
    """
    if not operations:
        raise NotMeasurableError("no trace metrics in the last 7 days; check its name, and send it some requests")
    ranks = {operation: SERVER for operation in operations if operation.name == wanted}
    if not wanted:
        for env in sorted({operation.env for operation in operations}):
            ranks |= _rank(service, [operation for operation in operations if operation.env == env and operation.hits])
    if not ranks:
        what = f"`{wanted}`" if wanted else "entry operation"
        known = ", ".join(sorted({operation.name for operation in operations}))
        raise NotMeasurableError(f"no {what} among {known}; `slo suggest --operation` selects one")
    return ranks


def _rank(service: str, operations: Sequence[Operation]) -> dict[Operation, int]:
    """Go by the name, else by the kind, else take all but inner steps.

    The name comes first, because the handlers within a request can have the kind `server` too. Datadog takes the
    busiest entry span (https://docs.datadoghq.com/tracing/guide/configuring-primary-operation), but its metrics do
    not say which spans are entries.
    """
    ranks = {
        operation: rank for operation in operations if (rank := rank_operation(service, operation.name)) is not None
    }
    named = set(ranks.values())
    for operation in operations:
        if "server" in operation.kinds and (SERVER not in named or operation.name == AMBIGUOUS):
            ranks[operation] = SERVER
        elif "consumer" in operation.kinds and CONSUMER not in named:
            ranks.setdefault(operation, CONSUMER)
    return ranks or {operation: GUESSED for operation in operations if not is_inner(operation.name)}


def read_entries(api: Api, service: str, ranks: Mapping[Operation, int]) -> list[Entry]:
    """Return those operations of one environment that are active; the best comes first.

    Raises:
        NotMeasurableError: there is none.
    """
    operations = list(ranks)
    # An operation that the user has named may have only outgoing spans.
    spans = [
        Spans(service, operation.env, operation.name, exclude_outgoing=operation.hits > 0) for operation in operations
    ]
    groups = api.read_groups([selected.hits() for selected in spans], api.now - PERIOD_S + COARSE_STEP_S, COARSE_STEP_S)
    entries = [
        Entry(operations[index], spans[index], ranks[operations[index]], sum(points.values()), min(points), max(points))
        for index, _, points in groups
        if max(points) >= api.now - ACTIVE_S
    ]
    if not entries:
        names = ", ".join(operation.name for operation in operations)
        raise NotMeasurableError(f"no incoming requests of {names} in the last 7 days")
    newest = max(entry.last for entry in entries)
    # After a tracer has renamed an operation, the old name has more history and gets no more data.
    return sorted(entries, key=lambda entry: (entry.rank, newest > entry.last + 2 * COARSE_STEP_S, -entry.hits))


def choose_env(operations: Iterable[Operation]) -> str | None:
    """Return the busiest environment that is named like production, else the busiest; `none` only if it is alone."""
    hits: Counter[str] = Counter()
    for operation in operations:
        hits[operation.env] += round(operation.hits)
    return max(hits, key=lambda env: (is_production(env), env != "none", hits[env]), default=None)
