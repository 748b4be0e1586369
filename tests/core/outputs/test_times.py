"""Points in time and measured lengths of time."""

from datetime import UTC, datetime

import pytest

from sightline_core.outputs.times import format_date, format_elapsed, format_time, format_timestamp


@pytest.mark.parametrize(
    "time", [86399.9, *map(datetime.fromisoformat, ["1970-01-02T01:59:59.9+02:00", "1970-01-01T23:59:59"])]
)
def test_times_are_in_utc_and_never_rounded_up(time):
    assert format_timestamp(time) == "1970-01-01T23:59:59Z"
    assert format_time(time) == "1970-01-01 23:59 UTC"
    assert format_date(time) == "1970-01-01"


def test_the_year_has_four_digits():
    assert format_timestamp(datetime(1, 1, 1, tzinfo=UTC)) == "0001-01-01T00:00:00Z"


@pytest.mark.parametrize(
    ("seconds", "text"),
    [(1, "1 second"), (119, "119 seconds"), (120, "2 minutes"), (7200, "2 hours"), (172_800, "2 days")],
)
def test_elapsed_time_has_the_largest_unit_that_fits_twice(seconds, text):
    assert format_elapsed(seconds) == format_elapsed(seconds, precise=True) == text


def test_precise_days_have_a_decimal():
    assert format_elapsed(7.4 * 86400) == "7 days"
    assert format_elapsed(7.4 * 86400, precise=True) == "7.4 days"
