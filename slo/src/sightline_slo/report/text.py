"""The monthly report as Markdown, and the words that it shares with the HTML page."""

import math
from collections.abc import Callable, Sequence

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs import markdown
from sightline_core.outputs.times import abbreviate_elapsed, format_time
from sightline_datadog.evaluate.intervals import total_length
from sightline_slo.report.model import MIN_PERIOD_PERCENT, Month, MonthResult, Period, SloReport, Verdict

HEAD = ("service", "SLO", "verdict", "objective", "attainment", "budget used", "data", "month before")
NO_TEAM = "Without a team"


def format_markdown(reports: Sequence[SloReport], month: Month, source: str) -> str:
    """Return the document; `source` names the server and the environment."""
    lines = [f"# SLO report for {month.name}", "", f"{count_verdicts(reports)}. {describe_month(month)}"]
    lines += ["", f"Source: {markdown.code(source)}"]
    for team, members in group_by(reports, lambda report: report.team).items():
        lines += ["", f"## Team {markdown.code(team)}" if team else f"## {NO_TEAM}", ""]
        rows = []
        details = []
        for report in members:
            service = markdown.code(report.slo.service) if report.slo.service else "-"
            key = markdown.code(report.slo.label)
            rows.append((service, key, report.month.verdict, *format_figures(report)))
            sentences = [*map(describe_period, report.month.worst_periods), *describe_time(report.month)]
            sentences += list_notes(report, markdown.code)
            if sentences:
                details += ["", f"{key}:", "", *(f"- {sentence}" for sentence in sentences)]
        lines += [*markdown.table(HEAD, rows, aligned=True), *details]
    return "\n".join(lines) + "\n"


def count_verdicts(reports: Sequence[SloReport]) -> str:
    """Return the number of SLOs with each verdict: `1 missed, 3 met`."""
    verdicts = [report.month.verdict for report in reports]
    counts = [f"{verdicts.count(verdict)} {verdict}" for verdict in Verdict if verdict in verdicts]
    return ", ".join(counts) or "No SLOs"


def describe_month(month: Month) -> str:
    """Return a sentence about the time that the figures cover."""
    if month.until < month.end:
        return f"The month is in progress: figures and verdicts are up to {format_time(month.until)}."
    return "The month and all times are in UTC."


def format_figures(report: SloReport) -> tuple[str, ...]:
    """Return the cells after the verdict."""
    month = report.month
    before = report.month_before
    earlier = str(before.verdict)
    if before.attainment is not None:
        earlier = f"{_round_down(before.attainment, 3)} ({before.verdict})"
    used = "-" if month.budget_used is None else f"{month.budget_used:.1f} %"
    return (
        f"{report.slo.objective:g} %",
        _round_down(month.attainment, 3),
        used,
        "<1 %" if month.coverage and month.coverage < 1 else _round_down(month.coverage, 0),
        earlier,
    )


def describe_period(period: Period) -> str:
    """Return a sentence about one of the worst periods."""
    when = f"{abbreviate_elapsed(period.end - period.start)} from {format_time(period.start)}"
    good = _round_down(period.attainment, 3)
    return f"Failures within the {when} used {period.budget_used:.1f} % of the budget, with {good} good."


def describe_time(result: MonthResult) -> list[str]:
    """Return sentences about the time that has no data or does not count."""
    sentences = []
    gaps = result.empty_times
    if gaps and result.verdict is not Verdict.NO_DATA:
        start, end = max(gaps, key=lambda gap: gap[1] - gap[0])
        longest = f"; the longest gap is {abbreviate_elapsed(end - start)}" if len(gaps) > 1 else ""
        missing = abbreviate_elapsed(total_length(gaps))
        sentences.append(f"There is no data for {missing}{longest} from {format_time(start)}.")
    if result.corrections:
        sentences.append(f"Corrections cover {abbreviate_elapsed(total_length(result.corrections))}.")
    if result.used_beside_corrections >= MIN_PERIOD_PERCENT:
        sentences.append(
            f"The hours that corrections partly cover used about {result.used_beside_corrections:.0f} % of the budget."
        )
    return sentences


def list_notes(report: SloReport, quote: Callable[[str], str] = str) -> list[str]:
    """Return the notes on the month, and why a month was not read; `quote` is applied to the server's words."""
    if report.month.verdict is Verdict.NOT_READ:
        return [f"Not read: {quote(report.month.notes[0])}"]
    notes = [
        f"{stopped.describe(quote(stopped.term))}. That time counts as a gap." for stopped in report.month.stopped_terms
    ]
    notes += report.month.notes
    if report.month_before.verdict is Verdict.NOT_READ:
        notes.append(f"The month before was not read: {quote(report.month_before.notes[0])}")
    return notes


def _round_down(percent: float | None, decimals: int) -> str:
    """Format a percentage so that it never seems to reach an objective, or 100, that it has missed."""
    if percent is None:
        return "-"
    return f"{math.floor(round(percent * 10**decimals, 6)) / 10**decimals:.{decimals}f} %"
