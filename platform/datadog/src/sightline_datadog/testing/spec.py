"""The fields of a test file."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.spec import Codes, Each, Parsed, ParseError, spec_class
from sightline_datadog.evaluate.states import State
from sightline_datadog.testing import codes, notation

CODES = Codes(codes.BAD_FORM)


def _moment(text: str) -> int:
    try:
        moment = dt.datetime.fromisoformat(text)
    except ValueError:
        raise ParseError(f"`{text}` is not a time such as `2026-01-05T00:00:00Z`") from None
    return int((moment if moment.tzinfo else moment.replace(tzinfo=dt.UTC)).timestamp())


def _interval(text: str) -> int:
    seconds = notation.seconds(text)
    if not seconds:
        raise ParseError("the interval must be longer than 0s")
    return seconds


def state(text: str) -> State:
    """Parse a state in any case; WARNING and CRITICAL are accepted for WARN and ALERT.

    Raises:
        ParseError: the state is unknown.
    """
    name = text.upper().replace("_", " ")
    name = {"WARNING": "WARN", "CRITICAL": "ALERT"}.get(name, name)
    if name not in set(State):
        raise ParseError(f"unknown state `{text}`", help=f"use one of {', '.join(State)}")
    return State(name)


Duration = Annotated[int, Parsed(notation.seconds, codes.BAD_TIME, "for example 2h")]
Interval = Annotated[int, Parsed(_interval, codes.BAD_TIME, "for example 10s")]
Period = Annotated[tuple[int, int], Parsed(notation.span, codes.BAD_TIME, "write `5m`, or `5m..10m` for a range")]
StateName = Annotated[State, Parsed(state, codes.BAD_TIME)]
Values = Annotated[list[float | None], Parsed(notation.values, codes.BAD_VALUES, scalars=str)]
Statuses = Annotated[list[int | None], Parsed(notation.statuses, codes.BAD_VALUES)]
Strings = str | tuple[str, ...]


@spec_class
class MetricSpec:
    """A series of a metric."""

    KEY: ClassVar = "metric"

    metric: str
    values: Values
    tags: Strings = ()
    type: Literal["count", "rate", "gauge", "distribution"] = "gauge"
    interval: Interval = 60


@spec_class
class CheckSpec:
    """A series of a service check."""

    KEY: ClassVar = "check"

    check: str
    statuses: Statuses
    tags: Strings = ()
    interval: Interval = 60


@spec_class
class EventsSpec:
    """A series of logs or other events."""

    KEY: ClassVar = "events"

    events: str
    counts: Values
    attributes: Mapping[str, Any] = field(default_factory=dict)
    interval: Interval = 60


@spec_class
class DowntimeSpec:
    """A downtime of one monitor, or of all."""

    during: Period
    monitor: str | None = None
    scope: str = "*"
    first_recovery: bool = True


@spec_class
class NotificationSpec:
    """An expected notification."""

    at: Period
    state: StateName | None = None
    contains: Strings = ()
    handles: Strings = ()


@spec_class
class ExpectationSpec:
    """The expected states and notifications of a monitor."""

    monitor: str
    group: Strings | None = None
    states: Mapping[str, StateName] = field(default_factory=dict)
    notifications: Literal["none"] | tuple[NotificationSpec, ...] | None = None
    never: StateName | tuple[StateName, ...] = ()
    not_evaluated: bool = False


@spec_class
class CaseSpec:
    """One test."""

    name: str
    lasts: Duration
    begins: Annotated[int | None, Parsed(_moment, codes.BAD_TIME)] = None
    series: tuple[MetricSpec | CheckSpec | EventsSpec, ...] = ()
    downtimes: tuple[DowntimeSpec, ...] = ()
    expect: tuple[ExpectationSpec, ...] = ()


@spec_class
class FileSpec:
    """A test file: documents as paths or inline, and the tests."""

    tests: Annotated[tuple[CaseSpec, ...], Each()]
    documents: Strings = ()
    monitors: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    slos: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)


def several(value: Strings) -> tuple[str, ...]:
    """Return one or more strings as a tuple."""
    return (value,) if isinstance(value, str) else value
