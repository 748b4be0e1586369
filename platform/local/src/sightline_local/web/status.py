"""The status page: its data for the console, and one HTML file without scripts or requests."""

import math
from collections.abc import Mapping
from html import escape
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Route

from sightline_core.outputs.times import format_date, format_time
from sightline_local.api.responses import ApiError, invalid_parameter, read_int, read_list, respond
from sightline_local.reads.status_page import MAX_DAYS, StatusFilter, find_status
from sightline_local.web import PREFIX

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'"
_SIGNS = {"operational": "✓", "degraded": "!", "down": "▲", "unknown": "?"}
_LEGEND = {"good": "Available", "mixed": "Partly unavailable", "bad": "Unavailable", "none": "No data"}
# The colours and shapes of the console's timelines.
_STYLE = """
:root { color-scheme: light dark; --ground: #f5f6f8; --surface: #fff; --line: #e1e5ea; --edge: #c9d0d9;
  --text: #1b2230; --muted: #56616f; --ok: #14703f; --ok-soft: #e0f3e8; --ok-fill: #3fae74; --warn: #8a5200;
  --warn-soft: #fdf0d5; --bad: #b8202e; --bad-soft: #fde7e8; --bad-fill: #dd4050; --none-soft: #e9ecf0 }
@media (prefers-color-scheme: dark) { :root { --ground: #0e1218; --surface: #151b23; --line: #262f3a; --edge: #3a4553;
  --text: #e4e8ee; --muted: #98a4b3; --ok: #5fd39a; --ok-soft: #12301f; --ok-fill: #2f9362; --warn: #f0b649;
  --warn-soft: #36280c; --bad: #ff8a8f; --bad-soft: #421b20; --bad-fill: #e5535f; --none-soft: #232b36 } }
* { box-sizing: border-box; margin: 0; padding: 0 }
body { background: var(--ground); color: var(--text); font: 15px/1.45 system-ui, sans-serif; overflow-wrap: anywhere }
main { max-width: 860px; margin: 0 auto; padding: 32px 16px }
h1 { font-size: 24px } h2 { font-size: 15px } ul { list-style: none }
small, .axis, .legend { color: var(--muted); font-size: 12px }
.overall { margin: 16px 0; padding: 14px 16px; border-radius: 8px; font-size: 17px; font-weight: 600 }
.badge { padding: 1px 9px; border-radius: 12px; font-size: 13px; font-weight: 600; white-space: nowrap }
.operational { background: var(--ok-soft); color: var(--ok) } .down { background: var(--bad-soft); color: var(--bad) }
.degraded { background: var(--warn-soft); color: var(--warn) }
.unknown { background: var(--none-soft); color: var(--muted) }
.journeys { background: var(--surface); border: 1px solid var(--line); border-radius: 8px }
.journeys > li { padding: 14px 16px } .journeys > li + li { border-top: 1px solid var(--line) }
.row, .axis { display: flex; justify-content: space-between; align-items: baseline; gap: 12px }
.bars { display: flex; align-items: flex-end; gap: 1px; height: 28px; margin: 8px 0 4px }
.bars i { flex: 1 } i { display: block; border-radius: 1px; print-color-adjust: exact }
.good { height: 50%; background: var(--ok-fill) } .none { height: 2px; background: var(--edge) }
.bad { height: 100%; background: var(--bad-fill) }
.mixed { height: 100%; background: linear-gradient(var(--bad-fill) 40%, transparent 0 50%, var(--ok-fill) 0) }
.legend { display: flex; flex-wrap: wrap; gap: 4px 16px; margin-top: 12px }
.legend li, .legend span { display: flex; align-items: flex-end; gap: 6px } .legend span { height: 18px }
.legend i { width: 8px }
"""
MAX_TITLE = 200
_HEADERS = {"content-security-policy": _POLICY, "x-content-type-options": "nosniff", "cache-control": "no-cache"}


