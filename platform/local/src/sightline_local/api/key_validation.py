"""`/api/v1/validate` and `/api/v2/validate_keys`: whether the keys are good, which `guard` has asked already."""

from __future__ import annotations

from typing import TYPE_CHECKING

from starlette.routing import Route

from sightline_local.api.responses import answer

if TYPE_CHECKING:
    from starlette.requests import Request
    from starlette.responses import Response


def routes() -> list[Route]:
    """Return the routes."""

    async def validate(_request: Request) -> Response:
        return answer({"valid": True})

    async def validate_keys(_request: Request) -> Response:
        return answer({"status": "ok"})

    return [
        Route("/api/v1/validate", validate, methods=["GET"]),
        Route("/api/v2/validate_keys", validate_keys, methods=["GET"]),
    ]
