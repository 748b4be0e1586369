"""Keeps threads out of uWSGI's master, which loads the app and then forks its workers in C.

That fork runs none of Python's hooks, so no thread is restarted in the worker. And if a thread holds the interpreter's
lock at that moment, the worker waits for it for ever. So whatever needs a thread starts in the worker.
"""

import os
import sys
import threading
from collections.abc import Callable
from functools import cache, partial
from types import ModuleType
from typing import Any

from sightline_telemetry.logs import get_logger

_THREADS_BY_DEFAULT = (2, 0, 27)
_pending: list[Callable[[], None]] = []
_hook_steps: dict[str, tuple[Callable[[], None], bool]] = {}
_lock = threading.RLock()
_started = False


def find_server() -> Any:
    """Return the module of uWSGI's API, or None under another server."""
    module = sys.modules.get("uwsgi")
    return module if hasattr(module, "worker_id") else None


def is_master() -> bool:
    """Whether uWSGI will fork workers from this process."""
    server = find_server()
    if server is None or _started or server.worker_id():
        return False
    return server.masterpid() in {0, os.getpid()}  # mules and spoolers have no worker ID either


def run_in_worker(work: Callable[[], None]) -> None:
    """Call `work` now; in uWSGI's master, in each worker once it is forked."""
    if is_master():
        if not _pending:
            _add_to_hook("post_fork_hook", _start_worker, first=True)
        _pending.append(work)
    else:
        work()


def run_in_first_worker(work: Callable[[], None]) -> None:
    """Call `work` in only one of all the workers that this master will fork."""
    reader, writer = os.pipe()
    os.write(writer, b"1")
    os.close(writer)

    def claim() -> None:
        is_first = bool(os.read(reader, 1))
        os.close(reader)
        if is_first:
            work()

    run_in_worker(claim)


def ensure_started() -> None:
    """Do the pending work in a worker whose hook has not run: uWSGI calls only those of its first interpreter."""
    if not _pending or is_master():
        return
    if not _started and find_server().worker_id():
        get_logger(__name__).warning(
            "uWSGI runs this app in a subinterpreter: trace IDs may repeat, and telemetry is not flushed at exit",
            help="set `single-interpreter`",
        )
    _start_worker()


def install(finish: Callable[[], None]) -> None:
    """Call `finish` at the end of each worker, also where uWSGI skips Python's exit handlers."""
    server = find_server()
    run_in_worker(lambda: _add_to_hook("atexit", finish, first=False))
    if server.version_info[:3] < _THREADS_BY_DEFAULT and not {"enable-threads", "threads"} & server.opt.keys():
        get_logger(__name__).warning("uWSGI runs no threads, so telemetry is late or lost", help="set `enable-threads`")


@cache
def read_harakiri_s() -> int:
    """Return the seconds after which uWSGI kills the worker of a request; 0 if it may let the request run."""
    options = find_server().opt
    value = options.get("harakiri", b"")
    if isinstance(value, list):  # a repeated option
        value = value[-1]
    if not isinstance(value, bytes) or not value.isdigit() or "harakiri-queue-threshold" in options:
        return 0
    return int(value)


def _add_to_hook(name: str, work: Callable[[], None], *, first: bool) -> None:
    """Call `work` before or after the program's own hook of this name, whenever the program sets that."""
    server = find_server()
    _hook_steps[name] = (work, first)
    server.__class__ = _Server
    setattr(server, name, getattr(server, name, None))


class _Server(ModuleType):
    """The module `uwsgi`, which keeps our step in each hook that a program or `uwsgidecorators` assigns.

    Starting at the first request instead would be too late. That may come in any thread, and ddtrace reseeds its IDs
    only in the calling one, so the main threads of all workers would give their traces the same IDs.
    """

    def __setattr__(self, name: str, value: Any) -> None:
        if name in _hook_steps:
            work, first = _hook_steps[name]
            value = partial(_run_steps, work, value) if first else partial(_run_steps, value, work)
        super().__setattr__(name, value)


def _run_steps(*steps: Callable[[], None] | None) -> None:
    for step in steps:
        if step is not None:
            step()


def _start_worker() -> None:
    global _started  # noqa: PLW0603 - a state of the process
    with _lock:
        if _started:
            return
        _started = True
        for work in _pending:
            try:
                work()
            except Exception:  # noqa: BLE001 - the worker must still serve
                get_logger(__name__).exception("cannot start a part of the telemetry in this worker")
        _pending.clear()
