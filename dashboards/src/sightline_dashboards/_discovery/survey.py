"""Finds the widgets that services have data for."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of
from sightline_dashboards._discovery.coverage import LOG_STREAM, Use, is_shown, list_uses
from sightline_dashboards._discovery.known_metrics import RUNTIME_CHARTS, is_own
from sightline_dashboards._discovery.proposals import DEPENDENCIES, LOGS, OWN_METRICS, REQUESTS, RUNTIME, Proposal
from sightline_dashboards._discovery.reader import Reader
from sightline_dashboards.service import Service
from sightline_datadog.transport_protocol import Transport
from sightline_slo.suggestions.api import Api
from sightline_slo.suggestions.discovery import NotMeasurableError, Operation, list_operations, rank_entries
from sightline_slo.suggestions.known_names import GUESSED
from sightline_slo.telemetry.traces import OUTGOING_KINDS

if TYPE_CHECKING:
    from sightline_core.console import Console

MAX_DEPENDENCY_WIDGETS = 12
MAX_OWN_METRICS = 12
_METHODS = {"count": "count", "rate": "count", "gauge": "gauge", "distribution": "distribution"}
_GROUPING_KEYS = ("currency", "outcome", "result", "status", "reason", "queue", "kind", "type")
"""Tags that usually have few values. Amounts in different currencies must not be added, so that comes first."""


@dataclass(frozen=True, slots=True)
class Findings:
    """What a service sends.

    Attributes:
        proposals: the widgets that have data.
        empty: the titles of those without.
        omitted: sentences about what it sends, and yet has no widget.
        unchecked: sentences about what could not be read.
        has_metrics: whether it has sent any metric.
    """

    proposals: tuple[Proposal, ...]
    empty: tuple[str, ...]
    omitted: tuple[str, ...]
    unchecked: tuple[str, ...]
    has_metrics: bool

    def explain(self, service: str, console: Console) -> None:
        """Print what has no widget, and why."""
        if self.empty:
            console.note(f"{service}: left out {', '.join(self.empty)}: no data in the last day")
        for sentence in self.omitted:
            console.note(f"{service}: left out {sentence}")
        for sentence in self.unchecked:
            console.warn(f"{service}: could not check {sentence}")


class Survey:
    """Reads what some services of an environment send; the names are those that Datadog stores.

    Its methods raise `SightlineError` if the API does not answer at all.
    """

    def __init__(self, transport: Transport, now: int, env: str, services: Sequence[str]) -> None:
        self._reader = Reader(transport, now)
        self._env = env
        self._callees = self._reader.list_callees(env)
        self._operations: dict[str, list[Operation]] = {}
        names = {*services, *(callee for service in services for callee in self._callees.get(service, ()))}
        try:
            for name, operations in list_operations(Api(transport, now), sorted(names)).items():
                self._operations[name] = [operation for operation in operations if operation.env == env]
        except SightlineError as error:
            reasons = filter(None, [error.why or error.message, error.help])
            self._reader.failures.append(f"the operations: {'; '.join(reasons)}")
        self._failures = tuple(self._reader.failures)

    def propose(self, name: str, operation: str = "", shown: Sequence[Use] = ()) -> Findings:
        """Return the widgets of a service, without those that are `shown`; by default, for its entry operation."""
        service = Service(name, self._env)
        self._reader.failures = list(self._failures)
        omitted: list[str] = []

        def is_new(proposal: Proposal) -> bool:
            return not is_shown(_find_use(proposal, service), service.other(proposal.other or name), shown)

        metrics = self._reader.list_metrics(name, self._env)
        own = [metric for metric in metrics if is_own(metric, metrics)]
        own = [metric for metric in own if is_new(Proposal(OWN_METRICS, "gauge", (metric,)))]
        dependencies = list(filter(is_new, self._propose_dependencies(name)))
        runtime = list(_propose_runtime(metrics))
        proposals = [
            *filter(is_new, _propose_requests(operation or self._find_entry(name))),
            *self._propose_own(name, own, omitted),
            *_limit(dependencies, MAX_DEPENDENCY_WIDGETS, "dependency widget", omitted),
            *filter(is_new, [*runtime, Proposal(LOGS, "error_logs")]),
        ]
        kept, empty = self._split_by_data(proposals, service)
        if metrics and not runtime:
            empty.append("Runtime metrics")
        unchecked = tuple(dict.fromkeys(self._reader.failures))
        return Findings(tuple(kept), tuple(empty), tuple(omitted), unchecked, bool(metrics))

    def _find_entry(self, service: str, *, guess: bool = True) -> str:
        """Return the operation of the requests that a service serves; empty if it has none."""
        try:
            ranks = rank_entries(service, self._operations.get(service, []), None)
        except NotMeasurableError:
            return ""
        best = min(ranks, key=lambda operation: (ranks[operation], -operation.hits))
        return best.name if guess or ranks[best] != GUESSED else ""

    def _list_calls(self, service: str) -> list[str]:
        operations = self._operations.get(service, [])
        return [operation.name for operation in operations if operation.kinds & set(OUTGOING_KINDS)]

    def _propose_dependencies(self, service: str) -> Iterator[Proposal]:
        """Yield charts of a service's calls and of the services that it calls, and then tables of its calls."""
        callees = self._callees.get(service, [])
        # A tracer may give the spans of a library, such as `sqlite`, a service of their own.
        libraries = [name for name in callees if self._list_calls(name) and not self._find_entry(name, guess=False)]
        calls = [(other, operation) for other in ("", *libraries) for operation in self._list_calls(other or service)]
        for other, operation in calls:
            yield Proposal(DEPENDENCIES, "call_latency", (operation,), other=other)
        for callee in callees:
            if callee not in libraries and (entry := self._find_entry(callee)):
                yield Proposal(DEPENDENCIES, "latency", (entry,), other=callee)
        for other, operation in calls:
            yield Proposal(DEPENDENCIES, "calls", (operation,), other=other)

    def _propose_own(self, service: str, metrics: Sequence[str], omitted: list[str]) -> Iterator[Proposal]:
        for metric in _limit(metrics, MAX_OWN_METRICS, "own metric", omitted):
            method = _METHODS.get(self._reader.read_type(metric))
            if method is None:
                omitted.append(f"{metric}: its type is not known")
                continue
            options = _choose_tags(self._reader.list_tags(metric, service, self._env))
            if method == "distribution" and self._reader.has_percentiles(metric):
                options["percentiles"] = True
            yield Proposal(OWN_METRICS, method, (metric,), options)

    def _split_by_data(self, proposals: Sequence[Proposal], service: Service) -> tuple[list[Proposal], list[str]]:
        """Return the proposals with data, and the titles of those without. Those that are not known are in neither."""
        served = [(operation.name,) for operation in self._operations.get(service.name, ()) if operation.hits]
        uses = [_find_use(proposal, service) for proposal in proposals]
        kept = []
        empty = []
        for proposal, has_data in zip(proposals, self._have_data(uses), strict=True):
            # A service that is quiet today had requests within the week.
            if has_data or (proposal.method == "requests" and proposal.arguments in served):
                kept.append(proposal)
            elif has_data is not None:
                empty.append(proposal.build(service).definition["title"])
        return kept, empty

    def _have_data(self, uses: Sequence[Use]) -> list[bool | None]:
        # Without groups, the answer is short. Only a widget can ask for a histogram.
        probes = {use: use.text.replace("histogram:", "p95:", 1) for use in uses if use.metric != LOG_STREAM}
        queries = [re.sub(r" by \{[^}]*\}", "", probe) for probe in probes.values()]
        found = dict(zip(probes, self._reader.have_data(queries), strict=True))
        return [found[use] if use in found else self._reader.has_logs(use.text) for use in uses]


