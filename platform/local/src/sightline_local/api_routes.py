"""The routes of Datadog's API and of the console."""

from collections.abc import Sequence

from starlette.routing import Route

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
from sightline_local.api.responses import respond
from sightline_local.backend import Backend
from sightline_local.web import events as event_pages
from sightline_local.web import journeys, links, related, search, security, static, status, telemetry, widgets
from sightline_local.web import metrics as metric_pages
from sightline_local.web import monitors as monitor_pages
from sightline_local.web import slos as slo_pages


def list_routes(backend: Backend, faults: Faults, demo_routes: Sequence[Route]) -> list[Route]:
    """Return them in the order in which they are matched."""
    return [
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
        *event_pages.routes(backend),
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
    ]
