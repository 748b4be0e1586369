"""Creates what a telemetry mode consists of, and imports only the libraries of that mode."""

import uuid
from typing import TYPE_CHECKING

from sightline_telemetry import _uwsgi
from sightline_telemetry.meters._deferred import DeferredMeter
from sightline_telemetry.metrics import Meter, NoMeter
from sightline_telemetry.settings import Settings
from sightline_telemetry.tracing import Tracing

if TYPE_CHECKING:
    from sightline_telemetry.kpi import Transport


def create_tracing_and_meter(settings: Settings) -> tuple[Tracing, Meter]:
    """Return the tracer and the receiver of metrics."""
    if settings.mode == "otel":
        from sightline_telemetry.meters.otel import OtelMeter
        from sightline_telemetry.providers.otel import OtelTracing

        instance = str(uuid.uuid4())
        if _uwsgi.is_master():
            return OtelTracing(settings, instance), DeferredMeter(lambda: OtelMeter(settings, str(uuid.uuid4())))
        return OtelTracing(settings, instance), OtelMeter(settings, instance)
    if settings.mode == "ddtrace":
        from sightline_telemetry.meters.dogstatsd import DogstatsdMeter, address
        from sightline_telemetry.providers.ddtrace import DdTracing

        if _uwsgi.is_master():
            address(settings.dogstatsd)  # an invalid one fails the start, as on other servers
            return DdTracing(settings), DeferredMeter(lambda: DogstatsdMeter(settings))
        return DdTracing(settings), DogstatsdMeter(settings)
    from sightline_telemetry.providers.none import NoTracing

    return NoTracing(), NoMeter()


def create_kpi_transport(settings: Settings) -> Transport:
    """Return the transport of KPIs."""
    if settings.mode == "otel":
        from sightline_telemetry.kpi_otlp import OtlpKpiTransport

        return OtlpKpiTransport(settings)
    if settings.mode == "ddtrace":
        from sightline_telemetry.kpi_dogstatsd import DogstatsdKpiTransport

        return DogstatsdKpiTransport(settings)
    from sightline_telemetry.kpi import NoKpiTransport

    return NoKpiTransport()
