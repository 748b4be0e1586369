"""Turns recorded spans into what Jaeger and Prometheus would have had of them."""

import hashlib
import json
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import batched
from pathlib import Path
from typing import Any, NamedTuple

import duckdb

from sightline_core.lookup_indexes import group_by

SCRAPE_S = 15
BOUNDS_MS = (100, 200, 400, 800, 1000, 1400, 2000, 5000)
"""Of the default buckets of the collector's span metrics."""
KINDS = {"internal": 1, "server": 2, "client": 3, "producer": 4, "consumer": 5}
_COUNTED = {2: "SPAN_KIND_SERVER", 5: "SPAN_KIND_CONSUMER"}
_BATCH = 2000
_OF_RESOURCE = ("service.", "telemetry.", "deployment.")
"""The backend has added the attributes of a resource to each of its spans."""


class Span(NamedTuple):
    """A span of OTLP JSON, with its resource and scope. Its times are nanoseconds."""

    resource: dict[str, Any]
    scope: dict[str, Any]
    body: dict[str, Any]

    @property
    def start(self) -> int:
        """When it began."""
        return int(self.body["startTimeUnixNano"])

    @property
    def end(self) -> int:
        """When it ended."""
        return int(self.body["endTimeUnixNano"])

    @property
    def has_failed(self) -> bool:
        """Whether its status is an error."""
        return self.body.get("status", {}).get("code") in {2, "STATUS_CODE_ERROR"}

    @property
    def service(self) -> str:
        """Its `service.name`."""
        return next(tag["value"]["stringValue"] for tag in self.resource["attributes"] if tag["key"] == "service.name")


def read_files(folder: Path) -> Iterator[Span]:
    for path in sorted(folder.glob("*.jsonl")):
        for line in filter(str.strip, path.read_text().splitlines()):
            for group in json.loads(line).get("resourceSpans", ()):
                for scope in group["scopeSpans"]:
                    yield from (Span(group["resource"], scope.get("scope", {}), span) for span in scope["spans"])


def read_backend(folder: Path) -> Iterator[Span]:
    """Yield the spans that a stopped local backend has stored."""
    (file,) = folder.glob("*.duckdb")
    columns = (
        "trace_hi, trace_lo, span_id, parent_id, service, resource, kind, start_ns, duration_ns, error, env, version"
    )
    resources: dict[str, dict[str, Any]] = {}
    with duckdb.connect(str(file), read_only=True) as connection:
        rows = connection.execute(f"SELECT {columns}, tags FROM spans").fetchall()  # noqa: S608 - constants
    for high, low, number, parent, service, name, kind, start, duration, error, env, version, tags in rows:
        attributes = json.loads(tags or "{}")
        owner = {key: attributes.pop(key) for key in list(attributes) if key.startswith(_OF_RESOURCE)}
        owner |= {"service.name": service, "deployment.environment.name": env, "service.version": version}
        resource = resources.setdefault(json.dumps(owner), {"attributes": _to_attributes(owner)})
        body = {
            "traceId": f"{high or 0:016x}{low:016x}",
            "spanId": f"{number:016x}",
            "parentSpanId": f"{parent:016x}" if parent else "",
            "name": name,
            "kind": KINDS.get(kind, 1),
            "startTimeUnixNano": str(start),
            "endTimeUnixNano": str(start + duration),
            "attributes": _to_attributes(attributes),
            "status": {"code": 2} if error else {},
        }
        yield Span(resource, {}, body)


def _to_attributes(tags: dict[str, Any]) -> list[dict[str, Any]]:
    kinds = {bool: "boolValue", int: "intValue", float: "doubleValue", str: "stringValue"}
    return [{"key": key, "value": {kinds[type(value)]: value}} for key, value in tags.items() if type(value) in kinds]


def move(span: Span, shift_ns: int, copy: int = 0) -> Span:
    """Return a span at another time. Each `copy` belongs to another trace."""
    times = {"startTimeUnixNano": str(span.start + shift_ns), "endTimeUnixNano": str(span.end + shift_ns)}
    trace = hashlib.sha256(f"{copy}{span.body['traceId']}".encode()).hexdigest()[:32]
    return span._replace(body={**span.body, **times, "traceId": trace})


def multiply(spans: Sequence[Span], factor: int) -> list[Span]:
    """Return so many times the traffic. The copies of a trace follow each other within a second."""
    return [move(span, copy * 10**9 // factor, copy) for copy in range(factor) for span in spans]


def sample(spans: Sequence[Span], policy: str) -> list[Span]:
    """Keep `all` traces, a `tenth`, or by `tail` sampling a tenth and each one with an error."""
    failed = {span.body["traceId"] for span in spans if span.has_failed and policy == "tail"}
    return [
        span
        for span in spans
        if policy == "all" or span.body["traceId"] in failed or int(span.body["traceId"][-8:], 16) % 10 == 0
    ]


def to_messages(spans: Iterable[Span]) -> Iterator[dict[str, Any]]:
    """Yield OTLP messages, in the order in which the spans ended."""
    for batch in batched(sorted(spans, key=lambda span: span.end), _BATCH, strict=False):
        by_origin = group_by(batch, lambda span: json.dumps([span.resource, span.scope]))
        groups = [
            {"resource": own[0].resource, "scopeSpans": [{"scope": own[0].scope, "spans": [span.body for span in own]}]}
            for own in by_origin.values()
        ]
        yield {"resourceSpans": groups}


def write_file(spans: Iterable[Span], path: Path) -> Path:
    path.write_text("".join(json.dumps(message) + "\n" for message in to_messages(spans)))
    return path


def count(recordings: Iterable[Sequence[Span]]) -> str:
    """Return span metrics as OpenMetrics. A request is counted when it ends, and a series begins with its first one."""
    samples: dict[str, list[tuple[int, int]]] = defaultdict(list)
    for spans in recordings:
        ends = defaultdict(list)
        for span in spans:
            for series in _list_series(span):
                ends[series].append(span.end / 1e9)
        last = int(max(span.end for span in spans) / 1e9) + 4 * SCRAPE_S
        for series, times in ends.items():
            times.sort()
            first = int(times[0]) // SCRAPE_S * SCRAPE_S + SCRAPE_S
            samples[series] += [(second, bisect_left(times, second)) for second in range(first, last, SCRAPE_S)]
    lines = (f"{series} {value} {second}\n" for series in sorted(samples) for second, value in sorted(samples[series]))
    return "".join(lines) + "# EOF\n"


def _list_series(span: Span) -> Iterator[str]:
    kind = _COUNTED.get(span.body.get("kind"))
    if kind is None:
        return
    status = "STATUS_CODE_ERROR" if span.has_failed else "STATUS_CODE_UNSET"
    name = json.dumps(span.body["name"])
    labels = f'service_name="{span.service}",span_kind="{kind}",span_name={name},status_code="{status}"'
    yield f"traces_span_metrics_calls_total{{{labels}}}"
    yield f"traces_span_metrics_duration_milliseconds_count{{{labels}}}"
    for bound in BOUNDS_MS:
        if span.end - span.start <= bound * 10**6:
            yield f'traces_span_metrics_duration_milliseconds_bucket{{{labels},le="{bound}"}}'
