"""The Prometheus, the exporter and the Alertmanager of the tests work together."""

import pytest

from tests.support.servers.alertmanager import Alertmanager
from tests.support.servers.exporter import Exporter
from tests.support.servers.fixtures import require
from tests.support.servers.prometheus import Prometheus

DAY = 86_400
ROUTES = "{route: {receiver: pager}, receivers: [{name: pager}]}"
ALERT = "groups: [{name: a, rules: [{alert: Fast, expr: 'irate(requests_total[1m]) > 50'}]}]"
COLLISION = "groups: [{name: a, rules: [{record: same, expr: requests_total, labels: {code: any}}]}]"


@pytest.mark.costly
def test_scrapes_continue_the_history_and_an_alert_reaches_the_webhook(tmp_path, prometheus_major):
    require("alertmanager")
    good = 'requests_total{code="200"}'
    bad = 'requests_total{code="500"}'
    rules = tmp_path / "rules.yaml"
    rules.write_text(ALERT)
    exporter = Exporter({good: 10, bad: 0})
    history = exporter.make_history(30 * DAY, step=300, changes={2 * DAY: {bad: 1}, DAY: {bad: 0}})
    with (
        exporter,
        Alertmanager(tmp_path, ROUTES, {"group_wait": "0s"}) as alertmanager,
        Prometheus(
            tmp_path,
            prometheus_major,
            history=history,
            rule_files=[rules],
            targets=[exporter.url],
            external_labels={"env": "eu"},
            alertmanager=alertmanager.url,
            flags=["--rules.alert.resend-delay=1s"],
        ) as server,
    ):
        server.wait_for_scrape()
        exporter.set_rates({bad: 1000})
        (page,) = alertmanager.wait_for_notifications("pager")
        assert page["commonLabels"] == {"alertname": "Fast", "code": "500", "env": "eu"}
        assert server.list_firing_alerts() == [{"alertname": "Fast", "code": "500"}]
        assert server.list_failing_rules() == []

        rules.write_text(COLLISION)
        server.reload()
        server.wait_for_evaluation()
        assert ["same labelset" in failure for failure in server.list_failing_rules()] == [True]

        server.restart()
        assert server.query(f"increase({good}[29d])") == [({"code": "200"}, pytest.approx(290 * DAY, rel=1e-3))]
        assert server.query(f"increase({bad}[7d] offset 1h)") == [({"code": "500"}, pytest.approx(DAY, rel=1e-2))]
