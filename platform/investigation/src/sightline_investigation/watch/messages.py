"""Words the messages about an incident."""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace

from sightline_core.outputs.markdown import flat
from sightline_core.outputs.times import format_elapsed
from sightline_investigation.alert_groups import Alert
from sightline_investigation.losses import describe_loss
from sightline_investigation.metrics.analysis import abridge
from sightline_investigation.model import Cause, Event, Gap, Report
from sightline_investigation.output import phrases
from sightline_investigation.output.changes import describe_change_event, name_link
from sightline_investigation.output.summary import split_losses, summarize, write_headline
from sightline_investigation.output.text import describe_cause
from sightline_investigation.watch.model import GONE, OK, Incident, Key, Link, Message, MessageKind, TrackedAlert

MAX_LINES = 8
"""Of a message in a chat, with its title and its links."""
_MAX_NAMED_ALERTS = 8
_MAX_GAPS = 8
_MAX_NEARBY = 3
_LINE_LENGTH = 400  # chats wrap lines themselves


def describe_incident(incident: Incident, now: int, monitor_link: str, news: str | None = None) -> Message:
    """Return the first message, or a later one whose title begins with the `news`."""
    # An alert fires, so there is something to explain.
    report = incident.report if incident.cause else replace(incident.report, verdict="unknown")
    cause = incident.cause
    summary = summarize(report, [tracked.alert.name for tracked in incident.alerts])
    lines = [f"{label}: {text}" for label, text in summary.parts] if summary else []
    if detail := _choose_detail(cause, report):
        lines.append(detail)
    evidence = [*(_list_evidence(cause, report) if cause else ()), *_list_doubts(report)]
    evidence += [*_list_alerts(incident.alerts, now), *_describe_comparison(report, has_cause=cause is not None)]
    links = [*(_list_links(cause) if cause else []), Link("Details", report.link)]
    links += [Link("Cause", cause.link if cause else ""), Link("Monitor", monitor_link)]
    if report.failed_run:
        links.insert(0, Link("Failed run", report.failed_run.link))
    title = write_headline(report) if cause else f"No cause found for {_name_subject(incident)}"
    if news:
        message = _build(incident, "changed", now, f"{news} {title}", lines, links)
    else:
        message = _build(incident, "opened", now, title, lines, links)
    return replace(message, summary=summary, evidence=tuple(evidence))


def describe_end(
    incident: Incident, now: int, monitor_link: str, firing: Collection[Key], related: Sequence[Alert]
) -> Message:
    """Return the last message, with the timeline.

    It says "recovered" only if all alerts are OK, none is `firing`, and no `related` alert with that cause fires.
    """
    events = [*incident.timeline]
    for tracked in incident.alerts:
        alert = tracked.alert
        events.append(Event(alert.since, "alert", f"Alert: {alert.name}"))
        events.append(Event(tracked.ended_at or now, "alert", f"{_describe_status(tracked)}: {alert.name}"))
    events = sorted(dict.fromkeys(events), key=lambda event: event.at)
    began = min(tracked.alert.since for tracked in incident.alerts)
    ended = max(tracked.ended_at or now for tracked in incident.alerts)
    subject = incident.cause.title if incident.cause else _name_subject(incident)
    lines = [f"The alerts lasted for {format_elapsed((ended - began) / 1000)}."]
    statuses = {
        tracked.key: (tracked.alert.name, "alerting again" if tracked.key in firing else tracked.status)
        for tracked in incident.alerts
    }
    unsure = [f"{flat(name)} is {status}" for name, status in statuses.values() if status != OK]
    unsure += [f"{flat(alert.name)} is still alerting with the same cause" for alert in related]
    if unsure:
        lines.append(f"A recovery is not confirmed: {abridge(unsure)}.")
    lines += _list_events(events, now, MAX_LINES - len(lines) - 2)
    links = [Link("Details", incident.report.link), Link("Monitor", monitor_link)]
    if unsure:
        message = _build(incident, "closed", now, f"Closed: {subject}", lines, links)
    else:
        message = _build(incident, "recovered", now, f"Recovered: {subject}", lines, links)
    return replace(message, timeline=tuple(events), evidence=tuple(_list_alerts(incident.alerts, now)))


def format_body(message: Message, escape: Callable[[str], str] = str, max_length: int | None = None) -> str:
    """Return the escaped text of a message, and its links."""
    links = [f"{link.label}: {link.link}" for link in message.links]
    return add_links(escape(message.text).splitlines(), links, max_length)


def add_links(lines: Sequence[str], links: Sequence[str], max_length: int | None) -> str:
    """Return the lines of a text, and as many of its links as fit below a title."""
    lines = lines[: MAX_LINES - 2]
    return join_body("\n".join(lines), links[: MAX_LINES - 1 - len(lines)], max_length)


def join_body(text: str, links: Sequence[str], max_length: int | None) -> str:
    """Return a text and the lines of its links. Beyond `max_length`, the links keep at most half of the room."""
    if max_length is None or len(text) + sum(len(link) + 1 for link in links) <= max_length:
        return "\n".join([text, *links])
    end = "…"
    for link in links:
        if len(end) + len(link) < max_length // 2:
            end += f"\n{link}"
    return text[: max_length - len(end)] + end


