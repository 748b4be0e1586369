"""SLIs of Sightline's telemetry, whose series carry labels with the names of the rules' own."""

import pytest

from tests.slo.promtool.engine import compile_rules, run

pytestmark = pytest.mark.slow

KINDS = {
    "http: {}": ("http_server_requests_total", {"outcome": "bad"}),
    "http: {measure: latency, within: 300ms}": ("http_server_request_duration_seconds_count", {}),
    "kpi: {bad: {metric: shop.payments.failed}, total: {metric: shop.payments.failed, where: {failure_class: a}}}": (
        "shop_payments_failed_total",
        {"failure_class": "a"},
    ),
    "journey: {name: buy}": ("sightline_journey_runs_total", {"journey": "buy", "outcome": "failed"}),
}
RULE_LABELS = dict.fromkeys(
    ("service", "slo", "owner", "severity", "window", "sloth_id", "alertname", "team"), "theirs"
)
WINDOWS = "    windows: [{name: fast, severity: page, long: 10m, short: 5m, burn_rate: 14.4}]\n"


@pytest.mark.parametrize("by", ["", "traffic", "env"])
@pytest.mark.parametrize("sli", KINDS)
def test_each_kind_alerts(sli, by, tmp_path):
    """Everything fails, in two environments."""
    metric, own = KINDS[sli]
    text = (
        "version: sightline/v1\nservice: pay\nowner: a\nlabels: {team: b}\n"
        "slos:\n  - name: success\n    objective: 99\n"
        f"{WINDOWS}{f'    by: [{by}]' if by else ''}\n    sli:\n      {sli}\n"
    )
    series = {}
    for environment in ("one", "two"):
        labels = {**RULE_LABELS, "job": "pay", "traffic": "customer", "deployment_environment_name": environment, **own}
        matchers = ",".join(f'{name}="{value}"' for name, value in labels.items())
        series[f"{metric}{{{matchers}}}"] = 60
    alerts = {'ALERTS{service="pay",slo="pay-success",severity="page"}': 2 if by == "env" else 1}
    assert run(tmp_path, compile_rules(text), series, alerts, lasts_m=15) == ""
