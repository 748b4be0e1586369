"""The background tasks of every service with a database."""

import time
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_service.background import Background
    from sightline_service.consumer import Consumer
    from sightline_service.kpis import SqlKpiStore
    from sightline_telemetry import Telemetry

FORGET_EVERY_S = 3600.0


def start(background: Background, telemetry: Telemetry, kpis: SqlKpiStore, consumer: Consumer | None = None) -> None:
    """Send KPIs, consume messages if there is a consumer, and delete old rows."""
    relay = telemetry.kpi_relay(kpis)
    relay.start()
    # After the threads: KPIs of messages handled during the shutdown are still sent.
    background.at_end(relay.stop)
    background.at_end(kpis.close)
    if consumer is not None:
        background.run("consumer", consumer.run)

    def forget() -> None:
        kpis.forget(time.time())
        if consumer is not None:
            consumer.forget(time.time())

    background.every("forget", FORGET_EVERY_S, forget)
