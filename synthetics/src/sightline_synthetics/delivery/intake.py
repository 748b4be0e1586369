"""Requests to the intake of Datadog or the local backend, and what their responses mean."""

from __future__ import annotations

import json
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, NoAnswerError, without_credentials
from sightline_core.http_client.retry_policy import asked_wait
from sightline_core.outputs.markdown import flat
from sightline_synthetics.delivery.items import Kind

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from sightline_core.http_client import Response
    from sightline_datadog.settings import Target
    from sightline_synthetics.delivery.items import Item

MAX_EVIDENCE_BYTES = 32 * 2**20
_SITES = (".datadoghq.com", ".datadoghq.eu", ".ddog-gov.com", ".datad0g.com")
_BAD_BODY = frozenset({400, 413, 422})
_UNPROCESSED = frozenset({501, 503, 507})


class Outcome(Enum):
    """What became of a request."""

    TAKEN = auto()
    REFUSED = auto()
    """Nothing was taken, because of what is in the body."""
    AWAY = auto()
    """Nothing was taken, and the same request may succeed later."""
    UNKNOWN = auto()
    """The response is lost, or does not say whether anything was taken."""


@dataclass(frozen=True, slots=True)
class Answer:
    """The outcome of a request. `status` is 0 without a response; `wait_s` is the pause that the server asks for."""

    outcome: Outcome
    why: str = ""
    status: int = 0
    wait_s: float = 0.0


class Intake:
    """Sends each request once; it never raises for the network."""

    def __init__(self, target: Target, clock: Callable[[], float]) -> None:
        self._target = target
        self._clock = clock
        self._client = HttpClient(connect_s=5, limit=16 * 2**20, environment_proxy=not target.local)
        host = urlsplit(target.host).hostname or ""
        self.is_datadog = host.endswith(_SITES)
        self._logs = f"https://http-intake.logs.{host.partition('.')[2]}" if self.is_datadog else target.host

    def close(self) -> None:
        """Close the connections."""
        self._client.close()

    def find_host(self, kind: Kind) -> str:
        """Return the URL of the server that takes this kind."""
        return self._logs if kind is Kind.LOG else self._target.host

    def send_series(self, series: Sequence[dict[str, Any]]) -> Answer:
        """Send points of counts or gauges."""
        return self._request("POST", f"{self._target.host}/api/v2/series", json.dumps({"series": series}).encode())

    def send(self, kind: Kind, items: Sequence[Item]) -> Answer:
        """Send items in one request; of events and evidence only one."""
        if kind is Kind.COUNT:
            return self.send_series(
                [
                    json.loads(each.body) | {"points": [{"timestamp": int(each.at), "value": each.total}]}
                    for each in items
                ]
            )
        if kind is Kind.EVIDENCE:
            return self._send_evidence(items[0])
        bodies = ",".join(each.body for each in items)
        path, body = {
            Kind.LOG: ("v2/logs", f"[{bodies}]"),
            Kind.EVENT: ("v1/events", bodies),
            Kind.DURATION: ("v1/distribution_points", f'{{"series":[{bodies}]}}'),
        }[kind]
        return self._request("POST", f"{self.find_host(kind)}/api/{path}", body.encode())

    def ping(self) -> Answer:
        """Ask whether the server answers and accepts the key."""
        return self._request("GET", f"{self._target.host}/api/v1/validate")

    def ask_for_console(self) -> Answer:
        """Ask whether the server is the local backend, which takes evidence."""
        return self._request("GET", f"{self._target.host}/api/local/v1/journeys")

    def _send_evidence(self, item: Item) -> Answer:
        file = json.loads(item.body)
        try:
            with Path(file["path"]).open("rb") as opened:
                data = opened.read(MAX_EVIDENCE_BYTES + 1)
        except OSError as error:
            return Answer(Outcome.REFUSED, f"cannot read {file['path']}: {error.strerror}")
        if len(data) > MAX_EVIDENCE_BYTES:
            return Answer(Outcome.REFUSED, f"{file['path']} is larger than {MAX_EVIDENCE_BYTES // 2**20} MiB")
        url = f"{self._target.host}/api/local/v1/runs/{quote(item.runs)}/evidence/{quote(file['name'])}"
        answer = self._request("PUT", url, data, "application/octet-stream")
        return Answer(Outcome.REFUSED, answer.why, answer.status) if answer.status == 404 else answer

    def _request(self, method: str, url: str, body: bytes | None = None, media: str = "application/json") -> Answer:
        headers = {"DD-API-KEY": self._target.api_key, "Content-Type": media}
        parts = urlsplit(without_credentials(url))
        server = f"{parts.scheme}://{parts.netloc}"
        try:
            response = self._client.request(method, url, body=body, headers=headers)
        except SightlineError as error:
            outcome = Outcome.UNKNOWN if isinstance(error, NoAnswerError) and error.maybe_done else Outcome.AWAY
            return Answer(outcome, f"no response from {server}: {error.why or error.message}")
        return self._judge(response, f"{server} answers {response.status}")

    def _judge(self, response: Response, why: str) -> Answer:
        status = response.status
        if response.ok:
            return Answer(Outcome.TAKEN, status=status)
        if status in _BAD_BODY:
            return Answer(Outcome.REFUSED, f"{why}: {flat(response.text.replace(self._target.api_key, '***'))}", status)
        if status in {401, 403}:
            why += " (check DD_API_KEY and DD_SITE)"
        now, headers = self._clock(), response.headers
        wait_s = asked_wait(headers, now) if status == 429 else asked_wait(headers, now, ("retry-after",))
        outcome = Outcome.UNKNOWN if status >= 500 and status not in _UNPROCESSED else Outcome.AWAY
        return Answer(outcome, why, status, wait_s or 0.0)
