"""The monthly report as a single HTML file, in the style of the status page.

It has no scripts and loads nothing, so that it can be sent as an attachment.
"""

from collections.abc import Sequence

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.html_pages import render_page
from sightline_slo.report import text
from sightline_slo.report.model import Month, SloReport, Verdict
from sightline_slo.status.budget_chart import BudgetChart, draw_budget
from sightline_slo.status.model import State

_STATES = dict.fromkeys(Verdict, State.NO_DATA) | {
    Verdict.MISSED: State.BREACHED,
    Verdict.GAPS: State.WARNING,
    Verdict.MET: State.OK,
}


def format_page(reports: Sequence[SloReport], month: Month, source: str) -> str:
    """Return the document; `source` names the server and the environment."""
    return render_page(
        "report.html",
        "sightline_slo",
        reports=reports,
        teams=group_by(enumerate(reports), lambda member: member[1].team),
        month=month,
        source=source,
        states=_STATES,
        text=text,
        summarise=_summarise,
        draw=_draw,
    )


def _summarise(report: SloReport) -> str:
    if report.month.budget_used is None:
        return f"objective {report.slo.objective:g} %"
    return f"{report.month.budget_used:.1f} % of the budget used"


def _draw(report: SloReport, month: Month) -> BudgetChart:
    result = report.month
    history = [(month.start, 100.0), *result.history]
    return draw_budget(history, (month.start, month.end - 1), corrected=result.corrections, gap=result.empty_times)
