"""A local backend in a thread of the benchmark, so that its CPU time is exact and its evaluator runs on demand."""

import asyncio
import gc
import http.client
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import msgspec

from growth_cases import CaseError, Workload
from growth_cases.running import time_command
from sightline_local.backend import Backend
from sightline_local.evaluator.loop import Evaluator, Runs
from sightline_local.server import Settings, serve


class Server:
    """A running backend for `count` objects. `ids` has the IDs of some of them, for the placeholders of paths."""

    def __init__(self, folder: Path, count: int, addresses: Mapping[str, str], backend: Backend) -> None:
        self.folder, self.count, self.backend = folder, count, backend
        self.ids: dict[str, Any] = {}
        self.now = int(time.time())
        self.commands_s = 0.0
        self._url = addresses["api"]
        self._connections = {
            port: http.client.HTTPConnection(urlsplit(addresses[port]).netloc) for port in ("api", "agent", "otlp")
        }

    def send(self, method: str, path: str, body: Any = None, port: str = "api") -> Any:
        """Return the JSON of a successful response. A body of bytes is msgpack."""
        packed = isinstance(body, bytes)
        content = body if packed or body is None else msgspec.json.encode(body)
        connection = self._connections[port]
        connection.request(method, path, content, {"Content-Type": f"application/{'msgpack' if packed else 'json'}"})
        response = connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise CaseError(f"{method} {path}: {response.status} {text[:300].decode()}")
        return msgspec.json.decode(text or b"null")

    def evaluate(self) -> None:
        """Evaluate all monitors once."""
        objects, states, store = self.backend.objects, self.backend.group_states, self.backend.store
        Evaluator(objects, states, store.source, bool, lambda: self.now, Runs(0), store.checks, store.events).run_once()

    def run(self, command: str) -> None:
        """Run a `sightline` command against the backend."""
        self.commands_s += time_command(command, self.folder, env={"DD_HOST": self._url})

    def close(self) -> None:
        """Close the connections, which the backend would do after some idle seconds."""
        for connection in self._connections.values():
            connection.close()


def on_backend(
    objects: str, size: int, fill: Callable[[Server], object], cases: Mapping[str, Callable[[Server], object]]
) -> Workload[Server]:
    """Return a workload whose cases count the CPU time of the backend and of its client."""

    @contextmanager
    def prepare(folder: Path, count: int) -> Iterator[Server]:
        with _start(folder, count) as server:
            with closing(server):
                fill(server)
            yield server

    return Workload(objects, size, prepare, {name: _timed(work) for name, work in cases.items()})


def get_paths(*paths: str) -> dict[str, Callable[[Server], object]]:
    """Return a case for each path, which may have placeholders of `Server.ids`."""
    return {
        f"GET {path.partition('?')[0]}": lambda server, path=path: server.send("GET", path.format(**server.ids))
        for path in paths
    }


def _timed(work: Callable[[Server], object]) -> Callable[[Server], float]:
    def measure(server: Server) -> float:
        gc.freeze()  # the objects of the other backend are not this one's cost
        began = time.process_time() + server.commands_s
        with closing(server):
            work(server)
        return time.process_time() + server.commands_s - began

    return measure


@contextmanager
def _start(folder: Path, count: int) -> Iterator[Server]:
    settings = Settings(folder / "data", api_port=0, agent_port=0, otlp_port=0, dogstatsd_port=0, evaluate_every_s=3600)
    ready: Future[Server] = Future()
    stop = asyncio.Event()
    with closing(asyncio.new_event_loop()) as loop, ThreadPoolExecutor(1) as thread:
        serving = serve(settings, lambda *started: ready.set_result(Server(folder, count, *started)), stop)
        ended = thread.submit(loop.run_until_complete, serving)
        try:
            yield ready.result(timeout=60)
        finally:
            loop.call_soon_threadsafe(stop.set)
            ended.result()
            gc.unfreeze()
