"""`expect_traffic`: a service that sends nothing alerts, in each output and command."""

import json
import time
from dataclasses import replace

import numpy as np
import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_core.cli import run
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.memory_source import Column, MemorySource
from sightline_datadog.evaluate.monitor import prepare
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.state_machine import advance
from sightline_datadog.evaluate.states import State
from sightline_slo.backends.datadog import gates
from sightline_slo.backends.prometheus import files, rules
from sightline_slo.backtest.replay import replay
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.evaluate.engine import Engine
from sightline_slo.evaluate.history import History
from sightline_slo.explanation.model import explain
from sightline_slo.explanation.text import render
from sightline_slo.files.specs import read
from sightline_slo.model import Backend, Severity
from sightline_slo.suggestions.measurements import choose_silence
from sightline_slo.testing import promtool, runner
from tests.slo.specs import SHOP
from tests.slo.status.prometheus import find_promtool
from tests.support.servers.fixtures import require
from tests.support.servers.program import find
from tests.support.waiting import wait_until

WINDOWS = [{"name": "fast", "severity": "page", "long": "1h", "short": "5m", "burn_rate": 14}]
MAINTENANCE = [{"start": "1970-01-01T00:10", "duration": "10m"}]
REQUESTS = 'http_server_requests_total{job="pay",traffic="customer",http_route="%s"}'


def write_spec(**fields):
    slo = {"name": "up", "objective": 99, "sli": {"http": {}}, "windows": WINDOWS, "alerting": {"notify": ["@ops"]}}
    slos = [slo | {"expect_traffic": {"within": "5m"}} | fields]
    return json.dumps({"version": "sightline/v1", "service": "pay", "slos": slos})


def build(options=None, **fields):
    return compile_specs({"pay.yaml": write_spec(**fields)}, options)


def make_history(counts, step_s=60):
    return History(0, np.zeros(len(counts)), np.array([count or 0 for count in counts], float), step_s)


def list_alerting(compiled, **routes):
    """Yield the groups in which the compiled monitor alerts after each minute."""
    body, states, tags = compiled.documents[-1].body, {}, ("service:pay", "traffic:customer")
    columns = [
        Column("http.server.requests", (*tags, f"http.route:{route}"), "count", 0, 60, counts)
        for route, counts in routes.items()
    ]
    monitor, sources = prepare(body), Sources(MemorySource(columns), lambda _: None)
    for minute, _ in enumerate(columns[0].values, 1):
        states = advance(states, monitor.evaluate(sources, 60 * minute), read_options(body)).group_states
        yield [group for group, found in states.items() if found.state is State.ALERT]


def check_rules(folder, slo, series, checks):
    inputs = [{"series": name, "values": values} for name, values in series.items()]
    promtool.write(folder, slo, [{"interval": "1m", "input_series": inputs, "promql_expr_test": checks}])
    assert promtool.check(find_promtool(), folder) is None


@pytest.mark.parametrize("silence", [None, 0])
def test_datadog_alerts_for_missing_points_and_for_zeros(silence):
    assert list(list_alerting(build(), a=[9, *[silence] * 6, 1])) == [[]] * 5 + [[()]] * 2 + [[]]
    *_, last = list_alerting(build(by=["http.route"]), a=[9] * 3 + [silence] * 5, b=[9] * 8)
    assert last == [("http.route:a",)]


@pytest.mark.slow
@settings(derandomize=True, max_examples=20)
@given(st.lists(st.sampled_from([None, None, 3]), min_size=9, max_size=30), st.integers(1, 4), st.booleans())
def test_scenarios_agree_with_the_compiled_monitor(counts, minutes, delayed):
    compiled = build(expect_traffic={"within": f"{minutes}m"} | ({"evaluation_delay": "2m"} if delayed else {}))
    firing = Engine(make_history(counts), Backend.DATADOG).firing(compiled.slos[0].traffic_alert)
    assert firing.tolist() == list(map(bool, list_alerting(compiled, a=counts)))


