"""Objectives that other tools write as ratios, and low ones."""

import pytest

from sightline_slo.compiler import compile_specs
from tests.slo.native.texts import compiled, slo

OPENSLO = """\
apiVersion: openslo/v1
kind: SLO
metadata: {{name: orders}}
spec:
  service: shop
  indicator:
    metadata: {{name: good}}
    spec:
      ratioMetric:
        counter: true
        bad: {{metricSource: {{type: Prometheus, spec: {{query: "sum(rate(bad[{{{{.window}}}}]))"}}}}}}
        total: {{metricSource: {{type: Prometheus, spec: {{query: "sum(rate(all[{{{{.window}}}}]))"}}}}}}
  timeWindow: [{{duration: 30d, isRolling: true}}]
  budgetingMethod: Occurrences
  objectives: [{{{0}}}]
"""


@pytest.mark.parametrize(
    ("written", "fix"),
    [
        ("0.999", "write 99.9"),
        ("0.9999", "write 99.99"),
        ("0.95", "write 95"),
        ("1", "write 99.9; with 100 there is no error budget"),
        ("99.9%", "write 99.9"),
        ("'99,9'", "write 99.9"),
        ("9990", "write 99.9, or 0.999 as the `target` of OpenSLO"),
    ],
)
def test_a_ratio_gets_its_percentage_suggested(written, fix):
    """Nothing else is reported."""
    (finding,) = compiled(slo(objective=written)).findings
    assert finding.is_error
    assert finding.help == fix


@pytest.mark.parametrize(
    ("target", "fix"),
    [("targetPercent: 0.999", "write 99.9"), ("target: 99.9", "write 99.9, or 0.999 as the `target` of OpenSLO")],
)
def test_openslo_has_one_field_for_each(target, fix):
    """`target` is a ratio, `targetPercent` a percentage."""
    found = compile_specs({"a.yaml": OPENSLO.format(target)}).findings
    assert fix in [each.help for each in found if each.is_error]


def test_a_low_objective_keeps_the_alerts_that_can_fire():
    """At 90 %, 14.4 times the budget is more than all events, and 6 times is 60 %."""
    made = compiled(slo(objective=90))
    (finding,) = made.findings
    assert not finding.is_error
    assert "`fast` (burn rate above 14.4)" in finding.message
    assert "60%" in finding.help
    assert [window.name for window in made.slos[0].alerting_windows] == ["medium", "slow"]
