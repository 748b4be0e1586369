"""Types of command-line options: durations, and finite numbers in a range."""

import math
from typing import Any, Literal

import click

from sightline_core.durations import Form, parse_duration

_FORM = Form("dhms", r"(?:[0-9]{1,9}(?:\.[0-9]*)?|\.[0-9]+)", several=True, bare=True)
_MAX_SECONDS = {"day": 86_400, "year": 366 * 86_400}


class DurationOption(click.ParamType[float]):
    """A click type for `90s`, `10m`, `1h30m` or a number of seconds, between `least_s` and a day or a year."""

    name = "duration"

    def __init__(self, least_s: float = 0.0, longest: Literal["day", "year"] = "year") -> None:
        self._least_s = least_s
        self._longest = longest

    def convert(self, value: object, param: click.Parameter | None, ctx: click.Context | None) -> float:
        """Return the seconds."""
        if isinstance(value, int | float):
            return float(value)
        text = str(value)
        seconds = parse_duration(text.strip().lower(), _FORM)
        if seconds is None:
            self.fail(f"invalid duration {text[:40]!r}: use one such as 90s, 10m or 1h30m", param, ctx)
        if seconds < self._least_s:
            self.fail(f"{text!r} is shorter than {self._least_s:g} s", param, ctx)
        if seconds > _MAX_SECONDS[self._longest]:
            self.fail(f"{text[:40]!r} is longer than a {self._longest}", param, ctx)
        return float(seconds)


class FiniteRange(click.FloatRange):
    """A `click.FloatRange` that refuses `nan` and `inf`, which it would accept."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> float:
        """Return the number."""
        number = float(super().convert(value, param, ctx))
        if not math.isfinite(number):
            self.fail(f"{number} is not a finite number", param, ctx)
        return number
