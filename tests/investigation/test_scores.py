"""The thresholds and weights of errors and durations, on counts and series without the spans behind them."""

import duckdb
import pytest

from sightline_investigation.ranking import MIN_SCORE
from sightline_investigation.spans import durations
from sightline_investigation.spans.duckdb_tables import Database
from sightline_investigation.spans.errors import compare_errors

REQUESTS = """
CREATE TABLE requests AS
SELECT 'web' AS service, 'GET /' AS operation, range >= 1000 AS during, range % 1000 AS number, 1::DOUBLE AS weight
FROM range(2000)
"""


def score_errors(before, after, *, handled=False):
    """Return the score of so many errors in 1,000 requests of each period; 0 if they are no finding."""
    with duckdb.connect() as connection:
        connection.execute(REQUESTS)
        connection.execute(
            f"CREATE TABLE origins AS SELECT *, service AS seen_by, false AS unanswered, {not handled} AS reaches "  # noqa: S608 - only numbers
            f"FROM requests WHERE number < if(during, {after}, {before})"
        )
        return sum(finding.change.score for finding in compare_errors(Database(connection)))


@pytest.mark.parametrize(
    ("before", "after", "is_cause"), [(100, 200, True), (100, 199, False), (500, 750, True), (500, 749, False)]
)
def test_the_share_of_errors_must_double_or_rise_by_25_points(before, after, is_cause):
    assert (score_errors(before, after) >= MIN_SCORE) == is_cause


def test_errors_that_a_caller_handles_need_more_evidence_than_failed_requests():
    assert score_errors(0, 50, handled=True) < MIN_SCORE < score_errors(0, 10)
    assert score_errors(0, 500, handled=True) > MIN_SCORE


@pytest.mark.parametrize(
    ("slow", "is_cause"),
    [
        pytest.param(range(600, 640), False, id="within two seconds"),
        pytest.param(range(0, 1200, 30), True, id="spread over a minute"),
    ],
)
def test_one_pause_is_no_cause_but_as_many_slow_requests_over_time_are(slow, is_cause):
    requests = range(1200)
    after = [900 if number in slow else 10 for number in requests]
    seconds = [number // 20 for number in requests]
    series = durations._Series(1, "self", "web", "GET /", "", 10, [10] * len(requests), after, seconds)
    finding = durations._compare(series, durations._find_common_factors([series]))
    assert (finding is not None and finding.change.score >= MIN_SCORE) == is_cause
