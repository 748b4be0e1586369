"""The coverage tells queries that match what was sent from those that do not, and from those that it cannot check."""

import json
import subprocess
import sys

import pytest

from sightline_core.diagnostics import Span
from sightline_datadog.documents import Document, Kind
from sightline_datadog.external_documents import ExternalDocument
from sightline_local.intake.counters import Counter
from sightline_local.intake.dogstatsd import Dogstatsd
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from sightline_testing.coverage_results import Result, State
from sightline_testing.server.coverage import measure
from sightline_testing.server.project import Declared
from tests.local.kit import Clock, add_log, add_span
from tests.testing.billing_project import copy_billing, replace_text, run_pytest

COVERED, NOT_COVERED, NOT_CHECKED = State.COVERED, State.NOT_COVERED, State.NOT_CHECKED


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    opened = Store.open(tmp_path_factory.mktemp("coverage"), clock=Clock())
    lines = (
        b"orders.placed:1|c|#outcome:ok,region:eu\norders.size:3|d\n_e{8,1}:Deployed|x|#team:shop\n_sc|db.up|0|#db:a"
    )
    Dogstatsd(opened, lambda: 0).datagram(lines, Counter())
    Dogstatsd(opened, Clock()).datagram(b"_sc|cache.up|0", Counter())
    spans, logs = SpanColumns(), LogColumns()
    add_span(spans, tags=json.dumps({"plan": "free"}))
    add_span(spans, service="worker", name="celery.run", error=True)
    add_log(logs, service="mailer", level="info")
    add_log(logs, at=0, level="error", attributes=json.dumps({"reason": "timeout", "wait": 3}))
    opened.offer_spans(spans)
    opened.offer_logs(logs)
    opened.flush()
    yield opened
    opened.close()


def monitor(query, kind="query alert", key="m", **options):
    return Document(Kind.MONITOR, key, {"type": kind, "query": query, "options": options})


def metric(query, key="m"):
    return monitor(f"avg(last_5m):{query} > 1", key=key)


def search(source, text, calls='.rollup("count")'):
    kind = {"logs": "log", "events": "event-v2"}.get(source, source)
    return monitor(f'{source}("{text}"){calls}.last("5m") > 1', f"{kind} alert")


def check(name, over="*", by="*"):
    return monitor(f'"{name}".over("{over}").by("{by}").last(2).count_by_status()', "service check")


def formula(**variable):
    return monitor('formula("a").last("5m") > 1', "log alert", variables=[{"name": "a", **variable}])


def widget(kind="timeseries", **definition):
    note = {"definition": {"type": "note", "content": "avg:nothing{*}"}}
    group = {"type": "group", "widgets": [note, {"definition": {"type": kind, "title": "T", **definition}}]}
    return Document(Kind.DASHBOARD, "d", {"widgets": [{"definition": group}]})


def chart(source, text, **query):
    return widget(requests=[{"queries": [{"data_source": source, "search": {"query": text}, **query}]}])


def stream(source, text):
    return widget("list_stream", requests=[{"query": {"data_source": source, "query_string": text}}])


def results_of(store, *documents):
    return [Result(**row) for row in json.loads(json.dumps(measure(store, Declared({"p": documents}, ()))))]


