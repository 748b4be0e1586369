"""Fields of specs that hold a duration."""

import math

from sightline_core.durations import SPEC, Form, parse_duration
from sightline_core.spec.markers import Parsed, ParseError


def as_duration(
    help: str,  # noqa: A002 - as in `Parsed`
    form: Form = SPEC,
    *,
    minimum_s: float = 1,
    maximum_s: float = math.inf,
    code: str = "",
) -> Parsed:
    """Return the marker of a field whose value is the seconds of a duration; an int unless they have a fraction."""

    def parse(text: str) -> float:
        seconds = parse_duration(text, form)
        if seconds is None or not minimum_s <= seconds <= maximum_s:
            raise ParseError(f"invalid duration `{text}`", help=help)
        return seconds

    return Parsed(parse, code, help)
