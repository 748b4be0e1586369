"""The Datadog source, with Datadog's client against the local backend."""

import json
import time
from datetime import UTC, datetime

import pytest

from tests.support.waiting import wait_until

pytest.importorskip("starlette", reason="the extra `local` is not in this environment")

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_datadog.sites import find_app
from sightline_investigation.model import Question
from sightline_investigation.sources.datadog import investigate
from sightline_investigation.sources.datadog.alerts import find_values
from sightline_investigation.sources.datadog.peers import choose_naming
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.kit import add_log, add_span, running
from tests.slo.backend import Proxy, Said

pytestmark = pytest.mark.slow
BANK = "aws::bank/eu"
QUOTES = "env:tail,service:rates,resource_name:get_/quote"
WEB, HEALTHY = Question(("web",)), Question(("web",), "qa")


def add_tail(spans, onset):
    """In `tail`, one request of 50 for a quote takes a second longer, which raises the mean by a tenth."""
    for number in range(3600):
        at = onset - 600 + number / 4
        duration_ms = 1200 if at >= onset and number % 50 == 0 else 180 + number % 40
        common = {"trace_lo": 0, "env": "tail", "service": "rates", "resource": "GET /quote"}
        add_span(spans, at=at, duration_ns=duration_ms * 10**6, **common)


def add_dependencies(spans, onset):
    """In `peers`, a statement of `till` is slow. In `hosts`, `till` is slow on one host. In `calm`, all is well."""
    database = json.dumps({"db.system": "mysql", "db.name": "books", "server.address": "db2.internal"})
    for at in range(onset - 600, onset + 300, 2):
        common = {"trace_lo": 0, "at": at, "service": "till", "source": "otlp"}
        delay_ns = 10**9 * (at >= onset)
        add_span(spans, env="peers", duration_ns=20_000_000 + delay_ns, **common)
        query = {"env": "peers", "name": "mysql.query", "kind": "client", "tags": database, **common}
        add_span(spans, resource="UPDATE stock", duration_ns=5_000_000 + delay_ns, **query)
        add_span(spans, resource="SELECT price", duration_ns=5_000_000, **query)
        for host, duration_ns in (("h1", 20_000_000), ("h2", 20_000_000 + delay_ns)):
            add_span(spans, env="hosts", duration_ns=duration_ns, tags=json.dumps({"host.name": host}), **common)
        add_span(spans, env="calm", **common)
    refused = {"name": "mail.send", "error": True, "tags": json.dumps({"error.message": "Connection refused"})}
    add_span(spans, env="peers", service="till", at=onset + 230, duration_ns=2 * 10**9, entry=False, **refused)


