"""What is done when a library is imported, and the hooks of servers."""

import weakref
from collections.abc import Callable
from functools import cache, partial
from typing import Any

from wrapt import register_post_import_hook

from sightline_telemetry import _callers, logs
from sightline_telemetry._compatibility import tolerate
from sightline_telemetry.frameworks import (
    _connections,
    _http_clients,
    _smtp,
    _templates,
    _test_clients,
    _threads,
    jobs,
    web,
)
from sightline_telemetry.frameworks.patches import Active, around

# A function that runs for each request: its module, class and name, and the protocol of the app.
_SERVERS = (
    ("gunicorn.http.wsgi", "Response", "start_response", "wsgi"),
    ("wsgiref.handlers", "BaseHandler", "start_response", "wsgi"),
    ("waitress.task", "WSGITask", "execute", "wsgi"),
    ("uvicorn.protocols.http.h11_impl", "RequestResponseCycle", "__init__", "asgi"),
    ("uvicorn.protocols.http.httptools_impl", "RequestResponseCycle", "__init__", "asgi"),
    ("hypercorn.protocol.http_stream", "HTTPStream", "__init__", "asgi"),
    ("starlette.applications", "Starlette", "build_middleware_stack", "asgi"),
)


@cache
def install(active: Active) -> None:
    """Register the hooks, once; `active` returns the telemetry of the process."""
    hooks: dict[str, Callable[[Active, Any], None]] = {
        "celery": jobs.patch_celery,
        "rq": jobs.patch_rq,
        "django.core.handlers.base": web.patch_django,
        "django.core.handlers.wsgi": web.patch_django_wsgi,
        "django.core.handlers.asgi": web.patch_django_asgi,
        "django.test.client": _test_clients.patch_django,
        "werkzeug.test": _test_clients.patch_werkzeug,
        "django.utils.log": lambda _, module: around(module, "configure_logging")(logs.restore_after),
        "starlette.routing": lambda _, module: web.patch_routes(module.Route, module.Mount),
        "fastapi.routing": lambda _, module: web.patch_routes(module.APIRoute),
        "uvicorn.server": _patch_uvicorn,
        "http.client": _http_clients.patch_http_client,
        "httpcore": _http_clients.patch_httpcore,
        "httpcore2": _http_clients.patch_httpcore,
        "aiohttp": _http_clients.patch_aiohttp,
        "jinja2": _templates.patch_jinja,
        "django.template.base": _templates.patch_django,
        "psycopg": _connections.patch_psycopg,
        "psycopg2": _connections.patch_psycopg2,
        "asyncpg.connect_utils": _connections.patch_asyncpg,
        "MySQLdb.connections": _connections.patch_mysqlclient,
        "pymysql.connections": _connections.patch_pymysql,
        "sqlite3": _connections.patch_sqlite,
        "smtplib": _smtp.patch_smtplib,
        **{server[0]: partial(_warn_without_app, *server[1:]) for server in _SERVERS},
    }
    for name, hook in hooks.items():
        register_post_import_hook(partial(_run_hook, hook, active), name)
    for name in ("h11_impl", "httptools_impl", "zttp_impl"):
        register_post_import_hook(partial(_run_hook, _expose_cycle, active), f"uvicorn.protocols.http.{name}")
    _threads.patch_threads(active)


def _run_hook(hook: Callable[[Active, Any], None], active: Active, module: Any) -> None:
    with tolerate(module.__name__):
        hook(active, module)


def _expose_cycle(_active: Active, module: Any) -> None:
    @around(module.RequestResponseCycle, "run_asgi")
    async def run(original: Any, cycle: Any, *args: Any, **kwargs: Any) -> None:
        _callers.uvicorn_cycle.set(weakref.ref(cycle))
        await original(cycle, *args, **kwargs)


def _patch_uvicorn(active: Active, module: Any) -> None:
    around(module.Config, "configure_logging")(logs.restore_after)
    logs.restore()

    # After its shutdown, uvicorn raises SIGTERM again with the handler that it found before it loaded the app.
    @around(module.Server, "shutdown")
    async def flush_after(original: Any, *args: Any, **kwargs: Any) -> None:
        try:
            await original(*args, **kwargs)
        finally:
            active().flush()


def _warn_without_app(owner: str, name: str, protocol: str, active: Active, module: Any) -> None:
    @around(getattr(module, owner), name)
    def serve(original: Any, *args: Any, **kwargs: Any) -> Any:
        if not active().reporter.has_app and active().settings.mode != "none":
            _warn_once(protocol)
        return original(*args, **kwargs)


@cache
def _warn_once(protocol: str) -> None:
    help_ = f"after `telemetry = configure_from_env()`, add `app = telemetry.instrument_{protocol}(app)`"
    logs.get_logger(__name__).warning("requests are neither traced nor counted", help=help_)
