"""The fields of a test file."""

import datetime as dt
from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.spec import Codes, Doc, Each, Parsed, ParseError, spec_class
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
_INTERVAL = Doc("The time between two values, such as 10s.")


@spec_class
class MetricSpec:
    """A series of a metric."""

    KEY: ClassVar = "metric"

    metric: str
    values: Annotated[Values, Doc("As in promtool: `0+10x3` is four rising values, `5x3` four fives, and `_` a gap.")]
    tags: Strings = ()
    type: Annotated[
        Literal["count", "rate", "gauge", "distribution"],
        Doc("A count is per interval, and a rate per second. Each value of a distribution is one sample."),
    ] = "gauge"
    interval: Annotated[Interval, _INTERVAL] = 60


@spec_class
class CheckSpec:
    """A series of a service check."""

    KEY: ClassVar = "check"

    check: Annotated[str, Doc("The name of a service check, such as `http.can_connect`.")]
    statuses: Annotated[Statuses, Doc("Its runs, such as `OKx10 WARNING CRITICALx3 UNKNOWN`; `_` is a gap.")]
    tags: Strings = ()
    interval: Annotated[Interval, _INTERVAL] = 60


@spec_class
class EventsSpec:
    """A series of logs or other events."""

    KEY: ClassVar = "events"

    events: Annotated[str, Doc("The source that the monitor searches, such as `logs`.")]
    counts: Annotated[Values, Doc("The number of events in each interval, written like a metric's `values`.")]
    attributes: Annotated[Mapping[str, Any], Doc("Such as `status` or `@path`.")] = field(default_factory=dict)
    interval: Annotated[Interval, _INTERVAL] = 60


@spec_class
class DowntimeSpec:
    """A downtime of one monitor, or of all."""

    during: Annotated[Period, Doc("A range from the start of the test, such as `10m..1h`.")]
    monitor: Annotated[str | None, Doc("The key of the muted monitor. Without it, all are muted.")] = None
    scope: Annotated[str, Doc("The muted groups, such as `queue:print`.")] = "*"
    first_recovery: Annotated[bool, Doc("Whether an alert from before the downtime notifies of its recovery.")] = True


@spec_class
class NotificationSpec:
    """An expected notification."""

    at: Annotated[Period, Doc("A time from the start of the test, or a range such as `31m..35m`.")]
    state: StateName | None = None
    contains: Annotated[Strings, Doc("Texts that the notification must have.")] = ()
    handles: Annotated[Strings, Doc("Recipients that it must have, such as `@slack-mail`.")] = ()


@spec_class
class ExpectationSpec:
    """The expected states and notifications of a monitor."""

    monitor: Annotated[str, Doc("Its key, or its address in Terraform or Kubernetes.")]
    group: Annotated[Strings | None, Doc("A group's tags. Default: the worst state, and all notifications.")] = None
    states: Annotated[Mapping[str, StateName], Doc("Such as `{20m: OK, 40m..1h: ALERT}`.")] = field(
        default_factory=dict
    )
    notifications: Annotated[
        Literal["none"] | tuple[NotificationSpec, ...] | None, Doc("All that it sends, in their order.")
    ] = None
    never: Annotated[StateName | tuple[StateName, ...], Doc("States that it must never have, such as NO DATA.")] = ()
    not_evaluated: Annotated[bool, Doc("Set it if Sightline cannot evaluate the monitor; else the test fails.")] = False


@spec_class
class CaseSpec:
    """One test."""

    name: str
    lasts: Annotated[Duration, Doc("The simulated time, such as 2h.")]
    begins: Annotated[int | None, Parsed(_moment, codes.BAD_TIME), Doc("Default: 2026-01-05T00:00:00Z.")] = None
    series: Annotated[tuple[MetricSpec | CheckSpec | EventsSpec, ...], Doc("What is not listed has no data.")] = ()
    downtimes: tuple[DowntimeSpec, ...] = ()
    expect: tuple[ExpectationSpec, ...] = ()


@spec_class
class FileSpec:
    """A test file: documents as paths or inline, and the tests."""

    tests: Annotated[tuple[CaseSpec, ...], Each()]
    documents: Annotated[Strings, Doc("Files or folders with the monitors and SLOs, relative to this file.")] = ()
    monitors: Annotated[Mapping[str, Mapping[str, Any]], Doc("Bodies by key.")] = field(default_factory=dict)
    slos: Annotated[Mapping[str, Mapping[str, Any]], Doc("Bodies by key.")] = field(default_factory=dict)


def several(value: Strings) -> tuple[str, ...]:
    """Return one or more strings as a tuple."""
    return (value,) if isinstance(value, str) else value
