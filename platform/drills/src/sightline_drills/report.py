"""The results of drills as findings, text and JSON."""

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from functools import partial
from typing import TYPE_CHECKING, Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page
from sightline_core.durations import format_duration
from sightline_core.formats.report import Case, Report
from sightline_core.outputs.tables import format_table
from sightline_core.quantities import count_of
from sightline_core.spec import Spec
from sightline_drills import codes
from sightline_drills.monitors import PAGING
from sightline_drills.spec import DrillFile, Expectation, Selector

if TYPE_CHECKING:
    from sightline_drills.verdicts import Alert, DrillResult

MAX_NAMED = 10
"""The pages or messages that a finding lists; the JSON has all."""
_COLUMNS = ("time to detect", "pages", "first page", "right cause", "first alert")


def describe_duration(seconds: int, *, simulated: bool = False) -> str:
    """Return a duration such as `4m30s`, marked if it was simulated."""
    return format_duration(seconds, "hms", several=True) + (" (simulated)" if simulated else "")


def format_results(results: Sequence[DrillResult]) -> str:
    """Return a table with a row for each drill."""
    rows = [(result.drill.name, result.status, *_describe(result).values()) for result in results]
    return "\n".join(format_table([("DRILL", "RESULT", *map(str.upper, _COLUMNS)), *rows]))


def build_report(
    spec: Spec[DrillFile], sources: Mapping[str, str], results: Sequence[DrillResult], *, check_recipients: bool
) -> Report:
    """Return the report of a run, with a case for each drill."""
    findings: list[Diagnostic] = []
    cases = []
    for result in results:
        findings += _list_findings(spec, result, check_recipients=check_recipients)
        output = "; ".join(f"{name}: {value}" for name, value in _describe(result).items())
        seconds = result.first_alert.after_s if result.first_alert else result.watched_s
        cases.append(Case(result.drill.name, spec.span(result.drill), seconds, output))
    summary = ", ".join(f"{count} {status}" for status, count in Counter(result.status for result in results).items())
    return Report(findings, sources, cases, {"drills": list(map(to_json, results))}, summary, "sightline drill run")


def to_json(result: DrillResult) -> dict[str, Any]:
    """Return a result as JSON values."""
    drill, first = result.drill, result.first_alert
    return {
        "name": drill.name,
        "service": drill.service or None,
        "status": result.status,
        "time_to_detect_s": first and first.after_s,
        "page_count": result.page_count,
        "max_pages": drill.max_pages,
        "time_to_page_s": result.pages[0].after_s if result.pages else None,
        "time_to_cause_s": result.right_cause.after_s if result.right_cause else None,
        "watched_s": result.watched_s,
        "simulated": result.simulated,
        "started_at": _to_iso(result.started_at),
        "stopped_at": _to_iso(result.stopped_at),
        "fires": [
            {**_selector_to_json(result, expected), "within_s": expected.within, "met": result.is_met(expected)}
            for expected in drill.fires
        ],
        "quiet": [_selector_to_json(result, selector) for selector in drill.quiet],
        "pages": list(map(_alert_to_json, result.pages)),
        "cause": drill.expected_cause
        and {
            "service": drill.expected_cause.service,
            "within_s": drill.expected_cause.within,
            "status": result.cause_status,
            "messages": list(map(asdict, result.causes)),
        },
    }


def _selector_to_json(result: DrillResult, selector: Selector) -> dict[str, Any]:
    alert = result.alerts.get(selector)
    return {"selector": str(selector), "alert": alert and _alert_to_json(alert)}


def _alert_to_json(alert: Alert) -> dict[str, Any]:
    return {
        "monitor_id": alert.state.monitor_id,
        "monitor": alert.state.monitor,
        "group": alert.state.group,
        "muted": alert.state.muted,
        "after_s": alert.after_s,
        "simulated": alert.simulated,
    }


def _to_iso(seconds: float | None) -> str | None:
    return None if seconds is None else dt.datetime.fromtimestamp(seconds, dt.UTC).isoformat(timespec="seconds")


def _describe(result: DrillResult) -> dict[str, str]:
    """Return the text of each of `_COLUMNS`."""
    detected, first_alert = _describe_detection(result)
    pages = "-" if result.started_at is None else "not counted"
    if result.page_count is not None:
        pages = f"{result.page_count} in {describe_duration(result.watched_s, simulated=result.simulated)}"
    first_page = "-"
    if result.pages:
        first_page = describe_duration(result.pages[0].after_s, simulated=result.pages[0].simulated)
    cause = {None: "-", "missed": "not named"}.get(result.cause_status, "not checked")
    if result.right_cause:
        cause = describe_duration(result.right_cause.after_s)
    return dict(zip(_COLUMNS, (detected, pages, first_page, cause, first_alert), strict=True))


def _describe_detection(result: DrillResult) -> tuple[str, str]:
    if first := result.first_alert:
        return describe_duration(first.after_s, simulated=first.simulated), first.state.title
    if result.watched_s and not result.alerts:
        return "-", f"none in {describe_duration(result.watched_s, simulated=result.simulated)}"
    return "-", "-"


