"""A report on one screen. Long texts are cut; figures, links and what was missing never are."""

from __future__ import annotations

import textwrap
from typing import TYPE_CHECKING

from sightline_core.outputs.log import visible
from sightline_core.outputs.markdown import flat
from sightline_investigation.output import phrases

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_core.console import Console
    from sightline_investigation.model import Cause, Report

_LABEL_WIDTH = 10
_MAX_IMPACTS = 3


def format_text(report: Report, source: str, console: Console) -> str:
    """Return the lines, in the console's width and colours."""
    room = console.width - _LABEL_WIDTH
    verdict = f"Likely cause: {report.causes[0].title}" if report.causes else phrases.VERDICTS[report.verdict]
    lines = [console.paint(flat(verdict, console.width), "bold", product=True)]
    lines += [label.ljust(_LABEL_WIDTH) + text for label, text in _describe_question(report, source, room)]
    for number, cause in enumerate(report.causes, 1):
        lines += ["", console.paint(flat(f"{number}. {cause.title}", console.width), "bold", product=True)]
        lines += [
            f"   {label}".ljust(_LABEL_WIDTH) + text for label, text in _describe_cause(cause, room, best=number == 1)
        ]
    lines += ["", *(label.ljust(_LABEL_WIDTH) + text for label, text in _describe_rest(report, room))]
    return "\n".join(lines).rstrip()


def _fit(text: str, figures: str, room: int) -> str:
    return f"{flat(text, max(room - len(figures) - 2, 30))}: {figures}"


def _wrap(label: str, text: str, room: int) -> Iterator[tuple[str, str]]:
    for index, line in enumerate(textwrap.wrap(text, room, break_on_hyphens=False)):
        yield "" if index else label, visible(line)


def _describe_question(report: Report, source: str, room: int) -> Iterator[tuple[str, str]]:
    yield "Source", visible(source) + (f", env {flat(report.env, 40)}" if report.env else "")
    yield "Window", phrases.describe_times(report)
    if report.onset is not None:
        yield "Onset", f"{phrases.format_time(report.onset, beside=report.window.start)} UTC"
    for index, impact in enumerate(report.impact[:_MAX_IMPACTS]):
        yield "" if index else "Impact", _fit(impact.service, phrases.describe_impact(impact), room)
    if len(report.impact) > _MAX_IMPACTS:
        yield "", f"and {len(report.impact) - _MAX_IMPACTS} more; see --format markdown"


def _describe_cause(cause: Cause, room: int, *, best: bool) -> Iterator[tuple[str, str]]:
    for change in cause.changes[: 3 if best else 1]:
        figures = phrases.format_change(change.before, change.after, change.unit)
        # Non-breaking spaces keep the figures on one line.
        yield from _wrap("change", _fit(change.text, figures.replace(" ", "\xa0"), 3 * room - 20), room)
    for tag in cause.tags[: 2 if best else 1]:
        yield "tag", _fit(f"{tag.key}={tag.value}", phrases.describe_shares(tag), room)
    if best and len(cause.path) > 1:
        yield "path", flat(" → ".join(cause.path), 2 * room)
    if cause.trace:
        if best and cause.trace.error:
            yield from _wrap("error", flat(cause.trace.error, 3 * room - 20), room)
        yield "trace", visible(cause.trace.link or cause.trace.trace_id)
    if log := cause.log:
        line = f"{log.service}: {log.level} {log.message}"
        yield from _wrap("log", flat(line, 3 * room - 20 if best else room), room)
    if cause.link:
        yield "link", visible(cause.link)


def _describe_rest(report: Report, room: int) -> Iterator[tuple[str, str]]:
    if report.affected:
        yield "Affected", flat(", ".join(report.affected), room)
    yield from _wrap("Missing", "; ".join(f"{gap.signal}: {gap.reason}" for gap in report.missing), room)
    if report.link:
        yield "Details", visible(report.link)
