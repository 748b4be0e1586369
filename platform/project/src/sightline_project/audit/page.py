"""An audit as a single HTML file, in the style of the monthly report."""

import re
from collections.abc import Iterable, Sequence
from html import escape
from itertools import groupby

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.log import visible
from sightline_core.outputs.times import format_time
from sightline_project.audit import text
from sightline_project.audit.causes import CauseGroup
from sightline_project.audit.model import Entry, Report
from sightline_project.health.findings import Chart, Health
from sightline_slo.report.page import STYLE
from sightline_slo.status.model import State
from sightline_slo.status.page import format_document, format_state

_STATES = {Health.NOISY: State.WARNING, Health.NOT_CHECKED: State.NO_DATA, Health.NO_FAULT: State.OK}
_STYLE = """
summary{cursor:pointer}details{margin-top:.5rem}details li{margin:.5rem 0}code{font-size:.875em}
main>h2{margin-top:1.5rem}main>h3{margin-top:1.25rem}
.cause{border:1px solid var(--line);border-radius:.5rem;padding:.5rem .75rem}.cause>summary .soft{display:block}
.cause>details,.cause>p,.cause>summary .soft{margin-left:1.1rem}details section{margin:.5rem 0}
figure{margin:.75rem 0}figure svg{display:block;width:100%;height:4rem;border-bottom:1px solid var(--soft)}
.bars{fill:var(--ink)}figure .gap{opacity:.2}.axis{display:flex;justify-content:space-between;gap:1rem}
"""
_HEIGHT = 100
_MIN_BAR = 3  # so that a zero differs from a gap


def format_page(report: Report) -> str:
    """Return the document."""
    *headline, verdicts = text.list_summary(report)
    parts = [
        f"<h1>{text.TITLE}</h1>",
        *(f"<p><b>{line}</b></p>" for line in headline),
        f'<p>{verdicts}</p><p class="soft">{_text(report.source)}, {format_time(report.at)}</p>',
    ]
    if not report.is_complete:
        warning = format_state(State.WARNING, "This audit is incomplete.")
        parts.append(f'<p>{warning} See <a href="#left-out">what was left out</a>.</p>')
    for title, groups in text.list_causes(report).items():
        parts += [f"<h2>{title}</h2>", *map(_format_cause, groups)]
    for title, names in text.list_changes(report).items():
        listed = _format_list(map(_text, names))
        parts.append(f"<h2>{title}</h2><details><summary>{len(names)} of the baseline</summary>{listed}</details>")
    owners = {_text(text.name_owner(owner)): entries for owner, entries in report.by_owner().items()}
    rows = [
        [f'<a href="#owner-{number}">{owner}</a>', *text.list_counts(entries)]
        for number, (owner, entries) in enumerate(owners.items())
    ]
    parts += ["<h2>Owners</h2>", _format_table("Verdicts by owner", text.TEAM_HEAD, rows)]
    for number, (owner, entries) in enumerate(owners.items()):
        parts.append(f'<h3 id="owner-{number}">{owner}</h3>')
        for health, alike in group_by(entries, lambda entry: entry.health).items():
            summary = _format_verdict(health, f"{len(alike)} {health}")
            parts.append(f"<details><summary>{summary}</summary>{_format_list(map(_format_item, alike))}</details>")
    if report.unwatched:
        services = [list(map(_text, row)) for row in text.list_services(report)]
        parts.append(f"<h2>{text.UNWATCHED}</h2>{_format_table(text.UNWATCHED, text.SERVICE_HEAD, services)}")
    if report.left_out:
        parts.append(f'<h2 id="left-out">{text.LEFT_OUT}</h2>{_format_list(map(_format_sentence, report.left_out))}')
    legend = _format_list(f"<b>{term}:</b> {meaning}" for term, meaning in text.LEGEND.items())
    parts.append(f'<h2>{text.LEGEND_TITLE}</h2>{legend}<p class="soft">{text.describe_replays(report)}</p>')
    return format_document(text.TITLE, "".join(parts), STYLE + _STYLE)


def _text(value: str) -> str:
    return escape(visible(value))


def _format_sentence(value: str) -> str:
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", _text(value))


