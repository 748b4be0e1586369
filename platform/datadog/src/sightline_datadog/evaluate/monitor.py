"""Evaluates monitors of any type."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, Protocol

from sightline_datadog.evaluate.cadence import cadence_s
from sightline_datadog.evaluate.composite import SEVERITY, CompositeWatch
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.formula_alert import read_formula_alert
from sightline_datadog.evaluate.interface import MonitorResult, Sources
from sightline_datadog.evaluate.metric_alert import read_metric_alert
from sightline_datadog.evaluate.search_alert import read_search_alert
from sightline_datadog.evaluate.service_check import CheckWatch
from sightline_datadog.evaluate.slo_alert import SloWatch
from sightline_datadog.evaluate.source import MetricSource
from sightline_datadog.evaluate.states import Evaluation, State
from sightline_datadog.query import alert_nodes, read_monitor_query, tree
from sightline_datadog.query.monitor import find_slo_id

__all__ = ["Monitor", "cadence_s", "evaluate", "evaluate_monitor", "prepare", "slo_id_of"]


class Watch(Protocol):
    """A parsed monitor of one type."""

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate it at `now`; raises NotEvaluatedError if something is not supported."""


@dataclass(frozen=True, slots=True)
class Monitor:
    """A parsed monitor. If it cannot be evaluated, `watch` is the reason."""

    watch: Watch | str
    simple: bool = False

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate it at `now`. If that is not supported, the result is NOT EVALUATED with the reason."""
        if isinstance(self.watch, str):
            return _not_evaluated(self.watch, now)
        try:
            result = self.watch.evaluate(sources, now)
        except NotEvaluatedError as error:
            return _not_evaluated(str(error), now)
        return _keep_worst_group(result) if self.simple else result


def prepare(body: Mapping[str, Any]) -> Monitor:
    """Parse a monitor as returned by Datadog's API, to evaluate it repeatedly."""
    options = body.get("options") or {}
    try:
        watch: Watch | str = _watch(str(body.get("type")), str(body.get("query", "")), options)
    except NotEvaluatedError as error:
        watch = str(error)
    return Monitor(watch, options.get("groupby_simple_monitor") is True)


def evaluate(body: Mapping[str, Any], sources: Sources, now: int) -> MonitorResult:
    """Evaluate a monitor of any type.

    Args:
        body: the monitor as returned by Datadog's API.
        sources: the data.
        now: the time of the evaluation, in Unix seconds.
    """
    return prepare(body).evaluate(sources, now)


def evaluate_monitor(
    body: Mapping[str, Any],
    find_slo: Callable[[str], Mapping[str, Any] | None],
    now: int,
    source: MetricSource,
) -> Evaluation:
    """Evaluate a monitor without groups, from metrics and SLOs. Others are NOT EVALUATED."""
    result = evaluate(body, Sources(source, find_slo), now)
    if () in result.groups:
        return result.groups[()]
    return Evaluation(State.NOT_EVALUATED, "monitors with groups are not supported")


@lru_cache(maxsize=4096)
def _read(kind: str, text: str) -> alert_nodes.AnyMonitorQuery | str:
    query, problems = read_monitor_query(kind, text)
    return query if query is not None else f"invalid query: {problems[0].message}"


def _watch(kind: str, text: str, options: Mapping[str, Any]) -> Watch:
    query = _read(kind, text)
    match query:
        case tree.MetricAlert():
            return read_metric_alert(query, options)
        case tree.BurnRate() | tree.ErrorBudget():
            return SloWatch(query, options)
        case alert_nodes.Composite():
            return CompositeWatch(query, options)
        case alert_nodes.ServiceCheck():
            return CheckWatch(query, options)
        case alert_nodes.SearchAlert():
            return read_search_alert(query, options)
        case alert_nodes.FormulaAlert():
            return read_formula_alert(query, options)
        case str():
            raise NotEvaluatedError(query)
        case _:
            raise NotEvaluatedError(f"monitors of type `{kind}` are not supported")


def _not_evaluated(reason: str, now: int) -> MonitorResult:
    return MonitorResult({(): Evaluation(State.NOT_EVALUATED, reason)}, now)


def _keep_worst_group(result: MonitorResult) -> MonitorResult:
    """Reduce the groups to the worst one, for simple alerts with a grouped query."""
    groups = list(result.groups.values()) or ([result.absent] if result.absent else [])
    if not groups:
        return result
    worst = max(groups, key=lambda evaluation: SEVERITY.get(evaluation.state, 0))
    return MonitorResult({(): worst}, result.at, result.absent)


def slo_id_of(body: Mapping[str, Any]) -> str | None:
    """Return the ID of the SLO of an SLO alert, or None."""
    return find_slo_id(str(body.get("type")), str(body.get("query", "")))
