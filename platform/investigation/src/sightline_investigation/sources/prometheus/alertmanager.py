"""Reads the alerts of all replicas of an Alertmanager, by its `api/v2/openapi.yaml`. Nothing is ever written."""

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.project.model import PrometheusServer
from sightline_slo.status.server_connection import Product, ServerConnection

ALERTMANAGER = Product("Alertmanager", "SIGHTLINE_ALERTMANAGER_TOKEN", "SIGHTLINE_ALERTMANAGER_HEADERS", 9093)
NAME_ALERTMANAGER = "add `alertmanager: {url: http://localhost:9093}` to sightline.yaml"
TIMEOUT_S = 10


@dataclass(frozen=True, slots=True)
class FiringAlert:
    """An alert that has not ended. It `is_suppressed` by a silence or by another alert."""

    fingerprint: str
    labels: Mapping[str, str]
    title: str
    since: int
    is_suppressed: bool


@dataclass(frozen=True, slots=True)
class Listing:
    """The alerts of the replicas that answered, when the youngest of these started, and why the others did not."""

    alerts: Sequence[FiringAlert]
    started_at: int
    problems: Sequence[str]


class AlertmanagerApi:
    """One replica. Its methods raise a `SightlineError` if it does not answer, refuses, or is no Alertmanager."""

    def __init__(self, server: PrometheusServer) -> None:
        self._connection = ServerConnection(ALERTMANAGER, server, ALERTMANAGER.field, TIMEOUT_S)
        self.address = self._connection.address
        self.link = f"{self._connection.public_address}/#/alerts"

    def list_alerts(self) -> list[FiringAlert]:
        """Return its alerts. It keeps them only in memory, so there are none after a restart."""
        return self._connection.get_json(
            "/api/v2/alerts", lambda listed: [_read_alert(alert) for alert in _require_list(listed)]
        )

    def read_start(self) -> int:
        """Return when it was started."""
        return self._connection.get_json("/api/v2/status", lambda status: _read_time(status["uptime"]))


def list_all(replicas: Sequence[AlertmanagerApi]) -> Listing:
    """Ask all replicas at once. Each gets alerts by itself, and pages for one that only the others suppress."""
    with ThreadPoolExecutor() as pool:
        # The start is read last, so that a restart between the two requests is seen.
        futures = [pool.submit(lambda own: (own.list_alerts(), own.read_start()), replica) for replica in replicas]
    merged: dict[str, FiringAlert] = {}
    started_at = 0
    problems = []
    for replica, future in zip(replicas, futures, strict=True):
        try:
            alerts, start = future.result()
        except SightlineError as error:
            problems.append(f"{replica.address}: {error.describe()}")
            continue
        started_at = max(started_at, start)
        for alert in alerts:
            known = merged.get(alert.fingerprint, alert)
            is_suppressed = known.is_suppressed and alert.is_suppressed
            merged[alert.fingerprint] = replace(alert, since=min(known.since, alert.since), is_suppressed=is_suppressed)
    return Listing(list(merged.values()), started_at, problems)


def _require_list(listed: object) -> list[Any]:
    if not isinstance(listed, list):
        raise TypeError
    return listed


def _read_alert(alert: Mapping[str, Any]) -> FiringAlert:
    labels = {name: str(value) for name, value in alert["labels"].items()}
    title = (alert.get("annotations") or {}).get("title") or labels.get("alertname", "alert")
    is_suppressed = alert["status"]["state"] == "suppressed"
    return FiringAlert(str(alert["fingerprint"]), labels, str(title), _read_time(alert["startsAt"]), is_suppressed)


def _read_time(text: str) -> int:
    return round(datetime.fromisoformat(text).timestamp() * 1000)
