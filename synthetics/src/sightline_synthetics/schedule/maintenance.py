"""Reads and validates `maintenance.yaml`."""

import datetime as dt
import os
import re
import zoneinfo
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Annotated, ClassVar

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span, has_errors, ordered
from sightline_core.durations import Form
from sightline_core.files import read_text
from sightline_core.spec import (
    Codes,
    Doc,
    Parsed,
    ParseError,
    Pattern,
    Range,
    Spec,
    as_duration,
    read_spec_text,
    spec_class,
)
from sightline_core.suggestions import KnownNames, suggestion
from sightline_synthetics import check_model
from sightline_synthetics.schedule.windows import Recurrence, Window

FILE = "maintenance.yaml"
VERSION = "sightline/v1"
MAX_RECURRING_DURATION_S = 31 * 86_400
_DAYS = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
_DURATION = Form("smhdw", "[0-9]{1,4}", several=True)
_MOMENT_HELP = "write a date and a time, such as `2027-01-09 22:00`"
_TIME_HELP = 'write hours and minutes, such as `"22:30"`'
_DURATION_HELP = "write a duration such as `30m` or `1h30m`"

INVALID_WINDOW = Code(
    "SYN020",
    "invalid maintenance window",
    "A field of `maintenance.yaml` is missing, unknown or invalid. The checks keep running. A runner keeps the windows "
    "that it has read before, and has none after a restart.",
    fix="Fix the marked place. `sightline journeys maintenance` shows when each window opens.",
)
UNUSED_NAME = Code(
    "SYN021",
    "maintenance window names an unknown journey or tag",
    "No journey or probe of the directory has this name or tag, so the one that was meant would run, and could page, "
    "during the maintenance.",
    fix="Correct the name, or remove it.",
)


def _parse_moment(text: str) -> dt.datetime:
    # A date alone is refused: as an end, some mean the beginning of that day and some its end.
    if re.match(r"2[0-9]{3}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}", text):
        try:
            return dt.datetime.fromisoformat(text)
        except ValueError as error:
            raise ParseError(f"invalid date and time `{text}`: {error}") from None
    raise ParseError(f"invalid date and time `{text}`")


def _parse_time(text: str) -> dt.time:
    if match := re.fullmatch(r"([01]?[0-9]|2[0-3]):([0-5][0-9])(?::([0-5][0-9]))?", text):
        return dt.time(int(match[1]), int(match[2]), int(match[3] or 0))
    raise ParseError(f"invalid time of day `{text}`")


def _restore_time(number: object) -> str:
    """Return the text of an unquoted time: YAML reads `22:30` as a number of base 60."""
    if type(number) is not int:
        return str(number)
    return f"{number // 60}:{number % 60:02}" if number < 3600 else str(dt.timedelta(seconds=number))


def _parse_day(text: str) -> int:
    for number, day in enumerate(_DAYS):
        if text.lower() in {day, day[:3]}:
            return number
    raise ParseError(
        f"invalid day `{text}`", help=suggestion(text, _DAYS, "use `monday` to `sunday`, or `mon` to `sun`")
    )


def _parse_zone(text: str) -> dt.tzinfo:
    if text == "UTC":
        return dt.UTC
    if text not in _list_zones():
        otherwise = (
            "use a name such as `Europe/Berlin`" if "Europe/Berlin" in _list_zones() else "install the package `tzdata`"
        )
        raise ParseError(f"unknown time zone `{text}`", help=suggestion(text, _list_zones(), otherwise))
    return zoneinfo.ZoneInfo(text)


@cache
def _list_zones() -> KnownNames:
    return KnownNames(zoneinfo.available_timezones() - {"localtime"})


_Name = Annotated[str, Pattern(check_model.NAME.pattern, help=check_model.NAME_HELP)]
_Time = Annotated[dt.time | None, Parsed(_parse_time, help=_TIME_HELP, scalars=_restore_time)]
_Moment = Annotated[dt.datetime | None, Parsed(_parse_moment, help=_MOMENT_HELP)]


@spec_class
class WindowSpec:
    """A time in which no run starts: a single one with `start`, or a recurring one with `at`."""

    ONE_OF: ClassVar = ("start", "at")
    name: _Name
    start: Annotated[_Moment, Doc("The start of a single window. An offset, as +01:00, overrides `timezone`.")] = None
    end: Annotated[_Moment, Doc("Its end, instead of `duration`.")] = None
    at: Annotated[_Time, Doc("The time of day at which a recurring window starts: daily, unless days are given.")] = (
        None
    )
    duration: Annotated[
        int | None,
        as_duration(_DURATION_HELP, _DURATION),
        Doc("Elapsed time. A recurring window lasts at most 31 days."),
    ] = None
    days: Annotated[tuple[Annotated[int, Parsed(_parse_day)], ...], Range(least=1), Doc("Such as monday or mon.")] = ()
    days_of_month: Annotated[
        tuple[int, ...], Range(least=1), Doc("1 to 31, or -1 for the last. With `days`, a day must match both.")
    ] = ()
    timezone: Annotated[
        dt.tzinfo,
        Parsed(_parse_zone),
        Doc("An IANA name. If summer time repeats a start, the first counts. A skipped start comes an hour later."),
    ] = dt.UTC
    # An empty list is refused, because it would stop every check.
    journeys: Annotated[
        tuple[_Name, ...], Range(least=1), Doc("The journeys and probes that pause. Default: all.")
    ] = ()
    tags: Annotated[
        tuple[Annotated[str, Pattern(check_model.TAG.pattern, help=check_model.TAG_HELP)], ...],
        Range(least=1),
        Doc("Only checks with one of these tags pause. A check must also match `journeys` and `locations`."),
    ] = ()
    locations: Annotated[tuple[_Name, ...], Range(least=1), Doc("Where the checks pause. Default: everywhere.")] = ()


