"""An audit for the terminal, as Markdown and as JSON."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict

from sightline_core.json_output import dumps, envelope
from sightline_core.lookup_indexes import group_by
from sightline_core.outputs import markdown
from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import format_table
from sightline_core.outputs.times import format_time, format_timestamp
from sightline_core.quantities import count_of
from sightline_project.audit.model import Entry, Report, count_by_health
from sightline_project.audit.reach import UNCONFIRMED
from sightline_project.doctor.findings import ALERTING, Finding, Health
from sightline_project.doctor.replay import Agreement
from sightline_slo.report.text import NO_TEAM

TITLE = "Monitor audit"
UNWATCHED = "Services that no working page or SLO watches"
SERVICE_HEAD = ("service", "env", "requests in a day")
LEFT_OUT = "Left out"
TEAM_HEAD = ("team", *Health)
LEGEND_TITLE = "How to read this"
LEGEND = {
    Health.CANNOT_FIRE: "It stays quiet whatever happens, because of its data, its threshold, its window or a part.",
    Health.REACHES_NOBODY: "It is muted without end, or has no handle that exists.",
    Health.NOISY: "It flaps, or has alerted for weeks.",
    Health.NOT_CHECKED: "Its data could not be read, or does not settle the question. Its team should look at it.",
    Health.NO_FAULT: "No check found anything. That does not show that its threshold is a good one.",
    "replay": "Sightline evaluated the monitor on its recent data, and compared the result with Datadog's alerts.",
}
"""For those who are given the report, and have not read the manual."""
_COLOURS = {Health.CANNOT_FIRE: "red", Health.REACHES_NOBODY: "red", Health.NO_FAULT: "green"}
_MAX_TEXT = 2000


def count_verdicts(entries: Sequence[Entry]) -> str:
    """Return a line such as `9 monitors, 1 SLO: 2 cannot fire, 8 no fault found`."""
    slos = sum(entry.kind == "slo" for entry in entries)
    verdicts = ", ".join(f"{count} {health}" for health, count in count_by_health(entries).items() if count)
    return f"{count_of(len(entries) - slos, 'monitor')}, {count_of(slos, 'SLO')}: {verdicts or 'nothing to check'}"


def list_counts(entries: Sequence[Entry]) -> list[str]:
    """Return the number of each verdict, in the order of `TEAM_HEAD`."""
    return [str(count) for count in count_by_health(entries).values()]


def describe_replays(report: Report) -> str:
    """Say how often the evaluator agreed with Datadog; empty without a replay."""
    counts = Counter(entry.replay.agreement for entry in report.entries if entry.replay)
    if not counts:
        return ""
    triggered = counts[Agreement.AGREED] + counts[Agreement.DISAGREED]
    parts = [f"{counts[kind]} {kind}" for kind in (Agreement.QUIET, Agreement.NOT_COMPARED, Agreement.NOT_REPLAYED)]
    agreed = f"the evaluator agreed with Datadog on {counts[Agreement.AGREED]} of {triggered} that triggered"
    if not triggered:
        agreed = "no trigger to compare"
    return f"Replay of {count_of(counts.total(), 'monitor')}: {agreed}; {', '.join(parts)}"


def describe_entry(entry: Entry) -> str:
    """Return what an entry is, such as `paging monitor 12`."""
    kind = "SLO" if entry.kind == "slo" else entry.kind
    return f"paging {kind} {entry.id}" if entry.pages else f"{kind} {entry.id}"


def describe_replay(entry: Entry) -> str:
    """Return the sentence on an entry's replay; empty without one."""
    if entry.replay is None:
        return ""
    if entry.replay.agreement is Agreement.DISAGREED:
        return f"replay: no conclusion, because {entry.replay.text}"
    return f"{'not replayed' if entry.replay.agreement is Agreement.NOT_REPLAYED else 'replay'}: {entry.replay.text}"


def list_shown(entry: Entry) -> list[Finding]:
    """Return the findings of an entry, without the remark that the report makes once for all."""
    return [finding for finding in entry.findings if finding.check != UNCONFIRMED]


def list_details(entry: Entry) -> Iterator[str]:
    """Yield the evidence and the fix of each finding, and the replay."""
    for finding in list_shown(entry):
        yield finding.evidence
        if finding.fix:
            yield f"fix: {finding.fix}"
    if entry.replay:
        yield describe_replay(entry)


