"""The notation of traffic and errors in tests: consecutive steps of VALUExDURATION, such as `0x6h 20%x30m 0x2h`.

A value is a rate (`600`, `600/m`, `10/h`, `5/s`; per minute without a unit) or, for errors, a percentage of the traffic
(`20%`). `0%..20%x1h` changes linearly, `100~1000x1d` oscillates from the first value to the second and back. The last
step needs no duration; it then lasts until the end of the other series.
"""

import re
from dataclasses import dataclass
from itertools import accumulate, pairwise
from typing import Literal

import numpy as np
from numpy.typing import NDArray

from sightline_core.durations import SPEC, format_duration, parse_seconds
from sightline_slo.evaluate.history import STEP_S

_VALUE = r"[0-9]{1,9}(?:\.[0-9]{1,6})?(?:%|/[smh])?"
_STEP = rf"{_VALUE}(?:(?:\.\.|~){_VALUE})?"
PATTERN = rf"(?:{_STEP}x{SPEC.pattern} +)*{_STEP}(?:x{SPEC.pattern})?"
"""The regular expression of a series, which is also in the JSON Schema of specs."""

MAX_LENGTH_S = 100 * 86400
_SERIES = re.compile(PATTERN)
_PARTS = re.compile(rf"({_VALUE})(?:(\.\.|~)({_VALUE}))?(?:x(\S+))?")
_PER_MINUTE = {"s": 60.0, "m": 1.0, "h": 1 / 60}


class NotationError(ValueError):
    """A series is invalid; the message says why."""


@dataclass(frozen=True, slots=True)
class Step:
    """One step of a series. If `share` is set, the values are shares of the traffic, otherwise events per minute."""

    first: float
    last: float
    shape: Literal["flat", "ramp", "wave"]
    share: bool
    duration_s: int | None

    def values(self, count: int) -> NDArray[np.float64]:
        """Return its values in each of `count` minutes."""
        at = (np.arange(count) + 0.5) / max(count, 1)
        wave = (1 - np.cos(2 * np.pi * at)) / 2
        weight: NDArray[np.float64] = {"flat": np.zeros(count), "ramp": at, "wave": wave}[self.shape]
        return self.first + (self.last - self.first) * weight


@dataclass(frozen=True, slots=True)
class Series:
    """A parsed series; `text` is the original."""

    text: str
    steps: tuple[Step, ...]

    @property
    def duration_s(self) -> int | None:
        """The length in seconds, without a last step that has no duration; None if that is the only step."""
        known = [step.duration_s for step in self.steps if step.duration_s is not None]
        return sum(known) if known else None

    @property
    def is_open(self) -> bool:
        """Whether the last step has no duration."""
        return self.steps[-1].duration_s is None

    def widths(self, total_s: int) -> list[int]:
        """Return the length of each step in minutes, if the series lasts `total_s` seconds."""
        fixed = self.duration_s or 0
        return [(total_s - fixed if step.duration_s is None else step.duration_s) // STEP_S for step in self.steps]


def parse(text: str, *, shares: bool) -> Series:
    """Parse a series; percentages are only allowed with `shares`.

    Raises:
        NotationError: the series is invalid.
    """
    if not _SERIES.fullmatch(text):
        raise NotationError(f"invalid series `{text}`: use one such as `0x6h 20%x30m 0x2h`")
    steps = tuple(_step(part, shares=shares) for part in text.split())
    series = Series(text, steps)
    if (series.duration_s or 0) > MAX_LENGTH_S:
        raise NotationError(f"`{text}` is longer than {MAX_LENGTH_S // 86400} days")
    return series


def _step(part: str, *, shares: bool) -> Step:
    match = _PARTS.fullmatch(part)
    assert match is not None  # noqa: S101 - the whole series has matched the same pattern
    first, share = _value(match[1])
    last, last_is_share = _value(match[3] or match[1])
    if share != last_is_share:
        raise NotationError(f"`{part}` mixes a percentage and a rate")
    if share and not shares:
        raise NotationError(f"`{part}` is a percentage: use a rate for traffic, such as `600/m`")
    if share and max(first, last) > 1:
        raise NotationError(f"`{part}` is more than 100%")
    duration = parse_seconds(match[4]) if match[4] else None
    if duration is not None and duration % STEP_S:
        raise NotationError(f"`{part}` must be in whole minutes")
    shape: Literal["flat", "ramp", "wave"] = "flat"
    if match[2]:
        shape = "ramp" if match[2] == ".." else "wave"
    return Step(first, last, shape, share, duration)


def _value(text: str) -> tuple[float, bool]:
    if text.endswith("%"):
        return float(text[:-1]) / 100, True
    if "/" in text:
        number, unit = text.split("/")
        return float(number) * _PER_MINUTE[unit], False
    return float(text), False


def length_s(traffic: Series, errors: Series) -> int:
    """Return the common length of both series in seconds.

    Raises:
        NotationError: the lengths differ, neither has a length, or no time is left for a step without a duration.
    """
    lengths = [traffic.duration_s or 0, errors.duration_s or 0]
    if traffic.is_open and errors.is_open:
        raise NotationError("missing duration: add one to each step of `errors`")
    if not traffic.is_open and not errors.is_open and lengths[0] != lengths[1]:
        texts = [format_duration(length, "dhm") for length in lengths]
        raise NotationError(f"the durations differ: traffic {texts[0]}, errors {texts[1]}")
    whole = lengths[1] if traffic.is_open else lengths[0]
    if (traffic.is_open and lengths[0] >= whole) or (errors.is_open and lengths[1] >= whole):
        raise NotationError("no time is left for the step without a duration")
    return whole


def events(traffic: Series, errors: Series) -> tuple[NDArray[np.float64], NDArray[np.float64], tuple[int, int]]:
    """Return the bad events and all events of each minute, and the fault as (first minute, minute after the last).

    Events are whole numbers: 10/h is one event every six minutes. The fault is the step with the highest error ratio;
    without errors, it is the longest step without traffic.
    """
    whole = length_s(traffic, errors)
    traffic_steps = zip(traffic.steps, traffic.widths(whole), strict=True)
    total = _to_whole_events(np.concatenate([step.values(width) for step, width in traffic_steps]))
    bad_parts, at = [], 0
    spans: list[tuple[int, int]] = []
    for step, width in zip(errors.steps, errors.widths(whole), strict=True):
        values = step.values(width)
        bad_parts.append(values * total[at : at + width] if step.share else values)
        spans.append((at, at + width))
        at += width
    bad = np.minimum(_to_whole_events(np.concatenate(bad_parts)), total)
    edges = zip(traffic.steps, pairwise(accumulate(traffic.widths(whole), initial=0)), strict=True)
    silences = [span for step, span in edges if step.first == step.last == 0]
    if silences and not bad.any():
        return bad, total, max(silences, key=lambda span: span[1] - span[0])
    error_ratios = [bad[start:end].sum() / max(total[start:end].sum(), 1) for start, end in spans]
    return bad, total, spans[int(np.argmax(error_ratios))]


def lead_traffic(traffic: Series, count: int) -> NDArray[np.float64]:
    """Return the events in `count` minutes before a test: as many as in its first minute."""
    return _to_whole_events(np.full(count, traffic.steps[0].first))


def _to_whole_events(values: NDArray[np.float64]) -> NDArray[np.float64]:
    """Round rates to whole events, without changing their sum."""
    # Sums of fractions can be too low by about 1e-12, which would lose an event.
    steps: NDArray[np.float64] = np.diff(np.floor(np.cumsum(values) + 1e-6), prepend=0.0)
    return steps