@spec_class
class MaintenanceSpec:
    """The file `maintenance.yaml`, beside the journeys."""

    windows: tuple[WindowSpec, ...] = ()


@dataclass(frozen=True, slots=True)
class Maintenance:
    """The windows of a directory, the findings about their file, and its text. With errors, there are no windows."""

    windows: tuple[Window, ...] = ()
    findings: tuple[Diagnostic, ...] = ()
    sources: Mapping[str, str] = field(default_factory=dict)


def load_maintenance(directory: Path, known: Collection[check_model.Check]) -> Maintenance:
    """Return the windows of a directory with the checks `known`; none if it has no such file.

    Raises:
        SightlineError: the file cannot be read.
    """
    file = directory / FILE
    if not os.path.lexists(file):
        return Maintenance()
    sources = {str(file): read_text(file)}
    codes = Codes(INVALID_WINDOW)
    spec, findings = read_spec_text(MaintenanceSpec, sources[str(file)], str(file), codes, version=VERSION)
    if spec is None:
        return Maintenance((), tuple(ordered(findings)), sources)
    lines = sources[str(file)].split("\n")
    for window in spec.value.windows:
        if window.at is not None and _is_plain_number(lines, span := spec.span(window, "at")):
            spec.report(INVALID_WINDOW, "invalid time of day", span, help=_TIME_HELP)
        for name, message, fix in _find_mistakes(window):
            spec.report(INVALID_WINDOW, message, spec.key_span(window, name), help=fix)
    findings = [*spec.findings, *_find_unused(spec, known)]
    windows = () if has_errors(findings) else tuple(map(_convert, spec.value.windows))
    return Maintenance(windows, tuple(ordered(findings)), sources)


def _is_plain_number(lines: Sequence[str], span: Span) -> bool:
    """Whether a value has no colon: `1330` must not be taken for `22:10`, which is the same number."""
    return ":" not in "".join(lines[span.line - 1 : span.line])[span.column - 1 : span.end_column - 1]


def _find_mistakes(window: WindowSpec) -> Iterator[tuple[str, str, str]]:
    """Yield the field, the message and the help of each mistake."""
    if window.start is None:
        if window.end is not None:
            yield "end", "a recurring window cannot have an `end`", "use `duration`"
        elif window.duration is None:
            yield "at", "missing field `duration`", "add `duration: 1h`"
        elif window.duration > MAX_RECURRING_DURATION_S:
            yield "duration", "a recurring window can last at most 31 days", "use `start` and `end`"
        if any(not 1 <= abs(day) <= 31 for day in window.days_of_month):
            yield "days_of_month", "invalid day of the month", "use 1 to 31, or -1 for the last day"
        return
    for name in ("days", "days_of_month"):
        if getattr(window, name):
            yield name, f"a window with a `start` cannot have `{name}`", "use `at` for a recurring window"
    if (window.end is None) == (window.duration is None):
        yield "start", "exactly one of `end`, `duration` is required", ""
    elif window.end is not None and _to_seconds(window.end, window) <= _to_seconds(window.start, window):
        yield "end", "the window does not end after its start", "correct the date or the time"


def _find_unused(spec: Spec[MaintenanceSpec], known: Collection[check_model.Check]) -> Iterator[Diagnostic]:
    used = {
        "journeys": KnownNames(check.name for check in known),
        "tags": KnownNames(tag for check in known for tag in check.tags),
    }
    for window in spec.value.windows:
        for name, values in used.items():
            for index, value in enumerate(getattr(window, name)):
                if value not in values:
                    message = f"unknown {name.removesuffix('s')} `{value}`"
                    fix = suggestion(value, values, "`sightline journeys list --json` shows names and tags")
                    span = spec.span(window, name, index)
                    yield Diagnostic.warning(UNUSED_NAME, message, span, fix)


def _convert(window: WindowSpec) -> Window:
    start: float | Recurrence
    duration_s: float = window.duration or 0
    if window.start is None:
        at = window.at or dt.time()
        start = Recurrence(at, window.timezone, frozenset(window.days), frozenset(window.days_of_month))
    else:
        start = _to_seconds(window.start, window)
        if window.end is not None:
            duration_s = _to_seconds(window.end, window) - start
    return Window(
        name=window.name,
        start=start,
        duration_s=duration_s,
        journeys=frozenset(window.journeys),
        tags=frozenset(window.tags),
        locations=frozenset(window.locations),
    )


def _to_seconds(moment: dt.datetime, window: WindowSpec) -> float:
    return moment.replace(tzinfo=moment.tzinfo or window.timezone).timestamp()
