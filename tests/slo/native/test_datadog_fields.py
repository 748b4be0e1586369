"""The fields that shape Datadog's objects: the service's tag, titles, timeframes, and monitors' texts and options."""

import pytest

from sightline_core.cli import run
from sightline_datadog.ownership import without_mark
from sightline_slo.backends.datadog.gates import GateOptions, gates
from sightline_slo.compiler import Options, compile_specs

SPEC = """\
version: sightline/v1
service: billing-api
slos:
  - name: own
    objective: 99
    sli: {events: {datadog: {good_query: "sum:a{*}.as_count()", total_query: "sum:b{*}.as_count()"}}}
    alerting: {notify: ["@ops"]}
  - name: up
    objective: 99.9
    sli: {apm: {service: billing_api, env: prod, operation: flask.request}}
    alerting: {notify: ["@ops"]}
"""


@pytest.mark.parametrize(
    ("traced", "more", "of_own", "of_traced"),
    [
        ("billing_api", "", ["billing_api"], ["billing_api"]),
        ("Billing.API", "", ["billing.api"], ["billing.api"]),
        ("billing/api", "", ["billing/api"], ["billing/api"]),
        ("Billing API", "", ["billing_api"], ["billing_api"]),
        ("web", "", ["billing-api"], ["billing-api", "web"]),
        ("billing_api", "service_tag: billing-api\n", ["billing-api"], ["billing-api"]),
    ],
)
def test_tags_and_gates_have_the_name_in_apm_and_keys_stay(traced, more, of_own, of_traced):
    compiled = compile_specs({"a.yaml": SPEC.replace("billing_api", traced) + more})
    assert compiled.findings == ()
    for document in compiled.documents:
        services = [tag.removeprefix("service:") for tag in document.body["tags"] if tag.startswith("service:")]
        assert services == (of_own if document.key.startswith("billing-api-own") else of_traced)
    gated = list(gates(compiled.slos, GateOptions("prod")))
    assert [gate.body["service"] for gate in gated if "service" in gate.body] == of_traced
    keys = [document.key for document in gated]
    assert len(set(keys)) == len(keys)
    assert "billing-api-up-prod" in keys


@pytest.mark.parametrize(
    ("field", "message"),
    [
        ("warning: 99.5", "not between the objective 99.9 and 100"),
        ("timeframes: [{period: 30d}]", "already has the period 30d"),
        ("timeframes: [{period: 7d, objective: 100}]", "100"),
        ("monitors: {page-quick: {priority: 2}}", "has no object `page-quick`"),
        ("monitors: {page-fast: {priority: 6}}", "priority"),
        ("monitors: {page-fast: {warning: 20}}", "warning"),
        ("monitors: {page-fast: {options: {renotify_intervall: 5}}}", "renotify_intervall"),
        ("monitors: {page-fast: {options: {thresholds: {critical: 5}}}}", "without `critical`"),
    ],
)
def test_a_wrong_value_is_an_error(field, message):
    compiled = compile_specs({"a.yaml": f"{SPEC}    {field}\n"})
    assert compiled.broken
    assert message in compiled.findings[0].message


@pytest.mark.parametrize(("text", "sent"), [("Look.", "Look.\n@ops"), ("@ops, look.", "@ops, look.")])
def test_an_own_message_gets_the_handles_that_it_lacks(text, sent):
    compiled = compile_specs({"a.yaml": f'{SPEC}    monitors: {{ticket-slow: {{message: "{text}"}}}}\n'})
    assert compiled.documents[-1].body["message"] == sent


@pytest.mark.parametrize("output", ["openslo", "prometheus", "prometheus-rule"])
def test_other_outputs_say_what_they_leave_out(output):
    compiled = compile_specs({"a.yaml": f"{SPEC}    warning: 99.95\n"}, Options(output=output))
    assert any("does not support `warning`" in finding.message for finding in compiled.findings)


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("priority", [2, None])
def test_adoption_changes_only_the_mark_and_tags(backend, caller, tmp_path, capsys, priority):
    hits, errors = (f"sum:trace.rack.request.{what}{{env:prod}}.as_count()" for what in ("hits", "errors"))
    slo = {
        "name": f"Checkout {caller.project}",
        "type": "metric",
        "tags": [f"service:{caller.project}_api"],
        "timeframe": "30d",
        "thresholds": [{"timeframe": period, "target": 99.9, "warning": 99.95} for period in ("30d", "7d")],
        "query": {"numerator": f"{hits} - {errors}", "denominator": hits},
    }
    slo_id = backend.call("POST", "/api/v1/slo", slo)["data"][0]["id"]
    paths = [f"/api/v1/slo/{slo_id}"]
    for query, thresholds in (
        ('burn_rate("ID").over("30d").long_window("1h").short_window("5m") > 14.4', {"critical": 14.4, "warning": 7}),
        ('error_budget("ID").over("30d") > 75', {"critical": 75, "warning": 50, "critical_recovery": 70}),
    ):
        monitor = {
            "name": f"{query[:5]} {caller.project}",
            "type": "slo alert",
            "message": "Look at ${queue}. {{#is_alert}}@pagerduty-shop{{/is_alert}}",
            "priority": priority,
            "query": query.replace("ID", slo_id),
            "options": {"thresholds": thresholds, "renotify_interval": 30, "include_tags": False},
        }
        paths.append(f"/api/v1/monitor/{backend.call('POST', '/api/v1/monitor', monitor)['id']}")

    def read(path):
        body = backend.call("GET", path)
        body = body.get("data", body)
        kept = ("name", "query", "priority", "options", "thresholds", "timeframe")
        return [*map(body.get, kept), without_mark(body.get("message", ""))]

    before = list(map(read, paths))
    caller.monkeypatch.setenv("DD_HOST", caller.address)
    run(["slo", "import", "datadog", "-o", str(tmp_path)])
    assert caller.project not in "".join(line for line in capsys.readouterr().err.splitlines() if "warning" in line)
    file = tmp_path / f"{caller.project}-api.yaml"
    assert caller("push", file, "--adopt") == 0
    assert list(map(read, paths)) == before
    assert caller("plan", file) == 0
    file.write_text(file.read_text().replace("period: 7d", "period: X").replace("30d", "7d").replace("X", "30d"))
    capsys.readouterr()
    caller("plan", file)
    assert 'timeframe: "30d" → "7d"' in capsys.readouterr().out
