"""Notices callers that give up waiting. Otherwise a hanging view would not count, and a late answer would be good.

Servers do not interrupt a view when its caller leaves. So a thread looks at the connections of unanswered requests.
"""

import os
import socket
import struct
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from functools import partial
from typing import Any

from sightline_telemetry import _uwsgi
from sightline_telemetry.logs import get_logger
from sightline_telemetry.request import Request

POLL_S = 0.25
_HARAKIRI_MARGIN_S = 2 * POLL_S
_TCP_INFO = struct.Struct("=B51xI")  # `tcpi_state` and `tcpi_last_data_recv` of Linux's `struct tcp_info`
_TCP_ESTABLISHED = 1
_IS_LINUX = sys.platform == "linux"

HasTimedOut = Callable[[Request], bool]
uvicorn_cycle: ContextVar[Callable[[], Any]] = ContextVar("sightline_uvicorn_cycle", default=lambda: None)
"""A weak reference to uvicorn's state of the current request."""


def find_wsgi_check(environ: Any) -> HasTimedOut | None:
    """Return the check for a WSGI request, or None if its server does not expose the connection."""
    if environ.get("HTTP_UPGRADE", "").lower() == "websocket":
        return None
    if connection := environ.get("gunicorn.socket") or environ.get("werkzeug.socket"):
        return partial(_check_socket, connection)
    if is_disconnected := environ.get("waitress.client_disconnected"):
        return lambda request: request.is_late and is_disconnected()
    if "uwsgi.version" in environ and (server := _uwsgi.find_server()):
        with suppress(SystemError):  # a middleware has moved the request to a thread of its own
            return partial(_check_uwsgi, server.connection_fd(), int(time.time()))
    return None


def find_asgi_check() -> HasTimedOut | None:
    """Return the check for an ASGI request, whose app need not listen for `http.disconnect`; None without uvicorn."""
    cycle = uvicorn_cycle.get()()
    if not hasattr(cycle, "disconnected") or not hasattr(cycle, "more_body"):
        return None
    return lambda request: cycle.disconnected and not cycle.more_body and request.is_late


def _check_socket(connection: socket.socket, request: Request) -> bool:
    """Ask the kernel, because reading from the socket would disturb the server and TLS."""
    try:
        if connection.family == socket.AF_UNIX:
            if request.is_late:
                os.write(connection.fileno(), b"")
        elif _IS_LINUX:
            info = connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _TCP_INFO.size)
            # The time since the caller's last byte includes the server's queue, but not a slow upload.
            state, waited_ms = _TCP_INFO.unpack(info)
            return bool(state != _TCP_ESTABLISHED and waited_ms >= request.reporter.caller_timeout_s * 1000)
    except (OSError, AttributeError, struct.error) as error:  # also if it only resembles a socket
        return isinstance(error, ConnectionError)
    return False


def _check_uwsgi(descriptor: int, started: int, request: Request) -> bool:
    # A killed worker reports nothing, so the request is counted just before. uWSGI's deadline is in whole seconds.
    harakiri_s = _uwsgi.read_harakiri_s()
    if harakiri_s > 1 and time.time() >= started + harakiri_s - _HARAKIRI_MARGIN_S:
        return True
    try:
        connection = socket.socket(fileno=descriptor)
    except OSError:
        return False
    try:
        return _check_socket(connection, request)
    finally:
        connection.detach()


class _Watcher:
    """The unanswered requests of this process."""

    def __init__(self) -> None:
        self._process = 0
        self._requests: dict[int, tuple[Request, HasTimedOut, bool]] = {}

    def watch(self, request: Request, check: HasTimedOut | None, *, access_log: bool) -> None:
        """Count the request as timed out as soon as `check` says so."""
        if check is None or not request.traced:
            return
        if self._process != os.getpid():
            self._requests.clear()  # those of the parent
            self._process = os.getpid()
            with suppress(RuntimeError):  # no thread is to be had: `release` still checks
                threading.Thread(target=self._run, name="telemetry-callers", daemon=True).start()
        self._requests[id(request)] = (request, check, access_log)

    def release(self, request: Request) -> None:
        """Stop watching a request that has its status. A success that comes too late counts as timed out."""
        watched = self._requests.pop(id(request), None)
        if watched is not None and request.status < 400:
            _, check, access_log = watched
            if check(request):
                request.time_out(access_log=access_log)

    def _run(self) -> None:
        while True:
            time.sleep(POLL_S)
            try:
                self._poll()
            except Exception:  # noqa: BLE001 - an ended thread would go unnoticed
                get_logger(__name__).exception("cannot count a request that has timed out")

    def _poll(self) -> None:
        last = None
        for request, check, access_log in self._requests.copy().values():
            if check(request) and self._requests.pop(id(request), None) is not None:
                request.time_out(access_log=access_log)
                last = request
        if last is not None:
            last.reporter.metrics.flush()  # servers kill workers that hang


_watcher = _Watcher()
watch = _watcher.watch
release = _watcher.release
