"""One pod: an HTTP server that answers as its release does, and counts requests with the OpenTelemetry SDK.

run.py starts it, with its `Settings` as JSON.
"""

import asyncio
import contextlib
import json
import os
import sys
import time
from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

import releases

if TYPE_CHECKING:
    from opentelemetry.sdk.metrics.export import HistogramDataPoint, MetricsData

HOST = "127.0.0.1"
BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10]
INSTRUMENT = "http.server.request.duration"
METRIC = "http_server_request_duration_seconds"
OUT_OF_MEMORY_EXIT_CODE = 137


class Settings(NamedTuple):
    """`rollout` is a Unix time, and `speed` says how much faster than real time the release's clock runs."""

    release: str
    canary: bool
    port: int
    rollout: float
    speed: float


class Pod:
    """The server of one process."""

    def __init__(self, settings: Settings) -> None:
        from opentelemetry.sdk.metrics import MeterProvider
        from opentelemetry.sdk.metrics.export import InMemoryMetricReader

        self.settings = settings
        self.application = releases.Application(settings.release, settings.canary)
        self.metric_reader = InMemoryMetricReader()
        self.born = time.time()
        meter = MeterProvider(metric_readers=[self.metric_reader]).get_meter("pod")
        self.histogram = meter.create_histogram(INSTRUMENT, "s", explicit_bucket_boundaries_advisory=BUCKETS)

    async def serve(self) -> None:
        """Serve until the process is stopped or runs out of memory."""
        async with await asyncio.start_server(self._handle, HOST, self.settings.port):
            await asyncio.sleep(releases.lifetime(self.application) / self.settings.speed)
            os._exit(OUT_OF_MEMORY_EXIT_CODE)

    async def _handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError):
            head = await reader.readuntil(b"\r\n\r\n")
            method, path, _ = head.decode().split(" ", 2)
            if path == "/metrics":
                writer.write(response(200, exposition(self.metric_reader.get_metrics_data())))
            elif status := await self._work(method, route_of(path)):
                writer.write(response(status, "ok"))
            else:
                await reader.read()  # Hang until the client gives up.

    async def _work(self, method: str, route: str) -> int | None:
        """Take a request's time, count it and return its status. Return None at once if it never ends."""
        received = time.time()
        since_rollout = (received - self.settings.rollout) * self.settings.speed
        age = (received - self.born) * self.settings.speed
        answer = releases.answer(self.application, route, since_rollout, age)
        if answer is None:
            return None
        await asyncio.sleep(answer.delay)
        self.histogram.record(
            time.time() - received,
            {"http.route": route, "http.request.method": method, "http.response.status_code": answer.status},
        )
        return answer.status


def route_of(path: str) -> str:
    return releases.ITEM if path.startswith("/api/items/") else path


def response(status: int, body: str) -> bytes:
    return (
        f"HTTP/1.1 {status} -\r\nContent-Type: text/plain; version=0.0.4\r\n"
        f"Content-Length: {len(body)}\r\nConnection: close\r\n\r\n{body}"
    ).encode()


def exposition(data: MetricsData | None) -> str:
    """Print the SDK's histogram for Prometheus; the venv has no exporter that does."""
    lines = [f"# TYPE {METRIC} histogram"]
    for point in duration_points(data):
        lines += sample_lines(point)
    return "\n".join(lines) + "\n"


def duration_points(data: MetricsData | None) -> Iterator[HistogramDataPoint]:
    scopes = data.resource_metrics[0].scope_metrics if data else []
    for scope in scopes:
        for metric in scope.metrics:
            if metric.name == INSTRUMENT:
                yield from metric.data.data_points


def sample_lines(point: HistogramDataPoint) -> Iterator[str]:
    labels = ",".join(f'{key.replace(".", "_")}="{value}"' for key, value in point.attributes.items())
    total = 0
    for bound, count in zip([*BUCKETS, "+Inf"], point.bucket_counts, strict=True):
        total += count
        yield f'{METRIC}_bucket{{{labels},le="{bound}"}} {total}'
    yield f"{METRIC}_sum{{{labels}}} {point.sum}"
    yield f"{METRIC}_count{{{labels}}} {total}"


if __name__ == "__main__":
    asyncio.run(Pod(Settings(*json.loads(sys.argv[1]))).serve())
