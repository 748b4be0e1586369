"""Reads trace metrics, and infers each operation's role from its name.

The number of requests grows with the names of operations, not with the services.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from sightline_datadog.answers import DEPENDENCIES_PATH, parse_calls, parse_metric_names
from sightline_datadog.series import QUERY_PATH, Data, split_batches
from sightline_investigation.metrics.series import (
    ENTRIES,
    INNER,
    PERCENTILE,
    RESOURCE,
    SLOW,
    STATUS,
    GaugeSeries,
    Metrics,
    Role,
    Series,
    Values,
    add_series,
)
from sightline_investigation.model import Question
from sightline_investigation.resource_usage import GAUGES
from sightline_investigation.sources.datadog import peers
from sightline_investigation.sources.datadog.api import Api, Endpoint
from sightline_slo.suggestions.known_names import AMBIGUOUS, is_health_check, is_inner, rank_operation
from sightline_slo.telemetry.traces import OUTGOING_KINDS

_NAMES = Endpoint("/api/v1/metrics", "uncommon operations", needed=True)
_QUERY = Endpoint(QUERY_PATH, "trace metrics", needed=True)
_DEPENDENCIES = Endpoint(DEPENDENCIES_PATH, "calls between services")
_MAX_OPERATIONS = 400  # 14 requests, of an allowance that the whole organisation shares
MAX_LISTED = 25
"""The services in the filter of a query."""

_Line = tuple[int, dict[str, str], list[tuple[int, float]]]
"""The index of a query, the tags of a group, and its points."""
_Wanted = tuple[Iterable[str], Collection[Role], str]
"""Services, the roles of their operations, and the tag to group by."""
_BY_PEER = ("", STATUS, RESOURCE)
_ZONES = ("zone", "availability-zone")
"""The host tag of OpenTelemetry and Google Cloud, and that of AWS."""
_TOTAL_TIME = ("host", *_ZONES, STATUS)
"""The distribution lacks these tags, and `.duration` has them: https://docs.datadoghq.com/tracing/metrics/metrics_namespace/."""

_COMMON_OPERATIONS = (
    "aspnet_core.request", "django.request", "express.request", "fastapi.request", "flask.request", "grpc.server",
    "http.request", "http.server.request", "kafka.consume", "rack.request", "servlet.request", "web.request",
)  # fmt: skip
"""Tried if the names of metrics cannot be read."""
_MAX_OTHERS = 5  # of a service's other operations, queries first: most others are steps of its framework
_PATTERNS: dict[Role, re.Pattern[str]] = {
    "consumer": re.compile(r"Consumer|(process|receive)_.+|.+\.(consumer?|process|receive)"),
    "producer": re.compile(r"Producer|(send|publish)_.+|.+\.(producer?|publish|send)|celery\.apply"),
    "client": re.compile(r"(.+\.)?client(\.request)?|(http|httpx|okhttp|requests|urllib3|faraday|fetch)\.request"),
}


