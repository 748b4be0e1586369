"""Results and uptimes of synthetic tests. They are empty, because the backend never runs the tests."""

from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api import fields
from sightline_local.api.responses import ApiError, Handlers, read_json, respond

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "synthetics"
NOT_RUN = "tests are not run from here"


def routes(backend: Backend) -> list[Route]:
    """Return the routes. Those with `browser` come first, or it would be read as an ID."""
    handlers = Results(backend)
    base = "/api/v1/synthetics/tests"
    return [
        Route(base + "/uptimes", handlers.uptimes, methods=["POST"]),
        Route(base + "/browser/{id}/results", handlers.latest, methods=["GET"]),
        Route(base + "/browser/{id}/results/{result_id}", handlers.get, methods=["GET"]),
        Route(base + "/{id}/results", handlers.latest, methods=["GET"]),
        Route(base + "/{id}/results/{result_id}", handlers.get, methods=["GET"]),
    ]


class Results(Handlers):
    """The handlers."""

    async def latest(self, request: Request) -> Response:
        """Return no results."""
        await self._load(request.path_params["id"])
        return respond({"last_timestamp_fetched": self._backend.now_s() * 1000, "results": []})

    async def get(self, request: Request) -> Response:
        """Respond with 404."""
        await self._load(request.path_params["id"])
        raise ApiError(404, f"Synthetics result not found: {NOT_RUN}")

    async def uptimes(self, request: Request) -> Response:
        """Return each test without an uptime, and why it has none."""
        body = await read_json(request)
        ids = fields.items(body, "public_ids", str)
        if not ids:
            raise ApiError(400, "Minimum number of elements in parameter 'public_ids' should be 1")
        start, end = (fields.epoch(body.get(key), key) for key in ("from_ts", "to_ts"))
        tests = [await self._load(public_id) for public_id in ids]
        return respond([_uptime(test, start, end) for test in tests])

    async def _load(self, public_id: str) -> dict[str, Any]:
        return await self._require(KIND, public_id, ApiError(404, "Synthetics test not found"))


def _uptime(test: dict[str, Any], start: int, end: int) -> dict[str, Any]:
    overall = {
        "name": test["options"].get("monitor_name") or f"[Synthetics] {test['name']}",
        "preview": False,
        "monitor_type": "synthetics alert",
        "errors": [{"error_type": "no_data", "error_message": NOT_RUN}],
        "span_precision": 0,
        "history": [],
    }
    return {"public_id": test["public_id"], "from_ts": start, "to_ts": end, "overall": overall, "groups": []}
