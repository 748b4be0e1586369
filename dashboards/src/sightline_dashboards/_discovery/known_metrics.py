"""Tells the metrics of runtimes and of infrastructure from a service's own.

The names are those of https://docs.datadoghq.com/opentelemetry/integrations/runtime_metrics/.
"""

import re
from collections.abc import Collection

RUNTIME_CHARTS = {
    ("Memory", "B"): (
        "runtime.python.mem.rss",
        "runtime.node.mem.rss",
        "runtime.dotnet.mem.committed",
        "process.memory.usage",
    ),
    ("Heap", "B"): (
        "jvm.heap_memory",
        "runtime.node.mem.heap_used",
        "runtime.go.mem_stats.heap_alloc",
        "process.runtime.go.mem.heap_alloc",
    ),
    ("CPU", "%"): ("runtime.python.cpu.percent", "runtime.node.cpu.total", "runtime.dotnet.cpu.percent"),
    ("CPU utilization", ""): ("jvm.cpu_load.process", "jvm.cpu.recent_utilization", "process.cpu.utilization"),
    ("Threads", ""): (
        "runtime.python.thread_count",
        "jvm.thread_count",
        "runtime.dotnet.threads.count",
        "process.thread.count",
    ),
    ("Goroutines", ""): ("runtime.go.num_goroutine", "go.goroutine.count", "process.runtime.go.goroutines"),
}
"""By title and unit. The first metric that a service has is shown."""
_FOREIGN = re.compile(
    r"trace|runtime|process|jvm|go|dotnet|nodejs|v8js|cpython"  # tracers and runtimes
    r"|http|rpc|db|messaging|otel"  # OpenTelemetry's instrumentation
    r"|system|containerd?|docker|kubernetes(_state)?|k8s|aws|azure|gcp|datadog|synthetics|sightline"
)
"""The first part of a name."""
_BESIDE_PERCENTILE = ("avg", "count", "max", "median")


def is_own(metric: str, among: Collection[str]) -> bool:
    """Whether a service has declared a metric itself. Of the five of a DogStatsD histogram, only one counts."""
    stem, _, suffix = metric.rpartition(".")
    if suffix in _BESIDE_PERCENTILE and f"{stem}.95percentile" in among:
        return False
    return not _FOREIGN.fullmatch(metric.partition(".")[0])
