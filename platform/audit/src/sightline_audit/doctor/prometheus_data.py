"""Finds the PromQL queries of SLOs that have had no data, and the metric or label that the server lacks."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from sightline_audit.doctor.missing_data import MAX_EXPLAINED
from sightline_audit.doctor.prometheus_rules import name_slo
from sightline_audit.doctor.standard_metrics import Server, check_standard_metrics
from sightline_audit.doctor.verdicts import Verdict
from sightline_core.quantities import join_names
from sightline_datadog.series import Data, Failed
from sightline_slo.backends.prometheus.expressions import at
from sightline_slo.model import GENERATED_KINDS, Backend, Events, Query, Slo
from sightline_slo.promql.labels import find_selectors, read_operator
from sightline_slo.promql.tree import fill_window, parse_normalized
from sightline_slo.status.prometheus_api import PrometheusApi
from sightline_slo.status.prometheus_batches import ask
from sightline_slo.telemetry.otel import format_matcher

_NO_FAILURE = "that is right if nothing has failed"
_NO_MATCH = "its metrics and labels exist, but no series has them all, or none has had its second sample yet"
_FALLBACK = re.compile(r"\bvector\s*\(|\*\s*0(?![.\d])|(?<![\w.])0\s*\*")


@dataclass(frozen=True, slots=True)
class _Matcher:
    name: str
    operator: str
    value: str

    def __str__(self) -> str:
        return format_matcher(self.name, self.operator, self.value)


@dataclass(frozen=True, slots=True)
class _Probe:
    """PromQL that has a result if a query had data. One that `counts_failures` has none while all is well."""

    query: Query
    text: str
    counts_failures: bool = False


@dataclass(frozen=True, slots=True)
class _Lack:
    """What a query asks for and the server lacks. It `is_certain` to be a mistake if it is a metric or a label."""

    text: str
    matcher: _Matcher | None = None
    is_certain: bool = False


def check_data(api: PrometheusApi, slos: Sequence[Slo], start: int, end: int) -> Iterator[Verdict]:
    """Yield a verdict for each SLO with a query that had no data between two Unix seconds, and one for the others.

    Raises:
        SightlineError: the server does not answer a query for an explanation.
    """
    window_s = max(end - start, 1)
    probes = [list(_list_probes(slo, window_s)) for slo in slos]
    results = ask(api, {probe.text: probe.text for own in probes for probe in own}, end)
    server = Server(api, start, end)
    explained = 0
    for slo, own in zip(slos, probes, strict=True):
        probe = next((probe for probe in own if not isinstance(results[probe.text], Data)), None)
        if probe is None:
            continue
        result = results[probe.text]
        if isinstance(result, Failed):
            verdict = Verdict("failed", "data", f"a query was not answered: {result.reason}")
        elif probe.counts_failures and slo.kind in GENERATED_KINDS:
            verdict = Verdict("ok", "data", "the query for bad events has no data, because none has happened")
        else:
            explained += 1
            verdict = Verdict("failed", "data", f"no data for {' '.join(at(probe.query, window_s).split())}")
            if explained <= MAX_EXPLAINED:
                verdict = _explain(server, slo, probe, verdict)
        yield replace(verdict, message=f"{name_slo(slo)}: {verdict.message}", where=str(probe.query.span))
    asked = [(number, probe) for number, own in enumerate(probes) for probe in own]
    queries = {(number, probe.query) for number, probe in asked}
    empty = {(number, probe.query) for number, probe in asked if not isinstance(results[probe.text], Data)}
    if passed := len(queries - empty):
        yield Verdict("ok", "data", f"{passed} of {len(queries)} queries have data")


def _list_probes(slo: Slo, window_s: int) -> Iterator[_Probe]:
    """Yield the probe of the total first: without it, the lack of other data says nothing."""
    sli = slo.sli[Backend.PROMETHEUS]
    for query in reversed(sli.queries):
        counts_failures = isinstance(sli, Events) and query is sli.bad
        whole = f"count({at(query, window_s)})"
        parts = [f"count(last_over_time({_format(selector)}[{window_s}s]))" for selector in _list_selectors(query)]
        # A fallback to 0 is no data.
        if not (parts and _FALLBACK.search(query.text)):
            yield _Probe(query, whole, counts_failures)
        elif isinstance(sli, Events):
            yield _Probe(query, parts[0], counts_failures)
        else:
            yield _Probe(query, f"count(({at(query, window_s)}) > -Inf) and ({' or '.join(parts)})")
            yield _Probe(query, parts[0], counts_failures=True)


def _explain(server: Server, slo: Slo, probe: _Probe, verdict: Verdict) -> Verdict:
    """Add why a query is empty. A count of failures only gets a warning if a lack of failures would explain it."""
    if standard := check_standard_metrics(server, slo):
        return standard
    selectors = _list_selectors(probe.query)
    otherwise = _Lack(_NO_MATCH if selectors else "")
    lacks = [lack for selector in selectors if (lack := _find_lack(server, selector))]
    lack = max(lacks, key=lambda lack: lack.is_certain, default=otherwise)
    if probe.counts_failures and not lack.is_certain and not (lack.matcher and _selects_total(slo, lack.matcher)):
        return replace(verdict, state="warning", help="; ".join(filter(None, (_NO_FAILURE, lack.text))))
    return replace(verdict, help=lack.text)


def _find_lack(server: Server, selector: Sequence[_Matcher]) -> _Lack | None:
    """Return the metric, the label or the value of a selector that no series has."""
    name = next((matcher for matcher in selector if matcher.name == "__name__"), None)
    if name is None:
        return None
    wanted = [matcher for matcher in selector if matcher is not name and matcher.operator in {"=", "=~"}]
    if not server.list_values(_format([name]), "__name__"):
        return _Lack(f"the server has no metric `{name.value}` in this time", is_certain=True)
    for matcher in wanted:
        if server.list_values(_format([name, matcher]), "__name__"):
            continue
        values = [value for value in server.list_values(_format([name]), matcher.name) if value]
        if not values:
            return _Lack(f"`{name.value}` has no label `{matcher.name}`", is_certain=True)
        return _Lack(f"`{name.value}` has no series with {matcher}, only with {join_names(values)}", matcher)
    return None


def _selects_total(slo: Slo, matcher: _Matcher) -> bool:
    """Whether the total has a matcher for the same label, which then does not tell failures from other events."""
    total = _list_selectors(slo.sli[Backend.PROMETHEUS].queries[-1])[-1:]
    return any(other.name == matcher.name and other.operator == "=" for selector in total for other in selector)


def _list_selectors(query: Query) -> list[list[_Matcher]]:
    """Return the matchers of each selector in a query, with the metric's name as one; none if it is not PromQL."""
    selectors = []
    for node in find_selectors(parse_normalized(fill_window(query.text))):
        name = [_Matcher("__name__", "=", node.name)] if node.name else []
        labels = [_Matcher(matcher.name, read_operator(matcher), matcher.value) for matcher in node.matchers.matchers]
        selectors.append([*name, *labels])
    return selectors


def _format(matchers: Sequence[_Matcher]) -> str:
    return f"{{{','.join(map(str, matchers))}}}"
