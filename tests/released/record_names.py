"""Routes, environment variables and codes, each as a set of lines."""

import ast
import re
import tempfile
from http import HTTPStatus
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace

import grpc
import urllib3

import sightline_core
from sightline_core import codes
from sightline_core.cli import sightline
from sightline_core.exit_codes import ExitCode
from sightline_synthetics.schedule.health_server import listening
from tests.local import kit, world
from tests.released.public_names import find_modules
from tests.released.record_commands import below, commands
from tests.support import service

ROOT = Path(sightline_core.__file__).parents[4]
"""The checkout whose code runs."""
VARIABLE = re.compile(
    r"(SIGHTLINE|SLOTH|GH|DD|DATADOG|OTEL|VAULT|AWS|GITHUB|COSIGN|LOCUST|DOCKER|XDG|CI)_[A-Z0-9_*]*[A-Z0-9*]|NO_COLOR"
)
SERVICES = ("cart", "catalog", "fulfilment", "orders", "payments", "storefront")


def list_routes():
    """Return `SERVER METHOD PATH`. Parameters have no names, as clients do not see them."""
    with tempfile.TemporaryDirectory() as folder:
        routes = [*_list_backend(Path(folder)), *_list_services(Path(folder)), *_list_runner()]
    return {re.sub(r"[{<].*?[}>]", "{}", " ".join(route)) for route in routes}


def _list_backend(folder):
    with kit.running(folder / "backend") as backend:
        yield from world.routes(backend)
        with grpc.insecure_channel(
            f"127.0.0.1:{backend.port('otlp_grpc')}", [("grpc.enable_http_proxy", 0)]
        ) as channel:
            for signal in ("trace", "metrics", "logs"):
                path = f"/opentelemetry.proto.collector.{signal}.v1.{signal.title()}Service/Export"
                channel.unary_unary(path)(b"", timeout=60)
                yield "otlp-grpc", "POST", path


def _list_services(folder):
    with service.peer(lambda _: (503, None)) as peer:
        for name in SERVICES:
            create = import_module(f"sightline_{name}.app").create
            with service.running(name, create, folder, peers=dict.fromkeys(SERVICES, peer.url)) as running:
                for rule in running.app.url_map.iter_rules():
                    yield from ((name, method, rule.rule) for method in rule.methods - {"HEAD", "OPTIONS"})


def _list_runner():
    """The server of `journeys serve` has no table of routes, so it is asked."""
    site = SimpleNamespace(is_healthy=lambda: True, take_beat=lambda *_: HTTPStatus.OK)
    with listening(("127.0.0.1", 0), site) as url, urllib3.PoolManager() as pool:
        for method in ("GET", "POST"):
            for path in ("/healthz", "/heartbeats/{}"):
                if pool.request(method, url + path.format("backup")).status == HTTPStatus.OK:
                    yield "journeys", method, path


def _list_named_variables(tree):
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and getattr(node.func, "id", "") in {"find_program", "require_program"}:
            # `sightline_core.programs` reads these for its caller, as tests/core/test_programs.py shows.
            program = node.args[0].value if isinstance(node.args[0], ast.Constant) else "*"
            yield from ("PATH", f"SIGHTLINE_{program.upper().replace('-', '_')}")
        elif isinstance(node, ast.Call) and getattr(node.func, "attr", "") == "get":
            yield from re.findall(r"environ\.get\('(\w+)'", ast.unparse(node))
        elif isinstance(node, ast.JoinedStr | ast.Constant):
            text = "".join(
                str(part.value) if isinstance(part, ast.Constant) else "*" for part in getattr(node, "values", [node])
            )
            if VARIABLE.fullmatch(text):
                yield text


def list_variables():
    """Return the variables that each package names (`*` is a computed part), and the options that variables set.

    By package, because the one that sets a variable would hide that another no longer reads it.
    """
    named = {
        f"{variable} in {module.partition('.')[0]}"
        for module, file in find_modules(ROOT).items()
        for variable in _list_named_variables(ast.parse(file.read_text()))
    }
    return named | {
        f"{variable} {words} {max(param.opts, key=len)}"
        for words, command, _ in commands(sightline, below(sightline, "sightline"))
        for param in command.params
        for variable in ([param.envvar] if isinstance(param.envvar, str) else param.envvar or ())
    }


def list_codes():
    """Return the codes of findings, and the exit codes."""
    return {*codes.find(), *(f"exit {code.value} {name}" for name, code in ExitCode.__members__.items())}


LISTS = {"routes.txt": list_routes, "variables.txt": list_variables, "codes.txt": list_codes}
