"""A shop's journeys and probes in the last hour, in every state; checkout fails in payments."""

import random
import struct
import urllib.request
import zlib
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from tests.console.clock import NOW
from tests.console.spans import Trace
from tests.local.run_records import record, step
from tests.support.waiting import DEADLINE_S, wait_until

if TYPE_CHECKING:
    from tests.console.backend import Backend

MARKUP = '<img src=x onerror="window.owned=1">'
LOG_LINE = "card processor refused the connection"
ERROR = """POST /checkout answered 502; waited for get_by_role("heading", name="Thank you")
Call log:
  - Expect "to_be_visible" with timeout 5000ms"""
CHECK = {"budget_s": 900, "tags": ["public"], "owner": "@slack-web", "runbook": "https://wiki.example.com/shop"}
CHECKOUT = {**CHECK, "summary": "A visitor buys a mug with a card.", "locations": ["dublin", "frankfurt"]}


@dataclass
class Journeys:
    """What was told: the IDs of runs by what is special about them, and the monitor of checkout."""

    backend: Backend
    runs: dict[str, str] = field(default_factory=dict)
    monitor: int = 0


def build(backend: Backend) -> Journeys:
    """Tell the backend everything."""
    special = {
        "failed": _fail_checkout(backend, NOW - 20, 0xA1 << 100 | 1, runner_spans=True),
        "untraced runner": _fail_checkout(backend, NOW - 25, 0xA2 << 100 | 2, runner_spans=False),
        "no evidence": record(
            "account",
            NOW - 15,
            "runner_fault",
            check=CHECK,
            error="the browser froze",
            evidence_error="the disk is full",
        ),
        "hostile": _make_hostile(NOW - 30),
    }
    world = Journeys(backend, {name: sent["run"]["run_id"] for name, sent in special.items()})
    files = {"screenshot.png": _draw_png(1280, 720), "network.har": b'{"log": {}}', "trace.zip": b"PK" * 90_000}
    for name, content in {**files, "console.log": b"error: Failed to load resource: 502 (Bad Gateway)\n"}.items():
        _put(backend, world.runs["failed"], name, content)
        _put(backend, world.runs["hostile"], name, f"<!doctype html>{MARKUP}".encode())
    query = "sum(last_5m):sum:journey.runs{journey:checkout}.as_count() > 1"
    monitor = {"name": "Checkout fails", "type": "query alert", "query": query, "tags": ["journey:checkout"]}
    world.monitor = backend.ask("/api/v1/monitor", monitor)["id"]
    backend.logs([*_make_history(), *special.values()])
    wait_until(lambda: backend.ask("/api/local/v1/journeys")["journeys"])
    return world


def _draw_png(width: int, height: int) -> bytes:
    """Return a grey picture."""
    header = struct.pack(">IIBBBBB", width, height, 8, 0, 0, 0, 0)
    chunks = (b"IHDR" + header, b"IDAT" + zlib.compress((b"\0" + b"\xdd" * width) * height), b"IEND")
    framed = (struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) for chunk in chunks)
    return b"\x89PNG\r\n\x1a\n" + b"".join(framed)


def _put(backend: Backend, run_id: str, name: str, content: bytes) -> None:
    url = f"{backend.api}/api/local/v1/runs/{run_id}/evidence/try-1/{name}"
    urllib.request.urlopen(urllib.request.Request(url, content, method="PUT"), timeout=DEADLINE_S).close()  # noqa: S310 - our own backend


def _make_history() -> list[dict[str, Any]]:
    rng = random.Random(3)
    records = []

    def add(name: str, minutes: int, cause: str = "passed", check: Any = CHECK, **fields: Any) -> None:
        error = None if cause == "passed" else ERROR
        duration = rng.uniform(900, 1400)
        records.append(
            record(name, NOW - 20 - minutes * 60, cause, check=check, error=error, duration_ms=duration, **fields)
        )

    for minutes in range(1, 50):
        for location in CHECKOUT["locations"]:
            add("checkout", minutes, "failed" if minutes < 10 else "passed", CHECKOUT, location=location)
            add("search", minutes, "failed" if minutes < 4 and location == "dublin" else "passed", location=location)
        add(
            "browse", minutes, {7: "flaky", 20: "runner_fault", 21: "runner_fault", 30: "failed"}.get(minutes, "passed")
        )
        add("account", minutes, "script_error" if minutes < 6 else "passed")
        if minutes > 20:
            add("certificate", minutes, check={"kind": "tls"})
    for days in range(1, 25):
        for name in ("checkout", "search"):
            add(name, days * 1440, "failed" if days == len(name) else "passed", location="dublin")
    return records


def _fail_checkout(backend: Backend, at: float, trace_id: int, *, runner_spans: bool) -> dict[str, Any]:
    trace = Trace(trace_id, int(at * 1e9), "synthetic")
    root = trace.add(None, "journeys", "checkout", 0, 2400, error=True)
    times = {"open the shop": (0, 420), "add a mug to the cart": (420, 610), "pay": (1030, 1370)}
    spans = [trace.add(root, "journeys", name, *times[name]) if runner_spans else root for name in times]
    trace.serve(spans[0], "storefront", ("GET /", 200), 10, 80)
    front = trace.serve(spans[2], "storefront", ("POST /checkout", 502), 1100, 300)
    payments = trace.serve(front, "payments", ("POST /payments", 503), 1120, 250)
    backend.spans([span for span in trace.spans if runner_spans or span.service != "journeys"])
    line = {"level": "error", "trace_id": f"{trace_id:032x}", "timestamp": at + 1.3}
    backend.logs(
        [
            {**line, "service": "payments", "message": LOG_LINE, "span_id": f"{payments.id:016x}"},
            {**line, "service": "storefront", "message": "checkout answered 502"},
        ]
    )
    steps = [
        step(name, *times[name], span.id, ERROR if name == "pay" else None)
        for name, span in zip(times, spans, strict=True)
    ]
    return record(
        "checkout",
        at,
        "failed",
        check=CHECKOUT,
        location="dublin" if runner_spans else "frankfurt",
        duration_ms=2400,
        steps=steps,
        trace_id=f"{trace_id:032x}",
        error=ERROR,
        reason="status",
        status=502,
        url="http://shop.internal:8000/checkout",
        element='get_by_role("heading", name="Thank you")',
        place="journeys/checkout.py:24",
        browser="Chromium 140",
        requests=9,
        evidence={"try-1/trace.zip": "evidence/checkout/try-1/trace.zip"},
    )


def _make_hostile(at: float) -> dict[str, Any]:
    text = MARKUP + "x" * 150
    check = {**CHECK, "summary": text, "owner": text, "tags": [text], "runbook": "javascript:window.owned=1"}
    texts = dict.fromkeys(("error", "element", "place", "location", "evidence_error", "browser", "reason"), text)
    links = dict.fromkeys(("url", "target"), "javascript:window.owned=1")
    steps = [step(text, 0, 10, 1, text)]
    return record(text, at, "failed", env="lab", check=check, steps=steps, evidence={text: text}, **texts, **links)
