"""The status of SLOs as a single HTML file with burn-down charts, without scripts and external resources."""

from collections.abc import Sequence

from sightline_core.outputs.html_pages import render_page
from sightline_slo.status.budget_chart import draw_budget
from sightline_slo.status.model import SloStatus
from sightline_slo.status.table import HEAD, cells, counted, span

MAX_ROWS = 40
"""The number of rows in the table of a history; the chart shows all points."""


def page(statuses: Sequence[SloStatus], source: str, now: int) -> str:
    """Return the HTML document; `source` is the name of the server, `now` the Unix time."""
    anchored: dict[str, SloStatus] = {}
    for number, status in enumerate(statuses):
        anchor = f"slo-{status.key}".replace(" ", "-")
        anchored[f"{anchor}:{number}" if anchor in anchored else anchor] = status
    return render_page(
        "status.html",
        "sightline_slo",
        statuses=anchored,
        counts=counted(statuses),
        source=source,
        now=now,
        head=HEAD,
        cells=cells,
        describe=_sentence,
        draw_budget=draw_budget,
        thin_out=_thin_out,
    )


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


def _thin_out(history: Sequence[tuple[int, float]]) -> Sequence[tuple[int, float]]:
    """Return at most `MAX_ROWS` points, with the last one."""
    step = -(-len(history) // MAX_ROWS)
    return history[::-1][::step][::-1]
