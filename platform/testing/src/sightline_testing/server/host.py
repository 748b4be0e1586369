"""Answers one process of pytest. It imports the project and the backend only when they are asked for."""

import json
import shutil
import socket
import threading
import time
from contextlib import ExitStack, suppress
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from sightline_testing.server.relay import Relay, Target

if TYPE_CHECKING:
    from sightline_testing.server.project import TestedProject
    from sightline_testing.server.requests import Requests
    from sightline_testing.server.run_store import RunStore
    from sightline_testing.server.store import ClearableStore

_NEEDED = ("duckdb", "starlette", "uvicorn")


class Run(NamedTuple):
    """The store and the options of `sightline run`. pytest adds its own exclusions of the coverage."""

    store: RunStore
    env_name: str | None
    sets_env: bool
    exclusions: list[str]


class Host:
    """The methods that `Connection.call` names; after `start`, those of `Requests` too."""

    def __init__(self, relay: Relay, run: Run | None = None) -> None:
        self._relay = relay
        self._run = run
        self._started_ns = time.time_ns()
        self._cleanup = ExitStack()
        self._lock = threading.Lock()
        self._folder = ""
        self._root = ""
        self._env = ""
        self._project: TestedProject | None = None
        self._target: Target | None = None
        self._requests: Requests | None = None
        if run is None:
            relay.start_backend = self._start_backend

    def serve(self, connection: socket.socket) -> None:
        """Answer each line, until an empty one or the end of the connection."""
        with connection, connection.makefile("rb") as lines, suppress(ConnectionError):
            while line := lines.readline().strip():
                connection.sendall(json.dumps(self._answer(*json.loads(line))).encode() + b"\n")
        if self._target:
            self._relay.detach(self._target)

    def stop(self) -> None:
        """Stop the backend."""
        self._cleanup.close()

    def delete_folder(self) -> None:
        """Delete the temporary files of pytest's process."""
        shutil.rmtree(self._folder, ignore_errors=True)

    def open(self, folder: str) -> tuple[dict[str, str], bool]:
        """Take over a temporary folder. Return the `Addresses`, and whether `sightline run` has set the env."""
        self._folder = folder
        if not all(map(find_spec, _NEEDED)):
            from sightline_core.installation import require_extra

            require_extra("testing", *_NEEDED, what="without `sightline run`, the fixture `sightline`")
        return self._relay.addresses._asdict(), bool(self._run and self._run.sets_env)

    def choose_project(self, root: str, file: str, env: str | None) -> tuple[str, str]:
        """Return the tag `env`, and a line that names the project."""
        from sightline_testing.server.project import TestedProject, load_project

        if self._run:
            env = self._run.env_name or env
        project = load_project(Path(root), file)
        self._root = root
        self._project = TestedProject(project, env) if project else None
        self._env = self._project.env if self._project else env or ""
        return self._env, self._project.describe() if self._project else "no sightline.yaml, so no monitors"

    def start(self, own_envs: list[str], *, is_env_set: bool) -> None:
        """Start the backend for the chosen project. The arguments are those of an `EnvRule`."""
        from sightline_testing.server.requests import Requests
        from sightline_testing.server.run_store import EnvRule

        backend = self._start_backend().backend
        store = cast("ClearableStore", backend.store)
        store.env_rule = EnvRule(self._env, frozenset(own_envs), is_env_set)
        store.started_ns = self._started_ns
        self._requests = Requests(backend, self._relay, self._project, self._root)

    def add_logs(self, lines: list[tuple[str, str]], *, to_tests: bool, to_run: bool) -> None:
        """Store lines, each after its default service."""
        if to_tests and self._target:
            cast("RunStore", self._target.backend.store).add_lines(lines)
        if to_run and self._run:
            self._run.store.add_lines(lines)

    def add_exclusions(self, patterns: list[str]) -> None:
        """Tell `sightline run` what pytest's configuration leaves out of the coverage."""
        if self._run:
            self._run.exclusions.extend(patterns)

    def report_cardinality(self, series: list[Any]) -> list[str]:
        """Return the lines of the report on the series of all workers."""
        from sightline_testing.server.cardinality import Series, measure_cardinality

        assert self._project  # noqa: S101 - the coverage was measured
        rows = [Series(name, kind, tuple(tags), uses) for name, kind, tags, uses in series]
        return measure_cardinality(rows, self._project.limits, self._project.list_metrics_with_percentiles()).describe()

    def _start_backend(self) -> Target:
        with self._lock:
            if self._target is None:
                from sightline_local.server import serve_in_thread
                from sightline_testing.server.store import ClearableStore

                running = serve_in_thread(Path(self._folder, "data"), ClearableStore.open)
                self._target = Target(*self._cleanup.enter_context(running))
                self._relay.attach(self._target)
            return self._target

    def _answer(self, number: int, method: str, arguments: dict[str, Any]) -> list[Any]:
        try:
            call = getattr(self, method, None) or getattr(self._requests, method)
            return [number, call(**arguments), None]
        except Exception as error:  # noqa: BLE001 - the other tests still need the backend
            import traceback

            from sightline_core.errors import SightlineError

            if isinstance(error, SightlineError):
                return [number, None, {name: getattr(error, name) for name in ("message", "where", "why", "help")}]
            return [number, None, {"message": "internal error of the fixture", "why": traceback.format_exc()}]
