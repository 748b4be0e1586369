"""Finds instances whose CPU or memory usage rose."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import numpy as np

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
_MIN_RISE = {"ratio": 0.2, "cores": 0.25, "bytes": 2**27}
_SATURATED = 0.75  # of the limit
_MIN_POINTS = 2


class Usage(NamedTuple):
    """The values of one of `GAUGES` for a pod, host or process, as they were sent."""

    service: str
    instance: str
    metric: str
    before: Sequence[float]
    after: Sequence[float]


def compare_usage(usages: Iterable[Usage]) -> Iterator[Change]:
    """Yield the rises that last for two points and a quarter of the window.

    One to near a limit is strong evidence. Without a known limit, it takes three times the usual value to name a cause.
    A new instance is compared with the earlier ones of its service.
    """
    listed = list(usages)
    earlier: dict[tuple[str, str], list[float]] = defaultdict(list)
    for usage in listed:
        earlier[usage.service, usage.metric] += usage.before
    for usage in listed:
        gauge = GAUGES[usage.metric]
        before = usage.before if len(usage.before) >= _MIN_POINTS else earlier[usage.service, usage.metric]
        if min(len(before), len(usage.after)) < _MIN_POINTS:
            continue
        usual, high = (float(value) * gauge.factor for value in np.quantile(before, [0.5, 0.9]))
        now = sorted(usage.after)[-max(_MIN_POINTS, len(usage.after) // 4)] * gauge.factor
        if not now - high >= _MIN_RISE[gauge.unit]:
            continue
        if gauge.unit == "ratio":
            score = 4 + 6 * min(now - usual, 1) if now >= _SATURATED else 2 * (now - high)
        else:
            score = min(now / max(3 * high, _MIN_RISE[gauge.unit]), 3)
        if gauge.signal == "memory":
            score /= 3  # caches and heaps fill what they are given
        text = f"{'CPU' if gauge.signal == 'cpu' else 'memory'} usage of {usage.instance or usage.service}"
        yield Change(usage.service, gauge.signal, text, usual, now, gauge.unit, score)
