"""Where an application sends its telemetry during the tests."""

from __future__ import annotations

from typing import NamedTuple

PROBE = "sightline.probe"
"""The name of a span, and the start of a metric's name, that only tests the connection."""


class Addresses(NamedTuple):
    """The URLs of the tests' backend, all on 127.0.0.1. `dogstatsd` is `host:port`."""

    api: str
    agent: str
    otlp: str
    otlp_grpc: str
    dogstatsd: str
