"""Schedules are read as robfig/cron reads them, which Kubernetes and Argo CD use."""

from sightline_kube.cron import find_invalid_fields, find_longest_gap
from tests.support.tables import table

DAY = 24 * 60


@table(
    "schedule, minutes",
    {
        "each quarter of an hour": ("*/15 * * * *", 15),
        "all weekdays as a range": ("*/15 * * * 0-6", 15),
        "all weekdays by name": ("*/15 * * * SUN-sat", 15),
        "all days and months": ("*/15 0-23 1-31 jan-dec *", 15),
        "question marks": ("*/15 ? ? * ?", 15),
        "a step that does not divide the hour": ("*/25 * * * *", 25),
        "the night": ("0 8-18 * * *", 14 * 60),
        "the day": ("0 1,23 * * *", 22 * 60),
        "the weekend": ("*/15 * * * 1-5", 2 * DAY + 15),
        "weekly": ("0 4 * * 1", 7 * DAY),
        "monthly": ("0 4 1 * *", 31 * DAY),
        "the months without a 31st": ("0 0 31 * *", 61 * DAY),
        "leap days": ("0 0 29 2 *", 1461 * DAY),
        "a day or a weekday": ("0 0 1-31 * 1", DAY),
        "a day with a step or a weekday": ("0 0 */2 * 1", 2 * DAY),
        "a weekday's step ends on Saturday": ("0 0 * * 1/2", 3 * DAY),
        "never": ("0 0 31 2 *", None),
    },
)
def test_the_longest_gap(schedule, minutes):
    assert find_longest_gap(schedule) == minutes


@table(
    "schedule, invalid",
    {
        "valid": ("*/15 08-17 1,15 JUL */7", {}),
        "Sunday as 7": ("0 0 * * 7", {"weekday": "7"}),
        "a range up to 7": ("0 0 * * 1-7", {"weekday": "1-7"}),
        "a list with 7": ("0 0 * * 07,1", {"weekday": "07,1"}),
        "the last day and Friday": ("0 0 L * 5L", {"day": "L", "weekday": "5L"}),
        "the second Monday": ("0 0 * * 1#2", {"weekday": "1#2"}),
        "out of range": ("60 24 0 13 *", {"minute": "60", "hour": "24", "day": "0", "month": "13"}),
        "backwards, and no step": ("*/0 22-2 * * *", {"minute": "*/0", "hour": "22-2"}),
        "too many digits": (f"{'1' * 5000} * * * *", {"minute": "1" * 5000}),
    },
)
def test_invalid_fields(schedule, invalid):
    assert find_invalid_fields(schedule) == invalid
