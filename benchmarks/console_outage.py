"""Measures how the console's pages load in an outage, with and without the analysis of a watcher. Twice is the limit.

    python benchmarks/console_outage.py [SPANS]

The spans are those of `investigate_scale.py`, and an SLO pages. Rounds with and without a watcher alternate. Unlike a
real one, this watcher asks again as soon as it has its answer. Each time is the median from the start of loading in
Chromium until the alert, or the SLO's state, is visible.
"""

import itertools
import json
import statistics
import sys
import tempfile
import threading
import time
import urllib.request
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import Any

from backend import Backend
from investigate_scale import fill
from playwright.sync_api import sync_playwright

ROUNDS, LOADS = 6, 4
TAGS = ["service:service-0-0", "env:prod"]
CHROMIUM = Path(__file__).parents[1] / ".tools/chromium"
VISIBLE_AT = """selector => new Promise(resolve => {
  const look = () => document.querySelector(selector) ? resolve(performance.now()) : setTimeout(look, 2);
  look();
})"""


def call(backend: Backend, path: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(
        f"http://127.0.0.1:{backend.api}{path}", data, {"content-type": "application/json"}
    )
    with urllib.request.urlopen(request) as answer:  # noqa: S310 - the address is made above
        return json.load(answer)


def start_outage(backend: Backend, now: int) -> str:
    """Return the ID of an SLO, once it pages."""
    seconds = range(now - 3000, now + 10, 10)
    counts = {"all": [[at, 100] for at in seconds], "good": [[at, 100 * (at < now - 600)] for at in seconds]}
    series = [{"metric": f"web.{name}", "type": "count", "points": counts[name], "tags": TAGS} for name in counts]
    call(backend, "/api/v1/series", {"series": series})
    good, total = (f"sum:web.{name}{{{','.join(TAGS)}}}.as_count()" for name in ("good", "all"))
    slo = {"name": "web", "type": "metric", "tags": TAGS, "query": {"numerator": good, "denominator": total}}
    slo_id = call(backend, "/api/v1/slo", slo | {"thresholds": [{"timeframe": "30d", "target": 99}]})["data"][0]["id"]
    query = f'burn_rate("{slo_id}").over("30d").long_window("1h").short_window("5m") > 10'
    monitor = {"name": "web burns", "type": "slo alert", "query": query, "tags": [*TAGS, "severity:page"]}
    call(backend, "/api/v1/monitor", monitor | {"options": {"thresholds": {"critical": 10}}})
    while not call(backend, "/api/local/v1/incidents")["incidents"]:
        time.sleep(1)
    return str(slo_id)


@contextmanager
def analysing(backend: Backend, now: int) -> Iterator[None]:
    """Ask as a watcher does, each time about another alert, since answers are reused."""
    symptom = {"env": "prod", "service": "service-0-0", "route": "", "kind": "latency", "has_requests": True}
    stop = threading.Event()

    def ask() -> None:
        while not stop.is_set():
            alert = {"monitor": time.time_ns(), "group": "*", "name": "slow", "since": now * 1000, "symptom": symptom}
            call(backend, "/api/local/v1/incidents", {"env": "prod", "alerts": [alert]})

    watcher = threading.Thread(target=ask)
    watcher.start()
    try:
        yield
    finally:
        stop.set()
        watcher.join()


def measure(backend: Backend, now: int) -> dict[tuple[str, bool], float]:
    """Return the seconds by page, and by whether a watcher ran."""
    pages = {"overview": ("", "article.incident"), "SLO": (f"slos/{start_outage(backend, now)}", ".headline .badge")}
    seconds = defaultdict(list)
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=CHROMIUM.read_text().strip() or None).new_page()
        for _, (name, (place, selector)), watched in itertools.product(range(ROUNDS), pages.items(), (False, True)):
            with analysing(backend, now) if watched else nullcontext():
                for _ in range(LOADS):
                    page.goto("about:blank")
                    time.sleep(0.3)
                    page.goto(f"http://127.0.0.1:{backend.api}/#/{place}", wait_until="commit")
                    seconds[name, watched].append(page.evaluate(VISIBLE_AT, selector) / 1000)
            call(backend, "/api/local/v1/incidents")  # the overview's own analysis must not reach into the next round
    return {key: statistics.median(times) for key, times in seconds.items()}


def main(spans: int = 10**6) -> bool:
    """Print the times, and return whether they are within the limit."""
    with tempfile.TemporaryDirectory() as folder:
        fill(data := Path(folder, "data"), spans, now := int(time.time()))
        backend = Backend(data)
        try:
            seconds = measure(backend, now)
        finally:
            backend.stop()
    ratios = {name: seconds[name, True] / seconds[name, False] for name, _ in seconds}
    for name, ratio in ratios.items():
        print(f"{name}: {seconds[name, False]:.2f} s, with a watcher {seconds[name, True]:.2f} s: {ratio:.1f} times")
    return max(ratios.values()) <= 2


if __name__ == "__main__":
    sys.exit(not main(*map(int, sys.argv[1:])))