def _list_findings(spec: Spec[DrillFile], result: DrillResult, *, check_recipients: bool) -> Iterator[Diagnostic]:
    drill = result.drill
    # At the name: by a YAML alias, a selector can stand in another drill.
    report = partial(_report, spec.span(drill, "name"))
    for error in result.errors:
        yield report(codes.INCOMPLETE, error.message, error.help, ": ".join(filter(None, (error.where, error.why))))
    for expected in drill.fires:
        if not result.is_met(expected):
            if result.watched_s >= expected.within:
                yield report(codes.MISSED, *_explain_miss(result, expected))
        elif (state := result.alerts[expected].state).muted:
            yield report(codes.UNPROVEN, f"`{state.title}` fired, but is muted", "end its downtime after the drill")
        elif check_recipients and not state.has_recipient:
            yield report(codes.UNPROVEN, f"`{state.title}` fired, but its message names no recipient")
    for selector in drill.quiet:
        statuses = {state.status for state in result.states.get(selector, ())}
        if alert := result.alerts.get(selector):
            after = describe_duration(alert.after_s, simulated=alert.simulated)
            yield report(codes.UNEXPECTED, f"`{alert.state.title}` fired after {after}")
        elif result.watched_s and statuses != {"OK"}:
            message = f"`{selector}` stayed quiet, but is not OK"
            yield report(codes.UNPROVEN, message, "check that it has data", _describe_states(result, selector))
    yield from (report(*problem) for problem in (*_list_data_problems(result), *_list_page_problems(result)))


def _list_data_problems(result: DrillResult) -> Iterator[tuple[Code, str, str, str]]:
    """Yield the code, the message, the help and the note of each reason why a silence may mean nothing."""
    if result.unevaluated:
        message = "some monitors were not evaluated, so an alert may have been missed"
        fix = "see in Datadog why their state was Unknown, or leave them out of the drill"
        yield codes.INCOMPLETE, message, fix, "; ".join(sorted(result.unevaluated)[:MAX_NAMED])
    elif result.watched_s and result.is_blind:
        yield codes.INCOMPLETE, "nothing alerted, but no monitor has data", "keep traffic running during the drill", ""
    blind = [state.title for state in result.states.get(PAGING, ()) if state.is_blind]
    if blind and result.watched_s and result.drill.max_pages is not None:
        message = "some paging monitors have no data, so they could not page"
        yield codes.UNPROVEN, message, "check that they have data", "; ".join(blind[:MAX_NAMED])


def _list_page_problems(result: DrillResult) -> Iterator[tuple[Code, str, str, str]]:
    """Yield the code, the message, the help and the note of each problem with `max_pages` and `cause`."""
    if result.has_too_many_pages:
        message = f"{count_of(len(result.pages), 'page')}, but `max_pages` is {result.drill.max_pages}"
        yield codes.TOO_MANY_PAGES, message, "", "; ".join(alert.state.title for alert in result.pages[:MAX_NAMED])
    muted = [state.title for state in result.states.get(PAGING, ()) if state.firing and state.muted]
    if muted and result.drill.max_pages is not None and not result.allow_muted:
        yield (
            codes.UNPROVEN,
            "muted alerts were not counted as pages",
            "use --allow-muted",
            "; ".join(muted[:MAX_NAMED]),
        )
    expected = result.drill.expected_cause
    if expected is None:
        return
    said = "; ".join(
        f"the message after {describe_duration(named.after_s)} named {named.service or 'no cause'}"
        for named in result.causes[:MAX_NAMED]
    )
    if result.cause_status == "unchecked" and result.simulated:
        fix = "keep the real clock with --simulate-after 24h"
        yield codes.INCOMPLETE, "`cause` was not checked", fix, "the simulated clock has no traces to investigate"
    elif result.cause_status == "missed" and not result.pages:
        fix = "give a monitor of `fires` the tag `severity:page` or priority 1"
        yield codes.CAUSE_MISSED, f"`{expected.service}` was not named, because no monitor paged", fix, ""
    elif result.cause_status == "missed":
        message = f"`{expected.service}` was not named within {describe_duration(expected.within)} of the first page"
        yield codes.CAUSE_MISSED, message, "", said or "there was no message"
    elif result.cause_status == "right" and any(
        named.service and not result.is_right(named) for named in result.causes
    ):
        fix = "see what `sightline investigate` says about that time"
        yield codes.UNPROVEN, f"another cause than `{expected.service}` was also named", fix, said


def _report(span: Span, code: Code, message: str, help_text: str = "", note: str = "") -> Diagnostic:
    severity = Severity.WARNING if code == codes.UNPROVEN else Severity.ERROR
    return Diagnostic(code, severity, message, span, help=help_text or code.help, note=note, url=page(code))


def _explain_miss(result: DrillResult, expected: Expectation) -> tuple[str, str, str]:
    """Return the message, the help and the note."""
    alert, limit = result.alerts.get(expected), describe_duration(expected.within)
    if alert is None:
        return f"`{expected}` did not fire within {limit}", "", _describe_states(result, expected)
    fired = f"`{alert.state.title}` fired after {describe_duration(alert.after_s, simulated=alert.simulated)}"
    if alert.after_s > expected.within:
        return f"{fired}, later than {limit}", "", ""
    return f"{fired}, but is muted or a draft", "if it was muted for this drill, use --allow-muted", ""


def _describe_states(result: DrillResult, selector: Selector) -> str:
    states = sorted(result.states.get(selector, ()), key=lambda state: state.status == "OK")
    return "; ".join(f"{state.title}: {state.status}" for state in states[:3]) or "no group has the tags of `group`"
