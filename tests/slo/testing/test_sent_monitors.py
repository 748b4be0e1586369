"""A scenario's fast path says when the monitors fire that are sent, which are evaluated here minute by minute."""

import re

import pytest
from hypothesis import example, given, seed, settings
from hypothesis import strategies as st

from sightline_datadog.evaluate.states import State
from sightline_datadog.testing.model import Case, MetricSeries
from sightline_datadog.testing.simulation import run_cases
from sightline_slo.backends.datadog.documents import documents
from sightline_slo.model import Backend, Severity
from sightline_slo.testing.outage import OutageTester
from sightline_slo.testing.runner import build_scenario, run
from tests.slo.testing.sent import compile_slo

WINDOWS = [
    {"name": "fast", "severity": "page", "long": "1h", "short": "5m", "burn_rate": 14.4},
    {"name": "medium", "severity": "page", "long": "2h", "short": "10m", "burn_rate": 6},
    {"name": "slow", "severity": "ticket", "long": "3h", "short": "15m", "burn_rate": 3},
]
TOTALS = ["hits", "ok + errors", "ok1 + ok2 + errors", "seen - probes"]
COUNTED = [
    *({"bad": text} for text in ("errors", "errors1 + errors2", "hits - ok", "faults - probes")),
    *({"good": text} for text in ("ok", "ok1 + ok2", "hits - errors", "hits - errors1 - errors2")),
    {"good": "seen - (errors + probes)"},
]


def split_events(bad, total):
    """Return what each metric counts in a minute."""
    good = total - bad
    parts = {"errors1": bad // 3, "errors2": bad - bad // 3, "ok1": good // 2, "ok2": good - good // 2}
    return {"hits": total, "errors": bad, "ok": good, "probes": 7, "seen": total + 7, "faults": bad + 7, **parts}


@st.composite
def specs(draw):
    """Draw the prefix of the metrics, and the fields of an SLO with one scenario."""
    prefix = draw(st.sampled_from(["app.", "aws."]))
    queries = {"total": draw(st.sampled_from(TOTALS)), **draw(st.sampled_from(COUNTED))}
    alerting = {"combine": draw(st.booleans())}
    alerting |= draw(st.sampled_from([{}, *({"evaluation_delay": delay} for delay in ("0m", "3m", "20m"))]))
    errors = f"{draw(st.sampled_from([1, 4, 10, 50, 100]))}%x{draw(st.sampled_from([3, 20, 70]))}m 0x20m"
    test = {"name": "a", "traffic": f"{draw(st.sampled_from([2, 30, 1000]))}/m", "errors": errors}
    guard = draw(st.dictionaries(st.sampled_from(["min_events", "min_failures"]), st.sampled_from([2, 40, 500])))
    return prefix, {
        **queries,
        "objective": draw(st.sampled_from([99, 99.5, 99.9])),
        **({"guard": guard} if guard else {}),
        "alerting": alerting,
        "tests": [{**test, "expect": {"page": "none"}}],
    }


def fire_monitors(slo, prefix):
    """Return the seconds from the start of the errors to the first notifying alert of each severity."""
    scenario = build_scenario(slo, slo.tests[0], Backend.DATADOG)
    minutes = list(map(split_events, scenario.history.bad.tolist(), scenario.history.total.tolist(), strict=False))
    series = [
        # A count of zero sends no point.
        MetricSeries(prefix + name, (), "count", 60, tuple(counts[name] or None for counts in minutes), None)
        for name in minutes[0]
    ]
    case = Case("a", 0, 60 * len(minutes), tuple(series), (), (), None)
    (result,) = run_cases([case], documents([slo]))
    fires_s = {severity: [] for severity in Severity}
    for monitor in result.runs.values():
        assert not monitor.unevaluated
        if "@ops" in monitor.body["message"]:
            severity = Severity.PAGE if "severity:page" in monitor.body["tags"] else Severity.TICKET
            fires_s[severity] += [change.at for change in monitor.changes[()] if change.state is State.ALERT]
    return {severity: min(times) - 60 * scenario.began if times else None for severity, times in fires_s.items()}


OUTAGE = {"name": "a", "traffic": "100/m", "errors": "50%x30m", "expect": {"page": "none"}}


@pytest.mark.costly
@pytest.mark.slow
@seed(1)
@settings(deadline=None, max_examples=40)
@example(("app.", {"total": "hits", "good": "hits - errors", "guard": {"min_failures": 5}, "tests": [OUTAGE]}))
@example(("aws.", {"total": "ok + errors", "bad": "errors1 + errors2", "tests": [OUTAGE]}))
@given(specs())
def test_the_monitors_fire_within_a_minute_of_the_scenario(drawn):
    prefix, fields = drawn
    queries = {
        name: re.sub(r"\w+", rf"{prefix}\g<0>", fields[name]) for name in fields.keys() & {"total", "good", "bad"}
    }
    slo = compile_slo(**fields | queries, windows=WINDOWS)
    (scenario,) = run(slo, slo.tests, Backend.DATADOG)
    for severity, fires_s in fire_monitors(slo, prefix).items():
        expected_s = scenario.observed[severity].fires_s
        assert fires_s == (None if expected_s is None else pytest.approx(expected_s, abs=60)), severity
    assert OutageTester().test(slo).passed
