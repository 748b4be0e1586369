"""Reads the variables of Datadog's and OpenTelemetry's libraries, which are defaults for ours.

Where both have a value, Datadog's is used, as in ddtrace. An empty variable counts as not set.
"""

import ipaddress
from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import unquote, urlsplit

_GRPC_PORT, _HTTP_PORT = 4317, 4318
_IDENTITY = frozenset(
    {"service", "env", "version", "service.name", "service.version"}
    | {"deployment.environment", "deployment.environment.name"}
)


@dataclass(frozen=True, slots=True)
class _StandardSettings:
    """The values of these variables, empty if not set.

    `traces_url` and `metrics_url` are complete URLs, `otlp_url` is their base. `tags` are for all telemetry but KPIs.
    """

    service: str
    env: str
    version: str
    agent_url: str
    dogstatsd: str
    otlp_url: str
    traces_url: str
    metrics_url: str
    metrics_interval_ms: str
    tags: tuple[tuple[str, str], ...]


def _read_standard_settings(environ: Mapping[str, str]) -> _StandardSettings:
    """Read the DD_* and OTEL_* variables."""
    tags = parse_tags(environ.get("DD_TAGS", ""))
    resource = parse_resource(environ.get("OTEL_RESOURCE_ATTRIBUTES", ""))

    def first(variable: str, tag: str, *attributes: str) -> str:
        found = environ.get(variable) or tags.get(tag)
        return found or next((resource[name] for name in attributes if resource.get(name)), "")

    return _StandardSettings(
        service=first("DD_SERVICE", "service") or environ.get("OTEL_SERVICE_NAME") or resource.get("service.name", ""),
        env=first("DD_ENV", "env", "deployment.environment.name", "deployment.environment"),
        version=first("DD_VERSION", "version", "service.version"),
        agent_url=_agent_url(environ),
        dogstatsd=_dogstatsd(environ),
        otlp_url=_over_http(environ, "").rstrip("/"),
        traces_url=_over_http(environ, "TRACES_"),
        metrics_url=_over_http(environ, "METRICS_"),
        metrics_interval_ms=environ.get("OTEL_METRIC_EXPORT_INTERVAL", ""),
        tags=tuple((key, value) for key, value in {**resource, **tags}.items() if key not in _IDENTITY),
    )


def parse_tags(text: str) -> dict[str, str]:
    """Parse `DD_TAGS`: `key:value` pairs, separated by commas or, if there is none, by spaces."""
    pairs = (pair.strip().partition(":") for pair in text.split("," if "," in text else None))
    return {key.strip(): value.strip() for key, _, value in pairs if key.strip()}


def parse_resource(text: str) -> dict[str, str]:
    """Parse `OTEL_RESOURCE_ATTRIBUTES`: `key=value` pairs, separated by commas, with percent-encoded values."""
    pairs = (pair.partition("=") for pair in text.split(","))
    return {key.strip(): unquote(value.strip()) for key, equals, value in pairs if equals and key.strip()}


def _agent_url(environ: Mapping[str, str]) -> str:
    host = environ.get("DD_TRACE_AGENT_HOSTNAME") or environ.get("DD_AGENT_HOST")
    port = environ.get("DD_TRACE_AGENT_PORT") or environ.get("DD_AGENT_PORT")
    if environ.get("DD_TRACE_AGENT_URL") or not (host or port):
        return environ.get("DD_TRACE_AGENT_URL", "")
    return f"http://{_bracketed(host or '127.0.0.1')}:{port or 8126}"


def _dogstatsd(environ: Mapping[str, str]) -> str:
    host = environ.get("DD_DOGSTATSD_HOST") or environ.get("DD_AGENT_HOST")
    port = environ.get("DD_DOGSTATSD_PORT")
    if environ.get("DD_DOGSTATSD_URL") or not (host or port):
        return environ.get("DD_DOGSTATSD_URL", "")
    return f"udp://{_bracketed(host or '127.0.0.1')}:{port or 8125}"


def _bracketed(host: str) -> str:
    try:
        return f"[{host}]" if ipaddress.ip_address(host).version == 6 else host
    except ValueError:
        return host


def _over_http(environ: Mapping[str, str], signal: str) -> str:
    """Return an endpoint for OTLP over HTTP, which we send.

    Variables that are set for libraries whose default is gRPC name its port: receivers have HTTP on the next one.
    """
    url = environ.get(f"OTEL_EXPORTER_OTLP_{signal}ENDPOINT", "").strip()
    if not url:
        return ""
    if "://" not in url:
        url = f"http://{url}"
    protocol = environ.get(f"OTEL_EXPORTER_OTLP_{signal}PROTOCOL") or environ.get("OTEL_EXPORTER_OTLP_PROTOCOL", "")
    parts = urlsplit(url)
    if parts.netloc.endswith(f":{_GRPC_PORT}") and not protocol.startswith("http/"):
        host = parts.netloc.removesuffix(f":{_GRPC_PORT}")
        path = parts.path.rstrip("/") or (f"/v1/{signal.rstrip('_').lower()}" if signal else "")
        url = f"{parts.scheme}://{host}:{_HTTP_PORT}{path}"
    return url
