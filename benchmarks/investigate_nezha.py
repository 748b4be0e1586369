"""The part of `investigate.py` that asks about Nezha's incidents, and about the time before them."""

import contextlib
import io
import json
import tempfile
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import duckdb

from sightline_core.cli import run

BEFORE_S = 120
MARGIN_S = 30
"""Some faults show before their recorded start, so the window before them is also measured without its end."""
MIN_SPANS_BEFORE = 3000
"""The recordings have gaps. A window with fewer spans would show the gap, and not the system."""
SPANS = """
SELECT PodName, {
    traceId: lpad(TraceID, 32, '0'), spanId: SpanID, parentSpanId: if(ParentID = 'root', '', ParentID),
    name: OperationName, startTimeUnixNano: StartTimeUnixNano::TEXT, endTimeUnixNano: EndTimeUnixNano::TEXT
} AS record FROM recorded
"""
LOGS = """
SELECT PodName, length(TraceID) = 32 AND length(SpanID) = 16 AS in_trace, {
    traceId: if(in_trace, TraceID, ''), spanId: if(in_trace, SpanID, ''), timeUnixNano: greatest(TimeUnixNano, 0)::TEXT,
    body: {stringValue: rtrim(coalesce(try(Log ->> 'log'), Log), ' \r\n')}
} AS record FROM recorded
"""
METRICS = """
SELECT PodName, {
    name: 'k8s.pod.' || name,
    gauge: {dataPoints: [{timeUnixNano: ("TimeStamp"::BIGINT * 1000000000)::TEXT, asDouble: value}]}
} AS record FROM recorded, (VALUES
    ('cpu.usage', "CpuUsage(m)" / 1000), ('cpu_limit_utilization', "CpuUsageRate(%)" / 100),
    ('memory.usage', "MemoryUsage(Mi)" * 1048576), ('memory_limit_utilization', "MemoryUsageRate(%)" / 100)
) gauges(name, value) WHERE value IS NOT NULL
"""
RESOURCE = """{attributes: [
    {key: 'service.name', value: {stringValue: regexp_replace(PodName, '(-[^-]*){1,2}$', '')}},
    {key: 'k8s.pod.name', value: {stringValue: PodName}}
]}"""
FILES = {
    "traces.parquet": (SPANS, "Spans", "spans"),
    "logs.parquet": (LOGS, "Logs", "logRecords"),
    "metrics.parquet": (METRICS, "Metrics", "metrics"),
}


@contextlib.contextmanager
def convert(recording: Path) -> Iterator[str]:
    """Yield a temporary folder that has a recording as OTLP JSON lines."""
    with tempfile.TemporaryDirectory() as folder, duckdb.connect() as connection:
        for name, (query, signal, field) in FILES.items():
            if (recording / name).exists():
                connection.read_parquet(str(recording / name)).create_view("recorded")
                message = f"[{{resource: {RESOURCE}, scope{signal}: [{{{field}: list(record)}}]}}] AS resource{signal}"
                batches = f"SELECT *, row_number() OVER () // 1000 AS batch FROM ({query})"  # noqa: S608 - made of constants
                lines = f"SELECT {message} FROM ({batches}) GROUP BY batch, PodName ORDER BY batch, PodName"  # noqa: S608 - made of constants
                connection.execute(f"COPY ({lines}) TO ? (FORMAT json)", [f"{folder}/{field}.jsonl"])
        yield folder


def find_first_cause(files: str, baseline: str, start: int, end: int) -> tuple[str, bool]:
    """Return the service that is named first for a window of Unix seconds, or "", and whether it is likely."""
    arguments = [f"--files={files}", f"--baseline-files={baseline}", f"--from={start}", f"--to={end}", "--json"]
    with contextlib.redirect_stdout(io.StringIO()) as output:
        code = run(["investigate", *arguments])
    if code not in {0, 3}:
        raise SystemExit(code)
    causes = json.loads(output.getvalue())["data"]["causes"]
    return (causes[0]["service"], causes[0]["confidence"] == "likely") if causes else ("", False)


def judge(system: Path) -> Iterator[tuple[str, bool]]:
    """Print the answer for each window; yield what is counted, and whether it is so."""
    with convert(system / "fault-free") as baseline:
        for incident in json.loads((system / "truth.json").read_text()):
            if not incident["rows"]["traces_during"]:
                print(f"{incident['id']}: left out, because it has no traces")
                continue
            start = int(datetime.fromisoformat(incident["start"]).timestamp())
            end = int(datetime.fromisoformat(incident["end"]).timestamp())
            with convert(system / incident["id"]) as files:
                named, likely = find_first_cause(files, baseline, start, end)
                print(f"{incident['id']}: expected {incident['service']}, named {named or 'nothing'}")
                yield "right service first", named == incident["service"]
                if likely:
                    yield "a likely first cause is right", named == incident["service"]
                if incident["rows"]["traces_before"] < MIN_SPANS_BEFORE:
                    print("  the time before it is left out, because it has too few spans")
                    continue
                for margin in (0, MARGIN_S):
                    window = f"{BEFORE_S} to {margin} s before the fault"
                    named, _ = find_first_cause(files, baseline, start - BEFORE_S, start - margin)
                    print(f"  {window}: {named or 'nothing'}")
                    yield f"{window}, a cause", bool(named)
                    yield f"{window}, a cause in another service", named not in {"", incident["service"]}
