"""The telemetry settings of a process, read from environment variables."""

import os
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal, get_args

from sightline_core.errors import SightlineError
from sightline_telemetry.secret_variables import read_secret
from sightline_telemetry.vendor_settings import _read_standard_settings

Mode = Literal["none", "otel", "ddtrace"]
MODES: tuple[Mode, ...] = get_args(Mode)


@dataclass(frozen=True, slots=True)
class Settings:
    """The telemetry settings of a process.

    `dogstatsd`: `udp://host:port` or `unix:///path`. `log_file`: empty = standard output. `traffic_key`: empty = all
    traffic counts as customer traffic. `strict_signals`: undeclared metrics raise instead of being dropped. `tags` are
    added to spans, metrics and log lines. `traces_url` and `metrics_url`: empty = below `otlp_url`.
    `kpi_host`: the host of KPIs over DogStatsD; empty = that of the agent.
    """

    service: str
    version: str = "0.0.0"
    env: str = "demo"
    mode: Mode = "none"
    agent_url: str = "http://127.0.0.1:8126"
    otlp_url: str = "http://127.0.0.1:4318"
    dogstatsd: str = "udp://127.0.0.1:8125"
    log_file: str = ""
    log_level: str = "info"
    traffic_key: str = ""
    strict_signals: bool = False
    metrics_interval_s: float = 10.0
    tags: tuple[tuple[str, str], ...] = ()
    traces_url: str = ""
    metrics_url: str = ""
    kpi_host: str = ""

    @property
    def traces_endpoint(self) -> str:
        """The URL that receives spans over OTLP."""
        return self.traces_url or f"{self.otlp_url}/v1/traces"

    @property
    def metrics_endpoint(self) -> str:
        """The URL that receives metrics over OTLP."""
        return self.metrics_url or f"{self.otlp_url}/v1/metrics"


def parse_mode(text: str) -> Mode:
    """Return the mode of this name.

    Raises:
        SightlineError: there is no such mode.
    """
    for mode in MODES:
        if text == mode:
            return mode
    raise SightlineError(
        f"unknown telemetry mode `{text}`",
        where="SIGHTLINE_TELEMETRY",
        why=f"available: {', '.join(MODES)}",
        help="set `SIGHTLINE_TELEMETRY=otel`, `ddtrace` or `none`",
    )


def from_env(service: str = "", environ: Mapping[str, str] | None = None) -> Settings:
    """Read the settings of `service` from the SIGHTLINE_* variables; their defaults are the DD_* and OTEL_* variables.

    Without `service`, its name is `DD_SERVICE` or `OTEL_SERVICE_NAME`.

    Raises:
        SightlineError: a setting is invalid, or the service has no name.
    """
    env = os.environ if environ is None else environ
    standard = _read_standard_settings(env)
    service = service or standard.service
    if not service:
        raise SightlineError(
            "the service has no name",
            where="DD_SERVICE",
            why="telemetry is grouped by service",
            help='name it in the code, `configure_from_env("orders")`, or set `DD_SERVICE` or `OTEL_SERVICE_NAME`',
        )
    default = Settings(service)  # a class with slots has no class attributes for its defaults
    name = env.get("SIGHTLINE_ENV") or standard.env or default.env
    own_otlp = env.get("SIGHTLINE_OTLP_URL", "").rstrip("/")
    return Settings(
        service=service,
        version=env.get("SIGHTLINE_VERSION") or standard.version or default.version,
        env=name,
        mode=parse_mode(env.get("SIGHTLINE_TELEMETRY", default.mode)),
        agent_url=(env.get("SIGHTLINE_AGENT_URL") or standard.agent_url or default.agent_url).rstrip("/"),
        otlp_url=own_otlp or standard.otlp_url or default.otlp_url,
        dogstatsd=env.get("SIGHTLINE_DOGSTATSD") or standard.dogstatsd or default.dogstatsd,
        log_file=env.get("SIGHTLINE_LOG_FILE", ""),
        log_level=env.get("SIGHTLINE_LOG_LEVEL", default.log_level),
        traffic_key=read_secret(env, "SIGHTLINE_TRAFFIC_KEY"),
        strict_signals=env.get("SIGHTLINE_STRICT_SIGNALS", "1" if name in {"dev", "test"} else "0") == "1",
        metrics_interval_s=_read_interval(env, standard.metrics_interval_ms, default.metrics_interval_s),
        tags=standard.tags,
        traces_url="" if own_otlp else standard.traces_url,
        metrics_url="" if own_otlp else standard.metrics_url,
        kpi_host=env.get("SIGHTLINE_KPI_HOST", ""),
    )


def _read_interval(env: Mapping[str, str], otel_ms: str, default: float) -> float:
    own = env.get("SIGHTLINE_METRICS_INTERVAL")
    if own is None and otel_ms:
        return _seconds(otel_ms, "OTEL_METRIC_EXPORT_INTERVAL", unit_s=0.001)
    return default if own is None else _seconds(own, "SIGHTLINE_METRICS_INTERVAL")


def _seconds(text: str, variable: str, *, unit_s: float = 1.0) -> float:
    try:
        seconds = float(text) * unit_s
    except ValueError:
        seconds = 0.0
    if not 0.1 <= seconds <= 3600:  # also False for `nan`
        raise SightlineError(
            "invalid interval of metrics: use 0.1 to 3600 seconds",
            where=f"{variable}={text}",
            why="" if unit_s == 1 else "this variable is in milliseconds",
            help="set it to a number in this range, or unset it",
        )
    return seconds
