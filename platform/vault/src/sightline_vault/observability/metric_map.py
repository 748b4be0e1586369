"""The names of metrics in Datadog: those of Vault and OpenBao, the snapshot job, the restore drill and `reload`.

Those of the KMS probe are in `seal.probe`, and those of `audit-ship` in `audit.shipper`.
"""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache
from importlib import resources
from typing import Any, Literal

SNAPSHOT_TAKEN = "vault.snapshot.taken"
"""Count: snapshots that were stored and verified."""
SNAPSHOT_FAILED = "vault.snapshot.failed"
"""Count: failed snapshots."""
DRILL_PASSED = "vault.drill.passed"
"""Count: successful restore drills."""
DRILL_FAILED = "vault.drill.failed"
"""Count: failed restore drills."""
DRILL_SECONDS = "vault.drill.seconds"
"""Gauge: duration of the restore, including the download."""
SNAPSHOT_BYTES = "vault.snapshot.bytes"
"""Gauge: size of the last snapshot."""
DRILL_AGE = "vault.drill.age"
"""Gauge: age of the newest snapshot at the start of the drill, in seconds."""
CERTIFICATE_DAYS_LEFT = "vault.certificate.days_left"
"""Gauge: days until the certificate of the server expires."""
CERTIFICATE_STALE = "vault.certificate.stale"
"""Gauge: 1 while the certificate of the server differs from the mounted one."""
CERTIFICATE_REFUSED = "vault.certificate.refused"
"""Gauge: 1 while the mounted certificate is invalid, and therefore not reloaded."""
CERTIFICATE_RELOADS = "vault.certificate.reloads"
"""Count: signals sent."""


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
    document: dict[str, Any] = json.loads(
        (resources.files(__package__) / "metric_map.json").read_text(encoding="utf-8")
    )
    return {metric["prometheus"]: Metric(**metric) for metric in document["metrics"]}


def datadog_name(prometheus: str) -> str:
    """Return the name of a metric in Datadog, without the suffix of a counter or a summary."""
    return metrics()[prometheus].datadog
