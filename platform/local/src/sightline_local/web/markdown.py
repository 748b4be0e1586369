"""Renders the Markdown of notes as HTML that runs no script and loads nothing."""

import re
from html import escape

from markdown_it import MarkdownIt
from markdown_it.token import Token

from sightline_local.web.links import find_page

_PARSER = MarkdownIt("js-default", {"html": False, "breaks": True})
_SAFE_URL = re.compile(r"https?://|mailto:", re.IGNORECASE)
_BARE_URL = re.compile(r"(https?://[^\s<>]*[^\s<>.,:;!?'\")\]])")


def render_markdown(text: str) -> str:
    """Return HTML. Raw HTML stays text, and images become links.

    A link is text unless it is http, https, mailto, or a path of Datadog's app for which the console has a page.
    """
    blocks = _PARSER.parse(text)
    for block in blocks:
        if block.type.startswith("heading_"):
            # The page has its own headings; those of notes are chosen for their size.
            block.attrs, block.tag = {"class": f"note-heading {block.tag}"} if block.nesting > 0 else {}, "p"
        if block.children:
            block.children = _replace_links(block.children)
    return str(_PARSER.renderer.render(blocks, _PARSER.options, {}))


def _replace_links(tokens: list[Token]) -> list[Token]:
    result, closing = [], ""
    for token in tokens:
        if token.type == "link_open":
            html, closing = _build_tags(str(token.attrs["href"]))
        elif token.type == "link_close":
            html, closing = closing, ""
        elif token.type == "image":
            label = f"Image: {token.content}" if token.content else "Image"
            html = escape(label) if closing else _build_link(str(token.attrs["src"]), label)
        elif token.type == "text" and not closing:
            parts = enumerate(_BARE_URL.split(token.content))
            html = "".join(_build_link(part, part) if index % 2 else escape(part) for index, part in parts)
        else:
            result.append(token)
            continue
        result.append(Token("html_inline", "", 0, content=html))
    return result


def _build_link(url: str, label: str) -> str:
    opening, closing = _build_tags(url)
    return opening + escape(label) + closing


def _build_tags(url: str) -> tuple[str, str]:
    if _SAFE_URL.match(url):
        return f'<a href="{escape(url)}" target="_blank" rel="noopener noreferrer">', "</a>"
    if find_page(re.split("[?#]", url)[0], {}):
        return f'<a href="{escape(url)}">', "</a>"
    return f'<span title="{escape(url)}">', "</span>"