DEPLOYMENTS = {"display_type": "overlay", "queries": [{"data_source": "events", "search": {"query": "source:ci"}}]}
CASES = [
    (metric("sum:orders.placed{outcome:ok} by {region}"), COVERED, ""),
    (metric("default_zero(sum:order.placed{*})"), NOT_COVERED, "the nearest is `orders.placed`"),
    (metric("sum:orders.placed{outcome:okay}"), NOT_COVERED, "did you mean `outcome:ok`?"),
    (metric("sum:orders.placed{*} by {regions}"), NOT_COVERED, "`regions` to group by; did you mean `region`?"),
    (metric("sum:orders.placed{!outcome:bad}"), COVERED, ""),
    (metric("sum:orders.placed{!result:ok}"), COVERED, "it excludes by `result`"),
    (metric("sum:orders.placed{NOT (result IN (a, b))}"), COVERED, "it excludes by `result`"),
    (metric("sum:orders.placed{!outcome:ok}"), NOT_COVERED, "no series matches the whole filter"),
    (metric("p99:orders.size{*}"), COVERED, ""),
    (metric("p99:orders.placed{*}"), NOT_COVERED, "needs a distribution, but the metric is a count"),
    (metric("sum:trace.flask.request.hits.by_http_status{service:web}"), COVERED, ""),
    (metric("sum:trace.flask.request.errors{service:web}"), NOT_COVERED, "none has failed"),
    (metric("sum:trace.celery.run.errors{service:worker}"), COVERED, ""),
    (metric("sum:trace.django.request.errors{service:web}"), NOT_COVERED, "has the operations flask.request"),
    (metric("sum:orders.placed{"), NOT_CHECKED, "does not parse"),
    (search("logs", "status:error @reason:timeout", '.rollup("avg", "@wait").by("service")'), COVERED, ""),
    (search("logs", "status:error @reasons:timeout"), NOT_COVERED, "@reason"),
    (search("logs", "status:error", '.rollup("count").by("@reasons")'), NOT_COVERED, "@reason"),
    (search("logs", "status:error", '.rollup("avg", "@waited")'), NOT_COVERED, "@wait"),
    (search("logs", "status:error", '.rollup("avg", "@reason")'), NOT_COVERED, "`@reason` is not a number"),
    (search("logs", "status:error", '.rollup("cardinality", "@reason")'), COVERED, ""),
    (search("events", "Deployed", '.rollup("avg", "team")'), NOT_COVERED, "`team` is not a number"),
    (chart("spans", "", compute={"aggregation": "max", "metric": "@plan"}), NOT_COVERED, "`@plan` is not a number"),
    (search("logs", "Deployed"), NOT_COVERED, "Deployed"),
    (search("logs", "-@cause:timeout"), COVERED, "it excludes by `@cause`"),
    (search("logs", r"-\"a: b\" -hi"), COVERED, ""),
    (search("logs", "#computed:1"), NOT_CHECKED, "calculated fields"),
    (search("trace-analytics", "service:web @plan:free"), COVERED, ""),
    (search("trace-analytics", "service:web @plan:frei"), NOT_COVERED, "free"),
    (search("events", "team:shop Deployed"), COVERED, ""),
    (search("events", "Released"), NOT_COVERED, "the titles are Deployed"),
    (search("rum", "@type:error"), NOT_CHECKED, "`rum alert`"),
    (check("db.up", "db:a", "db"), COVERED, ""),
    (check("cache.up"), COVERED, ""),
    (check("db.up", "db:b"), NOT_COVERED, "not with these tags"),
    (check("db.is_up"), NOT_COVERED, "did you mean `db.up`?"),
    (formula(data_source="logs", search={"query": "status:error"}, group_by=[{"facet": "@reason"}]), COVERED, ""),
    (formula(data_source="spans", search={"query": "service:webs"}), NOT_COVERED, "web"),
    (formula(data_source="metrics", query="sum:order.placed{*}"), NOT_COVERED, "`orders.placed`"),
    (formula(data_source="ci_tests", search={"query": "a{b}"}), NOT_CHECKED, "ci_tests"),
    (monitor('formula("a").last("5m") > 1', "log alert"), NOT_CHECKED, "no query was found"),
    (monitor("123 && 123", "composite"), NOT_CHECKED, "`123` is not in the project"),
    (widget(requests=[{"q": "sum:orders.placed{$env,region:$region.value} by {$group}"}]), COVERED, ""),
    (widget(requests=[{"q": "sum:orders.placed{*}"}, DEPLOYMENTS], events=[{"q": "deployed"}]), COVERED, ""),
    (widget(requests=[{"q": "sum:trace.flask.request.errors{service:web} by {resource_name}"}]), COVERED, ""),
    (widget(requests=[{"q": "sum:trace.flask.request.errors{service:webs}"}]), NOT_COVERED, "`service:web`?"),
    (widget(requests=[{"q": "sum:trace.flask.request.errors{*} by {plans}"}]), NOT_COVERED, "no tag `plans`"),
    (widget(requests=[{"q": "sum:trace.sqlite.query.errors{*}"}]), NOT_COVERED, "was not sent"),
    (stream("logs_stream", "service:mailer status:(error OR critical)"), COVERED, ""),
    (stream("logs_stream", "service:mailers status:error"), NOT_COVERED, "mailer"),
    (stream("logs_stream", "service:mailer status:error @reason:timeout"), NOT_COVERED, "service:mailer"),
    (stream("trace_stream", "service:web status:error"), COVERED, ""),
    (search("logs", "service:mailer status:error"), NOT_COVERED, "service:mailer"),
    (widget(requests=[{"q": "orders"}]), NOT_CHECKED, "no known query in a `timeseries` widget"),
    (widget(requests=[{"log_query": {"search": {"query": "status:warn"}}}]), NOT_COVERED, "status:warn"),
    (widget(requests=[{"apm_query": {"compute": {"aggregation": "avg", "facet": "@plans"}}}]), NOT_COVERED, "@plan"),
    (widget(requests=[{"rum_query": {"search": {"query": ""}}}]), NOT_CHECKED, "rum_query"),
    (chart("logs", "$env status:error", compute={"aggregation": "count", "metric": "count"}), COVERED, ""),
    (chart("logs", "$env", group_by={"fields": ["@reasons"]}), NOT_COVERED, "@reason"),
    (chart("spans", "", compute={"aggregation": "pc99", "metric": "@duration"}), COVERED, ""),
    (chart("spans", "(service:web"), NOT_CHECKED, "does not parse"),
    (stream("logs_stream", "service:web"), COVERED, ""),
    (stream("trace_stream", "service:webs"), NOT_COVERED, "web"),
    (widget("log_stream", query="service:webs"), NOT_COVERED, "web"),
    (Document(Kind.SYNTHETICS, "s", {}), NOT_CHECKED, "synthetics"),
    (ExternalDocument(Kind.MONITOR, "m", metric("sum:orders.placed{*}").body, lacks="query"), NOT_CHECKED, "query"),
]


