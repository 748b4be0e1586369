"""Converts the state of a server to the metrics and service checks of Datadog's Vault check, and sends them.

Names, tags and states are those of https://github.com/DataDog/integrations-core/tree/master/vault, so the same monitors
work with both.
"""

from __future__ import annotations

import json
import math
import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_vault.observability.metric_map import metrics

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.observability.server_status import ServerStatus

CAN_CONNECT = "vault.can_connect"
UNSEALED = "vault.unsealed"
INITIALIZED = "vault.initialized"
METRICS = "vault.openmetrics.health"
"""Critical if the leader refuses to return metrics, for example because it cannot write the audit event."""
IN_CLUSTER = "vault.in_cluster"
"""Critical if a server cannot reach the leader (474) or was removed (530). The Agent's check fails `CAN_CONNECT`."""
IS_LEADER = "vault.is_leader"
CERTIFICATE = "tls.days_left"
"""The name in Datadog's TLS check: https://docs.datadoghq.com/integrations/tls/"""
_OK, _CRITICAL = 0, 2
_GAUGE, _COUNT = 3, 1
"""Types of series of the intake's version 2."""

_SAMPLE = re.compile(r"(?P<name>[A-Za-z_:][A-Za-z0-9_:]*)(?:\{(?P<labels>.*)\})?\s+(?P<value>\S+)(?:\s+-?[0-9]+)?\s*")
_LABEL = re.compile(r'([A-Za-z_][A-Za-z0-9_]*)="((?:[^"\\]|\\.)*)"')

Counters = dict[tuple[str, tuple[str, ...]], float]


@dataclass(slots=True)
class Collector:
    """Creates series and service checks. It stores the last values of counters, as Datadog requires increments."""

    tags: Sequence[str]
    _counters: dict[str, Counters] = field(default_factory=dict)

    def series(self, status: ServerStatus, now: int) -> list[dict[str, Any]]:
        """Return the series for `POST /api/v2/series`."""
        if status.health.state == "silent":
            return []
        leads = status.health.state == "active"
        points: list[tuple[str, int, float, tuple[str, ...]]] = [(IS_LEADER, _GAUGE, float(leads), ())]
        if status.days_left is not None:
            points.append((CERTIFICATE, _GAUGE, status.days_left, ()))
        if status.exposition:
            points += self._convert(status.node, status.exposition)
        elif not leads:
            # What it counts until it leads, such as failed readiness probes at its start, would all arrive at once.
            self._counters.pop(status.node, None)
        tags = [*self._tags(status), f"is_leader:{str(leads).lower()}"]
        return [
            {"metric": name, "type": kind, "points": [{"timestamp": now, "value": value}], "tags": [*tags, *labels]}
            for name, kind, value, labels in points
        ]

    def checks(self, status: ServerStatus, now: int) -> list[dict[str, Any]]:
        """Return the service checks for `POST /api/v1/check_run`."""
        state = status.health.state
        states = {CAN_CONNECT: state != "silent"}
        if state != "silent":
            # A removed server seals itself, but KMS is not the cause.
            states[UNSEALED] = state not in {"sealed", "uninitialised"}
            states[INITIALIZED] = state != "uninitialised"
            states[IN_CLUSTER] = state not in {"disconnected", "removed"}
        if status.refused or status.exposition is not None:
            states[METRICS] = not status.refused
        return [
            {
                "check": name,
                "host_name": status.node,
                "status": _OK if fine else _CRITICAL,
                "timestamp": now,
                "message": "" if fine else status.problem,
                "tags": self._tags(status),
            }
            for name, fine in states.items()
        ]

    def _tags(self, status: ServerStatus) -> list[str]:
        return [*self.tags, f"pod_name:{status.node}"]

    def _convert(self, node: str, exposition: str) -> Iterator[tuple[str, int, float, tuple[str, ...]]]:
        """Yield the gauges and, except for a leader's first response, the increments of its counters."""
        before, counters = self._counters.get(node), Counters()
        for sample, labels, value in parse_samples(exposition):
            name, kind = _find_name(sample)
            if kind == _GAUGE:
                yield name, kind, value, labels
            elif kind == _COUNT:
                counters[name, labels] = value
                if before is not None:
                    # Some counters do not exist before their first increment, and a restart resets all.
                    last = before.get((name, labels), 0.0)
                    yield name, kind, value - last if value >= last else value, labels
        self._counters[node] = counters


def parse_samples(text: str) -> Iterator[tuple[str, tuple[str, ...], float]]:
    """Yield the name, the labels as tags, and the value of each sample. The quantiles of an empty summary are left out.

    https://prometheus.io/docs/instrumenting/exposition_formats/
    """
    for found in filter(None, map(_SAMPLE.fullmatch, text.splitlines())):
        try:
            value = float(found["value"])
        except ValueError:
            continue
        if math.isfinite(value):
            labels = sorted(f"{name}:{each}" for name, each in _LABEL.findall(found["labels"] or "") if each)
            yield found["name"], tuple(re.sub(r'\\([\\"])', r"\1", label) for label in labels), value


def _find_name(sample: str) -> tuple[str, int | None]:
    """Return the name and the type of a sample in Datadog; the type is None if it is not sent."""
    if metric := metrics().get(sample):
        suffix, kind = {"gauge": ("", _GAUGE), "summary": (".quantile", _GAUGE)}.get(metric.kind, (".count", _COUNT))
        return metric.datadog + suffix, kind
    stem, _, part = sample.rpartition("_")
    summary = metrics().get(stem)
    if summary and summary.kind == "summary" and part in {"count", "sum"}:
        return f"{summary.datadog}.{part}", _COUNT
    return sample, None


def send_to_intake(
    post: Callable[[str, bytes], None], series: Sequence[dict[str, Any]], checks: Sequence[dict[str, Any]]
) -> None:
    """Send series and service checks by HTTP.

    Raises:
        SightlineError: A request failed.
    """
    if series:
        post("/api/v2/series", json.dumps({"series": series}).encode())
    post("/api/v1/check_run", json.dumps(checks).encode())


def send_to_agent(agent: Dogstatsd, series: Sequence[dict[str, Any]], checks: Sequence[dict[str, Any]]) -> None:
    """Send series and service checks by DogStatsD."""
    for each in series:
        send = agent.gauge if each["type"] == _GAUGE else agent.count
        send(each["metric"], each["points"][0]["value"], each["tags"])
    for check in checks:
        agent.check(check["check"], check["status"], check["message"], check["tags"])