@pytest.mark.real_servers
@pytest.mark.parametrize(
    ("fields", "routes", "minute"),
    [
        ({}, {"a": "0+9x10 90x30"}, 16),
        ({}, {"a": "0+9x10 stale"}, 16),
        ({}, {}, 1),
        ({"by": ["http.route"]}, {"a": "0+9x10 stale", "b": "0+9x40"}, 16),
        ({"maintenance": MAINTENANCE}, {"a": "0+9x10 stale"}, 26),
    ],
    ids=["flat", "stale", "never reported", "one group", "maintenance"],
)
def test_prometheus_alerts(tmp_path, fields, routes, minute):
    (slo,) = build(**fields).slos
    labels = {"alertname": "upNoTraffic"} | ({"http_route": "a"} if slo.by else {})
    late = 0 if find("promtool") else 1  # a range of Prometheus 2 includes its start
    checks = [promtool.expect_alert(slo, labels, at - 1, at + late, fires=True) for at in (minute, 39)]
    checks.append(promtool.expect_alert(slo, {}, -1, minute - 1, fires=False))
    check_rules(tmp_path, slo, {REQUESTS % route: values for route, values in routes.items()}, checks)


@pytest.mark.built_server
@pytest.mark.real_servers
@pytest.mark.parametrize(("page", "passes"), [("6m..6m, resets 1m..4m", True), ("5m", False), ("none", False)])
def test_promtool_agrees_on_a_scenario(tmp_path, page, passes):
    require("promtool")  # version 2 pages a minute later
    test = {"name": "dead", "traffic": "15/hx1h 0x20m 15/hx1h", "errors": "0%", "expect": {"page": page}}
    (slo,) = build(tests=[test]).slos
    assert (not runner.run(slo, slo.tests, Backend.PROMETHEUS)[0].problems) is passes
    (folder,) = promtool.export([slo], tmp_path).folders
    assert (promtool.check(find_promtool(), folder) is None) is passes


@pytest.mark.known_harm
@pytest.mark.real_servers
@pytest.mark.parametrize("shipped", [False, True])
def test_shipping_burns_without_shipments_and_never_gains_budget(tmp_path, shipped):
    slo = compile_specs(read([str(SHOP / "fulfilment.yaml")])).slos[0]
    series = {'shop_orders_placed_total{job="orders",traffic="customer",outcome="accepted"}': "0+30x9"}
    if shipped:
        series['shop_orders_fulfilment_duration_seconds_bucket{job="fulfilment",traffic="customer",le="60"}'] = "0+40x9"
    ratio = {"expr": "max(slo:period_error:ratio)", "eval_time": "9m", "exp_samples": [{"value": int(not shipped)}]}
    page = promtool.expect_alert(slo, {"severity": "page"}, 0, 9, fires=not shipped)
    check_rules(tmp_path, slo, series, [ratio, page])


@pytest.mark.parametrize(
    ("fields", "code"),
    [
        ({"sli": {"raw": {"error_ratio_query": "avg_over_time(ratio[{{.window}}])"}}}, "SLO005"),
        ({"sli": {"monitor": {"ids": [1]}}}, "SLO005"),
        ({"sli": {"time_slice": {"datadog": "avg:a{*}", "comparator": "<", "threshold": 1}}}, "SLO005"),
        *(({"expect_traffic": {"within": within}}, "SLO009") for within in ("0m", "90s", "8d")),
        ({"expect_traffic": {"within": "5m", "evaluation_delay": "2d"}}, "SLO009"),
        ({"expect_traffic": {"within": "5m", "runbook": "ask @all"}}, "SLO040"),
        ({"maintenance": MAINTENANCE}, "SLO022"),
    ],
)
def test_findings(fields, code):
    findings = build(Options(backends=(Backend.DATADOG,)), **fields).findings
    assert code in [finding.code for finding in findings if finding.severity != "info"]


