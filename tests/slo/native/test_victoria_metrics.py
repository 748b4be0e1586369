"""The rules of SLOs with MetricsQL, in a real VictoriaMetrics with vmalert."""

import json
import time
from contextlib import ExitStack, closing
from urllib.parse import urlencode, urlsplit

import pytest

from sightline_core.cli import run
from tests.project.prometheus.week import WEEK, write_spec
from tests.support.servers import ports
from tests.support.servers.exporter import Exporter
from tests.support.servers.fixtures import require
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import need

pytestmark = pytest.mark.real_servers

RATES = {
    'http_server_request_duration_seconds_count{job="pay",http_response_status_code="200"}': 8,
    'http_server_request_duration_seconds_count{job="pay",http_response_status_code="500"}': 2,
    'requests_total{code="200"}': 8,
    'requests_total{code="500"}': 2,
    'seconds_bucket{vmrange="1.000e-01...1.136e-01"}': 8,
    'seconds_bucket{vmrange="1.000e+00...1.136e+00"}': 2,
}
SPEC = """\
version: sightline/v1
service: pay
dialect: metricsql
labels: {team: checkout}
windows: [{name: fast, severity: page, long: 1h, short: 5m, burn_rate: 14.4}]
slos:
  - name: templates
    objective: 99
    guard: {min_events: 100}
    expect_traffic: {within: 5m}
    sli:
      events:
        prometheus:
          error_query: WITH (bad = {code="500"}) sum(rate(requests_total{bad}[{{.window}}])) default 0
          total_query: |
            WITH (count(series) = sum(rate(series[{{.window}}])))
            count(requests_total) # a comment
  - name: histogram
    objective: 99
    sli:
      raw:
        error_ratio_query: 1 - histogram_share(0.3, sum(rate(seconds_bucket[{{.window}}])) by (vmrange))
  - name: standard
    objective: 99
    sli: {otel: {}}
  - name: healthy
    objective: 99
    sli:
      events:
        prometheus:
          error_query: sum(rate(requests_total{code="503"}[{{.window}}])) default 0
          total_query: sum(rate(requests_total[{{.window}}]))
"""
ERROR_RATIOS = {"pay-templates": 0.2, "pay-histogram": 0.2, "pay-standard": 0.2, "pay-healthy": 0}


def start(stack, name, folder, options):
    """Return a server that is ready, and its URL."""
    address = f"127.0.0.1:{ports.free(1)[0]}"
    server = stack.enter_context(closing(Server(name, [need(name), f"-httpListenAddr={address}", *options], folder)))
    server.start()
    server.until(lambda: ask("GET", f"http://{address}/health").ok)
    return server, f"http://{address}"


def query_by_slo(url, expression):
    result = ask("GET", f"{url}/api/v1/query?{urlencode({'query': expression})}").expect()["data"]["result"]
    return {series["metric"]["slo"]: float(series["value"][1]) for series in result}


@pytest.mark.costly
def test_the_rules_load_record_and_alert(tmp_path, capsys):
    require("victoria-metrics", "vmalert")
    (tmp_path / "pay.yaml").write_text(SPEC)
    assert run(["slo", "compile", str(tmp_path / "pay.yaml")]) == 0
    (tmp_path / "rules.yaml").write_text(capsys.readouterr().out)
    with ExitStack() as stack:
        exporter = stack.enter_context(Exporter(RATES))
        scrape = {"job_name": "pay", "honor_labels": True, "scrape_interval": "1s"}
        scrape["static_configs"] = [{"targets": [urlsplit(exporter.url).netloc]}]
        (tmp_path / "scrape.yaml").write_text(json.dumps({"scrape_configs": [scrape]}))
        options = ["-promscrape.config=scrape.yaml", "-search.latencyOffset=1s", "-search.disableCache"]
        _, url = start(stack, "victoria-metrics", tmp_path, options)
        ask("POST", f"{url}/api/v1/import/prometheus", exporter.make_history(3900).encode()).expect()
        options = [f"-datasource.url={url}", f"-remoteWrite.url={url}", f"-notifier.url={exporter.url}"]
        options += ["-rule=rules.yaml", "-evaluationInterval=1s", "-remoteWrite.flushInterval=200ms"]
        vmalert, vmalert_url = start(stack, "vmalert", tmp_path, options)

        budgets = "slo:period_error:ratio"
        vmalert.until(lambda: len(query_by_slo(url, budgets)) == 4, 120, "record the budgets")
        vmalert.until(lambda: len(query_by_slo(url, 'ALERTS{alertstate="firing"}')) >= 3, 120, "alert")
        groups = ask("GET", f"{vmalert_url}/api/v1/rules").expect()["data"]["groups"]
        assert [rule["lastError"] for group in groups for rule in group["rules"] if rule["lastError"]] == []
        assert query_by_slo(url, "slo:sli_error:ratio_rate1h") == pytest.approx(ERROR_RATIOS, abs=0.01)
        firing = query_by_slo(url, 'ALERTS{alertstate="firing"}')
        assert firing.keys() == {key for key, ratio in ERROR_RATIOS.items() if ratio}


def test_counters_that_are_younger_than_the_period_count_as_in_prometheus(tmp_path, capsys):
    """Here `rate` divides by the life of each series, which would make an hour's failures those of the whole week."""
    require("victoria-metrics")
    now = int(time.time())
    spec = write_spec("billing")
    lines = [
        f'requests_total{{job="billing",code="200"}} {1000 * (WEEK - age)} {now - 60 * age}'
        for age in range(WEEK, -1, -1)
    ]
    lines += [
        f'requests_total{{job="billing",code="500"}} {10 * (60 - age)} {now - 60 * age}' for age in range(60, -1, -1)
    ]
    for name, value in (("slo:objective:ratio", 0.999), ("slo:time_period:days", 7), ("slo:sli_error:ratio_rate5m", 0)):
        lines += [f'{name}{{service="billing",slo="billing-availability"}} {value} {now - age}' for age in (60, 0)]
    (tmp_path / "billing.yaml").write_text(spec)
    with ExitStack() as stack:
        server, url = start(stack, "victoria-metrics", tmp_path, ["-search.latencyOffset=1s", "-search.disableCache"])
        ask("POST", f"{url}/api/v1/import/prometheus", "\n".join([*lines, ""]).encode()).expect()
        ask("GET", f"{url}/internal/force_flush")
        server.until(lambda: query_by_slo(url, "slo:sli_error:ratio_rate5m"), what="store the series")
        assert run(["slo", "status", str(tmp_path / "billing.yaml"), "--prometheus", url, "--json"]) == 0
    (status,) = json.loads(capsys.readouterr().out)["data"]["slos"]
    assert status["budget_remaining"] == pytest.approx(100 - 600 / WEEK * 100, abs=1)
