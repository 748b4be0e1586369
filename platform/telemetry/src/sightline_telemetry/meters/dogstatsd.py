"""Mode `ddtrace`: Datadog's DogStatsD client.

Buffering and aggregation, which are off by default, make a count six times faster.
"""

import logging
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any
from urllib.parse import urlsplit

from datadog.dogstatsd.base import DogStatsd

from sightline_core.errors import SightlineError
from sightline_telemetry.settings import Settings
from sightline_telemetry.signals import Instrument


def address(url: str) -> dict[str, Any]:
    """Return the client's keyword arguments for `udp://host:port` or `unix:///path`.

    Raises:
        SightlineError: it is neither.
    """
    with suppress(ValueError):  # of the port
        parts = urlsplit(url)
        if parts.scheme in {"unix", "unixgram"} and parts.path:
            return {"socket_path": parts.path}
        if parts.scheme == "udp" and parts.hostname:
            return {"host": parts.hostname, "port": parts.port or 8125}
    raise SightlineError(
        "invalid address of DogStatsD",
        where=f"SIGHTLINE_DOGSTATSD={url}",
        why="datagrams are sent over UDP or a Unix datagram socket",
        help="set `SIGHTLINE_DOGSTATSD=udp://HOST:PORT` or `unix:///PATH`; its default is `DD_DOGSTATSD_URL`",
    )


class RateLimitFilter(logging.Filter):
    """Passes one record per `every_s` seconds: the client logs one for each datagram that fails."""

    def __init__(self, every_s: float = 30.0, clock: Callable[[], float] = time.monotonic) -> None:
        super().__init__()
        self._every_s = every_s
        self._clock = clock
        self._next = float("-inf")
        self._held = 0

    def filter(self, record: logging.LogRecord) -> bool:
        """Suppress the record, or pass it with the number of those suppressed."""
        if self._clock() < self._next:
            self._held += 1
            return False
        self._next = self._clock() + self._every_s
        if self._held:
            record.msg = f"{record.getMessage()} ({self._held} similar messages suppressed)"
            record.args = ()
            self._held = 0
        return True


class DogstatsdMeter:
    """Sends counts, distributions and gauges to DogStatsD."""

    def __init__(self, settings: Settings) -> None:
        client_log = logging.getLogger("datadog.dogstatsd")
        if not any(isinstance(existing, RateLimitFilter) for existing in client_log.filters):
            client_log.addFilter(RateLimitFilter())
        self._client = DogStatsd(
            **address(settings.dogstatsd),
            disable_buffering=False,
            disable_aggregation=False,
            disable_telemetry=True,
        )
        # The constructor adds tags from DD_SERVICE, DD_ENV and DD_VERSION, which would be there twice. Kept is the one
        # by which the Agent finds the pod (DD_ENTITY_ID).
        origin = [tag for tag in self._client.constant_tags if tag.startswith("dd.internal.")]
        self._client.constant_tags = [
            *origin,
            *(f"{key}:{value}" if value else key for key, value in settings.tags),
            f"service:{settings.service}",
            f"env:{settings.env}",
            f"version:{settings.version}",
        ]

    def emit(self, instrument: Instrument, value: float, attributes: Mapping[str, str]) -> None:
        """Add a value to the buffer."""
        self.bind(instrument, attributes)(value)

    def bind(self, instrument: Instrument, attributes: Mapping[str, str]) -> Callable[[float], None]:
        """Return a function that adds values of one series to the buffer."""
        name = instrument.datadog_name
        tags = [f"{key}:{text}" for key, text in attributes.items()]
        if instrument.kind == "counter":
            return partial(self._client.increment, name, tags=tags)
        if instrument.kind == "distribution":
            return lambda value: self._client.distribution(name, round(value, 6), tags=tags)
        return partial(self._client.gauge, name, tags=tags)

    def flush(self, timeout_s: float) -> None:
        """Send the buffered values."""
        del timeout_s  # sending datagrams does not block
        self._client.flush_aggregated_metrics()
        self._client.flush_buffered_metrics()

    def shutdown(self, timeout_s: float) -> None:
        """Send the buffered values and stop."""
        self.flush(timeout_s)
        self._client.stop()  # without a background sender, there is nothing to wait for
