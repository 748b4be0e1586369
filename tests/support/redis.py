"""A real Redis of one's own, for as long as a block."""

import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import redis

from tests.support.containers import ENGINE
from tests.support.waiting import DEADLINE_S, wait_until


@contextmanager
def redis_server() -> Iterator[tuple[str, Any]]:
    """Start an empty Redis, in a container or else the one that the demo starts; give its URL and a client."""
    with ENGINE.provide("redis", _run_container(), _run_embedded()) as url, redis.Redis.from_url(url) as client:
        yield url, client


@contextmanager
def _run_container() -> Iterator[str]:
    url = "redis://127.0.0.1:{}/0"
    command = "redis-server --appendonly yes --protected-mode no"
    with ENGINE.run("redis", port=6379, is_ready=lambda port: _answers(url.format(port)), command=command) as port:
        yield url.format(port)


@contextmanager
def _run_embedded() -> Iterator[str]:
    # A Unix socket's path has 107 bytes at most; pytest's folders lie deeper.
    with tempfile.TemporaryDirectory(prefix="sightline-", dir="/tmp") as name:
        socket = Path(name) / "redis.sock"
        command = [sys.executable, "-m", "sightline_service.redis", "--data", f"{name}/data", "--socket", str(socket)]
        server = subprocess.Popen(command, stdout=subprocess.DEVNULL)
        url = f"unix://{socket}"
        try:
            wait_until(lambda: _answers(url))
            yield url
        finally:
            server.terminate()
            server.wait(timeout=DEADLINE_S)


def _answers(url: str) -> bool:
    """Ask it: its socket is there a moment before it listens."""
    try:
        with redis.Redis.from_url(url, socket_timeout=2) as client:
            return bool(client.ping())
    except redis.ConnectionError, redis.TimeoutError:
        return False