def _limit[Item](items: Sequence[Item], limit: int, noun: str, omitted: list[str]) -> Sequence[Item]:
    if len(items) > limit:
        omitted.append(f"{count_of(len(items) - limit, noun)}: the limit is {limit}")
    return items[:limit]


def _find_use(proposal: Proposal, service: Service) -> Use:
    """Return the first query of a widget, without whose data it would be empty."""
    return next(list_uses(proposal.build(service).definition))


def _propose_requests(operation: str) -> list[Proposal]:
    methods = ("requests", "latency", "latency_heatmap", "endpoints") if operation else ()
    return [Proposal(REQUESTS, method, (operation,)) for method in methods]


def _propose_runtime(metrics: Sequence[str]) -> Iterator[Proposal]:
    for (title, unit), known in RUNTIME_CHARTS.items():
        if metric := next((name for name in known if name in metrics), None):
            yield Proposal(RUNTIME, "usage", (title, metric), {"unit": unit} if unit else {})


def _choose_tags(tags: Sequence[str]) -> dict[str, str | int]:
    """Return the options that group a metric by a telling tag, and keep journeys and load tests out of it."""
    options: dict[str, str | int] = {}
    keys = {tag.partition(":")[0] for tag in tags}
    if key := next((key for key in _GROUPING_KEYS if key in keys), None):
        options["by"] = key
    if "traffic:customer" in tags:
        options["where"] = "traffic:customer"
    return options
