"""From a spec to the loss: both sources and both watchers know the KPI only from what was pushed."""

import json
import time

import pytest

from tests.support.waiting import wait_until

pytest.importorskip("starlette", reason="the extra `local` is not in this environment")

from sightline_core.cli import run
from sightline_investigation.watch.watcher import connect
from sightline_local.store.arrow_batches import SpanColumns
from tests.local.kit import add_span, running

pytestmark = pytest.mark.slow
SPEC = """\
version: sightline/v1
service: web
slos:
  - name: up
    objective: 99.9
    sli: {apm: {env: prod, operation: flask.request}}
    alerting: {notify: ["@ops"], ticket_alert: {disable: true}}
    kpis: [{metric: orders, where: {outcome: accepted}}, {metric: stock}, {metric: misspelt}]
"""
OTHERS = (
    ("env:qa", "outcome:accepted", "traffic:customer"),
    ("env:prod", "outcome:rejected", "traffic:customer"),
    ("env:prod", "outcome:accepted", "traffic:synthetic"),
    ("env:prod", "outcome:accepted", "traffic:load"),
)
GAPS = {"KPI misspelt": "no count with this name was found", "KPI stock": "it is a gauge, not a count"}


def store_outage(store, onset):
    """From the onset, `web` fails, and customers in prod get 1 order in ten seconds instead of 21."""
    spans = SpanColumns()
    for at in range(onset - 600, onset + 400, 2):
        add_span(spans, trace_lo=len(spans) + 1, env="prod", at=at, error=at >= onset)
    for at in range(onset - 600, onset + 400, 10):
        accepted = store.index.intern("orders", "count", ("env:prod", "outcome:accepted", "traffic:customer"))
        store.metrics.add(accepted, at, 21 if at < onset else 1)
        for tags in OTHERS:
            store.metrics.add(store.index.intern("orders", "count", tags), at, 50)
        store.metrics.set_gauge(store.index.intern("stock", "gauge", ("env:prod",)), at, 100 * (at < onset))
    store.offer_spans(spans)
    store.flush()


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    folder = tmp_path_factory.mktemp("losses")
    (folder / "web.yaml").write_text(SPEC)
    with running(folder / "data", evaluate_every_s=0.5) as found, pytest.MonkeyPatch.context() as patch:
        store_outage(found.store, int(time.time()) // 30 * 30 - 270)
        patch.setenv("DD_HOST", found.addresses["api"])
        assert run(["slo", "push", str(folder / "web.yaml"), "--project", "shop", "--yes"]) == 0
        wait_until(lambda: {each["overall_state"] for each in found.api("GET", "/api/v1/monitor")} == {"Alert"})
        yield found


@pytest.mark.parametrize("source", ["local", "datadog"])
@pytest.mark.parametrize("subject", ["what fires", "slo", "monitor"])
def test_the_command(backend, source, subject, *, capsys, monkeypatch, tmp_path):
    monitor = backend.api("GET", "/api/v1/monitor")[0]["id"]
    options = {"slo": ["--slo", "web-up"], "monitor": ["--monitor", str(monitor)]}.get(subject, [])
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DD_HOST", backend.addresses["api"])
    run(["investigate", "--json", "--source", source, *options])
    report = json.loads(capsys.readouterr().out)["data"]
    (loss,) = report["losses"]
    assert loss["kpi"] == "orders (outcome:accepted)"
    assert (loss["before"], loss["after"]) == pytest.approx((126, 6), abs=5)
    assert 380 <= loss["shortfall"] <= (report["window"]["end"] - report["window"]["start"]) / 500
    assert {gap["signal"]: gap["reason"] for gap in report["missing"] if "KPI" in gap["signal"]} == GAPS


@pytest.mark.parametrize("source", ["local", "datadog"])
def test_the_watcher(backend, source):
    watcher = connect({"DD_HOST": backend.addresses["api"]}, source=source)
    now = int(time.time() * 1000)
    watcher.poll(now)
    watcher.poll(now + 100_000)
    (incident,) = watcher.tracker.state.incidents
    (loss,) = incident.report.losses
    assert (loss.before, loss.after) == pytest.approx((126, 6), abs=5)
    assert {gap.signal: gap.reason for gap in incident.report.missing if "KPI" in gap.signal} == GAPS
