"""A report with its timeline, for an incident's channel or review. Lists only, since chats show no tables."""

from collections.abc import Iterator
from urllib.parse import quote

from sightline_core.http_client import is_http_url
from sightline_core.outputs.markdown import code
from sightline_investigation.losses import describe_loss
from sightline_investigation.model import Cause, Change, ChangeEvent, Event, Report
from sightline_investigation.output import phrases
from sightline_investigation.output.changes import describe_change_event, name_link
from sightline_investigation.output.summary import summarize

_MAX_LENGTH = 500


def format_markdown(report: Report, source: str) -> str:
    """Return the document, in which all text from telemetry is in code spans."""
    if best := next(iter(report.causes), None):
        verdict = f"{phrases.HEADLINES[best.confidence]}: {code(best.title, _MAX_LENGTH)}"
    else:
        verdict = phrases.VERDICTS[report.verdict]
    env = f", env {code(report.env)}" if report.env else ""
    events = sorted(report.timeline, key=lambda event: event.at)
    sections = {
        "Timeline (UTC)": [_describe_event(event, report.window.start) for event in events],
        "Episodes": phrases.describe_episodes(report),
        "Symptoms": [f"{code(row.text, _MAX_LENGTH)}: {phrases.describe_symptom(row)}" for row in report.symptoms],
        "KPIs": [code(describe_loss(loss), _MAX_LENGTH) for loss in report.losses],
        "Requests": [f"{code(impact.service)}: {phrases.describe_impact(impact)}" for impact in report.impact],
        **{
            f"{rank}. {code(cause.title, _MAX_LENGTH)}": list(_describe_cause(cause, report))
            for rank, cause in enumerate(report.causes, 1)
        },
        "Also affected": [code(service) for service in report.affected],
        "Nearby changes": [_describe_change_event(change, report) for change in report.nearby_changes],
        "Other measures": [f"{code(change.service)}: {_describe_change(change)}" for change in report.other_changes],
        "Missing": [code(f"{gap.signal}: {gap.reason}", _MAX_LENGTH) for gap in report.missing],
    }
    scope = f"{phrases.describe_times(report)}. Source: {code(source)}{env}{_link('details', report.link)}."
    if (run := report.failed_run) and run.run_id:
        scope += f" Failed run: {code(run.run_id)}{_link('open', run.link)}."
    lines = [f"## {verdict}", ""]
    if summary := summarize(report):
        lines += [*(f"- **{label}:** {code(text, len(text))}" for label, text in summary.parts), ""]
    lines.append(scope)
    for title, items in sections.items():
        if items:
            lines += ["", f"### {title}", "", *(f"- {item}" for item in items)]
    return "\n".join(lines)


def _link(label: str, url: str) -> str:
    target = quote(url, safe="%/:?#&=+,", errors="replace")
    return f" ([{label}]({target}))" if is_http_url(target) else ""


def _describe_event(event: Event, start: int) -> str:
    service = "" if event.service in event.text else f" in {code(event.service)}"
    return f"**{phrases.format_time(event.at, beside=start)}** {event.kind}{service}: {code(event.text, _MAX_LENGTH)}"


def _describe_change(change: Change) -> str:
    return f"{code(change.text, _MAX_LENGTH)}: {phrases.format_change(change.before, change.after, change.unit)}"


def _describe_change_event(change: ChangeEvent, report: Report) -> str:
    text = describe_change_event(change, beside=report.window.end)
    return code(text, _MAX_LENGTH) + _link(name_link(change).lower(), change.link)


def _describe_cause(cause: Cause, report: Report) -> Iterator[str]:
    yield phrases.describe_confidence(cause, report).capitalize()
    if cause.trigger:
        yield f"Trigger: {_describe_change_event(cause.trigger, report)}"
    for label, text in (("Action", cause.action), ("Statement", cause.statement), ("Client", cause.client)):
        if text:
            yield f"{label}: {code(text, _MAX_LENGTH)}"
    if slowest := cause.bottleneck:
        yield f"Time of {code(slowest.endpoint)}: {code(slowest.text, _MAX_LENGTH)}"
    yield from map(_describe_change, cause.changes)
    for tag in cause.tags:
        owner = f" of {code(tag.service)}" if tag.service else ""
        yield f"{code(f'{tag.key}={tag.value}', _MAX_LENGTH)}{owner}: {phrases.describe_shares(tag)}"
    yield f"Path: {' → '.join(map(code, cause.path or (cause.service,)))}{_link('open', cause.link)}"
    if trace := cause.trace:
        span = f"{code(trace.resource)}, {phrases.format_value(trace.duration_ms, 'ms')}"
        error = f", {code(trace.error, _MAX_LENGTH)}" if trace.error else ""
        yield f"Trace {code(trace.trace_id)}{_link('open', trace.link)}: {span}{error}"
    if cause.log:
        yield f"Log of {code(cause.log.service)}: {code(f'{cause.log.level} {cause.log.message}', _MAX_LENGTH)}"
