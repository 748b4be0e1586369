"""SLIs whose series carry labels that the rules set, too: each group is measured and alerts."""

import pytest

from tests.slo.promtool.engine import compile_rules, run

pytestmark = pytest.mark.slow

RULE_LABELS = (
    "service",
    "slo",
    "owner",
    "team",
    "severity",
    "window",
    "long_window",
    "short_window",
    "alertname",
    "area",
)
FOREIGN = ("job", "env", "le", "sloth_id", "sloth_service", "sloth_slo", "sloth_window", "alertstate")

HEAD = """\
version: sightline/v1
service: pay
owner: payments
labels: {team: checkout}
windows:
  - {name: fast, severity: page, long: 10m, short: 5m, burn_rate: 14.4}
slos:
"""
SLO = """\
  - name: {name}
    objective: 99
    alerting: {{labels: {{area: money}}, budget_alert: {{used: 0.1}}}}
    sli:
"""


def events(bad, total):
    return f"events: {{prometheus: {{error_query: '{bad}', total_query: '{total}'}}}}"


def good_events(bad, total):
    return f"events: {{prometheus: {{good_query: '{total} - {bad}', total_query: '{total}'}}}}"


def ratio(bad, total):
    return f"raw: {{error_ratio_query: '({bad}) / ({total} > 0)'}}"


def slices(bad, total):
    return f"time_slice: {{prometheus: '({bad}) / ({total} > 0)', comparator: '<', threshold: 0.5, slice: 5m}}"


@pytest.mark.costly_except("by ({})-events")
@pytest.mark.parametrize("kind", [events, good_events, ratio, slices])
@pytest.mark.parametrize("grouping", ["by ({})", "by (job, exported_{0}, {0})", "without (instance)"])
def test_each_group_is_recorded_and_alerts(kind, grouping, tmp_path):
    """Two groups that only differ in one label, in which everything fails."""
    text, series, expected = HEAD, {}, {}
    for label in (*RULE_LABELS, *FOREIGN):
        name = label.replace("_", "-")
        bad, total = (
            f"sum {grouping.format(label)} (rate({metric}_{label}_total[{{{{.window}}}}]))" for metric in ("bad", "all")
        )
        text += f"{SLO.format(name=name)}      {kind(bad, total)}\n"
        for value in ("one", "two"):
            for instance in ("a", "b"):
                own = f'{{{label}="{value}",exported_{label}="same",instance="{instance}"}}'
                series[f"bad_{label}_total{own}"] = series[f"all_{label}_total{own}"] = 60
        expected |= {
            f'slo:sli_error:ratio_rate5m{{service="pay",slo="pay-{name}"}}': 2,
            f'slo:period_error_budget_remaining:ratio{{slo="pay-{name}"}}': 2,
            f'ALERTS{{alertname="{name}",slo="pay-{name}",severity="page",alertstate="firing"}}': 2,
            f'ALERTS{{alertname="{name}Budget",slo="pay-{name}",severity="ticket",alertstate="firing"}}': 2,
        }
    assert run(tmp_path, compile_rules(text), series, expected, lasts_m=15) == ""
