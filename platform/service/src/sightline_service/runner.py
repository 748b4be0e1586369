"""Runs a service under gunicorn: one worker with several threads."""

import gc
import os
import sys
from collections.abc import Callable
from importlib import import_module
from importlib.machinery import PathFinder
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any

from gunicorn.app.base import BaseApplication
from gunicorn.arbiter import Arbiter

from sightline_core.errors import SightlineError
from sightline_core.state_folders import create_state_folder
from sightline_service.settings import ServiceSettings, from_env

if TYPE_CHECKING:
    from flask import Flask


class _Application(BaseApplication):  # type: ignore[misc]  # gunicorn ships no types
    def __init__(self, options: dict[str, Any], factory: Callable[[], Flask]) -> None:
        self._options = options
        self._factory = factory
        super().__init__()

    def load_config(self) -> None:
        for name, value in self._options.items():
            self.cfg.set(name, value)

    def load(self) -> Flask:
        try:
            return self._factory()
        except SightlineError as error:
            sys.stderr.write(f"{error.frame()}\n")
            sys.exit(Arbiter.WORKER_BOOT_ERROR)  # after other exit codes, gunicorn starts the worker again


def _hide_rich() -> None:
    # structlog imports rich if it is installed: 6 MB and 0.16 s for output that a service never writes.
    sys.modules.setdefault("rich", None)  # type: ignore[arg-type]  # documented: None makes the import fail


def prepare(name: str) -> None:
    """Set up what the telemetry of service `name` needs before it is imported.

    Raises:
        SightlineError: a telemetry setting is invalid.
    """
    _hide_rich()
    from sightline_telemetry.settings import from_env as telemetry_from_env

    telemetry = telemetry_from_env(name)
    if telemetry.mode == "ddtrace":
        # ddtrace reads its settings on import; without them it sends traces to port 8126.
        from sightline_telemetry.providers import ddtrace

        ddtrace.prepare(telemetry)


def _find_module(package: str) -> str:
    """Return the name of the module that has `create`, without importing that module."""
    try:
        spec = find_spec(package)
        if spec is not None and spec.submodule_search_locations is not None:
            spec = PathFinder.find_spec(f"{package}.app", spec.submodule_search_locations)
    except ImportError, ValueError:
        spec = None
    if spec is None:
        raise SightlineError(
            f"cannot find the module `{package}.app`",
            help="pass the package that contains `app.py` to `run(name, package)`; install it, or start in its parent",
        )
    return spec.name


def _create_data_directory(settings: ServiceSettings) -> None:
    try:
        create_state_folder(settings.data)
    except OSError as error:
        raise SightlineError(
            "cannot create the data directory",
            where=str(settings.data),
            why=error.strerror or str(error),
            help="set SIGHTLINE_DATA to a writable directory",
        ) from error


def _share_memory(_arbiter: Arbiter, _worker: object) -> None:
    # A garbage collection writes to each object that it visits, so the worker would copy most pages of the master.
    gc.freeze()


def _create_app(module: str, settings: ServiceSettings) -> Flask:
    # Imported in the worker, not before the fork: reference counting soon copies the shared pages, which costs 8 MB per
    # service, 24 MB with ddtrace.
    create = getattr(import_module(module), "create", None)
    app: Flask | None = create(settings) if callable(create) else None
    if not callable(app):
        raise SightlineError(
            "`create` did not return an app" if callable(create) else "missing function `create`",
            where=module,
            help="define `create(settings)`, and return the Flask app from it",
        )
    return app


def run(name: str, package: str = "") -> None:
    """Serve until SIGTERM, finish active requests and exit the process.

    Args:
        name: the name of the service.
        package: the package whose `app.create(settings)` returns the app, or a single module with `create`;
            `sightline_<name>` by default. A name, because it must be imported after `prepare`.
    """
    _hide_rich()
    try:
        settings = from_env(name)
        prepare(name)
        module = _find_module(package or f"sightline_{name}")
        _create_data_directory(settings)
    except SightlineError as error:
        sys.exit(error.frame())
    _Application(
        {
            "bind": f"{settings.host}:{settings.port}",
            "workers": 1,
            "worker_class": "sightline_service.worker.Worker",
            "threads": settings.threads,
            "proc_name": name,
            "timeout": 60,
            "graceful_timeout": 5,
            "keepalive": 75,
            "logger_class": "sightline_telemetry.gunicorn_log.JsonLogger",
            "errorlog": "-",
            "worker_tmp_dir": "/dev/shm" if os.path.isdir("/dev/shm") else None,  # noqa: S108, PTH112 - recommended by gunicorn: writing its heartbeat file must not block on a disk
            "control_socket_disable": True,
            "pre_fork": _share_memory,
        },
        lambda: _create_app(module, settings),
    ).run()
