"""The monthly report as a single HTML file, in the style of the status page.

It has no scripts and loads nothing, so that it can be sent as an attachment.
"""

from collections.abc import Sequence
from html import escape

from sightline_core.lookup_indexes import group_by
from sightline_slo.report import text
from sightline_slo.report.model import Month, SloReport, Verdict
from sightline_slo.status.model import State
from sightline_slo.status.page import draw_budget, format_document, format_state

_STATES = {Verdict.MISSED: State.BREACHED, Verdict.GAPS: State.WARNING, Verdict.MET: State.OK}
STYLE = """
main>h2{margin-top:2.5rem;font-size:1.25rem}h3{margin:0;font-size:1.0625rem}ul{margin:.25rem 0;padding-left:1.25rem}
.cards{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(100%,30rem),1fr));gap:1rem;align-items:start}
section{margin:0}section .soft{font-size:.875rem}.legend{white-space:nowrap;margin-left:.6em}
.gap{fill:#8d96a0;background:#8d96a0}.corrected{fill:var(--warn);background:var(--warn);opacity:.45}
.key{display:inline-block;width:.8em;height:.8em;margin-right:.3em}
"""
_LEGEND = (
    'Charts show the budget that is left. <span class="legend"><span class="key gap"></span>no data</span> '
    '<span class="legend"><span class="key corrected"></span>correction</span>'
)


def format_page(reports: Sequence[SloReport], month: Month, source: str) -> str:
    """Return the document; `source` names the server and the environment."""
    title = f"SLO report for {month.name}"
    parts = [
        f"<h1>{title}</h1><p>{text.count_verdicts(reports)}. {text.describe_month(month)}</p>",
        f'<p class="soft">{escape(source)}</p><p class="soft">{_LEGEND}</p>',
    ]
    heads = "".join(f'<th scope="col"{_align(head)}>{head}</th>' for head in text.HEAD)
    for team, members in group_by(enumerate(reports), lambda member: member[1].team).items():
        name = escape(f"Team {team}" if team else text.NO_TEAM)
        rows = "".join(_format_row(report, f"slo-{number}") for number, report in members)
        cards = "".join(_format_card(report, f"slo-{number}", month) for number, report in members)
        parts += [
            f'<h2>{name}</h2><div class="scroll" role="region" aria-label="{name}" tabindex="0">',
            f"<table><thead><tr>{heads}</tr></thead><tbody>{rows}</tbody></table></div>",
            f'<div class="cards">{cards}</div>',
        ]
    return format_document(title, "".join(parts), STYLE)


def _align(head: str) -> str:
    return ' class="number"' if head in text.HEAD[3:-1] else ""


def _format_verdict(report: SloReport) -> str:
    return format_state(_STATES.get(report.month.verdict, State.NO_DATA), report.month.verdict)


def _format_row(report: SloReport, anchor: str) -> str:
    values = zip(text.HEAD[2:], (_format_verdict(report), *text.format_figures(report)), strict=True)
    cells = "".join(f'<td{_align(head)} data-label="{head}">{value}</td>' for head, value in values)
    link = f'<th scope="row"><a href="#{anchor}">{escape(report.slo.label)}</a></th>'
    return f"<tr><td>{escape(report.slo.service or '-')}</td>{link}{cells}</tr>"


def _format_card(report: SloReport, anchor: str, month: Month) -> str:
    result = report.month
    figures = f"objective {report.slo.objective:g} %"
    if result.budget_used is not None:
        figures = f"{result.budget_used:.1f} % of the budget used"
    parts = [f'<h3 id="{anchor}">{escape(report.slo.label)}</h3><p>{_format_verdict(report)} · {figures}</p>']
    if result.history:
        shaded = {"corrected": result.corrections, "gap": result.empty_times}
        history = [(month.start, 100.0), *result.history]
        parts.append(
            draw_budget(history, (month.start, month.end - 1), f"c-{anchor}", f"{report.slo.label}: {figures}", shaded)
        )
    if result.worst_periods:
        items = "".join(
            f"<li>{text.describe_period(period).replace(' %', '&nbsp;%')}</li>" for period in result.worst_periods
        )
        parts.append(f"<p>Worst periods:</p><ul>{items}</ul>")
    parts += [f'<p class="soft">{escape(note)}</p>' for note in (*text.describe_time(result), *text.list_notes(report))]
    return f"<section>{''.join(parts)}</section>"
