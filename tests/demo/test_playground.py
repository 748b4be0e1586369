"""The demo's backend with the services' real switches, but without the shop's traffic."""

import contextlib
import json
import time
from functools import partial

import pytest
from flask import Flask

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_core.shop_files import shop_path
from sightline_demo.playground.faults import FAULTS
from sightline_demo.playground.history import GAP_S, generate_history
from sightline_demo.playground.restart import start_again
from sightline_demo.playground.routes import attach
from sightline_demo.playground.story import read_message
from sightline_demo.playground.switches import Shop, read_shop
from sightline_local.config.group_states import Event
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from sightline_service import problems
from sightline_service.faults import Faults
from tests.local.kit import add_log, add_span, running, total
from tests.support.conformance import ROOT
from tests.support.mock_server import MockServer

TOKEN = "of-the-shop"
DEMO = "/api/local/v1/demo"
SWITCH = f"{DEMO}/faults/failing_payment"


@contextlib.contextmanager
def playground(folder, token=TOKEN, releases=None, **options):
    faults = Faults(tuple(fault.name for fault in FAULTS), TOKEN)
    app = Flask("shop")
    problems.install(app, problems.Problem.response, None)
    app.register_blueprint(faults.blueprint())

    def forward(request):
        return app.test_client().open(
            request.path, method=request.method, headers=[*request.headers], data=request.data
        )

    with MockServer(forward) as server:
        shop = Shop("demo", {fault.service: f"http://127.0.0.1:{server.port}" for fault in FAULTS}, token)
        with running(folder, attach_demo=partial(attach, shop, releases=releases), **options) as backend:
            backend.shop = shop
            yield backend


def list_on(backend):
    return [fault["name"] for fault in backend.api("GET", DEMO)["faults"] if fault["since"]]