def store_telemetry(store, onset):
    """In `prod`, version 2 of the bank fails; in `qa`, only health checks do. `large` has 500 services."""
    spans, logs = SpanColumns(), LogColumns()
    for at in range(onset - 600, onset + 300, 5):
        for env in ("prod", "qa"):
            bad = env == "prod" and at >= onset
            common = {"trace_lo": len(spans) + 1, "env": env, "at": at, "error": bad}
            tags = json.dumps({"error.message": "no funds"} if bad else {})
            add_span(spans, span_id=1, **common)
            add_span(spans, span_id=26, parent_id=1, service=BANK, version=str(1 + bad), tags=tags, **common)
        add_span(spans, trace_lo=0, env="qa", at=at, resource="GET /healthz", error=at >= onset, name="web.request")
        add_span(spans, trace_lo=0, env="qa", at=at, name="web.request")
        store.metrics.set_gauge(
            store.index.intern("process.cpu.utilization", "gauge", ("env:prod", "host:a", f"service:{BANK}")),
            at // 10 * 10,
            0.95 if at >= onset else 0.1,
        )
        common = {"trace_lo": 0, "env": "go", "at": at, "service": "quotes", "name": "http.request"}
        add_span(spans, error=at >= onset, **common)
        add_span(spans, kind="client", resource="http.request", **common)
    for number in range(500):
        for at in range(onset - 150, onset + 240, 30):
            add_span(
                spans,
                trace_lo=0,
                env="large",
                service=f"s{number}",
                name=f"rpc{number % 10}.server",
                at=at,
                duration_ns=10**9 if number == 321 and at >= onset else 10**6,
            )
    add_tail(spans, onset)
    add_dependencies(spans, onset)
    for env, delay in (("prod", 10), ("qa", 20)):
        add_log(logs, at=onset + delay, service=BANK, level="error", env=env, message=f"refused in {env}")
    store.metrics.add(store.index.intern("balancer.5xx", "count", ("env:calm", "service:till")), onset + 200, 50)
    store.offer_spans(spans)
    store.offer_logs(logs)
    store.flush()


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    with running(tmp_path_factory.mktemp("datadog"), evaluate_every_s=0.5, is_strict=True) as found:
        found.onset = int(time.time()) // 30 * 30 - 300
        store_telemetry(found.store, found.onset)
        for env in ("prod", "qa"):
            times = dict.fromkeys(("started_at", "finished_at"), (found.onset - 20) * 10**9)
            found.api(
                "POST",
                "/api/v2/dora/deployment",
                {"data": {"attributes": {"service": BANK, "env": env, "version": env, **times}}},
            )
        hits, errors = (
            f"sum:trace.flask.request.{name}{{service:web,env:prod}}.as_count()" for name in ("hits", "errors")
        )
        slo = {
            "type": "metric", "name": "Web works", "description": "sightline:shop:slo:web-up",
            "thresholds": [{"timeframe": "30d", "target": 99}],
            "query": {"numerator": f"{hits} - {errors}", "denominator": hits},
        }  # fmt: skip
        found.ids = {"slo": found.api("POST", "/api/v1/slo", slo)["data"][0]["id"]}
        for name, kind, query in (
            (
                "grouped",
                "query alert",
                "sum(last_15m):sum:trace.flask.request.errors{service:web} by {env}.as_count() > 5",
            ),
            ("budget", "slo alert", 'error_budget("%(slo)s").over("30d") > 5'),
            ("p99", "query alert", f"percentile(last_15m):p99.5:trace.flask.request{{{QUOTES}}} > 1"),
            ("balancer", "query alert", "sum(last_15m):sum:balancer.5xx{env:calm,service:till}.as_count() > 5"),
            ("guard", "query alert", "sum(last_15m):sum:trace.flask.request.errors{env:prod}.as_count() > 0"),
            ("both", "composite", "%(grouped)s && %(budget)s"),
        ):
            body = {"name": name, "type": kind, "query": query % found.ids}
            body["tags"] = ["part:failures"] if name == "guard" else []
            found.ids[name] = found.api("POST", "/api/v1/monitor", body)["id"]
        wait_until(lambda: {each["overall_state"] for each in found.api("GET", "/api/v1/monitor")} == {"Alert"})
        yield found


def ask(backend, question=WEB, *, monitor=None, slo=None, host=None):
    environ = {"DD_HOST": host or backend.addresses["api"], "DD_SITE": "datadoghq.eu"}
    return investigate(question, monitor=monitor, slo=slo, environ=environ, now_ms=(backend.onset + 310) * 1000)


def answering(backend, part, said):
    return Proxy(backend.addresses["api"], lambda _number, _method, path: said if part in path else None)


def test_the_cause_has_examples_and_deployments_of_its_environment(backend):
    report = ask(backend)
    (cause,) = report.causes
    assert (report.env, report.onset, report.affected) == ("prod", backend.onset * 1000, ("web",))
    assert report.window.end == (backend.onset + 240) * 1000
    assert (cause.path, {change.signal for change in cause.changes}) == (("web", BANK), {"errors", "cpu", "version"})
    assert (cause.trace.error, cause.trace.span_id, cause.log.message) == ("no funds", f"{26:016x}", "refused in prod")
    assert cause.trace.link.startswith("https://app.datadoghq.eu/apm/trace/")
    (release,) = (event for event in report.timeline if event.kind == "deployment")
    assert (release.text, cause.trigger.value, report.nearby_changes) == (f"Version 2 of {BANK} was released", "2", ())
    gaps = ["newest data", "other environments", "databases, caches and third parties", "logs"]
    assert [gap.signal for gap in report.missing] == gaps
    assert ask(backend, HEALTHY).verdict == "unchanged"


@pytest.mark.parametrize(
    ("monitor", "slo", "alert"),
    [
        ("grouped", "", "grouped"),
        ("budget", "", "budget"),
        ("both", "", "both"),
        ("", "web-up", "budget"),
        ("", "", "both"),
    ],
)
def test_alerts_give_service_and_environment(backend, monitor, slo, alert):
    report = ask(backend, Question(), monitor=backend.ids.get(monitor), slo=slo)
    assert (report.env, report.impact[0].service, report.causes[0].service) == ("prod", "web", BANK)
    assert f"Alert: {alert}" in str(report.timeline)
    assert "env:qa" not in str(report.timeline)


