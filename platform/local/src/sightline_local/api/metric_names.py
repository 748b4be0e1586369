"""`/api/v1/metrics`: the list of active metrics, and the metadata and tags of each."""

from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.query import parse_metric_query, tree
from sightline_local import metric_metadata, reads
from sightline_local.api import fields
from sightline_local.api.responses import ApiError, Handlers, invalid_parameter, read_int, read_json, read_list, respond
from sightline_local.store.metric_buffer import floor_to_slice

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_TAG_WINDOW_S = 4 * 3600
_EDITABLE = ("description", "short_name", "unit", "per_unit")


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = MetricNames(backend)
    return [
        Route("/api/v1/metrics", handlers.list_active, methods=["GET"]),
        Route("/api/v1/metrics/{name}", handlers.get, methods=["GET"]),
        Route("/api/v1/metrics/{name}", handlers.update, methods=["PUT"]),
        Route("/api/v2/metrics/{name}/all-tags", handlers.list_tags, methods=["GET"]),
    ]


class MetricNames(Handlers):
    """The handlers."""

    async def list_active(self, request: Request) -> Response:
        """Return the metrics with data since `from` (Unix seconds; at any time), by `host` or `tag_filter`."""
        since = read_int(request, "from", 0, maximum=fields.MAX_EPOCH)
        store, where = self._backend.store, _read_filter(request)
        names = await run_in_threadpool(reads.find_active_metrics, store, floor_to_slice(since), where)
        return respond({"from": str(since), "metrics": names})

    async def list_tags(self, request: Request) -> Response:
        """Return the tags of a metric's series with `filter[tags]` and data in `window[seconds]`, 4 hours or more."""
        name, store = request.path_params["name"], self._backend.store
        window = max(read_int(request, "window[seconds]", _TAG_WINDOW_S, maximum=fields.MAX_EPOCH), _TAG_WINDOW_S)
        await run_in_threadpool(self._describe, name)
        since = int(self._backend.now_s()) - window
        tags = await run_in_threadpool(reads.find_active_tags, store, name, since, read_list(request, "filter[tags]"))
        return respond({"data": {"id": name, "type": "metrics", "attributes": {"tags": tags}}})

    async def get(self, request: Request) -> Response:
        """Return the metadata of a metric."""
        return respond(await run_in_threadpool(self._describe, request.path_params["name"]))

    async def update(self, request: Request) -> Response:
        """Change the description, short name or units of a metric. Its type is that of its data."""
        body = await read_json(request)
        changes = {key: body[key] for key in _EDITABLE if key in body}
        if not changes and not body.keys() & {"type", "statsd_interval"}:
            raise ApiError(400, f"Invalid payload: expected one of {', '.join(_EDITABLE)}")
        for key, value in changes.items():
            if not isinstance(value, str | None):
                raise invalid_parameter(key, "expected a string")
        return respond(await run_in_threadpool(self._update, request.path_params["name"], changes))

    def _update(self, name: str, changes: dict[str, Any]) -> dict[str, Any]:
        described, objects = self._describe(name), self._backend.objects
        objects.put(metric_metadata.KIND, name, (objects.get(metric_metadata.KIND, name) or {}) | changes)
        return described | changes

    def _describe(self, name: str) -> dict[str, Any]:
        described = metric_metadata.Metadata(self._backend).describe(name)
        if described["type"] is None:
            raise ApiError(404, f"Metric not found: {name[:200]}")
        return {key: value for key, value in described.items() if value is not None}


def _read_filter(request: Request) -> tree.Filter:
    host, text = request.query_params.get("host"), request.query_params.get("tag_filter")
    if host and text:
        raise ApiError(400, "The parameters 'host' and 'tag_filter' cannot be combined")
    if not text:
        return tree.Term(f"host:{host}" if host else "*")
    query, problems = parse_metric_query(f"sum:metric{{{text}}}")
    if problems or not isinstance(query, tree.MetricQuery):
        reason = problems[0].message if problems else "expected tags such as `env:prod AND service:web`"
        raise invalid_parameter("tag_filter", f"{reason}")
    return query.where
