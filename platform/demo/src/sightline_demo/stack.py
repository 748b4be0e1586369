"""The processes of the demo: the local backend, Redis and six services, with their settings."""

import json
import os
from collections.abc import Mapping

from sightline_demo.context import RunContext, command, module
from sightline_demo.environment import require_loopback_addresses
from sightline_demo.json_client import Api
from sightline_demo.options import SERVICES
from sightline_demo.supervisor import ProcessSpec

__all__ = ["BACKEND", "BROKER", "SERVICES", "service_env", "specs", "telemetry_env"]

BACKEND = "backend"
BROKER = "redis"
ENV = "demo"
CANARY_VARIABLE = "SIGHTLINE_DEMO_CANARY"
"""Has the settings with which the backend starts a new version of the catalog, as JSON."""
PEERS = {
    "storefront": ("catalog", "cart", "orders"),
    "cart": ("catalog",),
    "orders": ("cart", "payments"),
    "catalog": (),
    "payments": (),
    "fulfilment": (),
}
"""The services that each service calls."""


def specs(context: RunContext) -> list[ProcessSpec]:
    """Return all processes; they can start in any order, because services wait for each other."""
    return [_backend(context), _broker(context), *(_service(context, name) for name in SERVICES)]


def telemetry_env(context: RunContext, name: str) -> dict[str, str]:
    """Return the settings with which a process sends telemetry to the backend."""
    env = {
        "SIGHTLINE_SERVICE": name,
        "SIGHTLINE_ENV": ENV,
        "SIGHTLINE_VERSION": "1.0.0",
        "SIGHTLINE_TELEMETRY": context.options.mode_of(name) if name in SERVICES else _mode(context),
        "SIGHTLINE_AGENT_URL": context.ports.url("agent"),
        "SIGHTLINE_OTLP_URL": context.ports.url("otlp"),
        "SIGHTLINE_DOGSTATSD": f"udp://127.0.0.1:{context.ports['dogstatsd']}",
        "SIGHTLINE_LOG_FILE": str(context.folder / "logs" / f"{name}.jsonl"),
    }
    require_loopback_addresses(env)
    return env


def service_env(context: RunContext, name: str) -> dict[str, str]:
    """Return the environment of a service."""
    env = {**context.env, **_build_settings(context, name)}
    if name == "storefront":
        env.update(context.accounts)
    return env


def _build_settings(context: RunContext, name: str) -> dict[str, str]:
    env = {
        **telemetry_env(context, name),
        "SIGHTLINE_TRAFFIC_KEY": context.traffic_key,
        "SIGHTLINE_ADMIN_TOKEN": context.admin_token,
        "SIGHTLINE_HOST": "127.0.0.1",
        "SIGHTLINE_PORT": str(context.ports[name]),
        "SIGHTLINE_DATA": str(context.folder / "data"),
        "SIGHTLINE_REDIS_URL": f"unix://{redis_socket(context.supervisor.run_id)}",
        **{f"SIGHTLINE_{peer.upper()}_URL": context.ports.url(peer) for peer in PEERS[name]},
    }
    if name == "storefront" and context.options.playground:
        env["SIGHTLINE_CATALOG_CANARY_URL"] = context.ports.url("catalog_canary")
    require_loopback_addresses(env)
    return env


def _mode(context: RunContext) -> str:
    return "otel" if context.options.telemetry == "mixed" else context.options.telemetry


def _backend(context: RunContext) -> ProcessSpec:
    logs = context.folder / "logs"
    api = Api(context.ports.url("api"))
    serve = command("local", "serve")
    env = dict(context.env)
    if context.options.playground:
        serve = module("sightline_demo.playground")
        env |= {f"SIGHTLINE_{name.upper()}_URL": context.ports.url(name) for name in (*SERVICES, "catalog_canary")}
        env |= {"SIGHTLINE_ENV": ENV, "SIGHTLINE_ADMIN_TOKEN": context.admin_token}
        canary = {**_build_settings(context, "catalog"), "SIGHTLINE_PORT": str(context.ports["catalog_canary"])}
        env |= {CANARY_VARIABLE: json.dumps(canary), "DD_HOST": api.base}
    return ProcessSpec(
        BACKEND,
        [
            *serve, "--data", str(context.backend_folder),
            "--api-port", str(context.ports["api"]), "--agent-port", str(context.ports["agent"]),
            "--otlp-port", str(context.ports["otlp"]), "--otlp-grpc-port", str(context.ports["otlp_grpc"]),
            "--dogstatsd-port", str(context.ports["dogstatsd"]),
            "--tail", str(logs / "*.jsonl"), "--evaluate-every", "5s",
        ],
        env,
        logs / "backend.out",
        lambda: api.responds("/healthz"),
    )  # fmt: skip


def _broker(context: RunContext) -> ProcessSpec:
    data = context.folder / "data" / "redis"
    socket = redis_socket(context.supervisor.run_id)
    return ProcessSpec(
        BROKER,
        module("sightline_service.redis", "--data", str(data), "--socket", socket),
        context.env,
        context.folder / "logs" / "redis.out",
        lambda: os.path.exists(socket),  # noqa: PTH110 - the socket exists once the server is ready
    )


def redis_socket(run_id: str) -> str:
    """Return the path of Redis' socket, which remains if Redis is killed."""
    # In /tmp, because the path of a Unix socket is limited to 107 bytes.
    return f"/tmp/sightline-{run_id}.sock"  # noqa: S108 - the run ID is random, and Redis refuses an existing path


def _service(context: RunContext, name: str) -> ProcessSpec:
    api = Api(context.ports.url(name))
    env: Mapping[str, str] = service_env(context, name)
    return ProcessSpec(
        name,
        module(f"sightline_{name}"),
        env,
        context.folder / "logs" / f"{name}.out",
        lambda: api.responds("/readyz"),
    )
