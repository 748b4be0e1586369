"""Delivers messages: to Slack and Teams, to other services by Apprise, to plain URLs, and to Datadog as events.

A receiver's URL is a secret, so neither errors nor the state have it.
"""

import hashlib
import logging
import re
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from functools import partial
from typing import Any
from urllib.parse import unquote, urlencode

import urllib3

from sightline_core.errors import SightlineError
from sightline_core.http_client import is_http_url
from sightline_core.outputs.plain_text import to_chat_text
from sightline_datadog.alert_events import MAX_TEXT_LENGTH, AlertEvent
from sightline_datadog.intake import Answer, Connection, SendResult
from sightline_datadog.names import normalize_tag
from sightline_datadog.settings import Target
from sightline_investigation.watch.chat_bodies import build_slack_body, build_teams_body, quote_link, quote_links
from sightline_investigation.watch.messages import add_links, format_body
from sightline_investigation.watch.model import Message
from sightline_investigation.watch.webhooks import TIMEOUT_S, Webhook

_MAX_CARD_LENGTH = 8000  # characters, which stay below the 28 KB of a message in Teams
_EMPHASIS = re.compile(r"[\\*_`~]")
_LEVELS = {"opened": "error", "changed": "warning", "recovered": "success", "closed": "info", "test": "info"}
_CHAT_GAP_S = 1  # Slack takes one message a second
_OPTION = re.compile(r"[?&;]([\w-]+)=")
_ADDRESS_OPTIONS = {"mode", "token", "id", "pa", "powerautomate", "route", "routeid", "sig", "ver", "api-version"}
_OWN_OPTIONS = {*_ADDRESS_OPTIONS, "blocks", "footer", "image", "timestamp"}
"""The options of Apprise that a URL of Slack or Teams can have without needing Apprise, whose layout is not used."""


@dataclass(frozen=True, slots=True)
class Receiver:
    """A place for messages. `id` survives restarts, `name` is for warnings, and `gap_s` follows each delivery."""

    id: str
    name: str
    send: Callable[[Message], Answer]
    gap_s: float = 0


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

    identifier = hashlib.sha256(url.encode(errors="replace")).hexdigest()[:16]
    is_http = url.lower().startswith(("http:", "https:"))
    chat = Apprise()
    if is_http and not (NotifySlack.parse_native_url(url) or NotifyWorkflows.parse_native_url(url)):
        if _is_usable(url):
            return Receiver(identifier, name, Webhook(url, _build_json, is_chat=False).send)
    elif chat.add([url]):
        service = chat[0]
        options = set(_OPTION.findall(unquote(url).lower())) & set(service.template_args)
        if options <= _OWN_OPTIONS and (webhook := _find_webhook(service)):
            return Receiver(identifier, name, webhook.send, _CHAT_GAP_S)
        if "rto" not in options:
            service.socket_read_timeout = max(service.socket_read_timeout, TIMEOUT_S)
        # Apprise cuts nothing by default. Its limit for Teams is far below what Teams takes.
        max_length = _MAX_CARD_LENGTH if isinstance(service, NotifyWorkflows) else service.body_maxlen
        return Receiver(identifier, name, partial(_notify, chat, max_length))
    fix = "use the https:// address of a webhook, or one of Apprise's, such as slack://TOKEN_A/TOKEN_B/TOKEN_C"
    raise SightlineError("invalid URL", where=name, why="it is not shown, since it may be a secret", help=fix)


def open_events(target: Target) -> Receiver:
    """Return the receiver that writes events to Datadog.

    Raises:
        SightlineError: there is no API key.
    """
    if not target.api_key:
        raise SightlineError(
            "--event needs an API key", why="Datadog takes no event with a token", help="set DD_API_KEY"
        )
    return Receiver("event", "--event", partial(_post_event, Connection(target, time.time)))


def _find_webhook(service: Any) -> Webhook | None:
    """Return the webhook to which a service of Apprise would post, if it is a plain one of Slack or Teams."""
    from apprise.plugins.slack import NotifySlack, SlackMode
    from apprise.plugins.workflows import NotifyWorkflows

    if isinstance(service, NotifyWorkflows):
        return Webhook(_build_teams_url(service), build_teams_body, is_chat=True)
    if not isinstance(service, NotifySlack) or service.user or any(service.channels):
        return None
    start = {SlackMode.WEBHOOK: service.webhook_url, SlackMode.WEBHOOK_GOV: service.webhook_gov_url}.get(service.mode)
    if start is None:
        return None
    return Webhook(f"{start}/{service.token_a}/{service.token_b}/{service.token_c}", build_slack_body, is_chat=True)


def _build_teams_url(service: Any) -> str:
    url = f"https://{service.host}"
    if service.port:
        url += f":{service.port}"
    if service.power_automate:
        url += "/powerautomate/automations/direct"
        if service.routing_id:
            url += f"/cu/{service.routing_id}"
    query = {"api-version": service.api_version, "sp": "/triggers/manual/run", "sv": "1.0", "sig": service.signature}
    return f"{url}/workflows/{service.workflow}/triggers/manual/paths/invoke?{urlencode(query)}"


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
        body = _format_markdown(quote_links(message), max_length)
    else:
        body = format_body(quote_links(message), to_chat_text, max_length)
    began = time.monotonic()
    if chat.notify(body, to_chat_text(message.title), level, body_format=form):
        return Answer(SendResult.TAKEN)
    # Apprise does not say why it failed.
    if time.monotonic() - began >= chat[0].socket_read_timeout:
        return Answer(SendResult.UNKNOWN, f"no response: timeout after {chat[0].socket_read_timeout:g} s")
    return Answer(SendResult.AWAY, "the service refused the message, or could not be reached")


def _format_markdown(message: Message, max_length: int) -> str:
    """Return a list, since Teams joins plain lines, and finds no addresses in them."""
    lines = [f"- {line}" for line in _EMPHASIS.sub(r"\\\g<0>", to_chat_text(message.text)).splitlines()]
    links = [f"- [{link.label}]({link.link})" for link in message.links]
    return add_links(lines, links, max_length)


def _build_json(message: Message) -> Any:
    return _escape(asdict(message))


def _escape(value: Any) -> Any:
    """Return JSON without mentions, since a receiver may pass each field on to a chat."""
    if isinstance(value, dict):
        return {key: quote_link(item) if key == "link" else _escape(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_escape(item) for item in value]
    return to_chat_text(value) if isinstance(value, str) else value


def _post_event(connection: Connection, message: Message) -> Answer:
    tags = {"source": "sightline", "incident": message.incident, "env": message.env, "kind": message.kind}
    tags["cause"] = message.cause.service if message.cause else ""
    event = AlertEvent(
        title=to_chat_text(message.title),
        text=format_body(quote_links(message), to_chat_text, MAX_TEXT_LENGTH),
        alert_type=_LEVELS[message.kind],
        aggregation_key=message.incident,
        tags=[normalize_tag(f"{key}:{value}") for key, value in tags.items() if value],
    )
    return connection.send_event(event)