def _format_verdict(health: Health, words: str) -> str:
    return format_state(_STATES.get(health, State.BREACHED), words)


def _format_list(items: Iterable[str]) -> str:
    return f"<ul>{''.join(f'<li>{item}</li>' for item in items)}</ul>"


def _format_table(label: str, head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    heads = "".join(f'<th scope="col">{name}</th>' for name in head)
    body = ""
    for first, *others in rows:
        cells = "".join(f'<td data-label="{name}">{cell}</td>' for name, cell in zip(head[1:], others, strict=True))
        body += f'<tr><th scope="row">{first}</th>{cells}</tr>'
    table = f"<table><thead><tr>{heads}</tr></thead><tbody>{body}</tbody></table>"
    return f'<div class="scroll" role="region" aria-label="{label}" tabindex="0">{table}</div>'


def _format_link(entry: Entry) -> str:
    identity = _text(text.describe_entry(entry))
    return f'<a href="{escape(entry.url)}">{identity}</a>' if entry.url else identity


def _format_item(entry: Entry) -> str:
    details = "".join(f'<br><span class="soft">{_format_sentence(line)}</span>' for line in text.list_details(entry))
    return f"{_text(entry.name)} ({_format_link(entry)}){details}"


def _format_cause(group: CauseGroup) -> str:
    reach = f"{_format_verdict(group.health, group.health)} · {_text(text.describe_reach(group))}"
    summary = f'<b>{_format_sentence(group.describe())}</b><span class="soft">{reach}</span>'
    fix = f"<p><b>Fix:</b> {_format_sentence(group.fix)}</p>" if group.fix and len(group.entries) > 1 else ""
    opening = "<details open>" if len(group.entries) == 1 else "<details>"
    cards = "".join(
        f"{opening}<summary>{_text(entry.name or entry.id)}</summary>{_format_card(entry)}</details>"
        for entry in group.entries
    )
    return f'<details class="cause"><summary>{summary}</summary>{fix}{cards}</details>'


def _format_card(entry: Entry) -> str:
    owner = _text(text.name_owner(entry.owner))
    parts = [f"<p>{_format_verdict(entry.health, entry.health)} · {_format_link(entry)} · {owner}</p>"]
    parts.append(f'<p class="soft"><code>{_text(entry.query)}</code></p>')
    for finding in text.list_shown(entry):
        label = "Note"
        if finding.health.is_fault:
            label = "Accepted" if finding.is_accepted else "Evidence"
        parts.append(f"<p><b>{label}:</b> {_format_sentence(finding.evidence)}</p>")
        if finding.fix:
            parts.append(f"<p><b>Fix:</b> {_format_sentence(finding.fix)}</p>")
        if finding.chart:
            parts.append(_draw(finding.chart))
    parts.append(f'<p class="soft">{_text(text.describe_replay(entry))}</p>')
    return f"<section>{''.join(parts)}</section>"


def _draw(chart: Chart) -> str:
    """Return a bar for each step with data, because a line would join what the gaps are meant to show."""
    known = [value for value in chart.values if value is not None]
    low = min([0, *known])
    extent = (max([0, *known]) - low) or 1
    paths = {"bars": "", "gap": ""}
    left = 0
    for value, steps in groupby(chart.values):
        width = len(list(steps))
        height = _HEIGHT if value is None else max(_HEIGHT * (value - low) / extent, _MIN_BAR)
        paths["gap" if value is None else "bars"] += f"M{left} {_HEIGHT}v-{height:.0f}h{width}V{_HEIGHT}Z"
        left += width
    caption = f"{chart.title}: up to {max(known):g}" if known else chart.title
    if None in chart.values:
        caption += "; grey is no data"
    shapes = "".join(f'<path class="{name}" d="{path}"/>' for name, path in paths.items() if path)
    return (
        f'<figure><svg viewBox="0 0 {left} {_HEIGHT}" preserveAspectRatio="none" aria-hidden="true">{shapes}</svg>'
        f'<div class="axis soft"><span>{format_time(chart.start)}</span><span>{format_time(chart.end)}</span></div>'
        f'<figcaption class="soft">{_text(caption)}</figcaption></figure>'
    )
