"""Measures the requests, CPU time and memory of `sightline audit --no-replay` on the local backend.

There are ten monitors for each metric, all with different queries, and each metric has a point for every minute of
the last day. A tenth of the monitors are ratios, a third require a full window, and a tenth have a wrong tag.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from urllib.request import Request, urlopen

SIGHTLINE = str(Path(sys.executable).with_name("sightline"))


def post(api: str, path: str, body: object) -> None:
    """Send JSON to the backend."""
    headers = {"Content-Type": "application/json", "DD-API-KEY": "a", "DD-APPLICATION-KEY": "b"}
    urlopen(Request(api + path, json.dumps(body).encode(), headers), timeout=60).close()  # noqa: S310 - our own backend


def fill(api: str, monitors: int) -> None:
    """Create the monitors and their data, which reaches into the next half hour so that it stays current."""
    now = int(time.time())
    for number in range(monitors // 10):
        metric = f"app{number}.queue.depth"
        tags = ["env:prod", f"service:app{number}", "host:a"]
        points = [[at, at % 977 / 13] for at in range(now - 86400, now + 1800, 60)]
        series = [{"metric": metric, "tags": tags, "points": points}]
        series.append({"metric": "trace.flask.request.hits", "tags": tags, "type": "count", "points": [[now - 60, 5]]})
        post(api, "/api/v1/series", {"series": series})
        for index in range(10):
            env = "production" if number % 10 == 0 else "prod"
            query = f"avg:{metric}{{env:{env},service:app{number},!zone:z{index}}} by {{host}}"
            if index == 0:
                query += f" / max:{metric}{{*}} by {{host}}"
            body = {"name": f"{metric} {index}", "type": "query alert", "query": f"avg(last_5m):{query} > 90"}
            options = {"require_full_window": index % 3 == 0}
            post(api, "/api/v1/monitor", body | {"message": "@pagerduty-ops", "options": options})


def measure(monitors: int, folder: str) -> None:
    """Print the figures for one size."""
    ports = [f"--{name}-port=0" for name in ("api", "agent", "otlp", "otlp-grpc", "dogstatsd")]
    command = [SIGHTLINE, "local", "serve", "--data", folder, "--evaluate-every", "1h", *ports]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as backend:
        try:
            api = json.loads(backend.stdout.readline())["api"]
            fill(api, monitors)
            time.sleep(15)  # the backend writes metrics in batches
            environment = {"DD_HOST": api, "XDG_CACHE_HOME": folder}
            command = [SIGHTLINE, "audit", "--no-replay", "-o", f"{folder}/audit.html"]
            with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as audit:
                summary = audit.stdout.read().splitlines()[-1]
                _, _, usage = os.wait4(audit.pid, 0)
        finally:
            backend.terminate()
    print(
        f"{summary}; {usage.ru_utime + usage.ru_stime:.1f} s of CPU time, {usage.ru_maxrss / 1024:.0f} MB", flush=True
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("monitors", type=int, nargs="*", default=[500, 5000])
    for size in parser.parse_args().monitors:
        with tempfile.TemporaryDirectory() as temporary:
            measure(size, temporary)
