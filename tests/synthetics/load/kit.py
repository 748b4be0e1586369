"""Real servers and real processes for the tests of load tests."""

import itertools
import json
import os
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from textwrap import dedent
from typing import Any

import psutil
from werkzeug import Response

from tests.support.mock_server import MockServer, raw_path
from tests.support.waiting import wait_until

SHOP_FILE = str(Path(__file__).parents[3] / "synthetics/load/locustfile.py")
SIGHTLINE = (sys.executable, "-P", "-c", "from sightline_core.cli import main; main()", "load")
LOCUST = (sys.executable, "-P", "-m", "locust")
PATIENCE_S = 90
"""For a machine that is heavily loaded; no test takes that long when it passes."""
LENIENT = {"SIGHTLINE_LOAD_MAX_P95_MS": "60000", "SIGHTLINE_LOAD_MAX_MISSED_RATIO": "1"}
"""For plain locust in tests that are not about speed."""


@dataclass(frozen=True)
class Asked:
    path: str
    headers: dict[str, str]


Answer = tuple[int, dict[str, str], bytes]


class Target(MockServer):
    """A server that responds with the result of `answer`: status, headers, body."""

    def __init__(self, answer: Callable[[Asked], Answer] = lambda _: (200, {}, b"{}")) -> None:
        super().__init__(self._respond)
        self.asked: list[Asked] = []
        self._answer = answer

    def _respond(self, request):
        asked = Asked(raw_path(request), {name.lower(): value for name, value in request.headers.items()})
        self.asked.append(asked)
        status, headers, body = self._answer(asked)
        return Response(body, status, headers)

    def count(self, path: str) -> int:
        return sum(each.path == path for each in self.asked)


class SmallShop:
    """The answers of a shop that, like the real one, refuses an idempotency key that it has seen."""

    def __init__(self) -> None:
        self.orders: list[str] = []
        self._carts = itertools.count()

    def __call__(self, asked: Asked) -> Answer:
        status, body = 200, {"products": [{"id": "tea"}], "id": f"cart-{next(self._carts)}", "total": 100}
        if key := asked.headers.get("idempotency-key"):
            if key in self.orders:
                status, body = 422, {"type": "/problems/key-reused"}
            else:
                self.orders.append(key)
        return status, {}, json.dumps(body).encode()


@dataclass
class Started:
    """A process whose output goes to files, and which has a mark in its environment that its children inherit."""

    popen: subprocess.Popen[bytes]
    stem: Path

    @property
    def out(self) -> str:
        return self.stem.with_suffix(".out").read_text()

    @property
    def err(self) -> str:
        return self.stem.with_suffix(".err").read_text()

    @property
    def data(self) -> Any:
        return json.loads(self.out)["data"]

    def wait(self, code: int) -> None:
        """Wait for its end, with this exit code."""
        assert self.popen.wait(PATIENCE_S) == code, self.out + self.err

    def wait_until(self, look: Callable[[], object]) -> None:
        """Wait for something that it does before it ends."""
        wait_until(lambda: look() or self.popen.poll() is not None, deadline_s=PATIENCE_S)
        assert look(), self.out + self.err

    def list_processes(self) -> list[psutil.Process]:
        """Return it and all that it started, also orphans."""
        found = []
        for process in psutil.process_iter():
            with suppress(psutil.Error):
                if process.environ().get("LOAD_TEST_MARK") == str(self.stem):
                    found.append(process)
        return found

    def wait_until_gone(self) -> None:
        wait_until(lambda: not self.list_processes())


class Desk:
    """A folder in which commands are started."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._started: list[Started] = []

    def write(self, text: str) -> str:
        """Write a locustfile; return its name."""
        (self.folder / "team.py").write_text(dedent(text).lstrip())
        return "team.py"

    def start(self, *argv: str, **env: str) -> Started:
        stem = self.folder / f"process-{len(self._started)}"
        kept = {name: value for name, value in os.environ.items() if not name.startswith(("SIGHTLINE_", "LOCUST_"))}
        with stem.with_suffix(".out").open("wb") as out, stem.with_suffix(".err").open("wb") as err:
            environ = {**kept, **env, "LOAD_TEST_MARK": str(stem)}
            popen = subprocess.Popen(
                argv, cwd=self.folder, env=environ, stdin=subprocess.DEVNULL, stdout=out, stderr=err
            )
        self._started.append(Started(popen, stem))
        return self._started[-1]

    def run(self, *options: str, **env: str) -> Started:
        """Start `sightline load run --json`, which by default does not mind a slow machine."""
        return self.start(*SIGHTLINE, "run", "--json", "--max-p95=60000", *options, **env)

    def close(self) -> None:
        """Kill what a failed test has left."""
        for started in self._started:
            for process in started.list_processes():
                with suppress(psutil.Error):
                    process.kill()
            started.popen.kill()
            started.popen.wait()
