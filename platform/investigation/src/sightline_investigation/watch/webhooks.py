"""Posts JSON to a webhook, and says what its answer means without showing its URL."""

import json
import re
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from typing import Any
from urllib.parse import unquote, urlsplit

import urllib3

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, NoAnswerError, Response
from sightline_core.http_client.retry_policy import asked_wait
from sightline_core.outputs.urls import remove_login
from sightline_datadog.intake import BAD_BODY_STATUSES, Answer, SendResult
from sightline_investigation.watch.model import Message

TIMEOUT_S = 30
_CODE = re.compile(r"[A-Za-z_]{1,64}")
_BAD_BODY_CODES = frozenset({"invalid_payload", "invalid_blocks", "no_text"})  # Slack's
_ADVICE = {
    401: "check the URL, and who may use the webhook",
    403: "check the URL, and who may use the webhook",
    404: "the webhook was deleted, or the URL is wrong",
    407: "a proxy asks for a login",
    410: "the webhook or its channel is no longer in use",
}


@dataclass(frozen=True, slots=True)
class Webhook:
    """A URL, with the function that returns the JSON of a message. `is_chat` is true for Slack and Teams."""

    url: str = field(repr=False)
    build_body: Callable[[Message], Any]
    is_chat: bool
    _client: HttpClient = field(
        default_factory=partial(HttpClient, timeout_s=TIMEOUT_S, environment_proxy=True, limit=2**20)
    )

    def send(self, message: Message) -> Answer:
        """Post a message once. The outcome is `UNKNOWN` only after a time-out."""
        login = urllib3.util.parse_url(self.url).auth
        headers = urllib3.make_headers(basic_auth=login and unquote(login), basic_auth_encoding="utf-8")
        headers["Content-Type"] = "application/json"
        # Escapes would take up to three times as much of a chat's limit.
        body = json.dumps(self.build_body(message), ensure_ascii=not self.is_chat).encode(errors="replace")
        try:
            response = self._client.request("POST", remove_login(self.url), body=body, headers=headers)
        except SightlineError as error:
            return self._read_error(error)
        return self._read_response(response)

    def _read_error(self, error: SightlineError) -> Answer:
        # A connection that is merely closed is no sign of arrival: load balancers do that during an outage.
        is_late = isinstance(error, NoAnswerError) and error.timeout and error.maybe_done
        why = error.describe()
        if error.help:
            why += f" ({error.help})"
        # Some services have the secret in the host's name.
        why = re.sub(rf"\b{re.escape(urlsplit(self.url).hostname or '')}\b", "the URL's host", why)
        return Answer(SendResult.UNKNOWN if is_late else SendResult.AWAY, why)

    def _read_response(self, response: Response) -> Answer:
        status = response.status
        if response.ok:
            return Answer(SendResult.TAKEN, status=status)
        code = self._read_code(response)
        why = f"status {status} {code}".strip()
        if status in _ADVICE:
            why += f" ({_ADVICE[status]})"
        is_refused = status in BAD_BODY_STATUSES
        if self.is_chat:
            # Teams also answers 400 while a workflow is switched off, and Slack if it cannot find a user.
            is_refused = status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE or code in _BAD_BODY_CODES
        wait_s = asked_wait(response.headers, time.time(), ("retry-after",))
        return Answer(SendResult.REFUSED if is_refused else SendResult.AWAY, why, status, wait_s or 0)

    def _read_code(self, response: Response) -> str:
        """Return the service's error code: Slack's body, or Teams' `error.code`. Other text may repeat the URL."""
        code = response.text.strip()
        with suppress(ValueError, LookupError, TypeError):
            code = str(response.json()["error"]["code"])
        url = unquote(self.url)
        repeats_url = code in url or any(word in code for word in re.findall(r"[A-Za-z]{6,}", url))
        return code if _CODE.fullmatch(code) and not repeats_url else ""