@pytest.mark.slow
def test_each_slo_has_a_budget_and_a_report_that_is_labelled(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    with playground(tmp_path / "data") as backend:
        monkeypatch.setenv("DD_HOST", backend.addresses["api"])
        assert run(["slo", "push", str(shop_path("slo/specs/shop")), "--project", "shop"]) == 0
        rows = backend.api("GET", "/api/local/v1/slos")["slos"]
        assert len(rows) > 10
        assert [row["name"] for row in rows if row["partial_data_s"] or not 20 < row["budget_remaining"] < 100] == []
        capsys.readouterr()
        assert run(["slo", "report", str(shop_path("slo/specs/shop/payments.yaml")), "--project", "shop"]) == 0
        report = capsys.readouterr().out
        assert "3 met." in report
        assert "with generated history until" in report
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        assert run(["datadog", "push", str(ROOT / "platform/demo/audit"), "--project", "audit-example", "--yes"]) == 0
        assert run(["audit", "--team", "billing"]) == 1
        assert "3 monitors, 0 SLOs: 2 cannot fire, 1 reaches nobody" in capsys.readouterr().out
        now = int(time.time())
        assert total(backend.store, "sum:http.server.requests{*}.as_count()", now - GAP_S - 60, now) is None
        assert total(backend.store, "sum:http.server.requests{!history:generated}.as_count()") is None
        assert backend.api("GET", "/api/local/v1/contents")["first"] is None


@pytest.mark.slow
@pytest.mark.parametrize("content", ["history", "log"])
def test_only_an_empty_store_gets_a_history(tmp_path, content):
    now = int(time.time())
    with contextlib.closing(Store.open(tmp_path)) as store:
        if content == "history":
            generate_history(store, "demo", now - 60)
        else:
            columns = LogColumns()
            add_log(columns, at=now - 60)
            store.offer_logs(columns)
        before = total(store, "sum:http.server.requests{*}.as_count()")
        generate_history(store, "demo", now)
        assert total(store, "sum:http.server.requests{*}.as_count()") == before
        assert (before is None) == (content == "log")


@pytest.mark.costly
@pytest.mark.slow
def test_a_switch_reaches_its_service_is_a_change_and_survives_a_restart(tmp_path):
    with playground(tmp_path) as backend:
        for on in (True, True, False, True):
            backend.api("POST", SWITCH, {"on": on})
            assert list_on(backend) == [fault.name for fault in backend.shop.list_active()] == ["failing_payment"] * on
        events = backend.api("GET", "/api/local/v1/events")["events"]
        assert [event["title"] for event in events] == ["Feature flag failing_payment was changed"] * 3
    with playground(tmp_path) as backend:
        assert list_on(backend) == ["failing_payment"]


@pytest.mark.slow
def test_the_page_has_the_guards_of_the_console_and_keeps_the_token(tmp_path):
    on = b'{"on": true}'
    with playground(tmp_path, token="another", api_key="key") as backend:
        send = partial(backend.send, "api", "POST", DD_API_KEY="key")
        answers = [
            (403, backend.send("api", "POST", SWITCH, on)),
            (403, backend.send("api", "GET", DEMO)),
            (403, send(SWITCH, on, Origin="https://elsewhere.example")),
            (403, send(f"{DEMO}/restart", b"{}", Origin="null")),
            (403, send(SWITCH, on, Host="elsewhere.example")),
            (405, backend.send("api", "GET", f"{DEMO}/restart", DD_API_KEY="key")),
            (404, send(f"{DEMO}/faults/other", on)),
            (404, send(f"{DEMO}/releases/bad", on)),
            (400, send(SWITCH, b'{"on": "yes"}')),
            (502, send(SWITCH, on)),
        ]
        assert [answer.status for _, answer in answers] == [status for status, _ in answers]
        assert b"the same SIGHTLINE_ADMIN_TOKEN" in answers[-1][1].data
        shown = backend.send("api", "GET", DEMO, DD_API_KEY="key").data
        assert not any(fault["since"] for fault in json.loads(shown)["faults"])
        assert json.loads(shown)["release"] is None
        assert not any(b"another" in data for data in (shown, *(answer.data for _, answer in answers)))


@pytest.mark.slow
def test_another_backend_has_no_such_page(tmp_path):
    with running(tmp_path) as backend:
        contents = backend.api("GET", "/api/local/v1/contents")
        assert (contents["has_demo"], contents["generated_until"]) == (False, None)
        assert backend.send("api", "POST", SWITCH, b'{"on": true}').status == 404


@pytest.mark.slow
def test_starting_again_deletes_only_the_recent_data_of_the_shop_even_if_it_is_sent_again(tmp_path):
    now = int(time.time())
    earlier = now - 120

    def send_counts(value):
        points = [{"timestamp": earlier, "value": value}]
        series = [{"metric": "sold", "type": 1, "tags": [f"env:{env}"], "points": points} for env in ("demo", "mine")]
        backend.api("POST", "/api/v2/series", {"series": series})

    with playground(tmp_path) as backend:
        history = total(backend.store, "sum:http.server.requests{*}.as_count()")
        send_counts(5)
        spans, logs = SpanColumns(), LogColumns()
        for env, at in (("demo", earlier), ("mine", earlier), ("demo", now + 30)):
            add_span(spans, env=env, at=at)
            add_log(logs, env=env, at=at)
        backend.store.offer_spans(spans)
        backend.store.offer_logs(logs)
        backend.backend.group_states.add_event(Event(now * 1000, "Mine", "", "monitor", tags=("team:mine",)))
        backend.api("POST", "/api/v1/events", {"title": "A note", "tags": ["env:demo"]})
        for kind in ("opened", "recovered"):
            tags = ["env:demo", "source:sightline", "incident:a", f"kind:{kind}"]
            backend.api("POST", "/api/v1/events", {"title": kind, "tags": tags})
        backend.api("POST", SWITCH, {"on": True})
        backend.shop.switch(FAULTS[1], on=True)

        start_again(backend.backend, backend.shop, sleep=lambda _: None)
        send_counts(6)

        assert backend.shop.list_active() == list_on(backend) == []
        assert backend.api("GET", DEMO)["message"] is None
        assert total(backend.store, "sum:sold{env:demo}.as_count()") is None
        assert total(backend.store, "sum:sold{env:mine}.as_count()") == 6
        assert total(backend.store, "sum:http.server.requests{*}.as_count()") == history
        assert backend.store.rows("SELECT env, start_ns // 1000000000 FROM spans ORDER BY 2") == [
            ("mine", earlier),
            ("demo", now + 30),
        ]
        assert backend.count("logs", "message = 'hello'") == 2
        events = backend.api("GET", f"/api/v1/events?start={earlier}&end={now + 60}")["events"]
        assert sorted(event["title"] for event in events) == ["A note", "Mine"]


def test_a_message_is_read_up_to_its_links_which_lose_their_host():
    text = "Impact: a\nAction: b\nCommit: https://example.com/c\nCause: http://127.0.0.1:1/#/x?y=1\nError: d"
    message = read_message({"tags": ["incident:i", "kind:opened"], "text": text, "title": "t", "date_happened": 1})
    assert message.lines == ("Impact: a", "Action: b", "Commit: https://example.com/c")
    assert (message.links, message.incident, message.is_last) == ({"Cause": "#/x?y=1"}, "i", False)


def test_missing_variables_of_the_shop_are_named():
    with pytest.raises(SightlineError) as error:
        read_shop({"SIGHTLINE_ENV": "demo", "SIGHTLINE_CART_URL": "http://cart", "SIGHTLINE_CATALOG_URL": "catalog"})
    named = "SIGHTLINE_PAYMENTS_URL, SIGHTLINE_CATALOG_URL, SIGHTLINE_FULFILMENT_URL, SIGHTLINE_ADMIN_TOKEN"
    assert error.value.where == named
