"""Replays an answer of Jaeger 2.12 about the shop, whose payments begin to fail. `test_whole_chain` has recorded it."""

import json
import re
from compression import zstd
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from werkzeug import Response

from tests.support.mock_server import MockServer

RECORDING = Path(__file__).with_name("recorded.json.zst")
NO_TRACES = '{"error":{"httpCode":404,"message":"No traces found"}}\n'


class Trace(NamedTuple):
    """`spans` has the service and the body of each."""

    id: str
    groups: list
    spans: list

    @property
    def start(self):
        return min(int(span["startTimeUnixNano"]) for _, span in self.spans) // 10**6

    @property
    def has_failed(self):
        return any(span.get("kind") == 2 and span.get("status", {}).get("code") == 2 for _, span in self.spans)


def read_recording(shift_ms=0):
    text = zstd.decompress(RECORDING.read_bytes()).decode()
    return json.loads(re.sub(r'(?<=UnixNano":")\d+', lambda at: str(int(at[0]) + shift_ms * 10**6), text))


def list_traces(answer):
    """Return the traces of an answer, the oldest first."""
    traces = {}
    for group in answer["result"]["resourceSpans"]:
        (service,) = (
            tag["value"]["stringValue"] for tag in group["resource"]["attributes"] if tag["key"] == "service.name"
        )
        spans = [(service, span) for scope in group["scopeSpans"] for span in scope["spans"]]
        trace = traces.setdefault(spans[0][1]["traceId"], Trace(spans[0][1]["traceId"], [], []))
        trace.groups.append(group)
        trace.spans.extend(spans)
    return sorted(traces.values(), key=lambda trace: trace.start)


class RecordedJaeger(MockServer):
    """Searches traces as the memory store does. `spoil` may return another response for a search's start."""

    def __init__(self, traces, spoil=lambda _start: None):
        super().__init__(self._answer, method="GET")
        self.traces = traces
        self.spoil = spoil

    def _answer(self, request):
        if request.path == "/api/v3/services":
            return Response(
                json.dumps({"services": sorted({name for trace in self.traces for name, _ in trace.spans})})
            )
        assert request.path == "/api/v3/traces"
        query = {name.removeprefix("query."): value for name, value in request.args.items()}
        start, end = (datetime.fromisoformat(query[f"start_time_{side}"]).timestamp() * 1000 for side in ("min", "max"))
        if spoilt := self.spoil(start):
            return spoilt
        found = [
            trace
            for trace in reversed(self.traces)
            if any(
                name == query["service_name"] and start <= int(span["startTimeUnixNano"]) / 10**6 <= end
                for name, span in trace.spans
            )
        ][: int(query["num_traces"])]
        if not found:
            return Response(NO_TRACES, 404)
        groups = [group for trace in found for group in trace.groups]
        return Response(json.dumps({"result": {"resourceSpans": groups}}))


def find_times(traces):
    """Return when the first trace failed, and when the last began."""
    return next(trace.start for trace in traces if trace.has_failed), traces[-1].start


def count_requests(traces, service):
    """Return OpenMetrics of a service's requests in the traces, scraped every five seconds."""
    served = [span for trace in traces for name, span in trace.spans if name == service and span.get("kind") == 2]
    seconds = range(traces[0].start // 1000, traces[-1].start // 1000 + 10, 5)
    lines = []
    for code, status in ((200, None), (500, 2)):
        ends = [int(span["endTimeUnixNano"]) / 1e9 for span in served if span.get("status", {}).get("code") == status]
        lines += [f'requests_total{{code="{code}"}} {sum(end < at for end in ends)} {at}\n' for at in seconds]
    return "".join(lines) + "# EOF\n"
