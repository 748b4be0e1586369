"""How much failures and time must rise to be a cause, on counts and series without the spans behind them."""

import pytest

from sightline_investigation.spans.durations import compare_durations
from sightline_investigation.spans.errors import compare_errors
from sightline_investigation.spans.findings import Part, score_evidence, score_rates, score_shares
from tests.investigation.spans.builders import Sample
from tests.support.tables import table


@table("evidence, score", {"half": (4, 0.5), "enough": (8, 1), "e times that": (21.746, 3), "the most": (1e9, 10)})
def test_a_score_grows_slowly_beyond_1(evidence, score):
    assert score_evidence(evidence) == pytest.approx(score, abs=0.001)


def test_six_of_six_are_just_enough_and_rates_count_by_their_time():
    assert score_shares(0, 5, 5, 5) < 1 < score_shares(0, 6, 6, 6)
    assert score_rates(0, 60, 11, 60) < 1 < score_rates(0, 60, 12, 60)
    assert score_rates(600, 600, 60, 60) == pytest.approx(0, abs=1e-6)


def count_errors(before, after, *, service="web", operation="GET /", changed_only=True, **more):
    """Return the findings for so many errors in 1,000 requests of each period."""
    row = {"unanswered": False, "reaches": True, "seen": after, "before": before, "of_before": 1000} | more
    return list(
        compare_errors(Sample((service, "web", operation, *row.values(), after, 1000)), changed_only=changed_only)
    )


@table(
    "before, after, more, is_cause",
    {
        "doubled": (100, 200, {}, True),
        "not quite": (100, 199, {}, False),
        "25 points more": (500, 750, {}, True),
        "fewer points": (500, 749, {}, False),
        "eight new failures": (0, 8, {}, True),
        "seven": (0, 7, {}, False),
        "only those in the sample count": (0, 100, {"seen": 7}, False),
        "handled errors need ten times as many": (0, 80, {"reaches": False}, False),
        "and count then": (0, 90, {"reaches": False}, True),
        "without a baseline": (0, 8, {"of_before": 0}, True),
        "fewer without one": (0, 7, {"of_before": 0}, False),
        "handled ones without one": (0, 900, {"of_before": 0, "reaches": False}, False),
        "any, if changes are not asked for": (1, 1, {"changed_only": False}, True),
    },
)
def test_which_errors_are_a_cause(before, after, more, is_cause):
    assert any(finding.change.score >= 1 for finding in count_errors(before, after, **more)) is is_cause


@table(
    "more, said, callee",
    {
        "own": ({"operation": None}, "errors: failed requests of all operations", ""),
        "handled": ({"reaches": False}, "errors: handled errors in GET /", ""),
        "of calls": ({"service": "db"}, "errors: failed calls from web to db in GET /", "db"),
        "no answer": (
            {"service": "db", "unanswered": True}, "no_answer: unanswered calls from web to db in GET /", "db"
        ),
    },
)  # fmt: skip
def test_what_is_said_about_errors(more, said, callee):
    (finding,) = count_errors(10, 900, **more)
    change = finding.change
    assert (f"{change.signal}: {change.text}", finding.part) == (said, Part("failure", "web", callee))
    assert (change.before, change.after, change.score <= 10) == (0.01, 0.9, True)


def timed(after, *, before=95, part="external", service="db", trace_ms=0):
    """Return the milliseconds of a part in 100 traces of each period, or in those that are listed."""
    before, after = (level if isinstance(level, list) else [level] * 100 for level in (before, after))
    return 1, part, service, "GET /", "web", trace_ms, before, after


def some(slow_ms, every):
    return [95 if number % every else slow_ms for number in range(1, 101)]


@table(
    "series, quantile",
    {
        "2.5 times as long, with 5 ms on both": (timed(20.1, before=5), "median"),
        "less": (timed(19.9, before=5), None),
        "with a tenth of its trace on both": (timed(50.1, before=5, trace_ms=200), "median"),
        "less than that": (timed(49.9, before=5, trace_ms=200), None),
        "a queue allows for a second between clocks": (timed(1501, before=0, part="queue"), "median"),
        "a shorter wait": (timed(1499, before=0, part="queue"), None),
        "a third of the traces": (timed(some(246, 3)), "p75"),
        "the tail must take four times as long": (timed(some(396, 5) * 2, before=[95] * 200), "p90"),
        "a faster tail": (timed(some(394, 5) * 2, before=[95] * 200), None),
        "a much slower tail beats the median": (timed([9000, 300, 300, 300, 300] * 20), "p90"),
        "three slow traces": (timed([9000] * 3), "median"),
        "two": (timed([95, 9000, 9000]), None),
        "too short a baseline": (timed(9000, before=[95] * 2), None),
        "as many were slow before": (timed(some(9000, 3), before=some(9000, 3)), None),
    },
)
def test_which_rise_of_time_is_a_cause(series, quantile):
    findings, _ = compare_durations(Sample(series))
    assert [row.change.text.split()[0] for row in findings if row.change.score >= 1] == [quantile] * bool(quantile)


@table(
    "levels, factor, blamed",
    {
        "most of four services": ([95, 959, 959, 959], 10, 0),
        "half of them": ([95, 95, 959, 959], 1, 2),
        "all of three": ([959] * 3, 1, 3),
        "faster ones raise no bar": ([9, 9, 9, 95], 1, 0),
    },
)
def test_a_slowdown_of_most_services_is_blamed_on_none(levels, factor, blamed):
    own = (timed([ms] * 9, before=[95] * 9, part="self", service=str(number)) for number, ms in enumerate(levels))
    findings, common = compare_durations(Sample(*own, timed([95] * 9)))
    assert (common, len(findings)) == (factor, blamed)


@table(
    "name, signal, expected",
    {
        "inside a service": ("self", "self_time", Part("time", "bank")),
        "a dependency": ("external", "latency", Part("time", "web", "bank")),
        "on the way": ("network", "network", Part("time", "web", "bank")),
        "in a queue": ("queue", "network", Part("wait", "web", "bank")),
    },
)
def test_whose_time_it_is(name, signal, expected):
    (finding,), _ = compare_durations(Sample(timed(1e7, part=name, service="bank")))
    assert (finding.change.signal, finding.part, finding.change.score) == (signal, expected, 9)
