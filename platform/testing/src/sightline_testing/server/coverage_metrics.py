"""Explains a metric query without data, as `doctor` does, from the index of series."""

from dataclasses import replace

from sightline_audit.health.queries import explain_operation, explain_tags, find_traffic
from sightline_core.quantities import join_names
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_datadog.query import tree
from sightline_local.store.metric_scans import read_percentile
from sightline_local.store.series import SeriesIndex, SeriesRow


def explain_metric(index: SeriesIndex, query: tree.MetricQuery) -> str:
    """Say why a query has no value, and name the nearest metric or tag of the index."""

    def list_metrics(tag: str) -> list[str]:
        return [name for name in index.names() if index.select(name, tree.Term(tag))]

    traffic = find_traffic(query)
    if traffic and index.select(traffic.metric, traffic.where):
        return "there were such requests, but none has failed"
    query = replace(traffic or query, metric=(traffic or query).metric.removesuffix(".by_http_status"))
    if operations := explain_operation(query, list_metrics):
        return operations
    if not (series := index.find(query.metric)):
        nearest = did_you_mean(query.metric, index.names())
        return "the metric was not sent" + (f"; the nearest is `{nearest}`" if nearest else "")
    if not (matching := index.select(query.metric, query.where)):
        return explain_tags(query, sorted({tag.lower() for row in series for tag in row.tags}))
    return _explain_matching(query, matching)


def _explain_matching(query: tree.MetricQuery, matching: list[SeriesRow]) -> str:
    keys = sorted({key for row in matching for key in row.values})
    for key in query.by:
        if key.lower() not in keys:
            return f"the metric has no tag `{key}` to group by; " + suggestion(key, keys, f"it has {join_names(keys)}")
    if (query.condition or read_percentile(query)) and all(row.kind != "distribution" for row in matching):
        return f"the query needs a distribution, but the metric is a {matching[0].kind}"
    return "the metric and its tags are known, but no such series has a value"
