"""Tells by its query whether a monitor reads something that is rightly absent while all is well."""

from sightline_audit.health.spellings import names_failure, names_outcome
from sightline_core.typed_values import pick_list, pick_text
from sightline_datadog.document_fields import monitor_query, options
from sightline_datadog.documents import Document
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.filter_tags import list_selected_tags
from sightline_datadog.query.printer import search_text
from sightline_datadog.query.search_terms import list_terms

ORIGINS = ("service:", "env:", "host:")
"""The tags that say where something happened. A failure's name in them, as in `service:errors-api`, means nothing."""
_COUNTS = frozenset({"count", "cardinality"})
_STREAMS = frozenset({"logs", "trace-analytics", "rum"})
"""The sources that have records for ordinary work. Others, such as events and audit logs, have them for occasions."""


def counts_failures(query: tree.MetricQuery) -> bool:
    """Whether a metric or one of the tags that it selects is named like a failure."""
    labels = [tag for tag in list_selected_tags(query.where) if not tag.startswith(ORIGINS)]
    return any(map(names_failure, [query.metric, *labels]))


def alerts_on_any(alert: tree.MetricAlert) -> bool:
    """Whether a single event makes it alert, so that its metric may never be sent while all is well."""
    return _is_lowest(alert) and len(tree.queries(alert.expression)) == 1 and not alert.other


def counts_records(alert: alert_nodes.AnyMonitorQuery | None) -> bool:
    """Whether it compares the number of a search's matches, which is zero without any."""
    return isinstance(alert, alert_nodes.SearchAlert) and tree.call_arguments(alert.calls, "rollup")[:1] == ["count"]


def counts_rare_events(monitor: Document) -> bool:
    """Whether a monitor may have no data for weeks because what it waits for has not happened."""
    alert = monitor_query(monitor)
    if isinstance(alert, alert_nodes.ServiceCheck):
        return names_failure(alert.check)
    if isinstance(alert, tree.MetricAlert):
        return alerts_on_any(alert) or any(_is_rare_query(query, alert) for query in tree.queries(alert.expression))
    if isinstance(alert, alert_nodes.SearchAlert):
        return _is_rare_search(alert)
    if isinstance(alert, alert_nodes.FormulaAlert):
        variables = pick_list(options(monitor), "variables")
        are_counts = all(pick_text(variable, "compute", "aggregation") in _COUNTS for variable in variables)
        has_failures = any(names_failure(pick_text(variable, "search", "query")) for variable in variables)
        return has_failures or (are_counts and waits_for_more(alert))
    return False


def _is_rare_query(query: tree.MetricQuery, alert: tree.MetricAlert) -> bool:
    selects_outcome = any(map(names_outcome, list_selected_tags(query.where)))
    is_lone_count = query.has("as_count") and len(tree.queries(alert.expression)) == 1
    return counts_failures(query) or ((selects_outcome or is_lone_count) and waits_for_more(alert))


def _is_rare_search(alert: alert_nodes.SearchAlert) -> bool:
    if not waits_for_more(alert):
        return False
    if alert.source == "processes":
        return _is_lowest(alert)
    conditions = [term for term in list_terms(alert.where) if f"{term.key}:" not in {*ORIGINS, "source:", "*:"}]
    method, *measure = tree.call_arguments(alert.calls, "rollup") or ["count"]
    if method in _COUNTS:
        return bool(conditions) or _is_lowest(alert) or alert.source not in _STREAMS
    return any(map(names_failure, [*measure, *(search_text(term) for term in conditions if not term.negated)]))


def waits_for_more(alert: tree.MetricAlert | alert_nodes.SearchAlert | alert_nodes.FormulaAlert) -> bool:
    """Whether it alerts above its threshold."""
    return alert.comparator in {">", ">="}


def _is_lowest(alert: tree.MetricAlert | alert_nodes.SearchAlert) -> bool:
    return (alert.comparator, alert.threshold) in {(">", 0), (">=", 1)}
