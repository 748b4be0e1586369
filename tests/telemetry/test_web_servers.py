"""Django, FastAPI and plain apps on gunicorn and uvicorn, stopped by SIGTERM."""

import socket
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support.waiting import wait_until
from tests.telemetry.servers import GUNICORN, LAUNCHERS, UVICORN, count, get, read_log, serving, stop

SERVERS = {
    "django-wsgi": f"{GUNICORN} --workers 2 --threads 2 django_app:wsgi",
    "django-preload": f"{GUNICORN} --workers 2 --preload django_app:wsgi",
    "django-asgi": f"{UVICORN} --workers 2 django_app:asgi",
    "fastapi": f"{UVICORN} --workers 2 fastapi_app:app",
    "fastapi-single": f"{UVICORN} fastapi_app:app",
    "fastapi-gunicorn": f"{GUNICORN} --workers 2 -k uvicorn.workers.UvicornWorker fastapi_app:app",
}
REQUESTS = [
    *[(f"/items/{number}?mail=ann@example.com", "/items/:id", 200) for number in range(20)],
    ("/shops/bern/v1/items/7?", "/shops/:shop/v1/items/:id", 200),
    ("/shops/bern/v1/items/7?refuse=1", "/shops/:shop/v1/items/:id", 503),
    ("/shops/bern/nowhere?", "unmatched", 404),
    ("/nowhere?", "unmatched", 404),
    ("/stream?", "/stream", 200),
    ("/stream?fail=1", "/stream", 500),
    ("/boom?", "/boom", 500),
    ("/hold?", "/hold", 200),
]
IN_CI = {("fastapi-single", "otel", "")}
SETUPS = [("none", ""), ("otel", ""), ("ddtrace", ""), *LAUNCHERS.items()]
CASES = [
    pytest.param(server, *setup, marks=pytest.mark.slow if (server, *setup) in IN_CI else pytest.mark.long)
    for server in SERVERS
    for setup in SETUPS
]


@pytest.mark.parametrize(("server", "mode", "launcher"), CASES)
def test_each_request_is_counted_traced_and_logged_once(server, mode, launcher, tmp_path):
    """Also the request that is running at SIGTERM, and also under the tracer's own launcher."""
    with serving(f"{launcher} {SERVERS[server]}", tmp_path, mode) as (state, process, port):
        with ThreadPoolExecutor(4) as pool:
            traces = list(pool.map(lambda request: get(port, request[0]), REQUESTS[:-1]))
            held = pool.submit(get, port, REQUESTS[-1][0])
            wait_until(lambda: read_log(tmp_path, place="hold"))
            stop(tmp_path, process)
        sent = {trace: request[1:] for trace, request in zip([*traces, held.result()], REQUESTS, strict=True)}

    logged = [(line["trace_id"], (line["route"], line["status"])) for line in read_log(tmp_path, message="request")]
    assert sorted(logged) == sorted(sent.items())
    notes = [line for line in read_log(tmp_path) if "wanted" in line]
    places = {"view": 42, "pool": 42, "stream": 4, "hold": 2} | ({"background": 42} if "fastapi" in server else {})
    assert Counter(line["place"] for line in notes) == places
    strays = {line["place"] for line in notes if line.get("trace_id") != line["wanted"]}
    # The launchers' spans end before these, so that a span in them starts a trace.
    assert strays <= ({"background", "stream"} if launcher else set())
    assert all(line["trace_id"] == line["wanted"] for line in read_log(tmp_path, message="note", place="stream"))
    # asyncio logs an exception that nobody retrieved when it is collected, outside of the request.
    errors = [line for line in read_log(tmp_path) if "exception" in line and line["logger"] != "asyncio"]
    # By route: under ddtrace-run with uvloop, a complete stream logs an error, too, also without Sightline.
    assert {sent[line["trace_id"]][0] for line in errors} == {"/boom", "/stream"}
    assert bool(read_log(tmp_path, message="lifespan ended")) == ("fastapi" in server)
    assert "ann@" not in (tmp_path / "log.jsonl").read_text()
    assert not [line for line in read_log(tmp_path, level="warning") if line["logger"].startswith(("sightl", "opent"))]
    if mode == "none":
        return

    wanted = Counter((route, f"{status // 100}xx", "load") for route, status in sent.values())
    for name in ("http.server.requests", "http.server.request.duration"):
        assert count(state, name, "http.route", "status_class", "traffic") == wanted
    entries = [span for span in state.spans() if span.parent_id == "00000000000000aa" and span.trace_id in sent]
    assert sorted(span.trace_id for span in entries) == sorted(sent)
    assert {line["span_id"] for line in notes} <= {span.span_id for span in state.spans()}
    assert {span.attributes["sightline.traffic"] for span in entries} == {"load"}
    if launcher:
        assert not {"wsgi.request", "asgi.request"} & {span.name for span in state.spans()}
        assert not [span for span in entries if "/:id" in span.resource], "monitors may use the names of these spans"
        return
    assert [span for span in state.spans() if span.kind == "server"] == entries
    for span in entries:
        route, status = sent[span.trace_id]
        assert (span.resource, span.error) == (f"GET {route}".removesuffix(" unmatched"), status >= 500)
    assert b"no mail to [email]" in state.every_byte()
    assert b"ann@" not in state.every_byte()


