"""Downtimes and synthetic tests."""

import datetime as dt
import re
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.diagnostics import Severity
from sightline_core.durations import Form, parse_seconds
from sightline_core.rules import rule
from sightline_datadog.checks import RuleProblem
from sightline_datadog.document_fields import DocumentIndex, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.recurrence import check

INTERVAL_RANGE_S = (30, 604_800)
_LIMITS = {"steps": (10, "steps"), "assertions": (20, "assertions"), "body": (50_000, "bytes of body")}
_MAX_RETRIES = {"api": 3, "browser": 2, "mobile": 2}
"""A browser test with 3 was refused in DataDog/terraform-provider-datadog#4081, but is accepted in its recordings."""


@rule(
    "DDC029",
    "incomplete synthetics test",
    "The synthetics test has no assertion, no step, no interval or, in a browser, no device. Datadog refuses it.",
    fix="Add what the help names.",
)
def check_synthetics_body(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check assertions, steps and the interval.

    Datadog's errors are `Minimum number of elements in parameter 'assertions' should be 1` and `Required parameter
    'tick_every' is missing`.
    """
    if document.kind is not Kind.SYNTHETICS:
        return
    config: Any = document.body.get("config") or {}
    if document.body.get("type") == "api":
        if document.body.get("subtype") == "multi":
            if not config.get("steps"):
                yield RuleProblem("multistep test without steps", "add one under `config.steps`", ("config", "steps"))
        elif not config.get("assertions"):
            yield RuleProblem("test without assertions", "add one under `config.assertions`", ("config", "assertions"))
    if document.body.get("type") == "browser" and not options(document).get("device_ids"):
        # DataDog/terraform-provider-datadog#1215
        fix = "add `options.device_ids`, such as [chrome.laptop_large]"
        yield RuleProblem("browser test without devices", fix, ("options", "device_ids"))
    every = (document.body.get("options") or {}).get("tick_every")
    path = ("options", "tick_every")
    if every is None:
        yield RuleProblem("missing field `options.tick_every`", "add `options.tick_every` in seconds", path)
    elif isinstance(every, int | float) and not INTERVAL_RANGE_S[0] <= every <= INTERVAL_RANGE_S[1]:
        yield RuleProblem(
            f"invalid interval {every:g} s", f"use a value from {INTERVAL_RANGE_S[0]} to {INTERVAL_RANGE_S[1]}", path
        )


@rule(
    "DDC040",
    "synthetic test over Datadog's limits",
    "Datadog documents at most 10 steps for a multistep test, and 20 assertions and a body of 50 kB for a request. "
    "An API test may be retried 3 times, a browser or mobile test twice.",
    fix="Split the test, or retry less often. Datadog's support can raise the limit of steps.",
)
def check_synthetics_limits(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Only warn, because an organisation may have other limits."""
    if document.kind is Kind.SYNTHETICS and document.body.get("type") == "api":
        yield from _find_excess(document.body.get("config"), ("config",))
    most = _MAX_RETRIES.get(str(document.body.get("type"))) if document.kind is Kind.SYNTHETICS else None
    if most and (count := (options(document).get("retry") or {}).get("count") or 0) > most:
        message = f"{count} retries, but Datadog's limit is {most}"
        yield RuleProblem(message, f"use at most {most}", ("options", "retry", "count"), severity=Severity.WARNING)


def _find_excess(value: Any, path: tuple[str | int, ...]) -> Iterator[RuleProblem]:
    most, what = _LIMITS.get(str(path[-1]), (0, ""))
    items = value.encode(errors="replace") if isinstance(value, str) else value
    if most and isinstance(items, bytes | list) and len(items) > most:
        message = f"{len(items)} {what}, but Datadog's limit is {most}"
        yield RuleProblem(message, "split the test, or ask Datadog's support", path, severity=Severity.WARNING)
    for key, inner in value.items() if isinstance(value, dict) else enumerate(value if isinstance(value, list) else ()):
        yield from _find_excess(inner, (*path, key))


_WORDS = re.compile(r"[^\s(),]+")
_GROUP = re.compile(r":\([^()]*\)")
_OPERATORS = frozenset({"AND", "OR", "NOT", "IN", "*"})


@rule(
    "DDC031",
    "invalid downtime",
    "The scope of the downtime is empty or has a tag without a key, the downtime ends before its start, or a "
    "recurrence has an invalid rule, start, duration or time zone.",
    fix="Follow the help.",
)
def check_downtime_body(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check scope and schedule."""
    if document.kind is not Kind.DOWNTIME:
        return
    scope = str(document.body.get("scope") or "")
    if not scope.strip():
        yield RuleProblem("the scope is empty", "write `*` for everything, or `key:value`", ("scope",))
    if " IN " not in scope.upper():
        # Blank out the values of `key:(one OR other)`, which have a key. The length stays, so that places are right.
        plain = _GROUP.sub(lambda group: ":" + " " * (len(group[0]) - 1), scope)
        for word in _WORDS.finditer(plain):
            if word[0].upper().lstrip("-!") not in _OPERATORS and ":" not in word[0] and "$" not in word[0]:
                message = f"the tag `{word[0]}` has no key"
                answer = "All values must have a key"
                yield RuleProblem(message, f"write `key:{word[0]}`", ("scope",), word.span(), answer=answer)
    schedule = document.body.get("schedule") or {}
    start, end = _parse_time(schedule.get("start")), _parse_time(schedule.get("end"))
    if start and end and end <= start:
        yield RuleProblem("the end is before the start", "set the end after the start", ("schedule", "end"))
    yield from _check_recurrences(schedule)


MAX_RECURRENCES = 5
DURATION = Form("mhdw", "[1-9][0-9]{0,5}")
"""The durations of recurring downtimes."""


def _check_recurrences(schedule: Mapping[str, Any]) -> Iterator[RuleProblem]:
    """Check each recurrence by itself; start times are local, and a rule without one begins when it is created."""
    recurrences = schedule.get("recurrences")
    if recurrences is None:
        return
    path = ("schedule", "recurrences")
    if not 1 <= len(recurrences) <= MAX_RECURRENCES:
        yield RuleProblem(f"{len(recurrences)} recurrences are not supported", f"use 1 to {MAX_RECURRENCES}", path)
    zone = str(schedule.get("timezone") or "UTC")
    for index, recurrence in enumerate(recurrences):
        if parse_seconds(str(recurrence.get("duration")), DURATION) is None:
            help_text = "use a whole number and one of m, h, d, w, such as 2h"
            yield RuleProblem(f"invalid duration `{recurrence.get('duration')}`", help_text, (*path, index, "duration"))
        start = recurrence.get("start")
        if start and _parse_time(start) is None:
            yield RuleProblem(
                f"invalid start `{start}`", "write a local time, such as 2030-01-01T01:00", (*path, index, "start")
            )
        try:
            check(str(recurrence.get("rrule")), 0, zone)
        except NotEvaluatedError as error:
            help_text = "write a rule such as FREQ=WEEKLY;BYDAY=MO, and a time zone such as Europe/Paris"
            yield RuleProblem(str(error), help_text, (*path, index, "rrule"))


def _parse_time(value: object) -> dt.datetime | None:
    try:
        moment = dt.datetime.fromisoformat(str(value))
    except ValueError:
        return None
    return moment if moment.tzinfo else moment.replace(tzinfo=dt.UTC)
