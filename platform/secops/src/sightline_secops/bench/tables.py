"""The bench's results as tables, which are aligned text and Markdown at once."""

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING

from sightline_core.outputs import markdown
from sightline_core.outputs.times import format_elapsed

if TYPE_CHECKING:
    from sightline_secops.bench.summary import Figure, Summary, Tally

_ROWS: dict[str, Callable[[Summary], str]] = {
    "runs": lambda summary: str(summary.runs),
    "events": lambda summary: f"{summary.events:,}",
    "episodes found": lambda summary: f"{summary.total.found} of {summary.total.episodes}",
    "share found (95 % interval)": lambda summary: format_figure(summary.found, 2),
    "found as the strongest step": lambda summary: str(summary.total.leading),
    "median time to detection": lambda summary: _format_delay(summary.total.delay_s),
    "incidents raised": lambda summary: str(summary.raised),
    "false ones": lambda summary: str(summary.false),
    "harmless console sessions raised": lambda summary: _format_share(summary.sessions_raised, summary.sessions),
    "incidents per 100,000 events": lambda summary: f"{summary.per_100k:.1f}",
    "most on one day": lambda summary: f"{summary.busiest_day} of {summary.budget}",
    "with three reasons": lambda summary: _format_share(summary.explained, summary.raised),
    "halved without the first reason": lambda summary: _format_share(summary.halved, summary.raised),
    "roll-out's share of a day's budget": lambda summary: (
        "{:.2f}, at most {:.2f}".format(*summary.roll_out) if summary.roll_out else ""
    ),
    "slow poisoning found": lambda summary: _format_tally(summary.poisoning),
}


def format_summaries(summaries: Mapping[str, Summary]) -> str:
    """Return a column for each summary: the totals, and then each kind of episode."""
    totals = [(name, *map(cell, summaries.values())) for name, cell in _ROWS.items()]
    kinds = sorted({kind for summary in summaries.values() for kind in summary.kinds})
    by_kind = [(kind, *(_format_tally(summary.kinds.get(kind)) for summary in summaries.values())) for kind in kinds]
    lines = markdown.table(("", *summaries), [row for row in totals if any(row[1:])], aligned=True)
    if by_kind:
        lines += ["", *markdown.table(("kind of episode", *summaries), by_kind, aligned=True)]
    return "\n".join(lines)


def format_figure(figure: Figure, digits: int) -> str:
    """Return a value with its interval in brackets."""
    return f"{figure.value:.{digits}f} ({figure.low:.{digits}f}-{figure.high:.{digits}f})"


def _format_share(count: int, total: int) -> str:
    return f"{count} ({100 * count / total:.1f} %)" if total else ""


def _format_tally(tally: Tally | None) -> str:
    if tally is None:
        return ""
    return f"{tally.found} of {tally.episodes}" + (f", after {_format_delay(tally.delay_s)}" if tally.found else "")


def _format_delay(seconds: float | None) -> str:
    return "" if seconds is None else format_elapsed(seconds)
