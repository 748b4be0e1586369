"""Keeps the labels of an SLI's series that have the same name as a label of the rule.

A rule's label overwrites that of the series. If the series only differ in this label, Prometheus refuses the result:
`vector contains metrics with the same labelset after applying rule labels`. As with scraped series, the label is kept
as `exported_NAME`: https://prometheus.io/docs/prometheus/latest/configuration/configuration/#scrape_config.
"""

from collections.abc import Iterable
from functools import lru_cache

from sightline_slo.model import Backend, Slo
from sightline_slo.promql.labels import LabelValues, find_label
from sightline_slo.promql.tree import normalize_query, parse_normalized

PREFIX = "exported_"


def find_overwritten(slo: Slo, names: Iterable[str]) -> tuple[str, ...]:
    """Return the names of labels in which the series of the SLI differ."""
    sli = slo.sli.get(Backend.PROMETHEUS)
    queries = [normalize_query(query.text) for query in sli.queries] if sli else []
    return tuple(name for name in names if any(_differ(query, name) for query in queries))


@lru_cache(maxsize=8192)
def _differ(query: str, name: str) -> bool:
    return find_label(parse_normalized(query), name) is LabelValues.DIFFERENT


def keep_labels(slo: Slo, expression: str, names: Iterable[str]) -> str:
    """Return an expression whose result has each of these labels as `exported_NAME`, too."""
    for name in names:
        # The series may have a label `exported_NAME`, which is renamed first.
        for label in (*find_overwritten(slo, [PREFIX + name]), name):
            expression = f'label_replace(\n{expression},\n"{PREFIX}{label}", "$1", "{label}", "(.+)")'
    return expression
