"""A report on one screen. Long texts are cut; figures, tags, actions, links and what was missing never are."""

import textwrap
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.outputs.log import visible
from sightline_core.outputs.markdown import flat
from sightline_investigation.losses import describe_loss
from sightline_investigation.model import Cause, Change, Report
from sightline_investigation.output import phrases
from sightline_investigation.output.changes import describe_change_event, name_link
from sightline_investigation.output.summary import split_losses, summarize, write_headline

if TYPE_CHECKING:
    from sightline_core.console import Console

_LABEL_WIDTH = 10
_MAX_ROWS = 3
"""Of alerts, impacts and other changes, each."""
_MAX_TITLE_LENGTH = 300
"""More than a line, since a title may end with a long address."""


def format_text(report: Report, source: str, console: Console) -> str:
    """Return the lines, in the console's width and colours."""
    room = console.width - _LABEL_WIDTH
    lines = [console.paint(write_headline(report), "bold", product=True)]
    if summary := summarize(report):
        for label, part in summary.parts:
            lines += [name.ljust(_LABEL_WIDTH) + text for name, text in _wrap(label, part, room)]
        lines.append("")
    lines += [label.ljust(_LABEL_WIDTH) + text for label, text in _describe_question(report, source, room)]
    for number, cause in enumerate(report.causes, 1):
        lines += ["", console.paint(flat(f"{number}. {cause.title}", _MAX_TITLE_LENGTH), "bold", product=True)]
        rows = describe_cause(cause, report, room, best=number == 1)
        lines += [f"  {label}".ljust(_LABEL_WIDTH) + text for label, text in rows]
    lines += ["", *(label.ljust(_LABEL_WIDTH) + text for label, text in _describe_rest(report, room))]
    return "\n".join(lines).rstrip()


def _fit(text: str, figures: str, room: int) -> str:
    return f"{flat(text, max(room - len(figures) - 2, 30))}: {figures}"


def _join(words: str) -> str:
    """Return the words with non-breaking spaces, which keep them on one line."""
    return words.replace(" ", "\xa0")


def _wrap(label: str, text: str, room: int) -> Iterator[tuple[str, str]]:
    for index, line in enumerate(textwrap.wrap(text, room, break_on_hyphens=False, break_long_words=False)):
        yield "" if index else label, visible(line)


def _list(label: str, texts: Sequence[str], room: int) -> Iterator[tuple[str, str]]:
    for index, text in enumerate(texts[:_MAX_ROWS]):
        yield from _wrap("" if index else label, text, room)
    if len(texts) > _MAX_ROWS:
        yield "", f"and {len(texts) - _MAX_ROWS} more; see --format markdown"


def _describe_change(change: Change, room: int) -> str:
    return _fit(change.text, _join(phrases.format_change(change.before, change.after, change.unit)), 3 * room - 20)


def _describe_question(report: Report, source: str, room: int) -> Iterator[tuple[str, str]]:
    if report.failed_run and report.failed_run.run_id:
        yield "Run", visible(report.failed_run.link or report.failed_run.run_id)
    yield "Source", visible(source) + (f", env {flat(report.env, 40)}" if report.env else "")
    yield "Window", phrases.describe_times(report)
    if report.onset is not None:
        yield "Onset", f"{phrases.format_time(report.onset, beside=report.window.start)} UTC"
    yield from _list("Episode", phrases.describe_episodes(report), room)
    alerts = dict.fromkeys(flat(event.text, room) for event in report.timeline if event.kind == "alert")
    yield from _list("Alert", list(alerts), room)
    symptoms = [_fit(symptom.text, _join(phrases.describe_symptom(symptom)), 2 * room) for symptom in report.symptoms]
    yield from _list("Symptom", symptoms, room)
    figures = {row.service: _join(phrases.describe_impact(row)).replace(",\xa0", ", ") for row in report.impact}
    yield from _list("Requests", [_fit(service, text, 2 * room) for service, text in figures.items()], room)
    yield from _list("KPI", [flat(describe_loss(loss), 2 * room) for loss in split_losses(report)[1]], room)


def describe_cause(cause: Cause, report: Report, room: int, *, best: bool) -> Iterator[tuple[str, str]]:
    """Yield the evidence as labels and lines of about `room` characters. The `best` cause gets more of it.

    Its trigger and action are left out, because the summary has them.
    """
    yield "share", phrases.describe_confidence(cause, report)
    if cause.trigger and not best:
        yield from _wrap("trigger", describe_change_event(cause.trigger, beside=report.window.end), room)
    for change in cause.changes[: 3 if best else 1]:
        yield from _wrap("measure", _describe_change(change, room), room)
    yield from _wrap("query", flat(cause.statement, 5 * room if best else room), room)
    yield from _describe_bottleneck(cause, room) if best else ()
    yield from _wrap("client", cause.client, room)
    for tag in cause.tags[: 2 if best else 1]:
        owner = f" of {tag.service}" if tag.service else ""
        yield from _wrap(
            "tag", f"{_join(f'{tag.key}={tag.value}')}{owner}: {_join(phrases.describe_shares(tag))}", room
        )
    if best and len(cause.path) > 1:
        yield "path", flat(" → ".join(cause.path), 2 * room)
    if cause.trace:
        if best and cause.trace.error:
            yield from _wrap("error", flat(cause.trace.error, 3 * room - 20), room)
        yield "trace", visible(cause.trace.link or cause.trace.trace_id)
    if log := cause.log:
        line = f"{log.service}: {log.level} {log.message}"
        yield from _wrap("log", flat(line, 3 * room - 20 if best else room), room)
    if cause.trigger and cause.trigger.link:
        yield name_link(cause.trigger).lower(), visible(cause.trigger.link)
    if cause.link:
        yield "link", visible(cause.link)


def _describe_bottleneck(cause: Cause, room: int) -> Iterator[tuple[str, str]]:
    if bottleneck := cause.bottleneck:
        yield from _wrap("time", flat(f"{bottleneck.endpoint}: {bottleneck.text}", 3 * room), room)


def _describe_rest(report: Report, room: int) -> Iterator[tuple[str, str]]:
    if report.affected:
        yield "Affected", flat(", ".join(report.affected), room)
    nearby = [describe_change_event(change, beside=report.window.end) for change in report.nearby_changes]
    yield from _list("Nearby", nearby, room)
    others = [f"{flat(change.service)}: {_describe_change(change, room)}" for change in report.other_changes]
    yield from _list("Other", others, room)
    yield from _wrap("Missing", "; ".join(f"{gap.signal}: {gap.reason}" for gap in report.missing), room)
    if report.link:
        yield "Details", visible(report.link)
