"""The monitors on cloud metrics wait for their points, and scenarios include that wait."""

import pytest

from sightline_slo.compiler import Options, compile_specs
from sightline_slo.explanation.model import describe, explain
from sightline_slo.model import Backend, Severity
from sightline_slo.testing.runner import run
from tests.slo.testing.sent import compile_slo, read_monitors, write_slo, write_spec

AWS = {"bad": "aws.elb.errors", "total": "aws.elb.requests"}
PARTS = ("page-fast-burn", "page-fast-events", "page-fast-failures")


def read_delays(**fields):
    monitors = read_monitors(compile_slo(**fields))
    return {key: monitor["options"].get("evaluation_delay") for key, monitor in monitors.items()}


@pytest.mark.parametrize(
    ("bad", "given", "sent"),
    [
        ("errors", None, None),
        ("aws.elb.errors", None, 900),
        ("gcp.run.errors", None, 900),
        ("azure.web.errors", None, 900),
        ("errors + aws.elb.errors", None, 900),
        ("aws.lambda.enhanced.errors", None, None),
        ("awsome.errors", None, None),
        ("trace.aws.lambda.errors", None, None),
        ("aws.elb.errors", "3m", 180),
        ("aws.elb.errors", "0m", 0),
        ("errors", "1h", 3600),
    ],
)
def test_every_monitor_that_reads_a_window_has_the_delay(bad, given, sent):
    alerting = {"combine": True} | ({} if given is None else {"evaluation_delay": given})
    guard = {"min_events": 5, "min_failures": 2}
    delays = read_delays(bad=bad, alerting=alerting, guard=guard, expect_traffic={"within": "5m"})
    assert {delays[key] for key in (*PARTS, "ticket-slow-burn", "traffic")} == {sent}
    assert {delays[key] for key in ("page", "page-fast", "ticket-slow")} == {None}


@pytest.mark.parametrize("name", ["page-fast", "page"])
def test_the_option_of_a_composite_monitor_goes_to_its_parts(name):
    own = {name: {"options": {"evaluation_delay": 1200}}}
    delays = read_delays(**AWS, monitors=own, alerting={"combine": True}, guard={"min_events": 5, "min_failures": 2})
    assert [delays[key] for key in (*PARTS, name, "ticket-slow-burn")] == [1200, 1200, 1200, None, 900]


def test_the_alert_on_traffic_can_have_its_own_delay():
    delays = read_delays(**AWS, expect_traffic={"within": "1h", "evaluation_delay": "0m"})
    assert (delays["traffic"], delays["page-fast"]) == (None, 900)


@pytest.mark.parametrize("given", ["90s", "2d", "-5m", 0, "soon", True])
def test_an_invalid_delay_is_refused(given):
    (finding,) = compile_specs({"a.yaml": write_spec(write_slo(alerting={"evaluation_delay": given}))}).findings
    assert finding.is_error
    assert "15m" in finding.help


@pytest.mark.parametrize(
    ("fields", "backend", "named"),
    [
        (AWS, Backend.DATADOG, True),
        (AWS, Backend.PROMETHEUS, False),
        ({**AWS, "alerting": {"evaluation_delay": "15m"}}, Backend.DATADOG, False),
        ({}, Backend.DATADOG, False),
    ],
)
def test_a_delay_that_nobody_asked_for_is_named(fields, backend, named):
    compiled = compile_specs({"a.yaml": write_spec(write_slo(**fields))}, Options(backends=(backend,)))
    assert ("SLO051" in [finding.code for finding in compiled.findings]) is named


@pytest.mark.parametrize(("delay", "fires_m", "resets_m"), [("0m", 9, 5), ("15m", 24, 20), ("2h", 129, 125)])
def test_a_scenario_includes_the_delay_even_past_its_end(delay, fires_m, resets_m):
    test = {"name": "a", "traffic": "100/m", "errors": "10%x10m 0x6m", "expect": {"page": "0m..10m"}}
    slo = compile_slo(**AWS, alerting={"evaluation_delay": delay}, tests=[test])
    (result,) = run(slo, slo.tests, Backend.DATADOG)
    page = result.observed[Severity.PAGE]
    assert (page.fires_s, page.resets_s) == (60 * fires_m, 60 * resets_m)
    assert [f"wait {delay} for late points" in problem for problem in result.problems] == [True] * (fires_m > 10)


def test_the_explanation_includes_the_delay():
    late, timely = (explain(compile_slo(**fields), Backend.DATADOG) for fields in (AWS, {}))
    (_, late_s, _), (_, timely_s, _) = (told.rows[0].first_alerts[Severity.PAGE] for told in (late, timely))
    assert late_s - timely_s == pytest.approx(900)
    assert describe(late.alerts[0], late.slo).endswith("It is evaluated 15 min late.")
