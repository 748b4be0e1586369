"""Routes and the middleware, without servers."""

import asyncio
from collections import Counter

import pytest
from hypothesis import given, seed
from hypothesis import strategies as st

from sightline_telemetry import Settings, Telemetry, current_ids, routes
from sightline_telemetry.providers.none import NoTracing
from sightline_telemetry.request import MAX_ROUTES
from tests.telemetry.receivers import receiver
from tests.telemetry.scripts import environment, run_script


class Requests(Counter):
    def emit(self, instrument, value, attributes):
        if instrument.kind == "counter":
            self[attributes["http.route"], attributes["status_class"]] += value


def instrument(app, protocol="wsgi", **options):
    counted = Requests()
    telemetry = Telemetry(Settings("app", strict_signals=True), NoTracing(), counted)
    return getattr(telemetry, f"instrument_{protocol}")(app, access_log=False, **options), counted


def call(app, path="/"):
    app({"REQUEST_METHOD": "GET", "PATH_INFO": path}, lambda *_: None).close()


def answer(status):
    return lambda _, start: start(status, []) or [b""]


@pytest.mark.parametrize(
    ("pattern", "route"),
    [
        ("", "/"),
        ("admin/auth/user/<path:object_id>/change/", "/admin/auth/user/:object_id/change/"),
        ("admin/(?P<app_label>auth|sites)/$", "/admin/:app_label/"),
        (r"^users/(?P<pk>[^/.)]+)\.(?P<format>[a-z0-9]+)/?$", "/users/:pk.:format/"),
        (r"^archive/([0-9]{4})/\d{1,2}/.*\Z", "/archive/:arg/:arg/:arg"),
        (r"^comments/(?:page-(?P<page>\d+)/)?$", "/comments/:page"),
        ("robots.txt", "/robots.txt"),
    ],
)
def test_django_patterns(pattern, route):
    assert routes.from_django(pattern) == route


@seed(1)
@given(st.lists(st.tuples(st.text("abc_", min_size=1), st.booleans()), max_size=5))
def test_all_frameworks_spell_a_route_alike(segments):
    def spell(form):
        return "/".join(form % name if is_variable else name for name, is_variable in segments)

    found = {routes.from_template(f"/{spell(form)}") for form in ("{%s}", "{%s:int}", "<%s>", "<int:%s>", ":%s")}
    found |= {routes.from_django(spell(form)) for form in ("<slug:%s>", r"(?P<%s>(a|[)])\d{2})")}
    assert found == {f"/{spell(':%s')}"}


def test_requests_beyond_the_limit_of_routes_still_count():
    app, counted = instrument(answer("500 Error"), route=lambda environ: environ["PATH_INFO"])
    for number in [*range(MAX_ROUTES + 10), 0]:
        call(app, f"/{number}")
    assert (counted.total(), counted["other", "5xx"], counted["/0", "5xx"]) == (MAX_ROUTES + 11, 10, 2)


@pytest.mark.slow
@pytest.mark.parametrize(("status", "status_class"), [("101 Switching", "2xx"), ("999 Denied", "5xx")])
def test_an_unusual_status_and_a_failing_route_function_lose_no_request(status, status_class):
    app, counted = instrument(answer(status), route=lambda environ: environ["missing"])
    call(app)
    assert counted == {("unmatched", status_class): 1}


@pytest.mark.parametrize("kind", ["websocket", "lifespan"])
def test_other_protocols_pass_unchanged(kind):
    seen = []

    async def inner(*arguments):
        seen.append(arguments)

    app, counted = instrument(inner, "asgi")
    asyncio.run(app({"type": kind}, "receive", "send"))
    assert (seen, counted) == ([({"type": kind}, "receive", "send")], {})


def test_what_follows_a_response_does_not_change_it():
    """Neither a background task that fails, nor a request that inherits its context."""
    traces = []

    async def inner(scope, _receive, send):
        traces.append(current_ids().trace_id)
        await send({"type": "http.response.start", "status": 200})
        await send({"type": "http.response.body"})
        if scope["path"] == "/first":
            await asyncio.create_task(get("/second"))
            raise RuntimeError("background")

    def get(path):
        return app({"type": "http", "method": "GET", "path": path}, None, lambda _: asyncio.sleep(0))

    app, counted = instrument(inner, "asgi")
    with pytest.raises(RuntimeError, match="background"):
        asyncio.run(get("/first"))
    assert (counted, len(set(traces))) == ({("unmatched", "2xx"): 2}, 2)


OVERLAPPING = """
import threading
from sightline_telemetry import configure_from_env

telemetry = configure_from_env("payments")
from flask import Flask
app = Flask("payments")
telemetry.instrument_flask(app)
telemetry.instrument_flask(app)

def call(method, path):
    options = {"method": method, "headers": {"traceparent": f"00-{'a' * 32}-{'b' * 16}-01"}, "buffered": True}
    thread = threading.Thread(target=app.test_client().open, args=(path,), kwargs=options)
    thread.start()
    thread.join()
    return ""

app.get("/healthz", endpoint="health")(lambda: call("POST", "/payments/1"))
app.post("/payments/<int:key>", endpoint="pay")(lambda key: call("DELETE", "/payments/1"))
app.delete("/payments/<int:key>", endpoint="cancel")(lambda key: "")
call("GET", "/healthz")
"""


@pytest.mark.slow
def test_overlapping_requests_of_one_trace_are_each_named(tmp_path):
    """The filter gets them from ddtrace together, such as a payment that hangs and its cancellation."""
    with receiver() as state:
        run_script(OVERLAPPING, tmp_path, environment(state, "ddtrace"))
    assert {span.name for span in state.spans()} == {"flask.request", "flask.application", "flask.response"}
    entries = sorted((span.resource, span.attributes["http.route"]) for span in state.spans() if span.kind == "server")
    assert entries == [("DELETE /payments/:key", "/payments/:key"), ("POST /payments/:key", "/payments/:key")]


@pytest.mark.parametrize(
    ("waited_s", "uploading", "expected"), [(1, False, "4xx"), (5, False, "5xx"), (5, True, "4xx")]
)
def test_a_client_that_gives_up_on_a_hanging_view_is_a_bad_request(monkeypatch, waited_s, uploading, expected):
    messages = [{"type": "http.request", "more_body": uploading}, {"type": "http.disconnect"}]

    async def inner(_scope, receive, _send):
        while messages:
            await receive()

    monkeypatch.setattr("sightline_telemetry.request.Request.elapsed_s", waited_s)
    app, counted = instrument(inner, "asgi")
    asyncio.run(app({"type": "http", "method": "GET", "path": "/"}, lambda: asyncio.sleep(0, messages.pop(0)), None))
    assert counted == {("unmatched", expected): 1}