def list_metrics(api: Api, since_ms: int) -> list[str]:
    """Return the names of the active metrics."""
    names = api.read(_NAMES, parse_metric_names, {"from": since_ms // 1000})
    return [f"trace.{name}.hits" for name in _COMMON_OPERATIONS] if names is None else names


def count_hits(api: Api, grid: Metrics, names: Iterable[str]) -> dict[str, dict[str, dict[str, float]]]:
    """Return the number of spans by environment, service and operation."""
    counters = (name for name in names if name.startswith("trace.") and name.endswith(".hits"))
    operations = [name.removeprefix("trace.").removesuffix(".hits") for name in counters]
    operations.sort(key=lambda name: rank_operation("", name) is None)
    if len(operations) > _MAX_OPERATIONS:
        api.report(_NAMES.signal, f"only {_MAX_OPERATIONS} of {len(operations):,} were read", needed=True)
    rollup = f"rollup(sum, {grid.step // 100})"
    queries = [[f"sum:trace.{name}.hits{{*}} by {{env,service}}.as_count().{rollup}"] for name in operations]
    counts: dict[str, dict[str, dict[str, float]]] = {}
    for index, tags, points in _query(api, grid, queries[:_MAX_OPERATIONS]):
        if tags.keys() >= {"env", "service"} and (hits := sum(value for _, value in points)):
            counts.setdefault(tags["env"], {}).setdefault(tags["service"], {})[operations[index]] = hits
    return counts


@dataclass(frozen=True, slots=True)
class Reader:
    """Reads one environment at the times of `grid`; `roles` has the operations of each service."""

    api: Api
    grid: Metrics
    env: str
    roles: Mapping[str, Mapping[str, Role]]

    def read_overview(self) -> Metrics:
        """Return the requests of all services, and who calls whom."""
        times = {"start": self.grid.start // 1000, "end": self.grid.time_at(self.grid.size) // 1000}
        calls = self.api.read(_DEPENDENCIES, parse_calls, {"env": self.env, **times})
        if not calls and len(self.roles) > 1:
            self.api.report(_DEPENDENCIES.signal, "none are known, so a service may be named that only suffers")
        series = tuple(self._read([(self.roles, ENTRIES, "")], {}))
        libraries = frozenset(service for service, roles in self.roles.items() if all(map(_is_call, roles)))
        return replace(self.grid, series=series, calls=calls or frozenset(), libraries=libraries)

    def add_details(self, metrics: Metrics, services: Sequence[str], suspects: Sequence[str]) -> Metrics:
        """Add the resources, versions, statuses and calls of services, and more of suspects. Remove health checks."""
        found = self._count_tag_values(
            [(services, INNER, tag) for tag in peers.TAGS] + [(suspects, ENTRIES, tag) for tag in _ZONES]
        )
        zones = [tag for tag in _ZONES if any(tag in tags for tags in found.values())][:1]
        namings = {name: naming for name, tags in found.items() if (naming := peers.choose_naming(name[1], tags))}
        wanted: list[_Wanted] = [
            (services, ENTRIES, RESOURCE),
            (services, ENTRIES, "version"),
            (services, ["server"], STATUS),
            (services, INNER, ""),
            (suspects, ["client"], STATUS),
            (suspects, ["other"], RESOURCE),
            (suspects, INNER, "version"),
            *((suspects, ENTRIES + INNER, tag) for tag in ("host", *zones)),
        ]
        details, probed, resources = [], set(), defaultdict(list)
        for series in self._read(wanted, namings):
            is_resource = series.key == RESOURCE and series.role in ENTRIES
            if is_resource and is_health_check(series.value, series.service):
                probed.add((series.service, series.operation))
                continue
            details.append(series)
            if is_resource:
                resources[series.service, series.operation].append(series)
        totals = [series for series in metrics.series if series.key or (series.service, series.operation) not in probed]
        totals += [replace(add_series(parts), key="", value="") for name, parts in resources.items() if name in probed]
        stores = peers.list_stores(details, namings)
        return replace(metrics, series=(*totals, *peers.subtract_named(details)), stores=stores)

    def read_symptom(self, question: Question) -> Iterator[Series]:
        """Yield the percentile or the slow requests that the alerts measure, by resource if they are about a route."""
        if question.percentile:
            key, query = PERCENTILE, f"p{question.percentile * 100:g}:%s"
        elif question.slow_ms:
            key, query = SLOW, f"count(v: v>{question.slow_ms / 1000:.12g}):%s.as_count()"
        else:
            return
        services = question.services[:MAX_LISTED]
        asked = [(service, *spans) for service in services for spans in self._list_spans(service, ENTRIES)]
        seconds = self.grid.step // 1000
        queries = []
        for service, operation, _, kinds in asked:
            scope = self._filter([service], kinds) + (f" by {{{RESOURCE}}}" if question.route else "")
            counted = f"sum:trace.{operation}.hits{scope}.as_count().rollup(sum, {seconds})"
            queries.append([counted, query % f"trace.{operation}{scope}" + f".rollup({seconds})"])
        for number, tags, (hits, values) in self._read_rows(queries):
            service, operation, role, _ = asked[number]
            slow = np.minimum(np.nan_to_num(values), hits)
            time_ms = np.where(hits > 0, values * hits * 1000, 0)
            yield Series(service, hits, slow, time_ms, operation, role, key, tags.get(RESOURCE, ""))

    def read_gauges(self, services: Collection[str], names: Collection[str]) -> Iterator[GaugeSeries]:
        """Yield CPU and memory usage by pod or host."""
        gauges = [(name, "pod_name" if name.startswith("k") else "host") for name in GAUGES if name in names]
        scope, seconds = self._filter(services), self.grid.step // 1000
        queries = [[f"max:{name}{scope} by {{service,{key}}}.rollup(avg, {seconds})"] for name, key in gauges]
        for index, tags, points in _query(self.api, self.grid, queries if services else []):
            name, key = gauges[index]
            yield GaugeSeries(tags.get("service", ""), tags.get(key, ""), name, self._place(points))

    def _count_tag_values(self, wanted: Iterable[_Wanted]) -> dict[tuple[str, str], dict[str, dict[str, float]]]:
        """Return the number of spans by service and operation, tag and value. Most operations have few of the tags."""
        owners: dict[tuple[str, str, str], set[str]] = defaultdict(set)
        for services, roles, key in wanted:
            for service in services:
                for operation, _, kinds in self._list_spans(service, roles):
                    owners[operation, kinds, key].add(service)
        asked = list(owners)
        rollup = f"as_count().rollup(sum, {self.grid.step // 100})"
        queries = []
        for (operation, kinds, key), names in owners.items():
            queries.append([f"sum:trace.{operation}.hits{self._filter(names, kinds)} by {{service,{key}}}.{rollup}"])
        found: dict[tuple[str, str], dict[str, dict[str, float]]] = defaultdict(lambda: defaultdict(dict))
        for index, tags, points in _query(self.api, self.grid, queries):
            operation, _, key = asked[index]
            if tags.keys() >= {"service", key}:
                found[tags["service"], operation][key][tags[key]] = sum(value for _, value in points)
        return found

    def _read(self, wanted: Iterable[_Wanted], namings: Mapping[tuple[str, str], peers.Naming]) -> Iterator[Series]:
        """Yield the series of services' operations with certain roles, by a tag. Calls are also told apart by peer.

        A group needs all tags of its query, so each query has at most one peer tag.
        """
        owners: dict[tuple[str, Role, str, str, str], set[str]] = defaultdict(set)
        for services, roles, key in wanted:
            for service in services:
                for operation, role, kinds in self._list_spans(service, roles):
                    naming = namings.get((service, operation)) if role in INNER else None
                    if naming and key in _BY_PEER:
                        owners[operation, role, kinds, key, naming.tag].add(service)
                    if role in ENTRIES or key not in {STATUS, RESOURCE}:
                        owners[operation, role, kinds, key, ""].add(service)
        asked = list(owners)
        queries = [self._build_queries(owners[spans], spans[0], *spans[2:]) for spans in asked]
        for number, tags, (hits, errors, seconds) in self._read_rows(queries):
            operation, role, _, key, peer_tag = asked[number]
            service = tags.get("service", "")
            peer = namings[service, operation].name(tags) if peer_tag and service in owners[asked[number]] else None
            if service in owners[asked[number]] and (not key or key in tags) and (peer or not peer_tag):
                time_ms = np.where(hits > 0, seconds * (1 if key in _TOTAL_TIME else hits) * 1000, 0)
                failed = np.minimum(np.nan_to_num(errors), hits)
                name = "zone" if key in _ZONES else key
                yield Series(service, hits, failed, time_ms, operation, role, name, tags.get(key, ""), peer)

    def _list_spans(self, service: str, roles: Collection[Role]) -> list[tuple[str, Role, str]]:
        """Return the operations of a service with these roles, each with its role and a filter on `span.kind`."""
        spans: list[tuple[str, Role, str]] = []
        for operation, role in self.roles.get(service, {}).items():
            # Go gives this name to the calls that a server makes too. They would hide its failures.
            if operation == AMBIGUOUS and role == "server" and rank_operation(service, operation) is not None:
                served = "".join(f" AND NOT span.kind:{kind}" for kind in OUTGOING_KINDS)
                spans += [(operation, "server", served), (operation, "client", " AND span.kind:client")]
            else:
                spans.append((operation, role, ""))
        return [operation for operation in spans if operation[1] in roles]

    def _build_queries(
        self, services: Collection[str], operation: str, kinds: str, key: str, peer_tag: str
    ) -> list[str]:
        """Return the queries for hits, errors and seconds: their total for `_TOTAL_TIME`, else their mean."""
        scope = f"{self._filter(services, kinds)} by {{{','.join(filter(None, ('service', key, peer_tag)))}}}"
        seconds = self.grid.step // 1000
        counts = [
            f"sum:trace.{operation}.{name}{scope}.as_count().rollup(sum, {seconds})" for name in ("hits", "errors")
        ]
        if key in _TOTAL_TIME:
            return [*counts, f"sum:trace.{operation}.duration{scope}.rollup(sum, {seconds})"]
        # The rollup of a distribution has no method.
        return [*counts, f"avg:trace.{operation}{scope}.rollup({seconds})"]

    def _read_rows(self, queries: Sequence[Sequence[str]]) -> Iterator[tuple[int, dict[str, str], Values]]:
        """Yield the index of a list of queries, the tags of a group, and a row for each query, hits first."""
        size = len(queries[0]) if queries else 0
        rows: dict[tuple[int, tuple[tuple[str, str], ...]], Values] = {}
        for index, tags, points in _query(self.api, self.grid, queries):
            row = rows.setdefault((index // size, tuple(sorted(tags.items()))), np.full((size, self.grid.size), np.nan))
            row[index % size] = self._place(points)
        for (number, pairs), row in sorted(rows.items(), key=lambda item: item[0]):
            row[0] = np.nan_to_num(row[0])
            yield number, dict(pairs), row

    def _filter(self, services: Collection[str], kinds: str = "") -> str:
        listed = f" AND service IN ({','.join(sorted(services))})" if len(services) <= MAX_LISTED else ""
        return f"{{env:{self.env}{listed}{kinds}}}"

    def _place(self, points: Iterable[tuple[int, float]]) -> Values:
        values = np.full(self.grid.size, np.nan)
        for time, value in points:
            if 0 <= (index := (time - self.grid.start) // self.grid.step) < self.grid.size:
                values[index] = value
        return values


def _query(api: Api, grid: Metrics, groups: Iterable[Sequence[str]]) -> Iterator[_Line]:
    """Send many queries in few requests. Those of a group stay together: hits without their errors look healthy."""
    first = 0
    for batch in split_batches(groups):
        results = api.read_batch(_QUERY, batch, grid.start // 1000, grid.time_at(grid.size) // 1000)
        for index, result in enumerate(results, first):
            for line in result.lines if isinstance(result, Data) else ():
                tags = {key: value for key, value in line.tags.items() if value != "N/A"}
                yield index, tags, [(second * 1000, value) for second, value in line.points.items()]
        first += len(batch)


def assign_roles(service: str, hits: Mapping[str, float]) -> dict[str, Role]:
    """Return the operations worth reading. A service without a known entry, such as a database, has its busiest."""
    roles = {name: _find_role(service, name) for name in sorted(hits, key=lambda name: (-hits[name], name))}
    if AMBIGUOUS in roles and "server" not in roles.values():
        roles[AMBIGUOUS] = "server"
    if not set(roles.values()) & set(ENTRIES):
        roles[min(roles, key=is_inner)] = "server"
    others = [name for name, role in roles.items() if role == "other"]
    rare = sorted(others, key=lambda name: not peers.QUERIES.fullmatch(name))[_MAX_OTHERS:]
    return {name: role for name, role in roles.items() if name not in rare}


def _find_role(service: str, operation: str) -> Role:
    rank = rank_operation(service, operation)
    if rank is not None and operation != AMBIGUOUS:
        return "consumer" if rank else "server"
    return next((role for role, pattern in _PATTERNS.items() if pattern.fullmatch(operation)), "other")


def _is_call(operation: str) -> bool:
    return operation != AMBIGUOUS and bool(
        _PATTERNS["client"].fullmatch(operation) or peers.QUERIES.fullmatch(operation)
    )
