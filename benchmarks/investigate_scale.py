"""Measures an investigation of stored spans: a million may take 3 s and 1 GB, ten million 13 times as long.

    python benchmarks/investigate_scale.py [SPANS...]

All spans are of the last hour, with 500 bytes of tags, and every fifth has a log line. In the last ten minutes, one
service is slow for one tenant. The backend searches the onset; its time is the median of three requests.
"""

import json
import statistics
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

import duckdb
from backend import Backend

from sightline_local.store import Store

SPANS = """
INSERT INTO spans BY NAME
SELECT hash(t) AS trace_lo, 7 AS trace_hi, hash(i, 1) AS span_id, if(depth = 0, 0, hash(i - 1, 1)) AS parent_id,
    'service-' || depth // 2 || '-' || if(depth < 2, 0, t % 5) AS service, 'request' AS name, 'web' AS type,
    'GET /' || chr((97 + t % 7)::INT) AS resource, depth % 2 = 0 AS entry, if(entry, 'server', 'client') AS kind,
    $start + t * $step + depth * 1000000 AS start_ns, hash(t, 2) % 500 = 0 AS error, 200 AS status_code,
    (10 - depth) * 3000000 + hash(i) % 1000000 + if(slow AND depth <= 6, 900000000, 0) AS duration_ns,
    'prod' AS env, '1.0' AS version,
    json_object('tenant', 't' || t % 3, 'http.url', 'http://host-' || depth || '-' || t % 5 || '/items/' || i,
        'runtime-id', md5(t::VARCHAR), 'http.method', 'GET', 'http.useragent', repeat('Mozilla/5.0 ', 30)) AS tags
FROM (SELECT i, i // 10 AS t, i % 10 AS depth, i > $spans * 5 / 6 AND t % 15 = 0 AS slow FROM range($spans) r(i))
"""
LOGS = """
INSERT INTO logs SELECT start_ns, service, 'info', 'order ' || span_id || ' handled in time', trace_lo, trace_hi,
    span_id, env, json_object('logger', 'shop', 'order', span_id) FROM spans WHERE span_id % 5 = 0
"""


def fill(data: Path, spans: int, end: int) -> None:
    Store.open(data).close()
    with duckdb.connect(str(data / "telemetry.duckdb"), config={"memory_limit": "2GB"}) as connection:
        connection.execute(SPANS, {"start": (end - 3600) * 10**9, "step": 36_000 * 10**9 // spans, "spans": spans})
        connection.execute(LOGS)


def measure(spans: int) -> tuple[float, int]:
    with tempfile.TemporaryDirectory() as folder:
        fill(data := Path(folder, "data"), spans, end := int(time.time()))
        backend, seconds = Backend(data), []
        try:
            for attempt in range(3):  # another end each time, since answers are reused
                path, start = f"api/local/v1/investigation?to={end * 1000 - attempt}", time.perf_counter()
                with urllib.request.urlopen(f"http://127.0.0.1:{backend.api}/{path}") as response:
                    (cause,) = json.load(response)["causes"]
                seconds.append(time.perf_counter() - start)
                assert (cause["service"], cause["tags"][0]["value"]) == ("service-3-0", "t0"), cause
            return statistics.median(seconds), backend.peak_mb
        finally:
            backend.stop()


if __name__ == "__main__":
    for count in map(int, sys.argv[1:] or (10**6, 10**7)):
        print("{:,} spans: {:.2f} s, {} MB".format(count, *measure(count)))
