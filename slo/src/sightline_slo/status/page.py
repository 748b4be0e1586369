"""The status of SLOs as a single HTML file with burn-down charts, without scripts and external resources."""

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from html import escape

from sightline_core.outputs.log import visible
from sightline_core.outputs.times import format_time
from sightline_slo.status.model import SloStatus, State
from sightline_slo.status.table import HEAD, cells, counted, span

WIDTH, HEIGHT = 640, 200
LEFT, RIGHT, TOP, BOTTOM = 52, 12, 12, 28
MIN_CHART_PERCENT = -100.0
"""The lowest value that is drawn, in percent; otherwise a very negative budget would flatten the rest of the chart."""

_SIGNS = {State.BREACHED: "✕", State.NO_DATA: "?", State.WARNING: "!", State.OK: "✓"}
_CLASSES = {State.BREACHED: "bad", State.NO_DATA: "none", State.WARNING: "warn", State.OK: "good"}
MAX_ROWS = 40
"""The number of rows in the table of a history; the chart shows all points."""

_STYLE = """
:root{color-scheme:light dark;--bg:#fff;--fg:#1c2126;--soft:#55606b;--line:#d5dae0;--card:#f6f7f9;
--good:#12662f;--bad:#a3161f;--warn:#7a4b00;--none:#4b5560;--ink:#1f5fae;--area:#1f5fae22}
@media (prefers-color-scheme:dark){:root{--bg:#14181c;--fg:#e8ebee;--soft:#a9b3bd;--line:#3a434c;--card:#1c2227;
--good:#74d694;--bad:#ff9a94;--warn:#f2bd63;--none:#b5bec7;--ink:#82b7ff;--area:#82b7ff26}}
*{box-sizing:border-box}
body{margin:0;background:var(--bg);color:var(--fg);font:16px/1.5 system-ui,sans-serif;overflow-wrap:anywhere}
main{max-width:72rem;margin:0 auto;padding:1.5rem 1rem 4rem}
h1{font-size:1.5rem;margin:0}h2{font-size:1.125rem;margin:0}
p{margin:.25rem 0}.soft{color:var(--soft)}
.scroll{overflow-x:auto;margin:1.25rem 0}
table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}
caption{text-align:left;color:var(--soft);padding-bottom:.5rem}
th,td{padding:.4rem .75rem;text-align:left;border-bottom:1px solid var(--line);white-space:nowrap}
.scroll th,.scroll td:last-child{white-space:normal}
.scroll thead th,.scroll td:last-child{overflow-wrap:normal}
td.number,th.number{text-align:right}
a{color:var(--ink)}a:focus-visible,summary:focus-visible,.scroll:focus-visible{outline:3px solid var(--ink);
outline-offset:2px}
.state{font-weight:600}.good{color:var(--good)}.bad{color:var(--bad)}.warn{color:var(--warn)}.none{color:var(--none)}
section{background:var(--card);border:1px solid var(--line);border-radius:.5rem;padding:1rem;margin:1rem 0}
.chart{display:block;width:100%;max-width:48rem;height:auto;margin:.75rem 0}
.chart text{fill:var(--soft);font-size:12px}.grid{stroke:var(--line)}.zero{stroke:var(--fg);stroke-width:1.5}
.left{fill:none;stroke:var(--ink);stroke-width:2;stroke-linejoin:round}.area{fill:var(--area)}
@media (max-width:64rem){
.scroll table,.scroll caption,.scroll tbody{display:block}.scroll thead{display:none}
.scroll tr{display:grid;grid-template-columns:repeat(auto-fit,minmax(9rem,1fr));gap:.25rem .75rem;padding:.75rem 0;
border-top:1px solid var(--line);break-inside:avoid}
.scroll tr th,.scroll tr td{padding:0;border:0;text-align:left;white-space:normal}
.scroll th,.scroll td:first-child{grid-column:1/-1}
td[data-label]::before{content:attr(data-label);display:block;color:var(--soft);font-size:.8125rem}}
@media (max-width:30rem){.chart{overflow:visible}.chart text{font-size:18px}}
@media print{section{break-inside:avoid}details{display:none}}
"""


