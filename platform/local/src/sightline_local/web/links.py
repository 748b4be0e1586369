"""Leads from the addresses of Datadog's app, which messages and dashboards have, to the pages of the console."""

import re
from base64 import b64encode
from collections.abc import Mapping
from functools import partial
from hashlib import sha256
from typing import TYPE_CHECKING
from urllib.parse import quote, urlencode

from starlette.requests import Request
from starlette.responses import HTMLResponse, RedirectResponse, Response
from starlette.routing import Route

from sightline_local.intake.ids import parse_decimal_id
from sightline_local.web.static import HEADERS

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_PAGES = {
    r"/slo(/manage)?/?": "slos",
    r"/slo/(?P<id>[^/]+).*": "slos",
    r"/monitors/(?P<id>[0-9]+)(/.*)?": "monitors",
    r"/monitors(/.*)?": "monitors",
    r"/dashboard(/lists.*|/)?": "dashboards",
    r"/dashboard/(?P<id>[^/]+).*": "dashboards",
    r"/apm/trace/(?P<id>[^/]+)/?": "traces",
    r"/apm/traces/?": "traces",
    r"/apm/services(/(?P<id>[^/]+))?.*": "services",
    r"/logs(/.*)?": "logs",
    r"/event/.*": "events",
    r"/synthetics(/.*)?": "journeys",
    # The rules of a gate ask for the states of monitors.
    r"/ci/deployment-gates/.*": "monitors",
}
"""The console's page for a path; the first match counts. `id` names the object."""
_PARAMETERS = {"env": "env", "from_ts": "from", "to_ts": "to", "start": "from", "end": "to"}
_VARIABLE = re.compile(r"tpl_var_(.+?)(\[[0-9]+\])?")
_FOLLOW_FRAGMENT = r'location.replace("/#/monitors/" + (/^#(\d+)/.exec(location.hash)?.[1] ?? ""))'


def routes(backend: Backend) -> list[Route]:
    """Return the routes. They never lead to another origin."""
    sections = {pattern.split("/")[1].rstrip("(") for pattern in _PAGES}
    return [
        Route("/monitors", _follow_fragment),
        Route("/dashboard/{id}/{title:path}", _follow),
        *(Route(f"/synthetics/{view}/{{id}}", partial(_follow_test, backend)) for view in ("details", "edit")),
        *(Route(f"/{section}{rest}", _follow) for section in sorted(sections) for rest in ("", "/{rest:path}")),
    ]


def find_page(path: str, query: Mapping[str, str]) -> str | None:
    """Return the console's address for one of Datadog's app, such as `/#/slos/ID`; None if it has no such page."""
    for pattern, page in _PAGES.items():
        if match := re.fullmatch(pattern, path):
            name = match.groupdict().get("id") or ""
            if page == "slos":
                name = name or query.get("slo_id", "")
            elif page == "traces":
                name = _as_hex(name)
            return _format_address(page, name, _translate_query(page, query))
    return None


def _translate_query(page: str, query: Mapping[str, str]) -> dict[str, str]:
    translated = {ours: query[theirs] for theirs, ours in _PARAMETERS.items() if theirs in query}
    if query.get("live") == "true" or query.get("paused") == "false":
        # Such a range moves on, and its times only say when the link was copied.
        translated.pop("from", None)
        translated.pop("to", None)
    if page in {"logs", "traces"}:
        translated["q"] = query.get("query", "")
        translated["span"] = _as_hex(query.get("spanID", ""))
    if page == "events":
        translated["id"] = query.get("id", "")
    for name, value in query.items():
        if variable := _VARIABLE.fullmatch(name):
            key = f"var-{variable[1]}"
            translated[key] = ",".join(filter(None, [translated.get(key), value]))
    return {name: value for name, value in translated.items() if value}


def _as_hex(text: str) -> str:
    """Return an ID of 64 bits in hexadecimal: the console would take 16 decimal digits for that. Others are kept."""
    number = parse_decimal_id(text)
    return f"{number:016x}" if number else text


def _format_address(page: str, name: str, query: Mapping[str, str]) -> str:
    path = f"/#/{page}/{quote(name, safe='')}".removesuffix("/")
    return f"{path}?{urlencode(query)}" if query else path


async def _follow(request: Request) -> Response:
    return RedirectResponse(find_page(request.scope["path"], request.query_params) or "/#/not-found")


def _follow_test(backend: Backend, request: Request) -> Response:
    """Lead to the monitor of a Synthetic test. The backend stores tests, but the console has no page for them."""
    test = backend.objects.get("synthetics", request.path_params["id"])
    return RedirectResponse(f"/#/monitors/{test['monitor_id']}" if test else "/#/not-found")


async def _follow_fragment(_request: Request) -> Response:
    """Let the browser read `/monitors#ID`, since it does not send a fragment."""
    digest = b64encode(sha256(_FOLLOW_FRAGMENT.encode()).digest()).decode()
    headers = HEADERS | {"content-security-policy": f"default-src 'none'; script-src 'sha256-{digest}'"}
    return HTMLResponse(f"<!doctype html><title>Monitors</title><script>{_FOLLOW_FRAGMENT}</script>", headers=headers)
