"""Delivers messages: to chats by Apprise, to plain URLs as JSON, and to Datadog as events.

A receiver's URL is a secret, so neither errors nor the state have it.
"""

from __future__ import annotations

import hashlib
import json
import logging
import re
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from functools import partial
from typing import Any
from urllib.parse import unquote

import urllib3

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, is_http_url
from sightline_core.http_client.retry_policy import asked_wait
from sightline_core.outputs.plain_text import to_chat_text
from sightline_core.outputs.urls import remove_login
from sightline_datadog.intake import BAD_BODY_STATUSES, Answer, Connection, SendResult
from sightline_datadog.names import normalize_tag
from sightline_datadog.settings import Target
from sightline_investigation.watch.messages import format_body, join_body
from sightline_investigation.watch.model import Message

_MAX_EVENT_LENGTH = 4000  # Datadog's limit
_MAX_CARD_LENGTH = 8000  # characters, which stay below the 28 KB of a message in Teams
_EMPHASIS = re.compile(r"[\\*_`~]")
_LEVELS = {"opened": "error", "changed": "warning", "recovered": "success", "closed": "info"}


@dataclass(frozen=True, slots=True)
class Receiver:
    """A place for messages. `id` stays the same across restarts, and `name` is for warnings."""

    id: str
    name: str
    send: Callable[[Message], Answer]


def open_url(url: str, name: str) -> Receiver:
    """Return the receiver of a webhook of Slack or Teams, of one of Apprise's URLs, or of any other HTTP URL.

    Raises:
        SightlineError: the URL is none of these.
    """
    # Apprise logs URLs with their secrets.
    logging.getLogger("apprise").disabled = True
    from apprise import Apprise
    from apprise.plugins.slack import NotifySlack
    from apprise.plugins.workflows import NotifyWorkflows

    is_http = url.lower().startswith(("http:", "https:"))
    chat = Apprise()
    if is_http and not (NotifySlack.parse_native_url(url) or NotifyWorkflows.parse_native_url(url)):
        is_valid = _is_usable(url)
        send = partial(_post_json, HttpClient(environment_proxy=True, limit=2**20), url)
    else:
        is_valid = chat.add([url])
        # Apprise cuts nothing by default. Its limit for Teams is far below what Teams takes.
        max_length = chat[0].body_maxlen if is_valid and not isinstance(chat[0], NotifyWorkflows) else _MAX_CARD_LENGTH
        send = partial(_notify, chat, max_length)
    if not is_valid:
        fix = "use the https:// address of a webhook, or one of Apprise's, such as slack://TOKEN_A/TOKEN_B/TOKEN_C"
        raise SightlineError("invalid URL", where=name, why="it is not shown, since it may be a secret", help=fix)
    return Receiver(hashlib.sha256(url.encode(errors="replace")).hexdigest()[:16], name, send)


def open_events(target: Target) -> Receiver:
    """Return the receiver that writes events to Datadog."""
    return Receiver("event", "--event", partial(_post_event, Connection(target, time.time)))


def _is_usable(url: str) -> bool:
    try:
        urllib3.util.parse_url(url)
    except urllib3.exceptions.LocationParseError:
        return False
    return is_http_url(url) and url.isprintable() and " " not in url


def _notify(chat: Any, max_length: int, message: Message) -> Answer:
    level = _LEVELS[message.kind].replace("error", "failure")
    form = "markdown" if chat[0].notify_format == "markdown" else "text"
    if form == "markdown":
        body = _format_markdown(message, max_length)
    else:
        body = format_body(message, to_chat_text, max_length)
    if chat.notify(body, to_chat_text(message.title), level, body_format=form):
        return Answer(SendResult.TAKEN)
    return Answer(SendResult.AWAY, "the service refused the message, or did not answer")


def _format_markdown(message: Message, max_length: int) -> str:
    """Return a list, since Teams joins plain lines, and finds no addresses in them."""
    lines = _EMPHASIS.sub(r"\\\g<0>", to_chat_text(message.text)).splitlines()
    links = [f"- [{link.label}]({link.link})" for link in message.links]
    return join_body("\n".join(f"- {line}" for line in lines), links, max_length)


def _post_json(client: HttpClient, url: str, message: Message) -> Answer:
    login = urllib3.util.parse_url(url).auth
    headers = urllib3.make_headers(basic_auth=login and unquote(login), basic_auth_encoding="utf-8")
    headers["Content-Type"] = "application/json"
    body = json.dumps(_escape(asdict(message))).encode()
    try:
        response = client.request("POST", remove_login(url), body=body, headers=headers)
    except SightlineError as error:
        return Answer(SendResult.AWAY, f"{error.message}: {error.why}")
    if response.ok:
        return Answer(SendResult.TAKEN)
    outcome = SendResult.REFUSED if response.status in BAD_BODY_STATUSES else SendResult.AWAY
    wait_s = asked_wait(response.headers, time.time(), ("retry-after",))
    return Answer(outcome, f"status {response.status}", response.status, wait_s or 0)


def _escape(value: Any) -> Any:
    """Return JSON without mentions in any text but links, since a receiver may pass each field on to a chat."""
    if isinstance(value, dict):
        return {key: item if key == "link" else _escape(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_escape(item) for item in value]
    return to_chat_text(value) if isinstance(value, str) else value


def _post_event(connection: Connection, message: Message) -> Answer:
    tags = {"source": "sightline", "incident": message.incident, "env": message.env, "kind": message.kind}
    tags["cause"] = message.cause.service if message.cause else ""
    event = {
        "title": to_chat_text(message.title),
        "text": format_body(message, to_chat_text, _MAX_EVENT_LENGTH),
        "alert_type": _LEVELS[message.kind],
        "aggregation_key": message.incident,
        "tags": [normalize_tag(f"{key}:{value}") for key, value in tags.items() if value],
    }
    return connection.request("POST", f"{connection.host}/api/v1/events", json.dumps(event).encode())
