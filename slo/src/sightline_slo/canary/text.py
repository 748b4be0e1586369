"""A report for a terminal, and for a pull request."""

from collections.abc import Callable, Iterator

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs import markdown
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import format_timestamp
from sightline_core.quantities import count_of, join_names
from sightline_slo.canary.model import Counts, Report, SloResult, Verdict
from sightline_slo.canary.rollout import name_version
from sightline_slo.explanation.model import format_percent

_MAX_LENGTH = 500
_LARGE_BURST = 5


def format_text(report: Report) -> list[str]:
    """Return the lines for a terminal."""
    lines = [f"{report.verdict.words}: {report.summary}"]
    if rows := _list_rows(report, str):
        lines += ["", *format_table([_make_header(report, str), *rows])]
    for result in report.slos:
        details = list(_list_details(result, str))
        if result.trace:
            details.append(f"Example trace: {result.trace.link or result.trace.id}")
        if details:
            lines += ["", f"{result.key}:", *(f"  {detail}" for detail in details)]
    remarks = [*_list_remarks(report), *_describe_scope(report)]
    return [*lines, "", *remarks] if remarks else lines


def format_markdown(report: Report) -> list[str]:
    """Return the lines of a comment, in which all text from users and telemetry is in code spans."""

    def quote(text: str) -> str:
        return markdown.code(text, _MAX_LENGTH)

    lines = [f"### Canary {quote(report.version)} of {quote(report.service)}: {report.verdict.words}"]
    if report.verdict is not Verdict.NO_WORSE:
        lines += ["", quote(report.summary)]
    if rows := _list_rows(report, quote):
        lines += ["", *markdown.table(_make_header(report, quote), rows)]
    items = []
    for result in report.slos:
        items += [f"{quote(result.key)}: {detail}" for detail in _list_details(result, quote)]
        if trace := result.trace:
            shown = f"[{quote(trace.id)}](<{trace.link}>)" if trace.link else quote(trace.id)
            items.append(f"{quote(result.key)}: Example trace: {shown}")
    items += [*map(quote, _list_remarks(report)), *_describe_scope(report)]
    return [*lines, "", *(f"- {item}" for item in items)] if items else lines


def _make_header(report: Report, quote: Callable[[str], str]) -> tuple[str, ...]:
    stable = quote(join_names([name_version(version) for version in report.stable_versions]))
    before = ", before" if report.compared_with_before else ""
    return "SLO", "verdict", "counts", f"in {quote(report.version)}", f"in {stable}{before}", "tolerance"


def _list_rows(report: Report, quote: Callable[[str], str]) -> list[tuple[str, ...]]:
    return [
        (
            quote(result.key),
            result.verdict.words,
            result.counted,
            format_counts(result.new),
            format_counts(result.stable),
            f"+{100 * result.tolerance:.3g} points",
        )
        for result in report.slos
        if result.tolerance and result.verdict is not Verdict.NOT_JUDGED
    ]


def _list_details(result: SloResult, quote: Callable[[str], str]) -> Iterator[str]:
    if result.reason:
        yield f"{result.verdict.words.capitalize()}: {quote(result.reason)}."
    if endpoint := result.endpoint:
        counts = f"{format_counts(endpoint.new)} against {format_counts(endpoint.stable)}"
        yield f"Differs most: {quote(name_route(endpoint.name))}, with {counts}."
    if result.requests_needed and result.burst and result.burst > _LARGE_BURST:
        bursts = f"{result.counted} came in bursts of about {result.burst:.0f}"
        yield f"In the hour before, {bursts}, so a verdict takes longer."
    if result.outage_minutes:
        yield f"An outage hit the stable version for {count_of(result.outage_minutes, 'minute')}, which weigh less."


def _list_remarks(report: Report) -> Iterator[str]:
    unchecked = [signal for signal in report.signals if signal.verdict is Verdict.NOT_JUDGED]
    for reason, signals in group_by(unchecked, lambda signal: signal.reason).items():
        yield f"Not checked for {join_names([signal.name for signal in signals], len(signals))}: {reason}."
    for signal in report.signals:
        if signal not in unchecked and signal.reason and signal.reason not in report.summary:
            yield f"{signal.reason[0].upper()}{signal.reason[1:]}."
    yield from report.notes
    if report.forecast:
        yield report.forecast


def _describe_scope(report: Report) -> Iterator[str]:
    if report.start and report.end and report.start < report.end:
        yield f"Counted from {format_timestamp(report.start)}, after the warm-up, to {format_timestamp(report.end)}."
    if report.start:
        yield f"The tolerance lets the new version be worse by {report.tolerance:g} error budgets."


def name_route(route: str) -> str:
    """Return a route for a sentence."""
    return route or "(no route)"


def format_counts(counts: Counts) -> str:
    """Return the bad events, all events and their ratio."""
    share = f" ({format_percent(counts.ratio)})" if counts.total else ""
    return f"{counts.bad:,.0f} of {counts.total:,.0f}{share}"
