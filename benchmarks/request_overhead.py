"""CPU time that telemetry adds to a request, beside the bare tracer. The aim is as much; 1.25 times is a miss.

The bare tracer is the vendor's integration of the framework at its defaults: `ddtrace.patch`, or OpenTelemetry's
instrumentor with the SDK's providers and OTLP exporters of spans and metrics. Sightline is at its defaults, too, so it
also scrubs and writes an access log. Each variant is a process that calls its app without a server. They take turns;
a turn ends when its telemetry is exported, and the time of all threads counts.

The apps `jinja` (on Flask) and `django` render a page with ten includes. Of the bare tracers, only ddtrace on Flask
has a span for that. The others are given one, and the ratio to them without it has a column of its own.
"""

import argparse
import asyncio
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack, nullcontext, suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib import import_module
from typing import Any

from sightline_core.loopback import without_vendor_env

TARGET = 1.25
VARIANTS = ("plain", "bare", "defaults", "sightline", "no-log")
FRAMEWORKS = {"flask": "flask", "fastapi": "fastapi", "jinja": "flask", "django": "django"}
"""The framework of each app."""
TEMPLATES = {"page.html": '{% for item in items %}{% include "row.html" %}{% endfor %}', "row.html": "<li>{{ item }}"}
HEADERS = {"host": "shop.example.com", "user-agent": "Mozilla/5.0 (X11; Linux x86_64) Firefox/140.0", "accept": "*/*"}


type OpenSpan = Callable[[], AbstractContextManager[object]]
urlpatterns: list[Any] = []


def configure_django() -> None:
    from django.conf import settings

    loaders = [("django.template.loaders.cached.Loader", [("django.template.loaders.locmem.Loader", TEMPLATES)])]
    engine = {"BACKEND": "django.template.backends.django.DjangoTemplates", "OPTIONS": {"loaders": loaders}}
    settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], TEMPLATES=[engine])


def create_django_app(open_span: OpenSpan) -> Any:
    from django.core.wsgi import get_wsgi_application
    from django.shortcuts import render
    from django.urls import path

    def view(request: Any, number: int) -> Any:
        with open_span():
            return render(request, "page.html", {"items": [str(number)] * 10})

    urlpatterns.append(path("items/<int:number>", view))
    return get_wsgi_application()


def create_jinja_app(open_span: OpenSpan) -> Any:
    from flask import Flask, render_template
    from jinja2 import DictLoader

    def view(number: int) -> str:
        with open_span():
            return render_template("page.html", items=[str(number)] * 10)

    app = Flask("shop")
    app.jinja_loader = DictLoader(TEMPLATES)
    app.get("/items/<int:number>")(view)
    return app


def create_app(name: str, open_span: OpenSpan = nullcontext) -> Any:
    if name == "django":
        return create_django_app(open_span)
    if name == "jinja":
        return create_jinja_app(open_span)

    def view(number: int) -> dict[str, int]:
        return {"number": number}

    async def async_view(number: int) -> dict[str, int]:
        return view(number)

    if name == "flask":
        app = import_module("flask").Flask("shop")
        app.get("/items/<int:number>")(view)
    else:
        app = import_module("fastapi").FastAPI()
        app.get("/items/{number}")(async_view)
    return app


def set_up(name: str, mode: str, variant: str) -> tuple[Any, Callable[[], object]]:
    """Return the app, and what exports its telemetry."""
    framework = FRAMEWORKS[name]
    if framework == "django":
        configure_django()
    if variant == "plain":
        return create_app(name), lambda: None
    if variant not in {"bare", "defaults"}:
        from sightline_telemetry import configure_from_env

        telemetry = configure_from_env()
        instrument = telemetry.instrument_asgi if framework == "fastapi" else telemetry.instrument_wsgi
        return instrument(create_app(name), access_log=variant != "no-log"), telemetry.flush
    if mode == "ddtrace":
        import_module("ddtrace").patch(**{framework: True})
        tracer = import_module("ddtrace.trace").tracer
        if variant == "bare" and name == "django":
            return create_app(name, partial(tracer.trace, "render", resource="page.html")), tracer.flush
        return create_app(name), tracer.flush
    from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk.metrics import MeterProvider
    from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor

    spans, metrics = TracerProvider(), MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter())])
    spans.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    open_span: OpenSpan = nullcontext
    if variant == "bare":
        open_span = partial(spans.get_tracer("shop").start_as_current_span, "render", attributes={"name": "page.html"})
    module = import_module(f"opentelemetry.instrumentation.{framework}")
    if framework == "django":
        module.DjangoInstrumentor().instrument(tracer_provider=spans, meter_provider=metrics)
        app = create_app(name, open_span)
    else:
        app = create_app(name, open_span)
        instrumentor = module.FlaskInstrumentor if framework == "flask" else module.FastAPIInstrumentor
        instrumentor.instrument_app(app, tracer_provider=spans, meter_provider=metrics)
    return app, lambda: (spans.force_flush(), metrics.force_flush())


