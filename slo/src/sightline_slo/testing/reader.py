"""Parses the tests in specs: traffic, errors and the expected alerts."""

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING

from sightline_core.durations import parse_seconds
from sightline_slo.model import SERIES_HELP, Backend, Expectation, Severity, TestCase, TimeRange
from sightline_slo.testing.notation import NotationError, length_s, parse

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span

_TIME = r"(?:0m|[1-9][0-9]{0,5}(?:m|h|d))"
_RANGE = rf"(?:{_TIME}\.\.)?{_TIME}"
EXPECTED = rf"none|{_RANGE}(?:, resets {_RANGE})?"
"""The regular expression of the expectation of one severity, which is also in the JSON Schema of specs."""

_EXPECTED = re.compile(EXPECTED)
_EXPECTED_HELP = "use `none`, or times such as `5m..8m, resets 1m..5m`"


class TestError(ValueError):
    """A field of a test is invalid; `key` is its name, such as `errors` or `page`."""

    __test__ = False  # otherwise pytest would collect it because of its name

    def __init__(self, key: str, message: str, help_text: str = "") -> None:
        super().__init__(message)
        self.key = key
        self.message = message
        self.help_text = help_text


def parse_test(
    name: str, traffic: str, errors: str, expect: Mapping[str, str], span: Span, *, on: str | None = None
) -> TestCase:
    """Make a test from the texts of its fields.

    Raises:
        TestError: a field is invalid.
    """
    series = []
    for key, text, shares in (("traffic", traffic, False), ("errors", errors, True)):
        try:
            series.append(parse(text, shares=shares))
        except NotationError as error:
            raise TestError(key, str(error), SERIES_HELP) from error
    try:
        length_s(series[0], series[1])
    except NotationError as error:
        raise TestError("errors", str(error)) from error
    expected = {Severity(severity): _expectation(severity, text) for severity, text in expect.items()}
    if on is not None and on not in set(Backend):
        raise TestError("on", f"unknown backend `{on}`", f"use one of {', '.join(Backend)}")
    return TestCase(name, series[0], series[1], expected, span, None if on is None else Backend(on))


def _expectation(severity: str, text: str) -> Expectation:
    if not _EXPECTED.fullmatch(text):
        raise TestError(severity, f"invalid expectation `{text}`", _EXPECTED_HELP)
    fires, _, resets = text.partition(", resets ")
    if fires == "none":
        return Expectation()
    return Expectation(_time_range(severity, fires), _time_range(severity, resets) if resets else None)


def _time_range(severity: str, text: str) -> TimeRange:
    earliest, _, latest = text.rpartition("..")
    time_range = TimeRange(parse_seconds(earliest) or 0, parse_seconds(latest) or 0)
    if time_range.earliest_s > time_range.latest_s:
        raise TestError(severity, f"the end of `{text}` is before its start")
    return time_range
