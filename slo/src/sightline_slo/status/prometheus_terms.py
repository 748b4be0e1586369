"""Reads the counters of an SLO's total one by one. With `or vector(0)`, their sum goes on when one has stopped."""

from collections.abc import Hashable

from sightline_datadog.series import Data
from sightline_slo.model import Backend, Events, Slo
from sightline_slo.promql.counters import list_counters
from sightline_slo.promql.labels import read_operator
from sightline_slo.status.prometheus_batches import Results
from sightline_slo.stopped_terms import StoppedTerm, find_stopped_terms
from sightline_slo.telemetry.otel import format_selector

STEP_S = 3600


def query_terms(slo: Slo | None) -> dict[Hashable, str]:
    """Return a query for each counter of a total that has several, to be sent with `STEP_S`."""
    sli = slo.sli.get(Backend.PROMETHEUS) if slo else None
    counters = list_counters(sli.total.text) if isinstance(sli, Events) else None
    queries: dict[Hashable, str] = {}
    for node in (counter.selector for counter in counters or () if not counter.is_native):
        matchers = [(matcher.name, read_operator(matcher), matcher.value) for matcher in node.matchers.matchers]
        name = node.name or next((value for *how, value in matchers if how == ["__name__", "="]), "")
        if name and not node.matchers.or_matchers:
            selector = format_selector(name, [matcher for matcher in matchers if matcher[0] != "__name__"])
            queries[selector] = f"sum(increase({selector}[{STEP_S}s]))"
    return queries if len(queries) > 1 else {}


def read_stopped_terms(results: Results) -> list[StoppedTerm]:
    """Return what the results of `query_terms` show. A point stands for the hour before it."""
    found = {str(term): result.sum_groups() for term, result in results.items() if isinstance(result, Data)}
    return find_stopped_terms({term: {end - STEP_S: found[term][end] for end in found[term]} for term in found})
