"""Parses values, times and statuses in test files.

Values follow promtool's notation (https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/):
`0+10x3` is `0 10 20 30`, `5x3` is `5 5 5 5`, `_` is a gap and `_x3` is three gaps.
"""

import re
from collections.abc import Iterator

from sightline_core.durations import Form, format_duration, parse_seconds
from sightline_core.spec import ParseError

STATUSES = {"OK": 0, "WARNING": 1, "WARN": 1, "CRITICAL": 2, "UNKNOWN": 3}
"""The numbers of the statuses: https://docs.datadoghq.com/api/latest/service-checks/."""

MAX_VALUES = 2_000_000
_NUMBER = r"[-+]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][-+]?[0-9]{1,3})?"
_STEP = re.compile(rf"(?P<first>{_NUMBER})(?:(?P<sign>[-+])(?P<by>{_NUMBER}))?(?:x(?P<times>[0-9]{{1,7}}))?")
_GAP = re.compile(r"_(?:x(?P<times>[0-9]{1,7}))?")
_STATUS = re.compile(r"(?P<name>[A-Za-z]+|_)(?:x(?P<times>[0-9]{1,7}))?")
_DURATION = Form("wdhms", "[0-9]{1,6}", several=True)


class NotationError(ParseError):
    """The text is invalid at the characters `at`."""

    def __init__(self, message: str, at: tuple[int, int] = (0, 0)) -> None:
        super().__init__(message, *at)
        self.at = at


def values(text: str) -> list[float | None]:
    """Parse the values of a series; None is a gap.

    Raises:
        NotationError: a step is invalid, or there are too many values.
    """
    parsed: list[float | None] = []
    for step, at in _steps(text):
        gap, numbers = _GAP.fullmatch(step), _STEP.fullmatch(step)
        if gap:
            parsed += [None] * int(gap["times"] or 1)
        elif numbers:
            first, times = float(numbers["first"]), int(numbers["times"] or 0)
            by = float(numbers["by"] or 0) * (-1 if numbers["sign"] == "-" else 1)
            if numbers["by"] and not numbers["times"]:
                raise NotationError(f"missing count in `{step}`: write `{step}x10`", at)
            parsed += [first + by * index for index in range(times + 1)]
        else:
            raise NotationError(f"invalid value `{step}`: write for example `7`, `5x10`, `0+10x30` or `_x5`", at)
        _check_length(parsed, at)
    return parsed


def statuses(text: str) -> list[int | None]:
    """Parse the statuses of a check, such as `OKx10 CRITICALx3 _x2`; a name without a count is one run.

    Raises:
        NotationError: a step is invalid, or there are too many statuses.
    """
    parsed: list[int | None] = []
    for step, at in _steps(text):
        read = _STATUS.fullmatch(step)
        name = read["name"].upper() if read else ""
        if read is None or (name != "_" and name not in STATUSES):
            raise NotationError(
                f"invalid status `{step}`: write for example `OKx10`, `WARNING`, `CRITICALx3`, `UNKNOWN` or `_`", at
            )
        parsed += [STATUSES.get(name)] * int(read["times"] or 1)
        _check_length(parsed, at)
    return parsed


def _steps(text: str) -> Iterator[tuple[str, tuple[int, int]]]:
    steps = [(match.group(), match.span()) for match in re.finditer(r"\S+", text)]
    if not steps:
        raise NotationError("no values", (0, len(text)))
    yield from steps


def _check_length(parsed: list[float | None] | list[int | None], at: tuple[int, int]) -> None:
    if len(parsed) > MAX_VALUES:
        raise NotationError(f"more than {MAX_VALUES} values", at)


def seconds(text: str) -> int:
    """Parse a duration such as `90s`, `5m` or `1h30m`.

    Raises:
        NotationError: it is invalid.
    """
    duration = parse_seconds(text.strip(), _DURATION)
    if duration is None:
        raise NotationError(f"invalid duration `{text}`: write for example `90s`, `5m` or `1h30m`", (0, len(text)))
    return duration


def span(text: str) -> tuple[int, int]:
    """Parse a time or a range with both ends included: `5m` or `5m..1h`.

    Raises:
        NotationError: it is invalid.
    """
    first, dots, last = text.partition("..")
    start = seconds(first)
    end = seconds(last) if dots else start
    if end < start:
        raise NotationError(f"the end of `{text}` is before its start", (0, len(text)))
    return start, end


def format_time(value: int) -> str:
    """Return seconds as written in a test file: `1h30m`, `45s`, `0m`."""
    return format_duration(value, several=True) if value else "0m"
