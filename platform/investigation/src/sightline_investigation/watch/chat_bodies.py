"""Lays a message out as Slack's blocks or as a card for Teams, in elements that neither chat reads as markup."""

import html
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import quote

from sightline_core.outputs.plain_text import to_chat_text
from sightline_core.outputs.urls import remove_login
from sightline_investigation.watch.messages import MAX_LINES
from sightline_investigation.watch.model import Link, Message

Body = dict[str, Any]

# Sizes are those of `_measure`. Slack takes 3,000 characters in a text, and Teams 28 KB in a message.
_MAX_TITLE_SIZE = 500
_MAX_LINE_SIZE = 1500
_MAX_BLOCK_SIZE = 2800
_MAX_HEADER_SIZE = 150  # Slack's limit
_SIGNS = {"opened": "🔴", "changed": "🟠", "recovered": "🟢", "closed": "⚪", "test": "🔵"}
_COLOURS = {"opened": "attention", "changed": "warning", "recovered": "good", "closed": "default", "test": "accent"}
_STRAY_PERCENT = re.compile(r"%(?![0-9A-Fa-f]{2})")


@dataclass(frozen=True, slots=True)
class _Layout:
    """What fits into a chat, in its order. `text` has the lines that are no `parts` of the summary."""

    title: str
    parts: list[tuple[str, str]]
    text: list[str]
    links: list[Link]


def build_slack_body(message: Message) -> Body:
    """Return the body for an incoming webhook. A phone's notification shows only its `text`."""
    layout = _lay_out(message)
    parts = [f"{label}: {text}" for label, text in layout.parts]
    title = f"{_SIGNS[message.kind]} {layout.title}"
    kind = "header" if _measure(title) <= _MAX_HEADER_SIZE else "section"
    blocks: list[Body] = [{"type": kind, "text": _build_plain_text(title)}]
    blocks += [
        {"type": "section", "text": _build_plain_text(text)} for text in (*parts, "\n".join(layout.text)) if text
    ]
    if layout.links:
        # A button would show a warning after each click, because nothing answers Slack's request about it.
        links = " · ".join(f"<{_escape(link.link)}|{_escape(link.label)}>" for link in layout.links)
        blocks.append({"type": "section", "text": {"type": "mrkdwn", "text": links, "verbatim": True}})
    preview = _escape(_cut("\n".join([layout.title, *parts]), _MAX_BLOCK_SIZE)).replace("@", to_chat_text("@"))
    return {"text": preview, "mrkdwn": False, "blocks": blocks, "unfurl_links": False, "unfurl_media": False}


def build_teams_body(message: Message) -> Body:
    """Return the body for the webhook of a workflow: an Adaptive Card."""
    layout = _lay_out(message)
    body = [_build_paragraph(_build_run(layout.title, weight="bolder", size="medium", color=_COLOURS[message.kind]))]
    for label, text in layout.parts:
        body.append(_build_paragraph(_build_run(f"{label}: ", weight="bolder"), _build_run(text)))
    body += [_build_paragraph(_build_run(line), spacing="small") for line in layout.text]
    if layout.links:
        buttons = [{"type": "Action.OpenUrl", "title": link.label, "url": link.link} for link in layout.links]
        body.append({"type": "ActionSet", "actions": buttons})
    # Teams has no documented field for a notification's text. These are the ones that its clients are known to use.
    preview = to_chat_text(layout.title)
    card: Body = {"type": "AdaptiveCard", "version": "1.4", "fallbackText": preview, "speak": preview, "body": body}
    attachment = {"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": None, "content": card}
    return {"type": "message", "summary": preview, "attachments": [attachment]}


def quote_link(link: str) -> str:
    """Return the same address without a login, and without characters that end a link or mention somebody."""
    return quote(_STRAY_PERCENT.sub("%25", remove_login(link)), safe="%/:?#&=+,;$[]", errors="replace")


def quote_links(message: Message) -> Message:
    """Return a message whose `links` are safe in any markup."""
    return replace(message, links=tuple(Link(link.label, quote_link(link.link)) for link in message.links))


def _lay_out(message: Message) -> _Layout:
    title = _cut(message.title, _MAX_TITLE_SIZE)
    links = _fit_links(quote_links(message).links)
    parts = [(label, _cut(text, _MAX_LINE_SIZE)) for label, text in message.summary.parts] if message.summary else []
    return _Layout(title, parts, _fit_lines(message.text.splitlines()[len(parts) : MAX_LINES - 2]), links)


def _fit_links(links: Sequence[Link]) -> list[Link]:
    """Return the links that fit into one block. A link that is cut would lead elsewhere."""
    kept: list[Link] = []
    for link in links:
        if sum(_measure(one.label + one.link) for one in (*kept, link)) <= _MAX_BLOCK_SIZE:
            kept.append(link)
    return kept


def _fit_lines(lines: Sequence[str]) -> list[str]:
    """Return lines that fit into one block together."""
    kept = [line for line in lines if line.strip()]
    return [_cut(line, _MAX_BLOCK_SIZE // len(kept) - 1) for line in kept]


def _cut(text: str, max_size: int) -> str:
    if _measure(text) <= max_size:
        return text
    size = _measure("…")
    kept = []
    for character in text:
        size += _measure(character)
        if size > max_size:
            break
        kept.append(character)
    return "".join(kept) + "…"


def _measure(text: str) -> int:
    """Return the bytes of the escaped text, which are never fewer than its characters, however a chat counts them."""
    return len(_escape(text).encode(errors="replace"))


def _escape(text: str) -> str:
    return html.escape(text, quote=False)


def _build_plain_text(text: str) -> Body:
    return {"type": "plain_text", "text": _escape(text), "emoji": False}


def _build_run(text: str, **style: str) -> Body:
    return {"type": "TextRun", "text": text, **style}


def _build_paragraph(*runs: Body, **style: str) -> Body:
    return {"type": "RichTextBlock", "inlines": list(runs), **style}