def chart(status: SloStatus, now: int, anchor: str = "slo") -> str:
    """Return the chart with a title for screen readers; empty without a history."""
    if not status.history:
        return ""
    first_left, last_left = status.history[0][1], status.history[-1][1]
    title = f"{status.label}: from {first_left:.1f} % to {last_left:.1f} % of the budget left"
    return draw_budget(status.history, (now - status.period_s, now), f"c-{anchor}", title, {})


def draw_budget(
    history: Sequence[tuple[int, float]],
    window: tuple[int, int],
    identity: str,
    title: str,
    shaded: Mapping[str, Sequence[tuple[int, int]]],
) -> str:
    """Return the chart of (Unix time, percent left) within a window; `shaded` has the times to cover, by CSS class."""
    points = [(second, max(left, MIN_CHART_PERCENT)) for second, left in history]
    low = min(0.0, *(left for _, left in points))
    low = low // 25 * 25
    scale = _Scale(*window, low)
    path = " ".join(
        f"{'L' if number else 'M'}{scale.x(second):.1f} {scale.y(left):.1f}"
        for number, (second, left) in enumerate(points)
    )
    zero, first, last = scale.y(0), scale.x(points[0][0]), scale.x(points[-1][0])
    return "".join(
        [
            f'<svg class="chart" viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-labelledby="{identity}">',
            f'<title id="{identity}">{escape(title)}</title>',
            *(_line(scale, value) for value in _steps(low)),
            *(_day(scale, second) for second in scale.days()),
            f'<path class="area" d="{path} L{last:.1f} {zero:.1f} L{first:.1f} {zero:.1f} Z"/>',
            f'<path class="left" d="{path}"/>',
            *(_shade(scale, name, spans) for name, spans in shaded.items() if spans),
            f'<line class="zero" x1="{LEFT}" x2="{WIDTH - RIGHT}" y1="{zero:.1f}" y2="{zero:.1f}"/>',
            "</svg>",
        ]
    )


