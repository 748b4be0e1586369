"""The waits and the loss that the demo's page shows."""

from dataclasses import replace

import pytest

from sightline_demo.playground.forecast import BurnAlert, Outlook, estimate_loss, split_counts

NOW = 100_000


def look(budget, *phases):
    """One event a second; each phase is its seconds and its share of failures."""
    shares = [share for seconds, share in phases for _ in range(seconds // 10)]
    points = [(NOW - 10 * (len(shares) - index), 10 * share, 10) for index, share in enumerate(shares)]
    return Outlook([BurnAlert(3600, 300, 14.4 * budget), BurnAlert(21_600, 1800, 6 * budget)], points, NOW)


@pytest.mark.parametrize(
    ("outlook", "bad_share", "min_failures", "seconds"),
    [
        (look(0.005, (60, 0)), 1, 0, 10),
        (look(0.005, (3600, 0)), 1, 0, 120),  # 3 % of all since the start
        (look(0.005, (21_600, 0)), 1, 0, 260),  # 7.2 % of an hour
        (look(0.05, (600, 0)), 1, 0, 260),  # 30 % of all since the start
        (look(0.05, (600, 0)), 0.2, 0, None),
        (look(0.01, (60, 0)), 0.5, 40, 80),
        (look(0.005, (60, 0), (20, 1)), 1, 0, 0),
        (look(0.005), 1, 0, None),
    ],
)
def test_the_wait_for_a_page(outlook, bad_share, min_failures, seconds):
    assert outlook.find_page_s(bad_share, min_failures) == seconds


@pytest.mark.parametrize(("quiet_s", "is_idle"), [(0, False), (30, False), (40, True), (600, True)])
def test_no_page_is_promised_while_no_request_arrives(quiet_s, is_idle):
    outlook = replace(look(0.05, (600, 0)), now=NOW + quiet_s)
    assert (outlook.find_page_s(1) is None) is is_idle


def test_without_requests_a_page_ends_when_its_failures_leave_the_short_window():
    assert replace(look(0.005, (60, 0), (30, 1)), now=NOW + 60).find_recovery_s() == 1740


@pytest.mark.parametrize(
    ("outlook", "seconds"),
    [
        (look(0.005, (60, 0)), 0),
        (look(0.005, (60, 0), (30, 1)), 910),  # until 30 failures are 3 % of all
        (look(0.005, (60, 0), (600, 1)), 1750),  # until they are 3 % of half an hour
        (look(0.005, (60, 0), (600, 1), (1000, 0)), 750),
        (look(0.005), None),
    ],
)
def test_the_wait_for_the_recovery(outlook, seconds):
    assert outlook.find_recovery_s() == seconds


@pytest.mark.parametrize(
    ("counts", "faults", "lost"),
    [
        ([3, 20, 20, 10, 0, 0], [(35, 60)], 50),
        ([3, 20, 20, 18, 19, 17], [(35, 60)], 0),
        ([3, 20, 0, 0, 60, 20], [(20, 50)], 0),  # a backlog was worked off
        ([3, 20, 0, 20, 0, 20], [(20, 30), (40, 50)], 40),
        ([3, 25, *[20] * 10], [(20, 120)], 0),  # the only usual slice was a little high
        ([3, 5, *[0] * 10], [(20, 120)], 50),
        ([3, 20, 20], [], None),
        ([3, 0, 0], [(5, 30)], None),
        ([], [(5, 30)], None),
    ],
)
def test_the_loss(counts, faults, lost):
    by_second = {10 * index: count for index, count in enumerate(counts) if count}
    assert estimate_loss(*split_counts(by_second, faults, 10 * len(counts))) == lost
