"""Compares the listed occurrences of maintenance rules in a real Prometheus with dateutil."""

import datetime as dt
import json
from pathlib import Path
from urllib.parse import urlencode
from urllib.request import urlopen

import pytest

from sightline_slo.backends.prometheus.maintenance import active_expression, explain_listing, explain_unsupported
from sightline_slo.model import Maintenance
from tests.slo.builders import slo
from tests.slo.status.prometheus import serving
from tests.support.waiting import DEADLINE_S

STEP_S, POINTS, MARGIN_S = 600, 3600, 300


def calendar(rule: str, zone: str) -> tuple[Maintenance, ...]:
    when = f'start: "2026-01-05T02:30", duration: 50m, timezone: {zone}, rrule: "{rule}"'
    return slo(more=f"    maintenance: [{{{when}}}]\n").maintenance


@pytest.mark.built_server
@pytest.mark.long
def test_listed_occurrences_equal_dateutil(tmp_path: Path) -> None:
    """Across changes of daylight saving time, before the first occurrence, and years later."""
    with serving(tmp_path, "# TYPE x gauge\nx 1 1\n# EOF\n") as address:
        for rule, zone in (
            ("FREQ=DAILY", "Europe/Rome"),
            ("FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR", "America/New_York"),
            ("FREQ=WEEKLY;INTERVAL=2;BYDAY=SU", "Europe/London"),
            ("FREQ=DAILY;BYDAY=MO,WE", "Australia/Sydney"),
            ("FREQ=MONTHLY;BYDAY=1SU", "Europe/Rome"),
            ("FREQ=MONTHLY;BYMONTHDAY=31", "UTC"),
            ("FREQ=DAILY;COUNT=100", "Europe/Rome"),
        ):
            made = calendar(rule, zone)
            for day in ("2025-12-28", "2026-03-10", "2026-10-10", "2032-03-10", "2035-10-10"):
                begin = int(dt.datetime.fromisoformat(f"{day}T00:00+00:00").timestamp())
                query = active_expression(made, MARGIN_S)
                assert _asked(address, query, begin) == _expected(made[0], begin), (rule, zone, day)


def _asked(address: str, query: str, begin: int) -> set[int]:
    fields = {"query": query, "start": begin, "end": begin + STEP_S * POINTS, "step": STEP_S}
    with urlopen(f"{address}/api/v1/query_range", urlencode(fields).encode(), timeout=DEADLINE_S) as response:  # noqa: S310 - our own address
        result = json.load(response)["data"]["result"]
    assert {float(value) for each in result for _, value in each["values"]} <= {1.0}
    return {int(second) for each in result for second, _ in each["values"]}


def _expected(each: Maintenance, begin: int) -> set[int]:
    moments = range(begin, begin + STEP_S * POINTS + 1, STEP_S)
    length = each.duration_s + MARGIN_S
    found: set[int] = set()
    for start in each.occurrences(begin - length, moments[-1] + 1):
        found |= {moment for moment in range(-(-start // STEP_S) * STEP_S, start + length, STEP_S) if moment in moments}
    return found


@pytest.mark.parametrize(
    ("rule", "zone", "day"),
    [
        ("FREQ=WEEKLY", "UTC", None),
        ("FREQ=DAILY", "Asia/Tokyo", None),
        ("FREQ=DAILY;COUNT=100", "Europe/Rome", None),
        ("FREQ=DAILY", "Europe/Rome", "2036-01-05"),
        ("FREQ=MONTHLY;BYDAY=1SU", "UTC", "2036-01-05"),
    ],
)
def test_the_end_of_listed_occurrences_is_reported(rule: str, zone: str, day: str | None) -> None:
    """Rules that end or can be computed have no such limit."""
    (each,) = calendar(rule, zone)
    assert explain_unsupported(each) is None
    assert (explain_listing(each) or (None, None))[1] == day


@pytest.mark.parametrize("rule", ["FREQ=HOURLY", "FREQ=YEARLY;BYDAY=MO,TU,WE;BYHOUR=1,5,9,13"])
def test_too_many_occurrences_are_not_supported(rule: str) -> None:
    """They would make rules too large for Prometheus."""
    (each,) = calendar(rule, "Europe/Rome")
    assert "too many occurrences" in (explain_unsupported(each) or "")