class _Scale:
    """Converts times and percentages to coordinates."""

    def __init__(self, start: int, end: int, low: float) -> None:
        self._start, self._end, self._low = start, end, low

    def x(self, second: float) -> float:
        share = (second - self._start) / max(self._end - self._start, 1)
        return LEFT + min(max(share, 0.0), 1.0) * (WIDTH - LEFT - RIGHT)

    def y(self, left: float) -> float:
        return TOP + (100 - left) / (100 - self._low) * (HEIGHT - TOP - BOTTOM)

    def days(self) -> list[int]:
        """Return about six midnights (UTC), for the grid."""
        step = max(round((self._end - self._start) / 6 / 86400), 1) * 86400
        first = -(-self._start // 86400) * 86400
        return list(range(first, self._end + 1, step))


def _shade(scale: _Scale, name: str, spans: Sequence[tuple[int, int]]) -> str:
    boxes = (
        f"M{scale.x(start):.1f} {TOP}H{scale.x(end):.1f}V{HEIGHT - BOTTOM}H{scale.x(start):.1f}Z"
        for start, end in spans
    )
    return f'<path class="{name}" d="{"".join(boxes)}"/>'


def _steps(low: float) -> list[float]:
    return [value for value in (100.0, 75.0, 50.0, 25.0, 0.0, -25.0, -50.0, -75.0, -100.0) if value >= low]


def _line(scale: _Scale, value: float) -> str:
    y = scale.y(value)
    line = f'<line class="grid" x1="{LEFT}" x2="{WIDTH - RIGHT}" y1="{y:.1f}" y2="{y:.1f}"/>'
    return f'{line}<text x="{LEFT - 6}" y="{y + 4:.1f}" text-anchor="end">{value:g} %</text>'


def _day(scale: _Scale, second: int) -> str:
    text = datetime.fromtimestamp(second, UTC).strftime("%d %b")
    x = scale.x(second)
    anchor = "end" if x > WIDTH - RIGHT - 20 else "middle"
    return f'<text x="{x:.1f}" y="{HEIGHT - 8}" text-anchor="{anchor}">{text}</text>'


def page(statuses: Sequence[SloStatus], source: str, now: int) -> str:
    """Return the HTML document; `source` is the name of the server, `now` the Unix time."""
    at = format_time(now)
    heads = "".join(f'<th scope="col"{_align(column)}>{escape(text)}</th>' for column, text in enumerate(HEAD))
    anchored: dict[str, SloStatus] = {}
    for number, status in enumerate(statuses):
        anchor = f"slo-{escape(status.key)}".replace(" ", "-")
        anchored[f"{anchor}:{number}" if anchor in anchored else anchor] = status
    rows = "".join(_row(status, anchor) for anchor, status in anchored.items())
    sections = "".join(_section(status, now, anchor) for anchor, status in anchored.items())
    table = (
        f'<div class="scroll" role="region" aria-label="All SLOs" tabindex="0"><table><caption>Worst first. At a burn '
        f"rate of 1, the budget lasts exactly for the period.</caption>"
        f"<thead><tr>{heads}</tr></thead><tbody>{rows}</tbody></table></div>"
    )
    head = f'<h1>SLO status</h1><p>{escape(counted(statuses))}</p><p class="soft">{escape(source)}, {at}</p>'
    return format_document(f"SLO status, {at}", f"{head}{table}{sections}")


def format_document(title: str, body: str, style: str = "") -> str:
    """Return an HTML document that can load and run nothing; `style` is added to the common CSS."""
    return (
        '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width,initial-scale=1">'
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">"
        f"<title>{escape(title)}</title><style>{_STYLE}{style}</style></head><body><main>{body}</main></body></html>\n"
    )


def _align(column: int) -> str:
    return ' class="number"' if 2 <= column <= 6 else ""


def format_state(state: State, text: str = "") -> str:
    """Return a state's name, or another text, with the sign and the colour of the state."""
    sign = f'<span aria-hidden="true">{_SIGNS[state]}</span>'
    return f'<span class="state {_CLASSES[state]}">{sign} {escape(text or state)}</span>'


def _row(status: SloStatus, anchor: str) -> str:
    texts = cells(status)
    link = f'<th scope="row"><a href="#{anchor}">{escape(visible(status.label))}</a></th>'
    rest = "".join(
        f'<td{_align(column)} data-label="{HEAD[column]}">{escape(text)}</td>'
        for column, text in enumerate(texts[2:], 2)
    )
    return f"<tr><td>{format_state(status.state)}</td>{link}{rest}</tr>"


def _section(status: SloStatus, now: int, anchor: str) -> str:
    burn_down = chart(status, now, anchor)
    firing = "".join(f"<li>{escape(alert.severity)}: {escape(alert.name)}</li>" for alert in status.firing)
    parts = [
        f'<h2 id="{anchor}">{escape(status.label)}</h2>',
        f"<p>{format_state(status.state)} · {escape(_sentence(status))}</p>",
        f'<p class="soft">{escape(" · ".join((status.title, *status.tags)))}</p>',
        f"<p>Triggered alerts:</p><ul>{firing}</ul>" if firing else "",
        burn_down + _history_table(status) if burn_down else "<p>No history.</p>",
        f'<p class="soft">{escape(status.note)}</p>' if status.note else "",
        *(f"<p>Warning: {escape(warning)}.</p>" for warning in status.warnings),
    ]
    return f"<section>{''.join(parts)}</section>"


def _sentence(status: SloStatus) -> str:
    if status.sli is None or status.budget_remaining is None:
        return f"no data in the last {span(status.period_s)}; the objective is {status.objective:g}%"
    text = (
        f"{status.sli:.3f}% over {span(status.period_s)}, objective {status.objective:g}%; "
        f"{status.budget_remaining:.1f}% of the budget is left"
    )
    if status.gone_in_s is not None:
        text += f", exhausted in {span(status.gone_in_s)} at the current burn rate"
    return text


def _history_table(status: SloStatus) -> str:
    step = -(-len(status.history) // MAX_ROWS)
    shown = status.history[::-1][::step][::-1]
    rows = "".join(
        f'<tr><td>{format_time(second).removesuffix(" UTC")}</td><td class="number">{left:.2f} %</td></tr>'
        for second, left in shown
    )
    head = '<tr><th scope="col">UTC</th><th scope="col" class="number">budget left</th></tr>'
    table = f"<table><thead>{head}</thead><tbody>{rows}</tbody></table>"
    return f"<details><summary>Show as a table</summary>{table}</details>"