def _build(  # noqa: PLR0917 - the parts of a message
    incident: Incident, kind: MessageKind, now: int, title: str, lines: Sequence[str], links: Sequence[Link]
) -> Message:
    env = f"{flat(incident.env)}, " if incident.env else ""
    return Message(
        id=f"{incident.id}-{incident.messages + 1}",
        incident=incident.id,
        kind=kind,
        at=now,
        env=incident.env,
        title=f"{flat(title, _LINE_LENGTH)} ({env}incident {incident.id})",
        text="\n".join(lines),
        links=tuple(link for link in links if link.link),
        cause=incident.cause,
        alerts=tuple(tracked.alert for tracked in incident.alerts),
    )


def _list_links(cause: Cause) -> Iterator[Link]:
    if cause.trigger:
        yield Link(name_link(cause.trigger), cause.trigger.link)
    if cause.trace:
        yield Link("Example trace", cause.trace.link)


def _choose_detail(cause: Cause | None, report: Report) -> str | None:
    """Return the line that a reader needs most after the summary."""
    if cause is None:
        return _describe_gaps(report.missing) if report.missing else None
    if cause.trace and cause.trace.error:
        return f"Error: {flat(cause.trace.error, _LINE_LENGTH)}"
    if cause.log and cause.measure != "latency":
        return f"Log: {flat(cause.log.message, _LINE_LENGTH)}"
    if cause.statement and not any(cause.statement[:50] in text for text in (cause.title, cause.action)):
        return f"Query: {flat(cause.statement, _LINE_LENGTH)}"
    return None


def _list_evidence(cause: Cause, report: Report) -> Iterator[str]:
    # Links are kept apart, because the text is escaped.
    unlinked = replace(cause, link="", trace=cause.trace and replace(cause.trace, link=""), trigger=None)
    rows = describe_cause(unlinked, report, _LINE_LENGTH, best=True)
    for label, text in rows:
        yield f"{label.capitalize()}: {text}" if label else text


def _name_subject(incident: Incident) -> str:
    alerts = [tracked.alert for tracked in incident.alerts]
    return abridge(list(dict.fromkeys(alert.symptom.service or alert.name for alert in alerts)))


def _describe_status(tracked: TrackedAlert) -> str:
    return GONE.capitalize() if tracked.status == GONE else tracked.status


def _list_alerts(alerts: Sequence[TrackedAlert], now: int) -> Iterator[str]:
    ordered = sorted((tracked.alert for tracked in alerts), key=lambda alert: alert.since)
    for alert in ordered[:_MAX_NAMED_ALERTS]:
        yield f"Alert: {flat(alert.name)}, since {phrases.format_time(alert.since, beside=now)} UTC"
    if others := ordered[_MAX_NAMED_ALERTS:]:
        monitors = ", ".join(dict.fromkeys(str(alert.monitor) for alert in others))
        yield f"More alerts: {len(others)}, with the monitor IDs {monitors}"


def _list_events(events: Sequence[Event], now: int, limit: int) -> list[str]:
    """Return a timeline. If it is too long, it keeps its first and last entry, and then causes and changes."""
    ranked = sorted(
        events, key=lambda row: (row not in {events[0], events[-1]}, row.kind in {"alert", "error"}, -row.at)
    )
    shown = [event for event in events if event in ranked[:limit]]
    return [f"{phrases.format_time(event.at, beside=now)} UTC {flat(event.text)}" for event in shown]


def _list_doubts(report: Report) -> Iterator[str]:
    if nearby := [describe_change_event(change, beside=report.window.end) for change in report.nearby_changes]:
        yield f"Nearby, but no trigger: {_join_first(nearby, _MAX_NEARBY)}"
    if report.missing:
        yield _describe_gaps(report.missing)


def _describe_gaps(missing: Sequence[Gap]) -> str:
    # A doubt about a KPI is the last gap, and qualifies the summary.
    gaps = sorted(missing, key=lambda gap: not gap.signal.startswith("KPI"))
    texts = [f"{flat(gap.signal)}: {flat(gap.reason, _LINE_LENGTH)}" for gap in gaps]
    return f"Missing: {_join_first(texts, _MAX_GAPS)}"


def _join_first(texts: Sequence[str], limit: int) -> str:
    more = f"; and {len(texts) - limit} more" if len(texts) > limit else ""
    return "; ".join(texts[:limit]) + more


def _describe_comparison(report: Report, *, has_cause: bool) -> Iterator[str]:
    yield from (f"KPI: {flat(describe_loss(loss), _LINE_LENGTH)}" for loss in split_losses(report)[1])
    yield from (f"Symptom: {flat(row.text)}: {phrases.describe_symptom(row)}" for row in report.symptoms)
    yield from (f"Requests: {flat(row.service)}: {phrases.describe_impact(row)}" for row in report.impact)
    if has_cause and report.affected:
        yield f"Affected: {flat(', '.join(report.affected))}"
    if report.baseline or report.impact:
        yield f"Compared: {phrases.describe_times(report)}"
    if not has_cause:
        yield from (f"Other measure: {flat(row.service)}: {flat(row.text)}" for row in report.other_changes)
