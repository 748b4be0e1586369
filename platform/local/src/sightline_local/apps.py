"""The backend's ASGI applications, one per port: API and console, trace agent, OTLP."""

from __future__ import annotations

import sqlite3
from typing import TYPE_CHECKING

import duckdb
from starlette.applications import Starlette
from starlette.exceptions import HTTPException
from starlette.middleware import Middleware
from starlette.routing import Route

from sightline_local.access_control import AccessControl, AccessRules
from sightline_local.api import (
    change_events,
    corrections,
    dashboards,
    dora,
    downtimes,
    downtimes_v2,
    events,
    gates,
    gates_evaluation,
    metric_configurations,
    metric_names,
    monitors,
    notification_rules,
    powerpacks,
    queries,
    searches,
    services,
    slo_status,
    slos,
    synthetics,
)
from sightline_local.api.faults import Faults
from sightline_local.api.rate_limits import RateLimits
from sightline_local.api.responses import ApiError, respond
from sightline_local.web import journeys, links, related, search, security, static, status, telemetry, widgets
from sightline_local.web import metrics as metric_pages
from sightline_local.web import monitors as monitor_pages
from sightline_local.web import slos as slo_pages

if TYPE_CHECKING:
    from collections.abc import Sequence

    from starlette.requests import Request
    from starlette.responses import Response
    from starlette.types import ASGIApp

    from sightline_local.backend import Backend


def create_api_app(backend: Backend, rules: AccessRules, demo_routes: Sequence[Route] = ()) -> ASGIApp:
    """Return the application for Datadog's API, the console, and the intake that requires an API key.

    With `demo_routes`, the console also has the demo's page.
    """
    faults = Faults()
    app = _app(
        [
            _health(backend),
            # `AccessControl` has already checked the key.
            Route("/api/v1/validate", lambda _: respond({"valid": True})),
            Route("/api/v2/validate_keys", lambda _: respond({"status": "ok"})),
            *corrections.routes(backend),
            *slos.routes(backend),
            *monitors.routes(backend),
            *dashboards.routes(backend),
            *downtimes.routes(backend),
            *downtimes_v2.routes(backend),
            *notification_rules.routes(backend),
            *powerpacks.routes(backend),
            *synthetics.routes(backend),
            *gates.routes(backend),
            *gates_evaluation.routes(backend),
            *dora.routes(backend),
            *events.routes(backend),
            *change_events.routes(backend),
            *searches.routes(backend),
            *slo_status.routes(backend),
            *queries.routes(backend),
            *metric_configurations.routes(backend),
            *services.routes(backend),
            *metric_names.routes(backend),
            *backend.intake.datadog_routes(),
            *metric_pages.routes(backend),
            *monitor_pages.routes(backend),
            *slo_pages.routes(backend),
            *telemetry.routes(backend, has_demo=bool(demo_routes)),
            *demo_routes,
            *search.routes(backend),
            *widgets.routes(backend),
            *journeys.routes(backend),
            *security.routes(backend),
            *status.routes(backend),
            *faults.routes(),
            *related.routes(backend),
            *links.routes(backend),
            *static.routes(),
        ],
        [Middleware(RateLimits, faults=faults, clock=backend.clock)],
    )
    app.state.backend = backend
    return AccessControl(app, rules)


def create_agent_app(backend: Backend, rules: AccessRules) -> ASGIApp:
    """Return the application that receives data from Datadog's tracers."""
    return AccessControl(_app([_health(backend), *backend.intake.agent_routes()]), rules)


def create_otlp_app(backend: Backend, rules: AccessRules) -> ASGIApp:
    """Return the application that receives OTLP over HTTP."""
    return AccessControl(_app([_health(backend), *backend.intake.otlp_routes()]), rules)


def _app(routes: Sequence[Route], middleware: Sequence[Middleware] = ()) -> Starlette:
    handlers = {
        ApiError: _handle_api_error,
        HTTPException: _handle_http_error,
        sqlite3.OperationalError: _handle_database_error,
        duckdb.IOException: _handle_database_error,
        duckdb.OutOfMemoryException: _handle_database_error,
        Exception: _handle_crash,
    }
    return Starlette(routes=list(routes), middleware=middleware, exception_handlers=handlers)  # type: ignore[arg-type]  # Starlette's type only accepts handlers of Exception


def _health(backend: Backend) -> Route:
    async def health(_request: Request) -> Response:
        """Return 503 while the store cannot write."""
        failure = backend.store.health
        return respond({"status": "failing", "errors": [failure]}, 503) if failure else respond({"status": "ok"})

    return Route("/healthz", health)


async def _handle_api_error(_request: Request, error: ApiError) -> Response:
    return respond(error.body, error.status)


async def _handle_http_error(_request: Request, error: HTTPException) -> Response:
    return respond({"errors": [error.detail]}, error.status_code)


async def _handle_database_error(_request: Request, error: Exception) -> Response:
    return respond({"errors": [f"The database is unavailable: {error}"]}, 503)


async def _handle_crash(_request: Request, error: Exception) -> Response:
    return respond({"errors": [f"Internal error: {type(error).__name__}: {error}"]}, 500)