@pytest.mark.parametrize(("document", "state", "said"), CASES)
def test_the_result_of_a_query(store, document, state, said):
    (result,) = results_of(store, document)
    assert (result.state, bool(result.detail)) == (state, bool(said)), result
    assert said in result.detail


def test_alerts_and_widgets_follow_what_they_refer_to(store):
    queries = {"numerator": "sum:orders.gone{*}.as_count()", "denominator": "sum:orders.placed{*}.as_count()"}
    documents = (
        Document(Kind.SLO, "orders", {"type": "metric", "query": queries}, Span("slos.yaml", 3, 1, 3, 2)),
        monitor('error_budget("${slo:orders}").over("30d") > 75', "slo alert", "budget"),
        metric("sum:orders.placed{*}", "placed"),
        monitor("${monitor:budget} && !${monitor:placed}", "composite", "both"),
        Document(Kind.SLO, "uptime", {"type": "monitor", "monitor_ids": ["${monitor:both}"]}),
        widget("slo", slo_id="${slo:orders}"),
        monitor("${monitor:circle} && ${monitor:placed}", "composite", "circle"),
    )
    results = results_of(store, *documents)
    assert {result.user: result.names for result in results if result.state == NOT_COVERED} == {
        "slo orders (slos.yaml:3:1)": ["orders", "orders.gone"],
        "monitor budget": ["budget", "orders", "orders.gone"],
        "monitor both": ["both", "budget", "orders", "orders.gone"],
        "slo uptime": ["uptime", "both", "budget", "orders", "orders.gone"],
        'dashboard d, widget "T"': ["d", "d/T", "orders", "orders.gone"],
    }
    assert [result.user for result in results if result.state == NOT_CHECKED] == ["monitor circle"]


def test_an_slo_needs_a_failure_even_if_a_widget_shows_it(store):
    errors = "sum:trace.flask.request.errors{service:web}"
    queries = {"numerator": f"sum:trace.flask.request.hits{{*}} - {errors}", "denominator": "sum:orders.placed{*}"}
    slo = Document(Kind.SLO, "web", {"type": "metric", "query": queries})
    results = results_of(store, slo, widget("slo", slo_id="${slo:web}"))
    assert [result.query for result in results if result.state == NOT_COVERED] == [errors, errors]


