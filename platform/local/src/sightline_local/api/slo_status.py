"""`/api/v2/slo/{id}/status`: the status of an SLO in a time range."""

from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.metric_slo import Count, Target, status
from sightline_datadog.evaluate.slos import measure, read_slo
from sightline_local.api.fields import MAX_EPOCH
from sightline_local.api.responses import ApiError, read_int, respond
from sightline_local.evaluation_sources import open_sources

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "slo"


def routes(backend: Backend) -> list[Route]:
    """Return the route."""

    def show(request: Request) -> Response:
        """Return the status over `from_ts` to `to_ts` (Unix seconds), against the SLO's primary target."""
        slo_id = request.path_params["id"]
        body = backend.objects.get(KIND, slo_id)
        if body is None:
            raise _build_error(404, "Not Found", f"SLO not found: {slo_id} not found")
        start, end = (read_int(request, key, 0, maximum=MAX_EPOCH) for key in ("from_ts", "to_ts"))
        if not 0 < start < end:
            raise _build_error(400, "Invalid Argument", f"invalid from {start} or to {end} timestamp")
        try:
            target, count = _measure(backend, body, (start, end))
        except NotEvaluatedError as error:
            raise _build_error(
                400, "Invalid Argument", f"the status of this SLO is not computed here: {error}"
            ) from None
        return respond({"data": {"type": "slo_status", "id": slo_id, "attributes": _attributes(body, target, count)}})

    return [Route("/api/v2/slo/{id}/status", show, methods=["GET"])]


def _measure(backend: Backend, body: dict[str, Any], window: tuple[int, int]) -> tuple[Target, Count]:
    slo = read_slo(body)
    target = slo.target(str(body["timeframe"])) or slo.targets[0]
    with open_sources(backend) as sources:
        return target, measure([(slo, window)], sources, backend.now_s())[0]


def _attributes(body: dict[str, Any], target: Target, count: Count) -> dict[str, Any]:
    result = status(target, count)
    left = None if count.total is None or count.bad is None else count.total * target.budget - count.bad
    unit = "requests" if body["type"] == "metric" else "seconds"
    return {
        "sli": result.sli,
        "error_budget_remaining": result.budget_remaining,
        "raw_error_budget_remaining": {"value": left, "unit": unit},
        "state": result.state,
        "span_precision": 2,
    }


def _build_error(code: int, title: str, detail: str) -> ApiError:
    return ApiError(code, body={"errors": [{"title": title, "detail": detail}]})
