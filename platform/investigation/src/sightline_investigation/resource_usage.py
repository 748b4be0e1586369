"""Finds instances whose CPU or memory usage rose."""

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
"""Above the usual peaks. A nearly idle process multiplies its usage without harm."""
_SATURATED = 0.75  # of the limit: a gauge is a mean, so its bursts reach the limit earlier
_MIN_POINTS = 2  # a single one may be a start or a garbage collection
_PEAK_QUANTILE = 0.9  # of the baseline: its usual peaks, without a single spike
_LASTING = 0.25  # of the window's points: a rise may begin late, but a spike is none
_SATURATED_SCORE = 8  # near its limit, an instance outranks every rise without a known limit
_MIN_MULTIPLE = 3  # of the usual peaks, without a known limit: usage can double with ordinary load
_MAX_UNLIMITED_SCORE = 3  # without a known limit, nothing shows that the resource ran out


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
        usual, high = (float(value) * gauge.factor for value in np.quantile(before, [0.5, _PEAK_QUANTILE]))
        now = sorted(usage.after)[-max(_MIN_POINTS, int(len(usage.after) * _LASTING))] * gauge.factor
        if not now - high >= _MIN_RISE[gauge.unit]:
            continue
        if gauge.unit == "ratio":
            if now < _SATURATED:
                continue
            score: float = _SATURATED_SCORE
        else:
            score = min(now / max(_MIN_MULTIPLE * high, _MIN_RISE[gauge.unit]), _MAX_UNLIMITED_SCORE)
        text = f"{'CPU' if gauge.signal == 'cpu' else 'memory'} usage of {usage.instance or usage.service}"
        yield Change(usage.service, gauge.signal, text, usual, now, gauge.unit, score)
