"""Logs, traces and metrics of Python services, with ddtrace or OpenTelemetry.

    from sightline_telemetry import configure_from_env, get_logger, span

    telemetry = configure_from_env("orders")       # first thing in the app factory
    app = Flask("orders")
    telemetry.instrument_flask(app)
    telemetry.instrument_engine(engine)

The code is the same in the modes `none`, `otel` and `ddtrace`; each imports only its own libraries.
"""

from sightline_core.http_client import Response
from sightline_telemetry import signals
from sightline_telemetry.http_client import HttpClient, HttpClientError
from sightline_telemetry.ids import SpanIds
from sightline_telemetry.instruments import (
    Counter,
    Distribution,
    Gauge,
    Kpi,
    declare_counter,
    declare_distribution,
    declare_gauge,
    declare_kpi,
)
from sightline_telemetry.logs import get_logger
from sightline_telemetry.metric_checks import UndeclaredSignalError
from sightline_telemetry.metric_registry import DeclarationError
from sightline_telemetry.settings import Mode, Settings
from sightline_telemetry.telemetry import (
    Telemetry,
    active,
    configure,
    configure_from_env,
    current_ids,
    current_traffic,
    extract,
    inject,
    record_error,
    record_fault,
    set_attribute,
    span,
    suppress_tracing,
    traffic_of,
)
from sightline_telemetry.tracing import RemoteContext, SpanHandle

__all__ = [
    "Counter",
    "DeclarationError",
    "Distribution",
    "Gauge",
    "HttpClient",
    "HttpClientError",
    "Kpi",
    "Mode",
    "RemoteContext",
    "Response",
    "Settings",
    "SpanHandle",
    "SpanIds",
    "Telemetry",
    "UndeclaredSignalError",
    "active",
    "configure",
    "configure_from_env",
    "current_ids",
    "current_traffic",
    "declare_counter",
    "declare_distribution",
    "declare_gauge",
    "declare_kpi",
    "extract",
    "get_logger",
    "inject",
    "record_error",
    "record_fault",
    "set_attribute",
    "signals",
    "span",
    "suppress_tracing",
    "traffic_of",
]