def test_a_disabled_page_only_pages_if_asked():
    alerting = {"page_alert": {"disable": True}}
    assert gates.monitors(build(alerting=alerting).slos[0], {Severity.PAGE}) == []
    asked = build(alerting=alerting, expect_traffic={"within": "5m", "severity": "page"})
    assert gates.monitors(asked.slos[0], {Severity.PAGE}) == ["pay-up-traffic"]
    assert [finding.code for finding in asked.findings] == ["SLO048"]


def test_outputs_keep_the_alert_or_say_so(file, capsys):
    file.write_text(write_spec())
    assert run(["slo", "compile", str(file), "--backend", "terraform"]) == 0
    monitor = json.loads(capsys.readouterr().out)["resource"]["datadog_monitor"]["pay-up-traffic"]
    assert (monitor["on_missing_data"], monitor["require_full_window"]) == ("default", False)
    groups = rules.groups(build().slos[0])
    assert yaml.safe_load(files.rules(groups)) == {"groups": groups}
    assert "missing traffic" in str(build(Options(output="openslo")).findings)


def test_explain_says_whether_a_dead_service_is_missed():
    (slo,) = build().slos
    text = render(explain(slo, Backend.DATADOG, 60), 500)
    assert "a page after 5 min without any event" in text
    assert "291.1 such gaps" in text
    assert "would miss a dead service" in render(explain(replace(slo, traffic_alert=None), Backend.DATADOG), 500)


@pytest.mark.parametrize(
    ("backend", "during", "minutes"), [("datadog", 0, [15]), ("datadog", 9, [25]), ("prometheus", 0, [26])]
)
def test_backtest_treats_maintenance_as_the_backend_does(backend, during, minutes):
    history = make_history([9] * 10 + [during] * 10 + [0] * 10)
    episodes = replay(build(maintenance=MAINTENANCE).slos[0], history, Backend(backend)).episodes
    assert [episode.start // 60 for episode in episodes] == minutes


@pytest.mark.parametrize(
    ("counts", "continuous", "expected"),
    [
        ([0] * 500 + [99] * 2000, True, (5, "page")),
        ([99] * 2000, False, (20, "page")),
        (([99] * 114 + [0] * 30) * 9, True, (720, "page")),
        ([99], True, (60, "ticket")),
        (([99] + [0] * 1007) * 4, True, None),
    ],
    ids=["busy", "bursts", "quiet nights", "new", "weekly"],
)
def test_suggested_windows_outlast_the_gaps(counts, continuous, expected):
    silence = choose_silence(make_history(counts, 600), lambda: continuous)
    assert (silence and (silence.within_s // 60, silence.severity)) == expected


@pytest.mark.costly
@pytest.mark.slow
def test_status_shows_the_alerts_of_a_shop_that_is_silent_and_ships_nothing(tmp_path, monkeypatch, capsys):
    pytest.importorskip("starlette", reason="the extra `local` is not in this environment")
    from tests.slo.backend import Backend as Process

    def send(metric, count, *tags):
        series = {"metric": metric, "type": "count", "points": [[int(time.time()) - 15, count]]}
        backend.call("POST", "/api/v1/series", {"series": [series | {"tags": [*tags, "env:demo", "traffic:customer"]}]})

    def list_alerts():
        capsys.readouterr()
        run(["slo", "status", "--project", "shop", "--json"])
        statuses = json.loads(capsys.readouterr().out)["data"]["slos"]
        return {alert["name"].partition(":")[0] for status in statuses for alert in status["firing"]}

    backend = Process.start(tmp_path, evaluate_every="1s")
    try:
        monkeypatch.setenv("DD_HOST", backend.address)
        assert run(["slo", "push", str(SHOP), "--project", "shop"]) == 0
        send("http.server.requests", 0, "service:payments")
        send("http.server.requests", 9, "service:cart")
        send("shop.orders.placed", 99, "service:orders", "outcome:accepted")
        wait_until(lambda: len(list_alerts()) > 2)
        assert list_alerts() == {"PaymentsNoTraffic", "PurchasesNoTraffic", "OrdersShipLate"}
    finally:
        backend.stop()
