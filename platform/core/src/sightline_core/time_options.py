"""Reads the times of options such as `--from`: a moment, or a time ago."""

import re
from datetime import datetime

import click

from sightline_core.durations import Form, parse_duration

MAX_TIME_MS = 2**32 * 1000
"""In 2106."""
_AGO = Form("wdhms", r"[0-9]{1,9}(?:\.[0-9]{1,9})?", several=True)
_UNIX = re.compile(r"[0-9]{9,13}(?:\.[0-9]{1,9})?")


def read_time(option: str, text: str, now_ms: int) -> int:
    """Return the value of an option in Unix milliseconds.

    Raises:
        click.BadParameter: `parse_time` refuses it.
    """
    try:
        return parse_time(text, now_ms)
    except ValueError as error:
        advice = "write 2026-05-04T03:02:01Z, Unix seconds, or a time ago such as 15m"
        raise click.BadParameter(f"`{text[:40]}`: {error}; {advice}", param_hint=option) from None


def parse_time(text: str, now_ms: int) -> int:
    """Return Unix milliseconds, from ISO 8601, Unix seconds or milliseconds, `now`, or a time ago such as `15m`.

    Raises:
        ValueError: with the reason. A time without a zone is refused, since a guess would examine the wrong hours.
    """
    text = text.strip().lower()
    ago = 0 if text == "now" else parse_duration(re.sub("^(?:now)?-| ago$", "", text), _AGO)
    if ago is not None:
        at_ms = now_ms - round(ago * 1000)
    elif _UNIX.fullmatch(text):
        at_ms = round(float(text) * (1000 if float(text) < 1e11 else 1))
    else:
        try:
            moment = datetime.fromisoformat(text.upper().replace(" UTC", "Z"))
        except ValueError:
            raise ValueError("not a time") from None
        if moment.tzinfo is None:
            raise ValueError("the time zone is missing")
        at_ms = round(moment.timestamp() * 1000)
    if not 0 < at_ms < MAX_TIME_MS:
        raise ValueError("not between 1970 and 2106")
    return at_ms