def routes(backend: Backend) -> list[Route]:
    """Return the routes. Their parameters are `title`, `days`, `env` and `tag`, a list."""

    def find(request: Request) -> dict[str, Any]:
        return find_status(backend.store, _read_filter(request), int(backend.clock() * 1000))

    def send_data(request: Request) -> Response:
        return respond(find(request))

    def send_page(request: Request) -> Response:
        return HTMLResponse(_render_status(find(request)), headers=_HEADERS)

    return [Route(f"{PREFIX}/status", send_data), Route(f"{PREFIX}/status.html", send_page)]


def _read_filter(request: Request) -> StatusFilter:
    query = request.query_params
    title, days = query.get("title", "").strip(), read_int(request, "days", 30, maximum=MAX_DAYS + 1)
    if len(title) > MAX_TITLE:
        raise invalid_parameter("title", f"use at most {MAX_TITLE} characters")
    if not 1 <= days <= MAX_DAYS:
        raise invalid_parameter("days", f"use 1 to {MAX_DAYS}")
    if len(query.getlist("tag")) > 1:
        # Only the last one would count, and the page would publish more journeys than were asked for.
        raise ApiError(400, "The parameter 'tag' is given twice: separate several tags by commas")
    return StatusFilter(title or "Service status", days, tuple(read_list(request, "tag")), query.get("env") or None)


def _render_status(status: Mapping[str, Any]) -> str:
    """Return the page for the result of `find_status`."""
    title = escape(status["title"])
    rows = "".join(_render_journey(journey, status) for journey in status["journeys"])
    legend = "".join(f'<li><span><i class="{kind}"></i></span>{label}</li>' for kind, label in _LEGEND.items())
    body = f'<ul class="journeys">\n{rows}</ul>\n<ul class="legend">{legend}</ul>'
    return f"""<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="{_POLICY}">
<meta name="generator" content="Sightline">
<link rel="icon" href="data:,">
<title>{title}</title>
<style>{_STYLE}</style>
</head>
<body>
<main>
<h1>{title}</h1>
<small>As of {format_time(status["to"] / 1000)}</small>
<p class="overall {status["state"]}">{_render_sign(status["state"])} {status["headline"]}</p>
{body if rows else "<p>No systems are listed.</p>"}
</main>
</body>
</html>
"""


def _render_journey(journey: Mapping[str, Any], status: Mapping[str, Any]) -> str:
    hourly, history, state = status["days"] == 1, journey["history"], journey["state"]
    bars = []
    for number, (good, bad) in enumerate(history):
        kind = ("mixed" if good else "bad") if bad else "good" if good else "none"
        start = (status["first_bar"] + number * status["bar_ms"]) / 1000
        moment = format_time(start) if hourly else format_date(start)
        share = _format_availability(good / (good + bad) if good + bad else None)
        bars.append(f'<i class="{kind}" title="{moment}: {share}"></i>')
    unit = "hours" if hourly else "days"
    label = f"Failures in {sum(bool(bad) for _, bad in history)} of {len(history)} {unit}"
    return (
        f'<li><div class="row"><h2>{escape(journey["name"])}</h2>'
        f'<span class="badge {state}">{_render_sign(state)} {state.capitalize()}</span></div>'
        f'<div class="bars" role="img" aria-label="{label}">{"".join(bars)}</div>'
        f'<div class="axis"><span>{len(history)} {unit} ago</span>'
        f"<span>{_format_availability(journey['availability'])}</span><span>Now</span></div></li>\n"
    )


def _render_sign(state: str) -> str:
    return f'<span aria-hidden="true">{_SIGNS[state]}</span>'


def _format_availability(share: float | None) -> str:
    """Round down, so that 100 % means no failure."""
    return "no data" if share is None else f"{math.floor(share * 10_000 + 1e-9) / 100:g}\N{NO-BREAK SPACE}% available"
