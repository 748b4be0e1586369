"""Offers the fixture to each pytest that the command starts, without installing anything."""

import os
import socket
import threading
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path

from sightline_core import atomic_files
from sightline_testing.connection import RUN_SOCKET
from sightline_testing.server.host import Host, Run
from sightline_testing.server.relay import Relay, Target, accept_in_threads

_LOADER = "sightline_run"
_STOP_TIMEOUT_S = 5


class PluginServer:
    """Serves each process of pytest in a thread, on a Unix socket in a private folder.

    One process at a time uses the ports of the run, so its tracers need no new address. Any other, such as a worker
    of xdist, gets ports of its own, so that its tests see only their own telemetry.
    """

    def __init__(self, folder: Path, relay: Relay, target: Target, run: Run) -> None:
        self._folder = folder
        self._relay = relay
        self._target = target
        self._run = run
        self._relay_in_use = threading.Lock()
        self._threads: list[threading.Thread] = []
        self._listener = socket.create_server(str(folder / "socket"), family=socket.AF_UNIX)
        self._cleanup = ExitStack()
        self._cleanup.enter_context(accept_in_threads(self._listener, self._serve))

    def expose(self, environ: Mapping[str, str]) -> dict[str, str]:
        """Return the variables with which pytest finds the plugin, and nothing else of Sightline's environment."""
        site = self._folder / "site"
        # Unlike `-p`, an entry point does not break a pytest that is given another PYTHONPATH, as by tox.
        metadata = site / f"{_LOADER}-1.dist-info"
        metadata.mkdir(parents=True)
        atomic_files.write_text(metadata / "METADATA", f"Metadata-Version: 2.1\nName: {_LOADER}\nVersion: 1\n")
        atomic_files.write_text(metadata / "entry_points.txt", f"[pytest11]\n{_LOADER} = {_LOADER}\n")
        (site / f"{_LOADER}.py").symlink_to(Path(__file__).with_name("autoload.py"))
        (site / "sightline_testing").symlink_to(Path(__file__).parents[1])
        variables = {
            RUN_SOCKET: self._listener.getsockname(),
            "PYTHONPATH": os.pathsep.join(filter(None, [str(site), environ.get("PYTHONPATH")])),
        }
        if environ.get("PYTEST_DISABLE_PLUGIN_AUTOLOAD"):
            variables["PYTEST_ADDOPTS"] = f"-p {_LOADER} {environ.get('PYTEST_ADDOPTS', '')}"
        return variables

    def close(self) -> None:
        """Wait until the telemetry of the processes that have ended is stored."""
        self._cleanup.close()
        for thread in self._threads:
            thread.join(_STOP_TIMEOUT_S)

    def _serve(self, connection: socket.socket) -> None:
        self._threads.append(threading.current_thread())
        if self._relay_in_use.acquire(blocking=False):
            host = Host(self._relay, self._run)
            host.serve(connection)
            self._relay_in_use.release()
        else:
            relay = Relay()
            relay.attach(self._target)
            host = Host(relay, self._run)
            host.serve(connection)
            relay.drain()
            self._relay.lost_elsewhere += relay.count_lost()
            relay.close()
        host.stop()
        host.delete_folder()
