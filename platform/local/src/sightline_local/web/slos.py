"""Routes of the console's API for SLOs."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.evaluate.formula import NotEvaluatedError
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.metric_slo import TIMEFRAMES
from sightline_datadog.evaluate.slos import Slo, read_slo
from sightline_datadog.monitor_roles import ParsedMonitor
from sightline_local.api.responses import ApiError, Handlers, respond
from sightline_local.config.objects import Index
from sightline_local.evaluation_sources import open_sources
from sightline_local.web import PREFIX, slo_figures
from sightline_local.web.mutes import Mutes
from sightline_local.web.parameters import read_end_s

if TYPE_CHECKING:
    from sightline_local.backend import Backend

RECENT_S = 3600
RECENT_INTERVAL_S = 30
BUDGET_INTERVAL_S = 3600
MONITORS_BY_SLO = Index(
    "monitor", lambda monitor: [ParsedMonitor(monitor).slo_id or slo_figures.find_slo_tags(monitor)]
)


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    pages = SloPages(backend)
    return [
        Route(f"{PREFIX}/slos", pages.slos),
        Route(f"{PREFIX}/slos/{{id}}", pages.slo),
    ]


class SloPages(Handlers):
    """The request handlers."""

    async def slos(self, request: Request) -> Response:
        """Return the status of every SLO, or only of the one with the ID `id`."""
        if "id" in request.query_params:
            body = await run_in_threadpool(self._backend.objects.get, "slo", request.query_params["id"])
            return respond({"slos": [await run_in_threadpool(self._row, body, self._backend.now_s())] if body else []})
        return respond({"slos": await run_in_threadpool(self.rows)})

    async def slo(self, request: Request) -> Response:
        """Return one SLO: status, burn rates and history, now or at `to`."""
        return respond(
            await run_in_threadpool(self._slo, request.path_params["id"], read_end_s(request, self._backend))
        )

    def rows(self) -> list[dict[str, Any]]:
        """Return the status of every SLO."""
        backend = self._backend
        slos, monitors = backend.objects.all("slo"), backend.objects.all("monitor")
        with open_sources(backend) as sources:
            return slo_figures.list_slos(
                slos, monitors, backend.group_states.all(), backend.now_s(), sources, mutes=Mutes(backend)
            )

    def _find_monitors(self, body: Mapping[str, Any]) -> list[dict[str, Any]]:
        keys = filter(None, (body["id"], slo_figures.find_slo_tags(body)))
        return [monitor for key in keys for monitor in self._backend.objects.find(MONITORS_BY_SLO, key)]

    def _describe_state(self, monitor: Mapping[str, Any]) -> dict[str, Any]:
        group_state = self._backend.group_states.of(str(monitor["id"]))
        return {
            "monitor_id": monitor["id"],
            "monitor_name": monitor["name"],
            "state": group_state.state if group_state else "NO DATA",
            "since": group_state.since * 1000 if group_state else None,
            "muted": Mutes(self._backend).describe([monitor]),
        }

    def _row(self, body: Mapping[str, Any], now: int) -> dict[str, Any]:
        backend = self._backend
        monitors = self._find_monitors(body)
        group_states = backend.group_states.all(monitor["id"] for monitor in monitors)
        with open_sources(backend) as sources:
            return slo_figures.list_slos([body], monitors, group_states, now, sources, mutes=Mutes(backend))[0]

    def _slo(self, slo_id: str, now: int) -> dict[str, Any]:
        body = self._backend.objects.get("slo", slo_id)
        if body is None:
            raise ApiError(404, f"SLO not found: {slo_id}")
        row = self._row(body, now)
        page: dict[str, Any] = {"slo": body, "row": row, "statuses": [], "burn": [], "budget_series": []}
        page |= {"series": {"interval_s": RECENT_INTERVAL_S, "points": []}, "evidence": None}
        try:
            with open_sources(self._backend) as sources:
                return page | self._measure(body, read_slo(body), now, sources)
        except NotEvaluatedError:
            return page  # the row has the reason

    def _measure(self, body: Mapping[str, Any], slo: Slo, now: int, sources: Sources) -> dict[str, Any]:
        monitors = self._find_monitors(body)
        composites = slo_figures.find_composites(monitors)
        burns = []
        for monitor in monitors:
            if burn := slo_figures.measure_burn_rate(slo, monitor, now, sources):
                composite = composites.get(str(monitor["id"]))
                part_of = self._describe_state(composite) if composite else None
                burns.append({**self._describe_state(monitor), **burn, "part_of": part_of})
        recent = slo_figures.read_history(slo, now - RECENT_S, now, RECENT_INTERVAL_S, sources)
        target = slo.target(body["timeframe"])
        start = now - TIMEFRAMES[body["timeframe"]]
        whole = slo_figures.read_history(slo, start, now, BUDGET_INTERVAL_S, sources)
        # The last hour is drawn with more points than the time before it.
        cut = recent[0][0] if recent else now
        joined = [point for point in whole if point[0] + BUDGET_INTERVAL_S <= cut] + recent
        return {
            "statuses": slo_figures.list_timeframes(slo, now, sources),
            "burn": burns,
            "series": {
                "interval_s": RECENT_INTERVAL_S,
                "points": [[second, count.good, count.total] for second, count in recent],
            },
            "budget_series": slo_figures.compute_remaining_budget(joined, target.budget) if target else [],
            "evidence": slo_figures.find_trace_filter(slo, now - RECENT_S, now),
        }
