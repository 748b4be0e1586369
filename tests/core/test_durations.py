"""Durations in the syntax of each format."""

import click
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.durations import (
    GO,
    SPEC,
    VAULT,
    Form,
    format_duration,
    parse_duration,
    parse_seconds,
    seconds_or_text,
)
from sightline_core.option_types import DurationOption

PROMETHEUS = ("y", "w", "d", "h", "m", "s", "ms")


@pytest.mark.parametrize(
    ("form", "text", "value"),
    [
        (SPEC, "90s", 90),
        (SPEC, "4w", 2_419_200),
        (SPEC, "0m", None),
        (SPEC, "05m", None),
        (SPEC, "1h30m", None),
        (SPEC, "1h ", None),
        (SPEC, "60", None),
        (SPEC, "", None),
        (VAULT, "30", 30),
        (VAULT, "1h30m", 5400),
        (VAULT, "7d", 604_800),
        (VAULT, "h", None),
        (VAULT, "1w", None),
        (GO, "24h0m0s", 86400),
        (GO, "1.5s", 1.5),
        (GO, "9ms", 0.009),
        (GO, "512.5µs", 0.0005125),
        (Form(("mo", "m")), "2mo", 5_184_000),
        (Form(("mo", "m")), "2m", 120),
    ],
)
def test_durations_are_parsed(form: Form, text: str, value: float | None) -> None:
    """Invalid ones give None."""
    assert parse_duration(text, form) == value
    assert value is None or isinstance(value, float) or isinstance(parse_duration(text, form), int)


def test_go_durations_are_seconds_and_other_text_is_kept() -> None:
    """A number without a unit is in seconds."""
    assert [seconds_or_text(text, GO) for text in ("10s", "60", "tls12", "")] == [10, 60, "tls12", ""]


@pytest.mark.parametrize(
    ("seconds", "units", "text"),
    [(5400, "dhms", "90m"), (86400, "dhms", "1d"), (86400, "hm", "24h"), (0, "hm", "0h"), (28 * 86400, "wdhms", "4w")],
)
def test_one_unit_is_the_largest_that_divides(seconds: int, units: str, text: str) -> None:
    """Only units of the format are used."""
    assert format_duration(seconds, units) == text


def test_several_parts_as_in_prometheus() -> None:
    """Weeks and years are only used alone."""
    written = [format_duration(value, PROMETHEUS, several=True) for value in (0, 5400.25, 28 * 86400, 30 * 86400 + 60)]
    assert written == ["0s", "1h30m250ms", "4w", "30d1m"]
    with pytest.raises(ValueError, match="90 seconds cannot be written in h, m"):
        format_duration(90, "hm")


@given(st.integers(1, 999_999))
def test_formatted_durations_are_parsed_again(seconds: int) -> None:
    """With one part and with several."""
    assert parse_seconds(format_duration(seconds)) == seconds
    assert parse_seconds(format_duration(seconds, several=True), VAULT) == seconds


@pytest.mark.parametrize(
    ("text", "value"), [("90s", 90), ("10m", 600), ("1h30m", 5400), ("2.5", 2.5), (" 3M ", 180), (".5s", 0.5)]
)
def test_an_option_accepts_durations(text: str, value: float) -> None:
    """Also a number of seconds."""
    assert DurationOption().convert(text, None, None) == value


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("", "use one such as 90s"),
        ("ten minutes", "invalid duration"),
        ("10m later", "invalid duration"),
        ("-5s", "invalid duration"),
        ("1w", "invalid duration"),
        ("9" * 5000, "invalid duration"),
        ("0s", "shorter than 0.1 s"),
        ("25h", "longer than a day"),
    ],
)
def test_an_option_refuses_invalid_durations(text: str, said: str) -> None:
    """The error has an example."""
    with pytest.raises(click.BadParameter, match=said):
        DurationOption(0.1, "day").convert(text, None, None)
