"""The route of the console's API that finds the dashboards and KPIs of services."""

from collections.abc import Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.evaluate.tag_filters import by_key
from sightline_investigation.losses import build_query, name_kpi
from sightline_local.api.responses import respond
from sightline_local.web import PREFIX
from sightline_local.web.dashboard_subjects import Subjects, read_subjects
from sightline_slo.kpi_tags import find_kpis, parse_kpi

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def routes(backend: Backend) -> list[Route]:
    """Return the route. Its parameters are `services`, with commas between them, the ID `slo`, and `env`."""

    def show(request: Request) -> Response:
        query = request.query_params
        declared = [*backend.objects.all("slo"), *backend.objects.all("monitor")]
        owners = [body for body in declared if body["id"] == query.get("slo")]
        slo_tags = by_key(tag for body in owners for tag in body["tags"])
        services = [*filter(None, query.get("services", "").lower().split(",")), *slo_tags.get("service", ())]
        env = query.get("env") or min(slo_tags.get("env", ()), default="")
        owners += [body for service in services for body in declared if _is_about(body, service, env)]
        boards = backend.objects.derive("dashboard", read_subjects)
        return respond(find_related(boards, owners, services, env))

    return [Route(f"{PREFIX}/related", show)]


def find_related(
    boards: Iterable[Subjects], owners: Sequence[Mapping[str, Any]], services: Sequence[str], env: str
) -> dict[str, Any]:
    """Return the `kpis` that the SLOs and monitors of services name, and their `dashboards`, the most specific first.

    The `variables` of a dashboard narrow it to the environment, and to the first of the services that it offers.
    Those that name a service rank first, then those with one of its SLOs or KPIs, then those with a wildcard for it.
    """
    tags = find_kpis(tag for body in owners for tag in body["tags"])
    kpis = {name_kpi(tag): parsed for tag in tags if (parsed := parse_kpi(tag))}
    slos = {body["id"] for body in owners}
    metrics = {metric for metric, _ in kpis.values()}
    ranked = []
    for board in boards:
        service = _find_first(services, board.services)
        reasons = (
            bool(board.services & {*services}),
            bool(board.slos & slos or board.metrics & metrics),
            bool(service),
        )
        is_elsewhere = env and board.envs and "env" not in board.variables and not _find_first([env], board.envs)
        if any(reasons) and not is_elsewhere:
            chosen = {"service": service, "env": env}
            variables = {name: chosen[key] for key, name in board.variables.items() if chosen.get(key)}
            ranked.append((reasons, {"id": board.id, "title": board.title, "variables": variables}))
    ranked.sort(key=lambda pair: pair[0], reverse=True)
    # A count has no points while nothing happens, which is just what its chart must show.
    return {
        "dashboards": [row for _, row in ranked],
        "kpis": [
            {"name": name, "query": f"default_zero({build_query(*parsed, env)})"} for name, parsed in kpis.items()
        ],
    }


def _is_about(body: Mapping[str, Any], service: str, env: str) -> bool:
    tags = by_key(body["tags"])
    return service in tags.get("service", ()) and (not env or env.lower() in tags.get("env", [env.lower()]))


def _find_first(names: Sequence[str], patterns: frozenset[str]) -> str:
    return next((name for name in names if any(fnmatchcase(name.lower(), pattern) for pattern in patterns)), "")
