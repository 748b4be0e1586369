"""Routes of the console's API for queries, and for the names, tags and units of metrics."""

from dataclasses import asdict
from typing import TYPE_CHECKING

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.query import parse_metric_query, tree
from sightline_local import reads
from sightline_local.api.queries import Queries
from sightline_local.api.responses import respond
from sightline_local.metric_metadata import Metadata, Unit
from sightline_local.web import PREFIX

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def routes(backend: Backend) -> list[Route]:
    """Return the routes. Starlette runs their handlers in threads."""

    def list_metrics(_request: Request) -> Response:
        """Return every metric that has data, with its metadata."""
        metadata = Metadata(backend)
        names = reads.find_active_metrics(backend.store, 0, tree.Term("*"))
        return respond({"metrics": [{"name": name, **metadata.describe(name)} for name in names]})

    def list_tags(request: Request) -> Response:
        """Return the tags of the metric `name`."""
        return respond({"tags": reads.find_metric_tags(backend.store, request.query_params.get("name", ""))})

    def find_unit(request: Request) -> Response:
        """Return the unit of `query`, and whether it `adds_up` over time. An invalid query has no unit."""
        expression, _ = parse_metric_query(request.query_params.get("query", ""))
        if expression is None:
            return respond(asdict(Unit()))
        metadata = Metadata(backend)
        return respond(asdict(metadata.find_unit(expression)) | {"adds_up": metadata.adds_up(expression)})

    # Unlike a monitor, a chart must not lose the series that lack a tag by which it is grouped.
    queries = Queries(backend, missing="N/A")
    return [
        Route(f"{PREFIX}/query/timeseries", queries.timeseries, methods=["POST"]),
        Route(f"{PREFIX}/query/scalar", queries.scalar, methods=["POST"]),
        Route(f"{PREFIX}/metrics", list_metrics),
        Route(f"{PREFIX}/metric-tags", list_tags),
        Route(f"{PREFIX}/unit", find_unit),
    ]
