"""The connection to Redis."""

from typing import TYPE_CHECKING, Any

import redis

from sightline_telemetry.broker import Broker

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings


def connect(settings: ServiceSettings) -> Broker:
    """Return a broker; it connects to Redis on first use."""
    client: Any = redis.Redis.from_url(settings.redis_url, socket_timeout=10, socket_connect_timeout=5)
    return Broker(client)


def is_available(broker: Broker) -> bool:
    """Whether Redis responds."""
    try:
        return bool(broker.redis.ping())
    except redis.RedisError:
        return False