def call_wsgi(app: Any, paths: list[str]) -> None:
    from werkzeug.test import create_environ

    def start(status: str, *_: object) -> None:
        assert status == "200 OK"

    environ = create_environ(headers=HEADERS)
    for path in paths:
        body = app(environ | dict.fromkeys(("PATH_INFO", "RAW_URI", "REQUEST_URI"), path), start)
        assert b"".join(body)
        body.close()


async def call_asgi(app: Any, paths: list[str]) -> None:
    async def receive() -> dict[str, str]:
        return {"type": "http.request"}

    async def send(message: dict[str, Any]) -> None:
        assert message.get("status", 200) == 200

    headers = [(name.encode(), value.encode()) for name, value in HEADERS.items()]
    scope = {"type": "http", "http_version": "1.1", "method": "GET", "scheme": "http", "query_string": b""}
    for path in paths:
        await asyncio.create_task(app({**scope, "path": path, "headers": headers}, receive, send))


def take_turns(name: str, mode: str, variant: str) -> None:
    """For each count of requests in the input, print the microseconds of a request. No path occurs twice."""
    app, flush = set_up(name, mode, variant)
    for turn, count in enumerate(map(int, sys.stdin)):
        paths = [f"/items/{turn * count + number}" for number in range(count)]
        started = time.process_time()
        if name == "fastapi":
            asyncio.run(call_asgi(app, paths))
        else:
            call_wsgi(app, paths)
        flush()
        print((time.process_time() - started) / count * 1e6, flush=True)


class Sink(BaseHTTPRequestHandler):
    """Accepts whatever is sent."""

    def do_POST(self) -> None:
        """Read the body and answer."""
        self.rfile.read(int(self.headers.get("content-length", 0)))
        self.send_response_only(200)
        body = b"" if self.path.startswith("/v1/") else b"{}"
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        with suppress(ConnectionError):
            self.wfile.write(body)

    do_GET = do_PUT = do_POST


def measure(name: str, mode: str, env: dict[str, str], options: argparse.Namespace) -> list[float]:
    """Return the median of each variant and then of the baseline, without two turns to warm up."""
    environments = dict.fromkeys(VARIANTS, env)
    if options.baseline is not None:
        environments["baseline"] = env | {"PYTHONPATH": options.baseline}
    with ExitStack() as stack:
        times: dict[Any, list[float]] = {}
        for variant, own_env in environments.items():
            command = [sys.executable, __file__, "--child", name, mode, variant]
            child = subprocess.Popen(command, env=own_env, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            times[stack.enter_context(child)] = []
        for _ in range(options.turns + 2):
            for process, found in times.items():
                print(options.requests, file=process.stdin, flush=True)
                found.append(float(process.stdout.readline()))
    return [statistics.median(found[2:]) for found in times.values()]


def format_times(plain: float, *totals: float) -> str:
    bare, defaults, ours, quiet, *baseline = (total - plain for total in totals)
    columns = f"{plain:7.0f}{bare:7.0f}{ours:12.0f}{ours / bare:7.2f}{quiet / bare:20.2f}{ours / defaults:13.2f}"
    columns += "".join(f"{added:11.0f}" for added in baseline)
    return f"{columns}  MISSED" if ours > TARGET * bare else columns


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--turns", type=int, default=41)
    parser.add_argument("--requests", type=int, default=500, help="in a turn; fewer suit a busy machine")
    parser.add_argument("--apps", nargs="+", choices=FRAMEWORKS, default=FRAMEWORKS)
    parser.add_argument("--baseline", metavar="FOLDER", help="also measure the `sightline_telemetry` in this folder")
    parser.add_argument("--child", nargs=3, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.child:
        take_turns(*options.child)
        return
    sink = ThreadingHTTPServer(("127.0.0.1", 0), Sink)
    threading.Thread(target=sink.serve_forever, daemon=True).start()
    with tempfile.TemporaryDirectory() as folder, socket.socket(type=socket.SOCK_DGRAM) as statsd:
        statsd.bind(("127.0.0.1", 0))
        env = {key: value for key, value in without_vendor_env(os.environ).items() if not key.startswith("SIGHTLINE_")}
        env |= {
            "DD_SERVICE": "shop",
            "DD_TRACE_AGENT_URL": f"http://127.0.0.1:{sink.server_port}",
            "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{sink.server_port}",
            "DD_DOGSTATSD_URL": f"udp://127.0.0.1:{statsd.getsockname()[1]}",
            "DD_INSTRUMENTATION_TELEMETRY_ENABLED": "false",  # reports to the vendor
            "SIGHTLINE_LOG_FILE": f"{folder}/log.jsonl",
        }
        heading = "µs a request        app  +bare  +Sightline  ratio  without access log  to defaults"
        print(f"{heading}  +baseline" if options.baseline else heading)
        for name in options.apps:
            for mode in ("otel", "ddtrace"):
                times = measure(name, mode, env | {"SIGHTLINE_TELEMETRY": mode}, options)
                print(f"{name:8}{mode:8}{format_times(*times)}", flush=True)


if __name__ == "__main__":
    main()
