"""One pod of the live shop: Flask, requests, psycopg and redis-py with their OpenTelemetry instrumentations."""

import base64
import contextlib
import importlib
import json
import logging
import random
import re
import signal
import socket
import sys
import sysconfig
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace

import flask
import psycopg_pool
import redis
import requests
import waitress
from google.protobuf.json_format import MessageToDict
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.common import _log_encoder, trace_encoder
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.instrumentation.psycopg import PsycopgInstrumentor
from opentelemetry.instrumentation.redis import RedisInstrumentor
from opentelemetry.instrumentation.requests import RequestsInstrumentor
from opentelemetry.sdk import _logs, resources
from opentelemetry.sdk._logs.export import BatchLogRecordProcessor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor

HISTORY = "SELECT id, total FROM orders WHERE customer = %s ORDER BY created DESC LIMIT 10"


class Pod:
    """The handlers of all services. A release's patch may replace any attribute before the pod serves."""

    def __init__(self, settings: dict) -> None:
        self.settings = settings
        self.service = settings["resource"]["service.name"]
        self.log = logging.getLogger(self.service)
        self.timeout = 4 if self.service == "storefront" else 2.5
        login = f"host=shop-db port={settings['database_port']} dbname=postgres user={self.service} password=first"
        self.pool = psycopg_pool.ConnectionPool(login, min_size=4, timeout=2, open=False, kwargs={"autocommit": True})
        self.cache = redis.Redis("shop-cache", settings["cache_port"], socket_timeout=1, retry=None)
        self.routes = {
            "storefront": {
                "GET /products/<int:key>": lambda key: self.call("GET", "catalog", f"/products/{key}"),
                "GET /history/<int:key>": lambda key: self._signed_in(key, "GET", "orders", f"/orders/{key}"),
                "POST /cart/<int:key>": lambda key: self._signed_in(key, "POST", "carts", f"/carts/{key}"),
                "POST /checkout/<int:key>": lambda key: self._signed_in(key, "POST", "orders", f"/orders/{key}"),
            },
            "catalog": {"GET /products/<int:key>": self._product},
            "accounts": {
                "GET /customers/<int:key>": lambda key: self.query("SELECT * FROM customers WHERE id = %s", key)
            },
            "carts": {
                "GET /carts/<int:key>": lambda key: {"items": self.cache.llen(f"cart:{key}")},
                "POST /carts/<int:key>": lambda key: {"items": self.cache.rpush(f"cart:{key}", key % 60)},
            },
            "orders": {
                "GET /orders/<int:key>": lambda key: self.query(HISTORY, key),
                "POST /orders/<int:key>": self._order,
            },
        }[self.service]

    def call(self, method: str, host: str, path: str) -> dict | list:
        """Call a service; an error status raises."""
        with requests.Session() as session:
            session.trust_env = False
            response = session.request(method, f"http://{host}:{self.settings['port']}{path}", timeout=self.timeout)
        response.raise_for_status()
        return response.json()

    def query(self, statement: str, *values: object) -> list:
        """Run a statement on a pooled connection and return its rows."""
        with self.pool.connection() as connection:
            return connection.execute(statement, values).fetchall()

    def _signed_in(self, key: int, method: str, host: str, path: str) -> dict | list:
        self.call("GET", "accounts", f"/customers/{key}")
        return self.call(method, host, path)

    def _product(self, key: int) -> list:
        try:
            if cached := self.cache.get(f"product:{key % 60}"):
                return json.loads(cached)
        except redis.RedisError as error:
            self.log.warning("cache read failed: %s", error)
        rows = self.query("SELECT name, price FROM products WHERE id = %s", key % 60)
        try:
            self.cache.set(f"product:{key % 60}", json.dumps(rows), ex=45)
        except redis.RedisError as error:
            self.log.warning("cache write failed: %s", error)
        return rows

    def _order(self, key: int) -> list:
        self.call("GET", "carts", f"/carts/{key}")
        price = self.call("GET", "catalog", f"/products/{key}")[0][1]
        self.call("POST", "api.payments.example", "/v1/charges")
        rows = self.query("INSERT INTO orders (customer, total) VALUES (%s, %s) RETURNING id", key, price)
        self.log.info("order %s placed", rows[0][0])
        return rows


def exporter(path: Path, encode: Callable) -> SimpleNamespace:
    """Return an exporter of OTLP JSON lines. Paths in stack traces are rewritten, so that none shows a patch."""

    def export(batch: list) -> None:
        line = json.dumps(MessageToDict(encode(batch), use_integers_for_enums=True))
        ids = r'("(?:traceId|spanId|parentSpanId)": ")([^"]+)'
        line = re.sub(ids, lambda found: found[1] + base64.b64decode(found[2]).hex(), line)
        line = re.sub(re.escape(str(Path(__file__).parent)) + r"/\w+\.py", "/app/service.py", line)
        with path.open("a") as file:
            print(line.replace(sysconfig.get_path("purelib"), "/app/lib").replace(sys.base_prefix, "/usr"), file=file)

    return SimpleNamespace(export=export, shutdown=lambda: None)


def main(settings: dict) -> None:
    def resolve(host: str, port: int, *_: object, **__: object) -> list:
        """Stand in for the cluster's DNS and load balancing; no name reaches a real resolver."""
        addresses = json.loads(Path(settings["hosts"]).read_text()).get(host, [host] * host.startswith("127."))
        if not addresses:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (random.SystemRandom().choice(addresses), int(port)))]

    socket.getaddrinfo = resolve
    resource = resources.Resource.create(settings["resource"])
    prefix = f"{settings['folder']}/{settings['resource']['k8s.pod.name']}"
    tracing = TracerProvider(resource=resource)
    tracing.add_span_processor(BatchSpanProcessor(exporter(Path(f"{prefix}.traces.jsonl"), trace_encoder.encode_spans)))
    trace.set_tracer_provider(tracing)
    logs = _logs.LoggerProvider(resource=resource)
    logs.add_log_record_processor(
        BatchLogRecordProcessor(exporter(Path(f"{prefix}.logs.jsonl"), _log_encoder.encode_logs))
    )
    logging.basicConfig(level=logging.INFO, format="%(message)s", handlers=[_logs.LoggingHandler(logger_provider=logs)])
    logging.getLogger("psycopg.pool").setLevel(logging.WARNING)
    for instrumentor in (RequestsInstrumentor, PsycopgInstrumentor, RedisInstrumentor):
        instrumentor().instrument()
    pod = Pod(settings)
    if settings["patch"]:
        getattr(importlib.import_module(settings["patch"][0]), settings["patch"][1])(pod)
    if pod.service in {"catalog", "accounts", "orders"}:
        pod.pool.open()
    app = flask.Flask(pod.service)
    FlaskInstrumentor().instrument_app(app)
    for route, handler in pod.routes.items():
        app.add_url_rule(route.split()[1], route, handler, methods=route.split()[:1])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with contextlib.closing(pod.pool):
        waitress.serve(app, host=settings["address"], port=settings["port"], threads=8)


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
