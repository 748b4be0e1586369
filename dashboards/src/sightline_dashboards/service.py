"""The widgets that most services need, each in one line. `sightline init --discover` writes calls of them."""

from dataclasses import dataclass, replace

from sightline_core.log_status import ERROR_STATUSES
from sightline_dashboards import widgets
from sightline_dashboards.widgets import Widget
from sightline_datadog.names import normalize_operation, normalize_service
from sightline_slo.telemetry.traces import NOT_OUTGOING, OUTGOING_KINDS


@dataclass(frozen=True, slots=True)
class Service:
    """A service in an environment, which may be a variable such as `${env}`.

    An `operation` is the name of spans, such as `flask.request`. `by` has the keys of tags, and `where` further tags
    to filter by, both separated by commas.
    """

    name: str
    env: str

    def other(self, name: str) -> Service:
        """Return another service of the same environment. Its widgets count the requests of all its callers."""
        return replace(self, name=name)

    def requests(self, operation: str, *, width: int = 4) -> Widget:
        """Return a chart of the requests that it serves, and of those that fail."""
        queries = _count_spans(operation, self._select(*NOT_OUTGOING))
        return widgets.timeseries("Requests", queries, width=width)

    def latency(self, operation: str, *, width: int = 4) -> Widget:
        """Return a chart of the duration of the requests that it serves."""
        return _chart_latency(f"Latency of {self.name}", operation, self._select(*NOT_OUTGOING), width)

    def latency_heatmap(self, operation: str, *, width: int = 4) -> Widget:
        """Return a heat map of the duration of the requests that it serves."""
        query = f"histogram:{_name_metric(operation)}{self._select(*NOT_OUTGOING)}"
        return widgets.heatmap("Requests by latency", query, width=width)

    def endpoints(self, operation: str, *, width: int = 12) -> Widget:
        """Return a table of its busiest endpoints, with their errors and latency."""
        selection = self._select(*NOT_OUTGOING, by="resource_name")
        return _tabulate("Endpoints", "Requests", operation, selection, width)

    def calls(self, operation: str, *, width: int = 12) -> Widget:
        """Return a table of its most frequent outgoing calls, such as the queries of a database."""
        selection = self._select_calls() + " by {resource_name}"
        return _tabulate(f"Calls of {operation} ({self.name})", "Calls", operation, selection, width)

    def call_latency(self, operation: str, *, width: int = 4) -> Widget:
        """Return a chart of the duration of its outgoing calls."""
        return _chart_latency(f"Latency of {operation} ({self.name})", operation, self._select_calls(), width)

    def error_logs(self, *, width: int = 12) -> Widget:
        """Return a list of its newest error logs."""
        search = f"{self._search()} status:({' OR '.join(ERROR_STATUSES)})"
        return widgets.log_stream("Error logs", search, width=width)

    def count(self, metric: str, *, by: str = "", where: str = "", width: int = 4) -> Widget:
        """Return the bars of a count or a rate, summed over all instances."""
        query = f"sum:{metric}{self._select(where, by=by)}.as_count()"
        return widgets.timeseries(metric, {"count": query}, display="bars", width=width)

    def gauge(self, metric: str, *, by: str = "", where: str = "", width: int = 4) -> Widget:
        """Return a chart of a gauge, averaged over all instances."""
        return widgets.timeseries(metric, {"avg": f"avg:{metric}{self._select(where, by=by)}"}, width=width)

    def distribution(
        self, metric: str, *, by: str = "", where: str = "", percentiles: bool = False, width: int = 4
    ) -> Widget:
        """Return a chart of a distribution's average and maximum, or of `percentiles`, which Datadog must compute."""
        names = ("p50", "p95") if percentiles else ("avg", "max")
        queries = {name: f"{name}:{metric}{self._select(where, by=by)}" for name in names}
        return widgets.timeseries(metric, queries, width=width)

    def usage(self, title: str, metric: str, *, unit: str = "", width: int = 4) -> Widget:
        """Return a chart of a runtime metric, for the instance that uses most."""
        return widgets.timeseries(title, {"max": f"max:{metric}{self._select()}"}, unit=unit, width=width)

    def deployments(self) -> str:
        """Return the search for its deployments and other changes, for `place`."""
        return widgets.deployments(self._search())

    def _select(self, *tags: str, by: str = "") -> str:
        scope = ",".join([f"env:{self.env}", f"service:{normalize_service(self.name)}", *filter(None, tags)])
        return f"{{{scope}}} by {{{by}}}" if by else f"{{{scope}}}"

    def _select_calls(self) -> str:
        # Datadog refuses commas between the tags of a filter with `IN`.
        kinds = ",".join(OUTGOING_KINDS)
        return f"{{env:{self.env} AND service:{normalize_service(self.name)} AND span.kind IN ({kinds})}}"

    def _search(self) -> str:
        # Of the characters that a service's name can have, only the colon is special in a search.
        name = normalize_service(self.name).replace(":", r"\:")
        return f"service:{name} env:{self.env}"


def _count_spans(operation: str, selection: str) -> dict[str, str]:
    metric = _name_metric(operation)
    return {
        "requests": f"sum:{metric}.hits{selection}.as_count()",
        "errors": f"sum:{metric}.errors{selection}.as_count()",
    }


def _chart_latency(title: str, operation: str, selection: str, width: int) -> Widget:
    queries = {name: f"{name}:{_name_metric(operation)}{selection}" for name in ("p50", "p95", "p99")}
    return widgets.timeseries(title, queries, unit="s", width=width)


def _tabulate(title: str, counted: str, operation: str, selection: str, width: int) -> Widget:
    queries = _count_spans(operation, selection) | {"p95": f"p95:{_name_metric(operation)}{selection}"}
    columns = (("requests", counted, ""), ("errors", "Errors", ""), ("p95", "p95", "s"))
    return widgets.table(title, queries, columns, width=width)


def _name_metric(operation: str) -> str:
    return f"trace.{normalize_operation(operation)}"
