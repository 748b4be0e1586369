"""Parses and formats durations; a `Form` is the syntax of a format."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache

NANOSECONDS = {
    "y": 31_536_000_000_000_000,
    "mo": 2_592_000_000_000_000,
    "w": 604_800_000_000_000,
    "d": 86_400_000_000_000,
    "h": 3_600_000_000_000,
    "m": 60_000_000_000,
    "s": 1_000_000_000,
    "ms": 1_000_000,
    "us": 1_000,
    "µs": 1_000,
    "ns": 1,
}
"""The length of each unit. As in Datadog and Prometheus, a month has 30 days and a year 365."""

_WHOLE_ONLY = frozenset({"y", "w"})


@dataclass(frozen=True, slots=True)
class Form:
    """The syntax of durations in a format.

    Args:
        units: the supported units.
        number: a regular expression for the number before a unit.
        several: whether a duration may have several parts, such as `1h30m`.
        bare: whether a number without a unit is in seconds.
    """

    units: Sequence[str]
    number: str = "[0-9]{1,18}"
    several: bool = False
    bare: bool = False

    @property
    def pattern(self) -> str:
        """A regular expression for one part."""
        return f"{self.number}({'|'.join(self.units)})"


SPEC = Form("smhdw", "[1-9][0-9]{0,5}")
"""In specs: `90s`, `5m`, `30d`; not 0."""

VAULT = Form("hmsd", several=True, bare=True)
"""In Vault: `1h30m`, `720h`, `7d`, or a number of seconds."""

GO = Form(("h", "m", "s", "ms", "us", "µs", "ns", "d"), r"[0-9]+(?:\.[0-9]+)?", several=True)
"""In Go: `24h0m0s`, `1.5s`, `250ms`."""


def parse_duration(text: str, form: Form = SPEC) -> float | None:
    """Return the seconds, as an int if possible; None if the text is not a duration in this form."""
    if form.bare and re.fullmatch(form.number, text):
        return _number(text)
    parts = list(_part(form).finditer(text))
    if not parts or (len(parts) > 1 and not form.several) or sum(len(part[0]) for part in parts) != len(text):
        return None
    total = sum(round(_number(part["number"]) * NANOSECONDS[part["unit"]]) for part in parts)
    return total / 10**9 if total % 10**9 else total // 10**9


def parse_seconds(text: str, form: Form = SPEC) -> int | None:
    """Return the seconds as an int, for a form without fractions; None if the text is not a duration."""
    seconds = parse_duration(text, form)
    return None if seconds is None else int(seconds)


def seconds_or_text(text: str, form: Form) -> float | str:
    """Return the seconds, also for a number without a unit; return the text itself if it is not a duration."""
    seconds = int(text) if text.isascii() and text.isdigit() else parse_duration(text, form)
    return text if seconds is None else seconds


@lru_cache(maxsize=4096)
def format_duration(seconds: float, units: Sequence[str] = "dhms", *, several: bool = False) -> str:
    """Return a duration as text, in the largest of the units that divides it: `30d`, `6h`, `90m`.

    With `several`, it can have several parts: `1h30m`. Years and weeks are then only used alone, as in Prometheus.
    `units` are sorted from the largest.

    Raises:
        ValueError: it is not a multiple of the smallest unit.
    """
    left = round(seconds * 1000)
    text = ""
    for unit in units:
        size = NANOSECONDS[unit] // 10**6
        count, rest = divmod(left, size)
        if not rest and (count or not several):
            return f"{text}{count}{unit}"
        if several and count and unit not in _WHOLE_ONLY:
            text += f"{count}{unit}"
            left = rest
    if left:
        raise ValueError(f"{seconds} seconds cannot be written in {', '.join(units)}")
    return text or "0s"


@lru_cache(maxsize=64)
def _part(form: Form) -> re.Pattern[str]:
    # The longest first, so that `ms` is not read as `m`.
    units = "|".join(sorted(form.units, key=len, reverse=True))
    return re.compile(f"(?P<number>{form.number})(?P<unit>{units})")


def _number(text: str) -> float:
    return float(text) if "." in text else int(text)
