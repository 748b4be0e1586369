"""Writes OTLP JSON."""

import json

START_NS = 1_780_000_000_123_456_789
TRACE = "f123456789abcdeffedcba9876543210"
_TYPES = {str: "stringValue", bool: "boolValue", int: "intValue", float: "doubleValue"}


def attributes(values):
    return [{"key": key, "value": {_TYPES[type(value)]: value}} for key, value in values.items()]


def span(number=1, start=START_NS, ms=5, **fields):
    times = {"startTimeUnixNano": str(start), "endTimeUnixNano": str(start + ms * 10**6)}
    return {"traceId": TRACE, "spanId": f"{number:016x}", "name": "work", **times, **fields}


def message(*records, signal="Spans", resource=None):
    key = {"Spans": "spans", "Logs": "logRecords", "Metrics": "metrics"}[signal]
    owner = {"attributes": attributes({"service.name": "shop"} if resource is None else resource)}
    return json.dumps({f"resource{signal}": [{"resource": owner, f"scope{signal}": [{key: records}]}]}).encode() + b"\n"
