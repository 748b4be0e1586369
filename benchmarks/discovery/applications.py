"""Runs HotROD or a new Wagtail site against a local backend, with a release in the middle."""

import contextlib
import itertools
import os
import sqlite3
import subprocess
import time
import urllib.request
from collections.abc import Iterator, Sequence
from pathlib import Path

HOTROD = Path(__file__).resolve().parents[2] / ".tools/bin/hotrod"
VERSIONS = ("1.0.0", "1.1.0")
SECONDS = 90
"""For which each version gets requests."""
_SETTINGS = """
import json
import logging

from mysite.settings.dev import *

DEBUG = False


class Formatter(logging.Formatter):
    def format(self, record):
        tracing = {key: value for key, value in vars(record).items() if key.startswith("dd.")}
        return json.dumps({"level": record.levelname, "message": record.getMessage(), **tracing})


LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {"json": {"()": Formatter}},
    "handlers": {"file": {"class": "logging.FileHandler", "filename": "../cms.jsonl", "formatter": "json"}},
    "root": {"handlers": ["file"], "level": "INFO"},
}
"""


def run_hotrod(folder: Path, backend: dict[str, str], port: int) -> None:
    """Run its four services on `port` and the three next ones."""
    command = [HOTROD, "all"]
    for offset, service in enumerate(("frontend", "customer", "driver", "route")):
        command += [f"--{service}-service-hostname=127.0.0.1", f"--{service}-service-port={port + offset}"]
    for version in VERSIONS:
        environ = {
            "OTEL_EXPORTER_OTLP_ENDPOINT": backend["otlp"],
            "OTEL_RESOURCE_ATTRIBUTES": f"deployment.environment=prod,service.version={version}",
        }
        with start(command, folder, environ):
            send_requests(port, ["/dispatch?customer=123", "/dispatch?customer=392"], SECONDS)


def run_wagtail(folder: Path, backend: dict[str, str], port: int, programs: Path) -> None:
    """Run the site of `wagtail start`; `programs` has `wagtail` and `ddtrace-run`. It ends with an outage."""
    site = folder / "mysite"
    subprocess.run([programs / "wagtail", "start", "mysite"], cwd=folder, check=True)
    (site / "traced.py").write_text(_SETTINGS)
    manage = [programs / "python", "manage.py"]
    subprocess.run([*manage, "migrate", "--verbosity=0"], cwd=site, check=True)
    command = [programs / "ddtrace-run", *manage, "runserver", "--noreload", "--insecure", f"127.0.0.1:{port}"]
    paths = ["/", "/search/?query=home", "/", "/admin/login/", "/absent/"]
    for version in VERSIONS:
        environ = {
            "DJANGO_SETTINGS_MODULE": "traced",
            "DD_SERVICE": "cms",
            "DD_ENV": "prod",
            "DD_VERSION": version,
            "DD_TRACE_AGENT_URL": backend["agent"],
            "DD_DOGSTATSD_URL": f"udp://{backend['dogstatsd']}",
            "DD_RUNTIME_METRICS_ENABLED": "true",
            "DD_LOGS_INJECTION": "true",
        }
        with start(command, site, environ):
            send_requests(port, paths, SECONDS)
            if version == VERSIONS[-1]:
                with contextlib.closing(sqlite3.connect(site / "db.sqlite3")) as database:
                    database.execute("ALTER TABLE home_homepage RENAME TO renamed")
                send_requests(port, paths, 20)


@contextlib.contextmanager
def start(command: Sequence[object], folder: Path, environ: dict[str, str]) -> Iterator[None]:
    """Run a program until the end of the block, and until it has sent its last spans."""
    with (folder / "output.log").open("ab") as log:
        process = subprocess.Popen(command, cwd=folder, env=os.environ | environ, stdout=log, stderr=log)
    try:
        yield
        time.sleep(3)
    finally:
        process.terminate()
        process.wait()


def send_requests(port: int, paths: Sequence[str], seconds: float) -> None:
    """Request the paths in turn, about one a second. Failures are part of the telemetry."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    end = time.monotonic() + seconds
    for path in itertools.takewhile(lambda _: time.monotonic() < end, itertools.cycle(paths)):
        with contextlib.suppress(OSError):
            opener.open(f"http://127.0.0.1:{port}{path}", timeout=10).close()
        time.sleep(0.7)
