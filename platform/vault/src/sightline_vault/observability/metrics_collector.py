"""Reads the state of a server, and sends it as the metrics and service checks of Datadog's Vault check.

Names, tags and states are those of https://github.com/DataDog/integrations-core/tree/master/vault, so the same monitors
work with both.

Only the leader has metrics for a token. A standby cannot check tokens, and redirects to the leader, whose metrics would
be counted again: https://github.com/hashicorp/vault/issues/24401
"""

import json
import math
import re
import socket
import ssl
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import Tls
from sightline_vault.client import Connection, Secret, VaultClient
from sightline_vault.client.client import expected
from sightline_vault.client.health import Health, health
from sightline_vault.client.kubernetes_login import login
from sightline_vault.observability.metric_map import metrics

if TYPE_CHECKING:
    from sightline_vault.dogstatsd import Dogstatsd

TIMEOUT_S = 5.0
_REDIRECT = 307
_DAY_S = 86400.0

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


@dataclass(frozen=True, slots=True)
class ServerStatus:
    """The state of the server in the pod `node`.

    `exposition` is the response of sys/metrics: empty for a standby, None if it was not requested or `refused`.
    `days_left` is the time until the certificate expires.
    """

    node: str
    health: Health
    exposition: str | None = None
    days_left: float | None = None
    refused: str = ""

    @property
    def problem(self) -> str:
        """What is wrong with the server; empty if it is healthy."""
        return self.refused if self.health.serves else f"{self.health.state}: {self.health.why}"


@dataclass(slots=True)
class Session:
    """Logs in with the token of a service account, and again when half of the Vault token's TTL has passed."""

    mount: str
    role: str
    read_jwt: Callable[[], Secret]
    clock: Callable[[], float] = time.monotonic
    _token: Secret | None = field(default=None, init=False)
    _until: float = field(default=0.0, init=False)

    def get_token(self, server: VaultClient) -> Secret:
        """Return a token.

        Raises:
            SightlineError: The login failed.
        """
        if self._token is None or self.clock() >= self._until:
            done = login(server, self.mount, self.role, self.read_jwt())
            self._token, self._until = done.token, self.clock() + done.lives_s / 2
        return self._token

    def forget(self) -> None:
        """Drop the token, which a revocation or a restore may have made invalid."""
        self._token = None


def read_status(
    client: VaultClient, node: str, address: str, get_token: Callable[[VaultClient], Secret] | None
) -> ServerStatus:
    """Return the state of one server, also if it does not respond. Metrics are only read with `get_token`.

    The token is sent to this address alone, and only if the server is the leader.
    """
    server_health = health(client, address, TIMEOUT_S)
    days_left = None if server_health.state == "silent" else _read_days_left(client.connection, address)
    if get_token is None or not server_health.serves:
        return ServerStatus(node, server_health, None, days_left)
    if server_health.state != "active":
        return ServerStatus(node, server_health, "", days_left)
    server = client.at(address)
    try:
        asked = server.with_token(get_token(server))
        answer = asked.ask("GET", "sys/metrics", query={"format": "prometheus"}, timeout_s=TIMEOUT_S)
        # It has stepped down since the health check.
        text = "" if answer.status == _REDIRECT else str(expected(answer, "GET", "sys/metrics").body or "")
    except SightlineError as error:
        return ServerStatus(node, server_health, None, days_left, f"{error.message}: {error.why or error.where}")
    return ServerStatus(node, server_health, text, days_left)


def _read_days_left(connection: Connection, address: str) -> float | None:
    parts = urlsplit(address)
    if parts.scheme != "https":
        return None
    context = Tls(ca_file=connection.ca_file, server_name=connection.server_name).context()
    try:
        with (
            socket.create_connection((parts.hostname, parts.port or 443), TIMEOUT_S) as plain,
            context.wrap_socket(plain, server_hostname=connection.server_name or parts.hostname) as secured,
        ):
            certificate: Any = secured.getpeercert()
    except OSError:
        return None
    return (ssl.cert_time_to_seconds(certificate["notAfter"]) - time.time()) / _DAY_S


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
    for match in filter(None, map(_SAMPLE.fullmatch, text.splitlines())):
        try:
            value = float(match["value"])
        except ValueError:
            continue
        if math.isfinite(value):
            labels = sorted(f"{name}:{text}" for name, text in _LABEL.findall(match["labels"] or "") if text)
            yield match["name"], tuple(re.sub(r'\\([\\"])', r"\1", label) for label in labels), value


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
    for metric in series:
        send = agent.gauge if metric["type"] == _GAUGE else agent.count
        send(metric["metric"], metric["points"][0]["value"], metric["tags"])
    for check in checks:
        agent.check(check["check"], check["status"], check["message"], check["tags"])
