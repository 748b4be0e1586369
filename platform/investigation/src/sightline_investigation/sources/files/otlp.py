"""The fields of OTLP's JSON that the analysis uses: https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding."""

# ruff: noqa: D101 - the names and fields are those of the specification

import re
from typing import Any

import msgspec


class _Message(msgspec.Struct, rename="camel", frozen=True, gc=False):
    pass


class AnyValue(_Message, frozen=True):
    string_value: str | None = None
    int_value: int | None = None
    double_value: float | None = None
    bool_value: bool | None = None
    bytes_value: str | None = None
    array_value: dict[str, tuple[AnyValue, ...]] | None = None
    kvlist_value: dict[str, tuple[KeyValue, ...]] | None = None

    def read(self) -> Any:
        """Return the value as JSON has it."""
        if self.array_value is not None:
            return [element.read() for element in self.array_value.get("values", ())]
        if self.kvlist_value is not None:
            return {pair.key: pair.value.read() for pair in self.kvlist_value.get("values", ())}
        return next((value for value in msgspec.structs.astuple(self) if value is not None), None)


class KeyValue(_Message, frozen=True):
    key: str = ""
    value: AnyValue = AnyValue()


class Tagged(_Message, frozen=True):
    """A resource, a scope or an event."""

    name: str = ""
    attributes: tuple[KeyValue, ...] = ()

    def read_attributes(self) -> dict[str, Any]:
        """Return the attributes by their keys."""
        return {pair.key: pair.value.string_value or pair.value.read() for pair in self.attributes}


class Status(_Message, frozen=True):
    code: int | str = 0
    message: str = ""


class Span(Tagged, frozen=True):
    trace_id: str = ""
    span_id: str = ""
    parent_span_id: str | None = None
    flags: int = 0
    kind: int | str = 0
    start_time_unix_nano: int = 0
    end_time_unix_nano: int = 0
    events: tuple[Tagged, ...] = ()
    status: Status = Status()


class LogRecord(Tagged, frozen=True):
    time_unix_nano: int = 0
    observed_time_unix_nano: int = 0
    severity_number: int | str = 0
    severity_text: str = ""
    body: AnyValue = AnyValue()
    trace_id: str = ""
    span_id: str = ""


class NumberDataPoint(_Message, frozen=True):
    time_unix_nano: int = 0
    as_double: float | None = None
    as_int: int | None = None
    flags: int = 0


class Numbers(_Message, frozen=True):
    """A gauge or a sum."""

    data_points: tuple[NumberDataPoint, ...] = ()
    is_monotonic: bool = False


class Metric(_Message, frozen=True):
    name: str = ""
    gauge: Numbers | None = None
    sum: Numbers | None = None


class ScopeGroup(_Message, frozen=True):
    scope: Tagged = Tagged()
    spans: tuple[Span, ...] = ()
    log_records: tuple[LogRecord, ...] = ()
    metrics: tuple[Metric, ...] = ()


class ResourceGroup(_Message, frozen=True):
    resource: Tagged = Tagged()
    scope_spans: tuple[ScopeGroup, ...] = ()
    scope_logs: tuple[ScopeGroup, ...] = ()
    scope_metrics: tuple[ScopeGroup, ...] = ()


class _Request(_Message, frozen=True):
    resource_spans: tuple[ResourceGroup, ...] = ()
    resource_logs: tuple[ResourceGroup, ...] = ()
    resource_metrics: tuple[ResourceGroup, ...] = ()
    result: _Request | None = None  # Jaeger's API wraps a message


class NotJsonError(ValueError):
    """A mistake of syntax, after some lines of its message."""

    def __init__(self, lines_before: int) -> None:
        super().__init__("not JSON")
        self.lines_before = lines_before


# Not strict, because integers of 64 bits are written as strings.
_DECODER = msgspec.json.Decoder(_Request, strict=False)


def decode(message: bytes) -> tuple[ResourceGroup, ...]:
    """Return the resources of a message, or raise a `ValueError` with the reason."""
    try:
        # A log's body can have any bytes.
        request = _DECODER.decode(message if message.isascii() else message.decode(errors="replace"))
    except msgspec.ValidationError as error:
        raise ValueError(f"not OTLP: {error}") from None
    except msgspec.DecodeError as error:
        if "truncated" in str(error):
            raise ValueError("cut off") from None
        place = re.search(r"byte (\d+)", str(error))
        raise NotJsonError(message.count(b"\n", 0, int(place[1]) if place else 0)) from None
    request = request.result or request
    groups = request.resource_spans + request.resource_logs + request.resource_metrics
    if not any(group.scope_spans or group.scope_logs or group.scope_metrics for group in groups):
        raise ValueError("no scopeSpans, scopeLogs or scopeMetrics")
    return groups
