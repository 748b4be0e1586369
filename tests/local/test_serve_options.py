"""The options of `sightline local serve` for other origins, retention and size."""

import random

import pytest

from sightline_core.cli import run
from sightline_local.store import Retention, Store
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.kit import NOW, add_log, add_span, running, total

PAGE = "http://localhost:5173"


def test_options_become_settings(monkeypatch):
    started = []
    monkeypatch.setattr("sightline_local.server.run", lambda settings, _: started.append(settings))
    options = "--retention 2h --metrics-retention 7d --max-size 1.5GB --allow-origin HTTPS://App.test:443/"
    assert run(["local", "serve", *options.split()]) == run(["local", "serve"]) == 0
    assert started[0].retention == Retention(7200, 7200, 7 * 86400, max_bytes=1_500_000_000)
    assert started[0].allow_origins == ("https://app.test",)
    assert started[1].retention == Retention()


@pytest.mark.parametrize(
    "option",
    [
        "--max-size=1MB",
        "--max-size=500",
        "--retention=0",
        "--allow-origin=*",
        "--allow-origin=null",
        f"--allow-origin={PAGE}/app",
    ],
)
def test_invalid_values_are_refused(option, monkeypatch, capsys):
    monkeypatch.setattr("sightline_local.server.run", lambda *_: None)
    assert run(["local", "serve", option]) != 0
    assert option.partition("=")[0] in capsys.readouterr().err


@pytest.mark.slow
def test_an_allowed_origin_reaches_only_the_intake(tmp_path):
    with running(tmp_path, allow_origins=(PAGE,)) as backend:
        for method, headers in (("OPTIONS", {"access_control_request_method": "POST"}), ("POST", {})):
            request = ("otlp", method, "/v1/traces", b"{}")
            response = backend.send(*request, origin=PAGE, content_type="application/json", **headers)
            assert (response.status, response.headers["access-control-allow-origin"]) == (200, PAGE)
            assert backend.send(*request, origin=PAGE + "0", **headers).status == 403
        assert backend.send("api", "GET", "/api/v1/monitor", origin=PAGE).status == 403


@pytest.mark.slow
def test_the_oldest_logs_make_room(tmp_path, clock):
    store, logs = Store.open(tmp_path, clock=clock), LogColumns()
    noise = random.Random(1)
    for second in range(100):
        add_log(logs, at=NOW + second, message=noise.randbytes(15_000).hex())
    store.offer_logs(logs)
    store.close()
    store = Store.open(tmp_path, clock=clock, retention=Retention(max_bytes=3_000_000))
    store.metrics.add(1, NOW, 1)
    store.flush()
    assert store.rows("SELECT count(*) BETWEEN 45 AND 55, max(at_ns) FROM logs") == [(True, (NOW + 99) * 10**9)]
    store.close()


def measure(directory):
    return sum(path.stat().st_size for path in directory.rglob("*"))


@pytest.mark.costly
def test_the_size_holds_and_metrics_outlive_spans_and_logs(tmp_path, clock):
    store = Store.open(tmp_path, clock=clock, retention=Retention(max_bytes=50_000_000))
    noise = random.Random(1)
    for second in range(40):
        spans, logs = SpanColumns(), LogColumns()
        for _ in range(200):
            add_span(spans, at=NOW + second, tags=f'{{"a":"{noise.randbytes(4000).hex()}"}}')
            add_log(logs, at=NOW + second, message=noise.randbytes(4000).hex())
        assert store.offer_spans(spans)
        assert store.offer_logs(logs)
        store.flush()
        assert measure(tmp_path) <= 50_000_000
    assert store.rows("SELECT max(start_ns) FROM spans") == [((NOW + 39) * 10**9,)]
    assert total(store, "sum:trace.flask.request.hits{*}.as_count()") == 8000
    assert store.write_failures == (0, "")
    store.close()


@pytest.mark.costly
def test_the_size_holds_for_metrics_alone(tmp_path, clock):
    store = Store.open(tmp_path, clock=clock, retention=Retention(max_bytes=20_000_000))
    noise = random.Random(1)
    for second in range(80):
        for series in range(40_000):
            store.metrics.add(series, NOW + second, noise.random())
        store.flush()
        assert measure(tmp_path) <= 20_000_000
    assert store.rows("SELECT max(ts), min(ts) > ? FROM counts", [NOW]) == [(NOW + 79, True)]
    assert store.write_failures == (0, "")
    store.close()