def test_a_silent_condition_is_an_alert_only_if_it_is_asked_about(backend):
    assert "Alert: guard" not in str(ask(backend, Question()).timeline)
    assert "Alert: guard" in str(ask(backend, Question(), monitor=backend.ids["guard"]).timeline)


@pytest.mark.parametrize(
    ("part", "status", "question", "verdict", "said"),
    [
        ("v1/query", 403, HEALTHY, "unknown", "timeseries_query"),
        ("resource_name", 429, Question((BANK,), "qa"), "unknown", "rate limit"),
        ("v1/query", 200, HEALTHY, "unknown", "unexpected form"),
        ("v1/metrics", 403, WEB, "cause", "metrics_read"),
        ("v1/monitor", 403, Question(env="qa"), "unknown", "monitors_read"),
        ("dependencies", 403, WEB, "cause", "apm_read"),
        ("v2/", 403, WEB, "cause", "logs_read_data"),
        ("spans", 429, WEB, "cause", "rate limit"),
    ],
)
def test_a_refused_request_narrows_the_answer(backend, *, part, status, question, verdict, said):
    with answering(backend, part, Said(status, {"errors": ["No"]}, {"X-RateLimit-Reset": "3600"})) as proxy:
        report = ask(backend, question, host=proxy.address)
    assert report.verdict == verdict
    assert said in str(report.missing)
    assert sum("spans" in path for _, path in proxy.log) <= 2


def test_the_percentile_of_a_monitor_is_the_symptom(backend):
    report = ask(backend, Question(), monitor=backend.ids["p99"])
    (symptom,) = report.symptoms
    assert (symptom.text, report.onset) == ("p99.5 latency of rates get_/quote", backend.onset * 1000)
    assert (symptom.before, symptom.after) == pytest.approx((219, 1200), rel=0.02)
    assert [cause.service for cause in report.causes] == ["rates"]


def test_the_slow_requests_of_an_slo_are_the_symptom(backend):
    fast, every = (f"count(v: v{limit}):trace.flask.request{{{QUOTES}}}.as_count()" for limit in ("<=0.5", ">=0"))
    thresholds = [{"timeframe": "30d", "target": 99}]
    slo = {
        "type": "metric",
        "name": "fast",
        "thresholds": thresholds,
        "query": {"numerator": fast, "denominator": every},
    }
    backend.api("POST", "/api/v1/slo", slo)
    report = ask(backend, Question(), slo="fast")
    assert report.symptoms[0].text == "requests of rates get_/quote slower than 500 ms"
    assert (report.symptoms[0].after, report.causes[0].service) == (pytest.approx(0.02, abs=0.003), "rates")


@pytest.mark.parametrize("by_service", [False, True])
def test_nothing_is_unchanged_under_an_alert_on_another_metric(backend, by_service):
    if by_service:
        report = ask(backend, Question(("till",), "calm", backend.onset * 1000))
    else:
        report = ask(backend, Question(), monitor=backend.ids["balancer"])
    assert (report.verdict, [event.text for event in report.timeline]) == ("unknown", ["Alert: balancer"])


def test_a_database_is_named_by_its_peer_tags(backend):
    report = ask(backend, Question(("till",), "peers"))
    (cause,) = report.causes
    assert (cause.service, cause.kind, cause.statement, cause.share) == ("db2.internal", "database", "UPDATE stock", 1)
    assert (cause.path, cause.trace.resource) == (("till", "db2.internal"), "UPDATE stock")
    assert "peer tags" not in str(report.missing)


def test_an_unrelated_failure_is_no_example_of_slowness(backend):
    """Datadog indexes every failed span. This one's text would give the advice to check whether the database is up."""
    (cause,) = ask(backend, Question(("till",), "peers")).causes
    assert not cause.trace.error
    assert cause.action.startswith("Look for locks in MySQL `books` at db2.internal")


def test_latency_is_compared_by_host(backend):
    (cause,) = ask(backend, Question(("till",), "hosts")).causes
    assert [(tag.key, tag.value, tag.service) for tag in cause.tags] == [("host", "h2", "till")]


def test_the_calls_of_a_go_service_are_not_its_requests(backend):
    (cause,) = ask(backend, Question(("quotes",), "go")).causes
    assert [(change.signal, change.after) for change in cause.changes] == [("errors", 1)]


def test_change_events_are_in_the_timeline(backend):
    at = datetime.fromtimestamp(backend.onset - 300, UTC).isoformat()
    flag = {"changed_resource": {"type": "feature_flag", "name": "ads"}, "new_value": {"value": "on"}}
    event = {"timestamp": at, "tags": ["service:web"], "attributes": flag}
    with answering(backend, "v2/events", Said(200, {"data": [{"attributes": event}]}, {})) as proxy:
        assert ask(backend, host=proxy.address).timeline[0].text == "The flag ads of web was set to on"


