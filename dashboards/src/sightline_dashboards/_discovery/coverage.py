"""Decides whether dashboards show the data of a widget already, in whatever form."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.document_fields import texts
from sightline_datadog.query import canonical, parse_metric_query, tree

if TYPE_CHECKING:
    from sightline_dashboards.service import Service

LOG_STREAM = ""


@dataclass(frozen=True, slots=True)
class Use:
    """A query of a widget: its metric or `LOG_STREAM`, its text, and whether it tells resources apart."""

    metric: str
    text: str
    by_resource: bool = False

    def covers(self, wanted: Use, service: Service) -> bool:
        """Whether it shows at least what another query shows of a service."""
        if self.metric != wanted.metric or (wanted.by_resource and not self.by_resource):
            return False
        return self._admits("service", service.name) and self._admits("env", service.env)

    def _admits(self, key: str, value: str) -> bool:
        """Whether it names this value of a tag, or no fixed value at all."""
        if not re.search(rf"(?<![\w.@-]){key}(:(?![*$])| IN)", self.text):
            return True
        words = re.split(r"[\s,(){}]", re.sub(r'["\\]', "", self.text))
        return f"{key}:{value}" in words or value in words


def list_uses(widgets: Any) -> Iterator[Use]:
    """Yield the metric queries and the searches of log streams in the JSON of widgets."""
    found = dict(texts(widgets))
    for path, text in found.items():
        if path[-1] == "query_string" and found.get((*path[:-1], "data_source")) == "logs_stream":
            yield Use(LOG_STREAM, text)
        elif path[-1] in {"q", "query"} and (expression := parse_metric_query(text)[0]):
            for query in tree.queries(expression):
                yield Use(query.metric, canonical(query), "resource_name" in query.by)


def is_shown(wanted: Use, service: Service, shown: Sequence[Use]) -> bool:
    """Whether one of the queries of dashboards covers a service's query."""
    return any(use.covers(wanted, service) for use in shown)
