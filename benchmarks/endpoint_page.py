"""How long an endpoint's page takes beside its service's page, when all stored spans are that endpoint's.

    python benchmarks/endpoint_page.py [--spans 1000000] [--repeat 5]

The pages are asked of the running backend over HTTP, in turns. The target is at most twice the service's page,
which is complete with the slower of its two answers.
"""

import argparse
import statistics
import tempfile
import time
import urllib.request
from pathlib import Path

import duckdb
from backend import Backend

from sightline_local.store import Store

SIZES = (1, 10, 200)
"""The spans of one request."""
PAGES = {
    "service": "service?name=web&window=3600",
    "its dependencies": "neighbours?name=web&window=3600",
    "endpoint": "endpoint?service=web&name=GET+/orders&window=3600",
    "store": "neighbours?name=db-1&window=3600",
    "its traces": "traces?service=db-1&limit=100",
    "failed traces": "traces?error=true&limit=100",
    "one trace": "traces/1",
}
_FILL = """
INSERT INTO spans BY NAME
SELECT i // $size + 1 AS trace_lo, 0 AS trace_hi, i + 1 AS span_id, if(step = 0, 0, i - step + 1) AS parent_id,
    'web' AS service, if(step = 0, 'flask.request', 'postgres.query') AS name,
    if(step = 0, 'GET /orders', 'SELECT id, sku FROM lines_' || step % 7 || ' WHERE id = ?') AS resource,
    if(step = 0, 'web', 'sql') AS type, if(step = 0, 'server', 'client') AS kind,
    $start + (i - step) * $gap + step * 1000000 AS start_ns,
    if(step = 0, $size * 1000000 + hash(i) % 9000000, 100000 + hash(i) % 800000) AS duration_ns,
    step = 0 AND hash(i) % 100 = 0 AS error, step = 0 AS entry, 'prod' AS env, 'ddtrace' AS source,
    if(i < $spans // 2, '1.0', '1.1') AS version,
    if(step = 0, '{"http.method":"GET","http.route":"/orders","usr.id":"' || hash(i) % 10000 || '"}',
        '{"db.system":"postgresql","db.name":"shop","out.host":"db-1","db.row_count":' || hash(i) % 40 || '}') AS tags
FROM (SELECT range AS i, range % $size AS step FROM range($spans))
"""


def fill(directory: Path, spans: int, size: int) -> None:
    """Write the requests of the last 50 minutes, with a release in their middle."""
    Store.open(directory).close()
    times = {"start": time.time_ns() - 3000 * 10**9, "gap": 2990 * 10**9 // spans}
    with duckdb.connect(str(directory / "telemetry.duckdb")) as connection:
        connection.execute(_FILL, {"spans": spans, "size": size, **times})


def time_page(port: int, path: str) -> float:
    """Return the seconds of one answer."""
    started = time.perf_counter()
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/api/local/v1/{path}") as response:
        response.read()
    return time.perf_counter() - started


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--spans", type=int, default=1_000_000)
    arguments.add_argument("--repeat", type=int, default=5)
    options = arguments.parse_args()
    for size in SIZES:
        with tempfile.TemporaryDirectory() as directory:
            fill(Path(directory), options.spans, size)
            backend = Backend(Path(directory))
            try:
                rounds = [[time_page(backend.api, path) for path in PAGES.values()] for _ in range(options.repeat)]
            finally:
                backend.stop()
        medians = dict(zip(PAGES, map(statistics.median, zip(*rounds, strict=True)), strict=True))
        times = ", ".join(f"{name} {seconds:.2f} s" for name, seconds in medians.items())
        ratio = medians["endpoint"] / max(medians["service"], medians["its dependencies"])
        print(f"{size:3} spans a request: ratio {ratio:.2f}; {times}", flush=True)


if __name__ == "__main__":
    main()