@pytest.mark.costly
@pytest.mark.slow
def test_a_query_is_covered_if_any_worker_has_matched_it(tmp_path):
    """Each file goes to one worker, and only the second sends the renamed tag, which must be suggested."""
    project = copy_billing(tmp_path)
    tests = project / "tests/test_billing.py"
    first, _, second = tests.read_text().partition("# These tests do not use the fixture")
    tests.write_text(first)
    (project / "tests/test_more.py").write_text("#" + second)
    replace_text(project, '"declined"', '"denied"')
    done = run_pytest(project, "--sightline-coverage-fail", "-n2", "--dist=loadfile")
    assert (done.returncode, "4 passed" in done.stdout) == (pytest.ExitCode.TESTS_FAILED, True), done.stdout
    assert "did you mean `outcome:denied`?\n    monitor declined-payments (monitors/billing.yaml:5:" in done.stdout
    assert "1 not covered, 0 not checked, 8 covered, 0 excluded" in done.stdout
    assert "the whole suite" not in done.stdout


@pytest.mark.costly
@pytest.mark.slow
def test_a_partial_run_is_named_and_exclusions_apply(tmp_path):
    """Without `-fail`, the exit code is that of the tests. What a plan does not show is not checked."""
    exclusions = "billing-availability\nbilling/Fail*\ndatadog_monitor.large_payments\nkubernetes.*\ngone"
    options = ("-k", "refund", "-o", f"sightline_coverage_exclude={exclusions}")
    project = copy_billing(tmp_path)
    plan = json.loads((project / "terraform/plan.json").read_text())
    for kind, known, unknown in (
        ("datadog_monitor", {"name": "n", "type": "slo alert", "message": "m"}, "query"),
        ("datadog_monitor_json", {}, "monitor"),
        ("datadog_dashboard", {"title": "t"}, "id"),
    ):
        change = {"actions": ["create"], "after": known, "after_unknown": {unknown: True}}
        plan["resource_changes"].append({"address": f"{kind}.new", "type": kind, "name": "new", "change": change})
    (project / "terraform/plan.json").write_text(json.dumps(plan))
    done = run_pytest(project, "--sightline-coverage", *options)
    assert done.returncode == pytest.ExitCode.OK, done.stdout
    assert "warning: `gone` in sightline_coverage_exclude matches no key and no metric" in done.stdout
    assert "3 not covered, 3 not checked, 1 covered, 5 excluded" in done.stdout
    assert "the whole suite may cover more" in done.stdout


@pytest.mark.costly
@pytest.mark.slow
def test_a_second_run_in_one_process_starts_empty(tmp_path, monkeypatch):
    monkeypatch.delenv("SIGHTLINE_NO_PROJECT")
    options = ["--disable-plugin-autoload", "--sightline-coverage-fail"]
    code = f"import pytest; print('codes', *(int(pytest.main({options} + more)) for more in ([], ['-krefund'], [])))"
    command = [sys.executable, "-c", code]
    done = subprocess.run(command, cwd=copy_billing(tmp_path), capture_output=True, text=True, check=False)
    assert done.stdout.endswith("codes 0 1 0\n"), done.stdout


@pytest.mark.costly
@pytest.mark.slow
def test_a_project_with_errors_fails(tmp_path):
    project = copy_billing(tmp_path)
    (project / "slos/billing.yaml").write_text("version: sightline/v1\nservce: billing\n")
    done = run_pytest(project, "--sightline-coverage-fail", "-k", "refund")
    assert done.returncode != pytest.ExitCode.OK
    assert "not measured: the project has an error\n  --> slos/billing.yaml" in done.stdout


@pytest.mark.costly
@pytest.mark.slow
def test_a_crashed_worker_is_reported(tmp_path):
    project = copy_billing(tmp_path)
    (project / "tests/test_crash.py").write_text("import os\ndef test_crash():\n    os._exit(1)\n")
    done = run_pytest(project, "--sightline-coverage", "-n1")
    assert done.returncode == pytest.ExitCode.TESTS_FAILED
    assert "not measured: the worker gw0 has ended without a result" in done.stdout


@pytest.mark.costly
@pytest.mark.slow
def test_listing_the_tests_measures_nothing(tmp_path):
    done = run_pytest(copy_billing(tmp_path), "--sightline-coverage-fail", "--collect-only")
    assert (done.returncode, "sightline coverage" in done.stdout) == (pytest.ExitCode.OK, False), done.stdout
