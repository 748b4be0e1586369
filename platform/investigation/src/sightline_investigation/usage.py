"""Finds instances whose CPU or memory usage rose."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from sightline_investigation.model import Change, Signal, Unit


class Gauge(NamedTuple):
    """What a gauge measures; `factor` converts its values to the unit."""

    signal: Signal
    unit: Unit
    factor: float = 1


GAUGES = {
    "k8s.pod.cpu.usage": Gauge("cpu", "cores"),
    "k8s.pod.cpu_limit_utilization": Gauge("cpu", "ratio"),
    "k8s.pod.memory.usage": Gauge("memory", "bytes"),
    "k8s.pod.memory_limit_utilization": Gauge("memory", "ratio"),
    "k8s.container.cpu_limit_utilization": Gauge("cpu", "ratio"),
    "k8s.container.memory_limit_utilization": Gauge("memory", "ratio"),
    "container.memory.usage": Gauge("memory", "bytes"),
    "process.cpu.utilization": Gauge("cpu", "ratio"),
    "process.memory.usage": Gauge("memory", "bytes"),
    "jvm.cpu.recent_utilization": Gauge("cpu", "ratio"),
    "kubernetes.cpu.usage.total": Gauge("cpu", "cores", 1e-9),
    "kubernetes.memory.usage": Gauge("memory", "bytes"),
    "runtime.python.cpu.percent": Gauge("cpu", "cores", 0.01),
    "runtime.python.mem.rss": Gauge("memory", "bytes"),
}
"""By the names of OpenTelemetry and Datadog."""


class Usage(NamedTuple):
    """The values of one of `GAUGES` for a pod, host or process, as they were sent."""

    service: str
    instance: str
    metric: str
    before: Sequence[float]
    after: Sequence[float]


def compare_usage(usages: Iterable[Usage]) -> Iterator[Change]:
    """Yield the rises."""
    raise NotImplementedError