@pytest.mark.costly
def test_500_services_need_few_requests_and_none_writes(backend):
    with Proxy(backend.addresses["api"]) as proxy:
        (cause,) = ask(backend, Question(env="large", start=backend.onset * 1000), host=proxy.address).causes
    assert (cause.service, cause.changes[0].after, cause.trace.duration_ms) == ("s321", 1000, 1000)
    assert len(proxy.log) <= 17
    assert all(method == "GET" or path.endswith(("/search", "/deployments")) for method, path in proxy.log)


@pytest.mark.parametrize(
    ("arguments", "said"),
    [
        ("--service wep", "did you mean `web`?"),
        ("--service web --env prd", "did you mean `prod`?"),
        ("--service web --env large", "unknown service `web` in `large`"),
        ("--slo web-op", "did you mean `web-up`?"),
        ("--slo web-up --env qa", "not about `qa`"),
        ("--monitor 7", "unknown monitor 7"),
        ("--from 2020-01-01T00:00:00Z", "longer than 7 days"),
    ],
)
def test_mistakes_are_explained(backend, monkeypatch, capsys, arguments, said):
    monkeypatch.setenv("DD_HOST", backend.addresses["api"])
    assert run(["investigate", *arguments.split()]) == 2
    assert said in capsys.readouterr().err


@pytest.mark.parametrize(
    ("query", "services"),
    [
        ("avg(last_5m):avg:m{service IN (a, b) AND NOT service:c} > 1", ("a", "b")),
        ("sum:m{!service:a,service:b*}", ("tagged",)),
        ('logs("service:(a OR B) -service:c").index("*").rollup("count").last("5m") > 2', ("a", "b")),
        ('"http.can_connect".over("service:a").by("host").last(2).count_by_status()', ("a",)),
        ("service:a", ("a",)),
        ("((", ("tagged",)),
    ],
)
def test_services_are_read_from_queries(query, services):
    assert find_values("service", ["service:N/A"], [query], ["service:tagged"]) == services


def test_links_lead_to_the_app_of_the_site():
    assert find_app("https://api.us3.datadoghq.com", "") == "https://us3.datadoghq.com"
    assert find_app("https://api.ddog-gov.com", "") == "https://app.ddog-gov.com"
    assert find_app("http://127.0.0.1:4280", "") == ""


@pytest.mark.parametrize(
    ("operation", "tags", "naming"),
    [
        ("requests.request", {"hostname": "api.example"}, ("peer.hostname", "external", None, None)),
        ("requests.request", {"hostname": "blocked-ip-address:8080"}, None),
        (
            "pg.query",
            {"hostname": "localhost", "db.name": "books", "db.system": "postgres"},
            ("peer.db.name", "database", "postgres", "books"),
        ),
        ("redis.command", {"db.name": "0", "db.system": "redis"}, ("peer.db.system", "cache", "redis", "0")),
        ("sqlite.query", {"db.system": "sqlite"}, None),
        ("kafka.produce", {"messaging.destination": "paid"}, ("peer.messaging.destination", "queue", None, None)),
    ],
)
def test_a_peer_is_named_by_its_most_exact_tag(operation, tags, naming):
    assert choose_naming(operation, {f"peer.{key}": {value: 9} for key, value in tags.items()}) == naming


@pytest.mark.parametrize(("env", "services"), [("untraced", ()), ("untraced", ("ledger",)), ("calm", ("ledger",))])
def test_names_that_the_slo_uses_need_no_trace_metrics(backend, env, services):
    total = f"sum:ledger.entries{{env:{env},service:ledger}}.as_count()"
    slo = {"type": "metric", "name": "Ledger", "thresholds": [{"timeframe": "30d", "target": 99}]}
    slo["query"] = {"numerator": total.replace("entries", "booked"), "denominator": total}
    slo_id = backend.api("POST", "/api/v1/slo", slo)["data"][0]["id"]
    try:
        report = ask(backend, Question(env=env, services=services), slo=slo_id)
        with pytest.raises(SightlineError, match=f"unknown service `leger` in `{env}`"):
            ask(backend, Question(env=env, services=("leger",)), slo=slo_id)
    finally:
        backend.api("DELETE", f"/api/v1/slo/{slo_id}")
    assert (report.env, report.verdict) == (env, "unknown")
