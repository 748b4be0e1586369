"""Downtimes and synthetic tests."""

from __future__ import annotations

import datetime as dt
import re
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Severity
from sightline_core.durations import Form, parse_seconds
from sightline_core.rules import rule
from sightline_datadog.checks import Fault
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.recurrence import check

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_datadog.document_fields import Among


EVERY_S = (30, 604_800)
_LIMITS = {"steps": (10, "steps"), "assertions": (20, "assertions"), "body": (50_000, "bytes of body")}


@rule(
    "DDC029",
    "incomplete synthetics test",
    "The synthetics test has no assertion, no step or no interval. Datadog refuses it.",
    fix="Add what the help names.",
)
def check_synthetics_body(document: Document, _among: Among) -> Iterator[Fault]:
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
                yield Fault("multistep test without steps", "add one under `config.steps`", ("config", "steps"))
        elif not config.get("assertions"):
            yield Fault("test without assertions", "add one under `config.assertions`", ("config", "assertions"))
    every = (document.body.get("options") or {}).get("tick_every")
    path = ("options", "tick_every")
    if every is None:
        yield Fault("missing field `options.tick_every`", "add `options.tick_every` in seconds", path)
    elif isinstance(every, int | float) and not EVERY_S[0] <= every <= EVERY_S[1]:
        yield Fault(f"invalid interval {every:g} s", f"use a value from {EVERY_S[0]} to {EVERY_S[1]}", path)


@rule(
    "DDC040",
    "API test over Datadog's limits",
    "Datadog documents at most 10 steps for a multistep test, and 20 assertions and a body of 50 kB for a request.",
    fix="Split the test. Datadog's support can raise the limit of steps.",
)
def check_synthetics_limits(document: Document, _among: Among) -> Iterator[Fault]:
    """Only warn, because an organisation may have other limits."""
    if document.kind is Kind.SYNTHETICS and document.body.get("type") == "api":
        yield from _find_excess(document.body.get("config"), ("config",))


def _find_excess(value: Any, path: tuple[str | int, ...]) -> Iterator[Fault]:
    most, what = _LIMITS.get(str(path[-1]), (0, ""))
    items = value.encode(errors="replace") if isinstance(value, str) else value
    if most and isinstance(items, bytes | list) and len(items) > most:
        message = f"{len(items)} {what}, but Datadog's limit is {most}"
        yield Fault(message, "split the test, or ask Datadog's support", path, severity=Severity.WARNING)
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
def check_downtime_body(document: Document, _among: Among) -> Iterator[Fault]:
    """Check scope and schedule.

    Datadog's error is `All values must have a key`.
    """
    if document.kind is not Kind.DOWNTIME:
        return
    scope = str(document.body.get("scope") or "")
    if not scope.strip():
        yield Fault("the scope is empty", "write `*` for everything, or `key:value`", ("scope",))
    if " IN " not in scope.upper():
        # Blank out the values of `key:(one OR other)`, which have a key. The length stays, so that places are right.
        plain = _GROUP.sub(lambda group: ":" + " " * (len(group[0]) - 1), scope)
        for found in _WORDS.finditer(plain):
            if found[0].upper().lstrip("-!") not in _OPERATORS and ":" not in found[0] and "$" not in found[0]:
                yield Fault(f"the tag `{found[0]}` has no key", f"write `key:{found[0]}`", ("scope",), found.span())
    schedule = document.body.get("schedule") or {}
    start, end = _moment(schedule.get("start")), _moment(schedule.get("end"))
    if start and end and end <= start:
        yield Fault("the end is before the start", "set the end after the start", ("schedule", "end"))
    yield from _check_recurrences(schedule)


MOST_RECURRENCES = 5
DURATION = Form("mhdw", "[1-9][0-9]{0,5}")
"""The durations of recurring downtimes."""


def _check_recurrences(schedule: Mapping[str, Any]) -> Iterator[Fault]:
    """Check each recurrence by itself; start times are local, and a rule without one begins when it is created."""
    found = schedule.get("recurrences")
    if found is None:
        return
    path = ("schedule", "recurrences")
    if not 1 <= len(found) <= MOST_RECURRENCES:
        yield Fault(f"{len(found)} recurrences are not supported", f"use 1 to {MOST_RECURRENCES}", path)
    zone = str(schedule.get("timezone") or "UTC")
    for index, each in enumerate(found):
        if parse_seconds(str(each.get("duration")), DURATION) is None:
            help_text = "use a whole number and one of m, h, d, w, such as 2h"
            yield Fault(f"invalid duration `{each.get('duration')}`", help_text, (*path, index, "duration"))
        start = each.get("start")
        if start and _moment(start) is None:
            yield Fault(
                f"invalid start `{start}`", "write a local time, such as 2030-01-01T01:00", (*path, index, "start")
            )
        try:
            check(str(each.get("rrule")), 0, zone)
        except NotEvaluatedError as error:
            help_text = "write a rule such as FREQ=WEEKLY;BYDAY=MO, and a time zone such as Europe/Paris"
            yield Fault(str(error), help_text, (*path, index, "rrule"))


def _moment(value: object) -> dt.datetime | None:
    try:
        found = dt.datetime.fromisoformat(str(value))
    except ValueError:
        return None
    return found if found.tzinfo else found.replace(tzinfo=dt.UTC)
