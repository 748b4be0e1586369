"""Trace and span IDs in the formats of OpenTelemetry and Datadog.

OpenTelemetry writes 32 and 16 lower-case hex digits. Datadog writes span IDs in decimal; ddtrace logs trace IDs in
decimal below 2^64 and in hex above. Our logs always have 32 hex digits, so that one search finds all of them.
"""

import secrets
from dataclasses import dataclass

_LOW_64 = (1 << 64) - 1


@dataclass(frozen=True, slots=True)
class SpanIds:
    """The IDs of a span: `trace_id` has 32 hex digits, `span_id` 16; neither is all zeros."""

    trace_id: str
    span_id: str

    @classmethod
    def of(cls, trace_id: int, span_id: int) -> SpanIds | None:
        """Return the IDs of two integers; None if either is 0, which is invalid."""
        if not trace_id or not span_id:
            return None
        return cls(f"{trace_id:032x}", f"{span_id:016x}")

    @property
    def dd_span_id(self) -> str:
        """The span ID in decimal, as in Datadog's logs."""
        return str(int(self.span_id, 16))

    @property
    def dd_low(self) -> str:
        """The low 64 bits of the trace ID in decimal, as in `x-datadog-trace-id`."""
        return str(int(self.trace_id, 16) & _LOW_64)

    @property
    def dd_high(self) -> str:
        """The high 64 bits of the trace ID in hex (`_dd.p.tid`); empty for a 64-bit trace ID."""
        high = self.trace_id[:16]
        return "" if high == "0" * 16 else high


def new_trace_id() -> int:
    """Return a random 128-bit trace ID, not 0."""
    return secrets.randbits(128) or 1


def new_span_id() -> int:
    """Return a random 64-bit span ID, not 0."""
    return secrets.randbits(64) or 1
