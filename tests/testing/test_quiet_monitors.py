"""`Alerts` says that a monitor is quiet only if it was evaluated on complete telemetry."""

import pytest

from sightline_testing.alerts import Alerts
from sightline_testing.errors import FixtureError
from sightline_testing.results import MonitorResult

RESULTS = {
    "errors": MonitorResult("errors", "ALERT", "9 > 5", 90, ["*"]),
    "always": MonitorResult("always", "ALERT", "9 > 5", 0, ["host:a", "host:b"]),
    "recovered": MonitorResult("recovered", "OK", "1 < 5", 60, ["*"]),
    "quiet": MonitorResult("quiet", "OK", "1 < 5"),
    "warns": MonitorResult("warns", "WARN", "4 > 3"),
    "blind": MonitorResult("blind", "NOT EVALUATED", "it is a forecast"),
    "blind later": MonitorResult("blind later", "NOT EVALUATED", "it is a forecast", 60, ["*"]),
}
GAP = ["3 spans were dropped"]
INCOMPLETE, UNEVALUATED = "`quiet` has not alerted, but the test's telemetry is incomplete", "cannot evaluate a monitor"


def build(selected=(), gaps=()):
    return Alerts("5m of traffic", lambda key: [RESULTS[name] for name in ([key] if key else selected)], gaps)


@pytest.mark.parametrize(
    ("key", "gaps", "alerted"),
    [
        *((key, gaps, True) for key in ("errors", "always", "recovered", "blind later") for gaps in ([], GAP)),
        ("quiet", [], False),
        ("warns", [], False),
    ],
)
def test_a_certain_answer(key, gaps, alerted):
    alerts = build([key], gaps)
    assert (key in alerts, alerts[key], list(alerts), len(alerts)) == (alerted, RESULTS[key], [key] * alerted, alerted)


QUESTIONS = {
    "in": lambda alerts, key: key in alerts,
    "item": lambda alerts, key: alerts[key],
    "list": lambda alerts, _: list(alerts),
    "truth": lambda alerts, _: bool(alerts),
    "equality": lambda alerts, _: alerts == {"errors"},
}


@pytest.mark.parametrize("question", QUESTIONS)
@pytest.mark.parametrize(
    ("key", "gaps", "message", "why"),
    [
        ("quiet", GAP, INCOMPLETE, "3 spans were dropped"),
        ("blind", [], UNEVALUATED, "blind: it is a forecast"),
        ("blind", GAP, UNEVALUATED, "blind: it is a forecast"),
    ],
    ids=["incomplete", "not evaluated", "both"],
)
def test_an_uncertain_monitor_never_reads_as_quiet(key, gaps, message, why, question):
    with pytest.raises(FixtureError, match=message) as raised:
        QUESTIONS[question](build(["errors", key], gaps), key)
    assert why in str(raised.value)


def test_one_monitor_does_not_depend_on_the_others():
    assert "quiet" not in build(["quiet", "blind"])


@pytest.mark.parametrize(
    ("other", "is_equal"),
    [
        ({"always", "errors"}, True),
        (["always", "errors"], True),
        (("errors", "always"), True),
        (frozenset(["errors", "always"]), True),
        (build(["always", "errors"]), True),
        ({"errors"}, False),
        ({"errors", "always", "quiet"}, False),
    ],
)
def test_alerts_equal_their_keys(other, is_equal):
    assert (build(["errors", "quiet", "always"]) == other) is is_equal


@pytest.mark.parametrize(
    ("other", "message"),
    [("errors", "cannot compare"), (None, "cannot compare"), ([1], "must be a string"), (["blind"], UNEVALUATED)],
)
def test_a_comparison_that_could_never_hold_is_an_error(other, message):
    with pytest.raises(FixtureError, match=message):
        assert build(["errors"]) != other


def test_a_monitor_is_evaluated_once_and_then_shown():
    asked = []
    alerts = Alerts("5m of traffic", lambda key: asked.append(key) or [RESULTS[key]], ())
    assert [key in alerts for key in ("errors", "always", "quiet", "errors")] == [True, True, False, True]
    assert asked == ["errors", "always", "quiet"]
    assert str(alerts).split("\n  ") == [
        "5m of traffic",
        "errors: ALERT, alerted after 1m30s: 9 > 5",
        "always: ALERT, alerted in the baseline already for host:a; host:b: 9 > 5",
        "quiet: OK: 1 < 5",
    ]
