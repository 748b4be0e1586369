"""Finds what to measure: the entry operations of a service, its environments and its health checks."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable

    from sightline_slo.suggestions.api import Api

DAY_S = 86400
PERIOD_S = 30 * DAY_S
ACTIVE_S = 7 * DAY_S
COARSE_STEP_S = 1800
AMBIGUOUS = "http.request"
"""A server's span in Go, and a client's in other languages."""

# Only known names count: the busiest operation is usually a query, a middleware or a template.
_ENTRY_KINDS = (
    re.compile(
        r"(aiohttp|akka-http|asgi|aspnet|aspnet_core|bottle|cherrypy|django|express|falcon|fastapi|fastify|flask|grizzly"
        r"|hapi|koa|laravel|molten|netty|next|play|pylons|pyramid|rack|restify|sanic|servlet|starlette|symfony|tornado"
        r"|undertow-http|web|wsgi)\.request|(.+\.)?server(\.request)?|grpc\.service|aws\.lambda"
    ),
    re.compile(re.escape(AMBIGUOUS)),
    re.compile(
        r"celery\.run|rq\.worker\.perform_job|(sidekiq|resque)\.job"
        r"|(amqp|aws\.sqs|aws_sqs|jms|kafka|rabbitmq|redis)\.(consume|process)"
    ),
)
_CLIENT_SERVICE = re.compile(r"(.+[-_.])?(http[-_]?client|net/http|aws-sdk)")
_PROBE = r"(health([-_]?checks?|z|y)?|livez?|liveness|alive|readyz?|readiness|startupz?|ping|heartbeat)"
_HEALTH_CHECK = re.compile(
    rf"((get|head)_)?[/_]*(((api|v\d+|actuator|internal|q|-)/_?)*{_PROBE}(/({_PROBE}|check))?"
    r"|metrics|status|up|actuator/prometheus)[/_]*"
    r"|/?grpc\.health\.v1\.health/.+|(.+::)?health(checks?)?controller_.+"
)
_PRODUCTION = re.compile(r"(prod|production|prd|live)([-_.].+)?")


class NotMeasurableError(Exception):
    """A service has nothing to measure; the message says why."""


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry operation in one environment; `first` and `last` start the half hours of its first and last request."""

    operation: str
    env: str
    hits: float
    first: int
    last: int


def rank_operation(service: str, operation: str) -> int | None:
    """Return the rank of an entry operation, servers before consumers; None if it is not known to be one."""
    if operation == AMBIGUOUS and _CLIENT_SERVICE.fullmatch(service):
        return None
    return next((rank for rank, kind in enumerate(_ENTRY_KINDS) if kind.fullmatch(operation)), None)


def is_health_check(resource: str) -> bool:
    """Whether a value of the tag `resource_name` is a probe or a scrape."""
    return _HEALTH_CHECK.fullmatch(resource) is not None


def is_production(env: str) -> bool:
    """Whether an environment is named like production."""
    return _PRODUCTION.fullmatch(env) is not None


def find_entries(api: Api, service: str, operation: str | None) -> list[Entry]:
    """Return the active entry operations of a service, or only the given one; the best comes first.

    Raises:
        NotMeasurableError: it has none.
    """
    known = api.list_operations(service, api.now - ACTIVE_S)
    if not known:
        raise NotMeasurableError("no trace metrics in the last 7 days; check its name, and send it some requests")
    names = [name for name in known if (name == operation if operation else rank_operation(service, name) is not None)]
    if not names:
        what = f"`{operation}`" if operation else "entry operation"
        raise NotMeasurableError(f"no {what} among {', '.join(known)}; `slo suggest --operation` selects one")
    scope = f"service:{service}" if operation else f"service:{service},!span.kind:client"
    queries = [f"sum:trace.{name}.hits{{{scope}}} by {{env}}.as_count()" for name in names]
    groups = api.read_groups(queries, api.now - PERIOD_S + COARSE_STEP_S, COARSE_STEP_S)
    entries = [
        Entry(names[index], env, sum(points.values()), min(points), max(points))
        for index, env, points in groups
        if max(points) >= api.now - ACTIVE_S and env != "N/A"
    ]
    if not entries:
        raise NotMeasurableError(f"no incoming requests of {', '.join(names)} in the last 7 days")

    def order(entry: Entry) -> tuple[int, bool, float]:
        # After a tracer has renamed an operation, the old name has more history and gets no more data.
        stale = any(other.env == entry.env and other.last > entry.last + 2 * COARSE_STEP_S for other in entries)
        return rank_operation(service, entry.operation) or 0, stale, -entry.hits

    return sorted(entries, key=order)


def choose_env(entries: Iterable[Entry]) -> str | None:
    """Return the busiest environment that is named like production, else the busiest; `none` only if it is alone."""
    hits: Counter[str] = Counter()
    for entry in entries:
        hits[entry.env] += round(entry.hits)
    return max(hits, key=lambda env: (is_production(env), env != "none", hits[env]), default=None)