@pytest.mark.slow
@pytest.mark.parametrize("app", ["django_app:asgi", "fastapi_app:app"])
def test_an_aborted_upload_is_no_server_error(app, tmp_path):
    with serving(f"{UVICORN} {app}", tmp_path, "otel") as (state, process, port):
        with socket.create_connection(("127.0.0.1", port)) as client:
            client.sendall(b"POST /upload HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 9\r\n\r\nhalf")
        wait_until(lambda: read_log(tmp_path, message="request"))
        stop(tmp_path, process)
    assert count(state, "http.server.requests", "http.route", "status_class") == {("/upload", "4xx"): 1}


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["otel", "ddtrace"])
@pytest.mark.parametrize("command", [f"{GUNICORN} plain_app:wrap_wsgi()", f"{UVICORN} --factory plain_app:wrap_asgi"])
def test_a_plain_app_that_is_wrapped_twice_counts_once(command, mode, tmp_path):
    with serving(command, tmp_path, mode) as (state, process, port):
        traces = [get(port, f"/items/{number}?") for number in range(10)]
        stop(tmp_path, process)
    assert count(state, "http.server.requests", "http.route") == {("/items/:id",): 10}
    entries = [(span.trace_id, span.resource) for span in state.spans() if span.kind == "server"]
    assert sorted(entries) == sorted((trace, "GET /items/:id") for trace in traces)
    assert [line.get("trace_id") for line in read_log(tmp_path, message="note")] == [None, *traces]


@pytest.mark.slow
@pytest.mark.parametrize(("server", "protocol"), [(GUNICORN, "wsgi"), (UVICORN, "asgi")])
def test_an_app_that_is_not_wrapped_gets_one_warning(server, protocol, tmp_path):
    with serving(f"{server} plain_app:{protocol}", tmp_path, "otel") as (_, process, port):
        get(port, "/?")
        stop(tmp_path, process)
    [warning] = read_log(tmp_path, message="requests are neither traced nor counted")
    assert f"`app = telemetry.instrument_{protocol}(app)`" in warning["help"]


@pytest.mark.slow
def test_fastapi_s_own_telemetry_is_kept_and_its_histogram_is_named(tmp_path):
    """It has the name of ours, so the tag `traffic` must tell them apart."""
    command = f"{UVICORN} fastapi_app:app"
    with serving(command, tmp_path, "otel", FASTAPI_OTEL_AUTO_CONFIGURE="true") as (state, process, port):
        trace = get(port, "/items/1?")
        stop(tmp_path, process)
    entries = [span.name for span in state.spans() if span.kind == "server" and span.trace_id == trace]
    assert entries == ["GET /items/{id}"]
    assert count(state, "http.server.request.duration", "traffic")["load",] == 1
    assert len(read_log(tmp_path, message="OpenTelemetry records http.server.request.duration, too")) == 1


@pytest.mark.costly_except("False-ddtrace")
@pytest.mark.slow
@pytest.mark.parametrize("mode", LAUNCHERS)
@pytest.mark.parametrize("mounted", [False, True])
def test_flask_counts_once_under_a_launcher_or_in_another_app(mode, mounted, tmp_path):
    command = f"{UVICORN} --factory flask_app:mount" if mounted else f"{LAUNCHERS[mode]} {GUNICORN} flask_app:wsgi"
    with serving(command, tmp_path, mode) as (state, process, port):
        trace = get(port, "/items/1?")
        stop(tmp_path, process)
    assert count(state, "http.server.requests", "http.route") == {("/items/:id",): 1}
    assert sum(span.kind == "server" and span.trace_id == trace for span in state.spans()) == 1
    assert [line["trace_id"] for line in read_log(tmp_path, message="request")] == [trace]
