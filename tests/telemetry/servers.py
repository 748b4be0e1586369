"""Runs the programs of `apps` on their real servers, and reads what they have sent."""

import json
import os
import signal
import subprocess
import sys
from collections import Counter
from contextlib import contextmanager, suppress
from pathlib import Path

from opentelemetry.proto.metrics.v1.metrics_pb2 import AGGREGATION_TEMPORALITY_DELTA

from tests.telemetry.scripts import environment

KEY = "a-traffic-key"
LAUNCHERS = {"ddtrace": "ddtrace-run", "otel": "opentelemetry-instrument"}


@contextmanager
def running(command, folder, state, mode, **variables):
    env = environment(
        state,
        mode,
        PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        HOME=str(folder),
        PYTHONPATH=str(Path(__file__).with_name("apps")),
        DJANGO_SETTINGS_MODULE="django_settings",
        SIGHTLINE_TRAFFIC_KEY=KEY,
        SIGHTLINE_STRICT_SIGNALS="1",
        # Only the end of the process sends.
        SIGHTLINE_METRICS_INTERVAL="600",
        OTEL_BSP_SCHEDULE_DELAY="600000",
        # For the launchers.
        DD_SERVICE="app",
        DD_TRACE_AGENT_URL=state.url,
        DD_DOGSTATSD_URL=state.dogstatsd,
        DD_INSTRUMENTATION_TELEMETRY_ENABLED="false",
        DD_REMOTE_CONFIGURATION_ENABLED="false",
        DD_CRASHTRACKING_ENABLED="false",
        OTEL_SERVICE_NAME="app",
        OTEL_EXPORTER_OTLP_ENDPOINT=state.url,
        OTEL_EXPORTER_OTLP_PROTOCOL="http/protobuf",
        **variables,
    )
    (folder / "log.jsonl").touch()
    with subprocess.Popen(command.split(), cwd=folder, env=env, start_new_session=True) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def stop(folder, *processes):
    """Send SIGTERM, let what is held go on, and wait for the end."""
    for process in processes:
        process.terminate()
    (folder / "signalled").touch()
    for process in processes:
        assert process.wait(40) in {0, -signal.SIGTERM}


def read_log(folder, **fields):
    lines = map(json.loads, (folder / "log.jsonl").read_text().split("\n")[:-1])
    return [line for line in lines if fields.items() <= line.items()]


def count(state, name, *keys):
    """The total of a counter, or the number of a distribution's values, by the values of some tags."""
    totals, last = Counter(), Counter()
    for line in state.dogstatsd_lines():
        if line.startswith(f"{name}:"):
            tags = dict(tag.split(":", 1) for tag in line.split("|#")[1].split("|")[0].split(","))
            values = line.split("|")[0].split(":")[1:]
            totals[tuple(map(tags.get, keys))] += float(values[0]) if "|c|" in line else len(values)
    for group in (group for request in state.otlp_metrics() for group in request.resource_metrics):
        for metric in (metric for scope in group.scope_metrics for metric in scope.metrics if metric.name == name):
            data = getattr(metric, metric.WhichOneof("data"))
            for point in data.data_points:
                tags = {item.key: item.value.string_value for item in point.attributes}
                value = point.as_int or point.as_double if metric.HasField("sum") else point.count
                series = (str(group.resource), str(sorted(tags.items())))
                totals[tuple(map(tags.get, keys))] += value - last[series]
                last[series] = 0 if data.aggregation_temporality == AGGREGATION_TEMPORALITY_DELTA else value
    return +totals
