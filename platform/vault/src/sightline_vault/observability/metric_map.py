"""The metrics of Vault and OpenBao, and their names in Datadog."""

from __future__ import annotations

import json
from dataclasses import dataclass
from functools import lru_cache
from importlib import resources
from typing import TYPE_CHECKING, Any, Literal

if TYPE_CHECKING:
    from collections.abc import Mapping


@dataclass(frozen=True, slots=True)
class Metric:
    """One metric. `mapped` is true if the Agent's check supports it; others are added to its `extra_metrics`.

    In Datadog a counter is `NAME.count`, and a summary `NAME.quantile` (tagged), `NAME.count` and `NAME.sum`.
    """

    prometheus: str
    datadog: str
    kind: Literal["gauge", "counter", "summary"]
    openbao: bool
    mapped: bool


@lru_cache(maxsize=1)
def metrics() -> Mapping[str, Metric]:
    """Return the metrics by their Prometheus name."""
    found: dict[str, Any] = json.loads((resources.files(__package__) / "metric_map.json").read_text(encoding="utf-8"))
    return {each["prometheus"]: Metric(**each) for each in found["metrics"]}


def datadog_name(prometheus: str) -> str:
    """Return the name of a metric in Datadog, without the suffix of a counter or a summary."""
    return metrics()[prometheus].datadog
