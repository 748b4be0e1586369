"""The chart of detection times as an SVG file, with a light and a dark colour scheme."""

import math
from html import escape

from sightline_core.outputs.times import abbreviate_elapsed
from sightline_slo.explanation.model import TIMES_S, Explanation, bounds, format_percent, points
from sightline_slo.model import Severity

WIDTH, HEIGHT = 720, 380
LEFT, RIGHT, TOP, BOTTOM = 70, 90, 48, 48
_STYLE = (
    "svg{color-scheme:light dark}"
    "text{font:13px system-ui,sans-serif;fill:#1f2328}.grid{stroke:#d0d7de}.page{stroke:#b42318}.ticket{stroke:#0b62c4}"
    ".line{fill:none;stroke-width:2.5}.ticket.line{stroke-dasharray:7 4}"
    "@media(prefers-color-scheme:dark){text{fill:#e6edf3}.grid{stroke:#3d444d}.page{stroke:#ff7b72}.ticket{stroke:#6cb6ff}}"
)


def render_svg(explanation: Explanation) -> str:
    """Return the chart as SVG."""
    low, high, shortest, longest = bounds(explanation)
    title = f"{explanation.slo.key}: detection time by error ratio"

    def x(ratio: float) -> float:
        return LEFT + (math.log10(ratio) - low) / (high - low) * (WIDTH - LEFT - RIGHT)

    def y(seconds: float) -> float:
        share = (math.log10(seconds) - shortest) / ((longest - shortest) or 1)
        return HEIGHT - BOTTOM - share * (HEIGHT - TOP - BOTTOM)

    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" role="img">',
        f"<title>{escape(title)}</title><desc>{escape(_description(explanation))}</desc><style>{_STYLE}</style>",
        f'<text x="{LEFT}" y="24" font-weight="600">{escape(title)}</text>',
    ]
    for tick in TIMES_S:
        if shortest <= math.log10(tick) <= longest:
            at = f"{y(tick):.1f}"
            parts.append(f'<line class="grid" x1="{LEFT}" x2="{WIDTH - RIGHT}" y1="{at}" y2="{at}"/>')
            parts.append(
                f'<text x="{LEFT - 8}" y="{y(tick) + 4:.1f}" text-anchor="end">{abbreviate_elapsed(tick)}</text>'
            )
    for ratio in _ratios(low):
        at = f"{x(ratio):.1f}"
        parts.append(f'<line class="grid" x1="{at}" x2="{at}" y1="{TOP}" y2="{HEIGHT - BOTTOM}"/>')
        parts.append(f'<text x="{at}" y="{HEIGHT - BOTTOM + 20}" text-anchor="middle">{format_percent(ratio)}</text>')
    for severity in Severity:
        drawn = points(explanation, severity, 240)
        if drawn:
            path = "M" + " L".join(f"{x(ratio):.1f},{y(max(seconds, 10**shortest)):.1f}" for ratio, seconds in drawn)
            parts.append(f'<path class="{severity} line" d="{path}"/>')
            ratio, seconds = drawn[-1]
            parts.append(f'<text x="{x(ratio) + 8:.1f}" y="{y(max(seconds, 10**shortest)):.1f}">{severity}</text>')
    parts.append(
        f'<text x="{WIDTH / 2:.0f}" y="{HEIGHT - 8}" text-anchor="middle">share of events that fail</text></svg>'
    )
    return "\n".join(parts) + "\n"


def _ratios(low: float) -> list[float]:
    steps = (1, 2, 5) if low > -2.5 else (1,)
    ratios = (step * 10.0**power for power in range(-6, 1) for step in steps)
    return [ratio for ratio in ratios if ratio <= 1 and math.log10(ratio) >= low]


def _description(explanation: Explanation) -> str:
    """Return the content of the chart as text, for screen readers."""
    return "; ".join(
        f"{format_percent(row.error_ratio)} errors: {severity} after {abbreviate_elapsed(first[1])}"
        for row in explanation.rows
        for severity, first in row.first_alerts.items()
        if first is not None
    )