def list_services(report: Report) -> list[tuple[str, str, str]]:
    """Return the rows below `SERVICE_HEAD`."""
    return [(service.name, service.env, f"{service.requests:,}") for service in report.unwatched]


def format_lines(report: Report, paint: Callable[[str, str], str], *, show_all: bool) -> Iterator[str]:
    """Yield the lines for a terminal: the faults of each team, or with `show_all` every entry."""
    for team, entries in report.by_team().items():
        yield f"{paint(visible(f'Team {team}' if team else NO_TEAM), 'bold')}: {count_verdicts(entries)}"
        for entry in entries:
            if show_all or entry.health.is_fault or any(finding.check == ALERTING for finding in entry.findings):
                verdict = paint(entry.health, _COLOURS.get(entry.health, "yellow"))
                yield f"  {verdict}: {visible(f'{entry.name} ({describe_entry(entry)})')}"
                yield from (f"      {visible(line)}" for line in list_details(entry))
        yield ""
    if report.unwatched:
        yield paint(UNWATCHED, "bold")
        yield from (*format_table([SERVICE_HEAD, *list_services(report)], right={2}, indent="  "), "")
    if report.left_out:
        yield paint(LEFT_OUT, "bold")
        yield from (*(f"  {visible(reason)}" for reason in report.left_out), "")
    yield from filter(None, [describe_replays(report), count_verdicts(report.entries)])


def format_markdown(report: Report) -> str:
    """Return the document. Whatever comes from the organisation is code, so it has no markup and mentions nobody."""
    source = f"{markdown.code(report.source)}, {format_time(report.at)}"
    blocks = [f"# {TITLE}", source, count_verdicts(report.entries)]
    teams = report.by_team()
    counts = [(markdown.code(team) if team else NO_TEAM, *list_counts(entries)) for team, entries in teams.items()]
    blocks.append("\n".join(markdown.table(TEAM_HEAD, counts)))
    legend = "\n".join(f"- **{term}**: {meaning}" for term, meaning in LEGEND.items())
    blocks += [f"## {LEGEND_TITLE}", legend, describe_replays(report)]
    if report.left_out:
        blocks += [f"## {LEFT_OUT}", "\n".join(f"- {markdown.code(reason, _MAX_TEXT)}" for reason in report.left_out)]
    for team, entries in teams.items():
        blocks += [f"## Team {markdown.code(team)}" if team else f"## {NO_TEAM}", count_verdicts(entries)]
        for health, alike in group_by(entries, lambda entry: entry.health).items():
            items = "\n".join(line for entry in alike for line in _format_item(entry))
            folded = [f"<details><summary>{len(alike)} {health}</summary>", items, "</details>"]
            blocks += folded if health is Health.NO_FAULT else [items]
    if report.unwatched:
        rows = [(markdown.code(name), markdown.code(env), requests) for name, env, requests in list_services(report)]
        blocks += [f"## {UNWATCHED}", "\n".join(markdown.table(SERVICE_HEAD, rows))]
    return "\n\n".join(filter(None, blocks)) + "\n"


def _format_item(entry: Entry) -> Iterator[str]:
    identity = markdown.code(describe_entry(entry))
    link = f"[{identity}]({entry.url})" if entry.url else identity
    yield f"- **{entry.health}**: {markdown.code(entry.name)} ({link})"
    query = [entry.query] if entry.health.is_fault and entry.query else []
    yield from (f"  - {markdown.code(line, _MAX_TEXT)}" for line in (*query, *list_details(entry)))


def format_json(report: Report) -> str:
    """Return the document."""
    replays = Counter(entry.replay.agreement for entry in report.entries if entry.replay)
    data = {
        "source": report.source,
        "at": format_timestamp(report.at),
        "complete": report.is_complete,
        "verdicts": count_by_health(report.entries),
        "replays": {agreement: replays[agreement] for agreement in Agreement},
        "left_out": report.left_out,
        "unwatched_services": [asdict(service) for service in report.unwatched],
        "entries": [entry.as_data() for entries in report.by_team().values() for entry in entries],
    }
    return dumps(envelope(data))
