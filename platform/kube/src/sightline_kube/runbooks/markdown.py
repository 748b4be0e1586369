"""Finds the headings, code blocks and links of Markdown pages, with their places."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from markdown_it import MarkdownIt
from markdown_it.token import Token

from sightline_core.diagnostics import Span

_LANGUAGE = re.compile(r"\s*([\w+-]*)")
_REFERENCE = re.compile(r"(?<![\w\]])\[([^\[\]]+)\]\[([^\[\]]*)\]")
_NOT_IN_ANCHORS = re.compile(r"[^\w\- ]")


@dataclass(frozen=True, slots=True)
class Line:
    """A line of a code block, without its indentation."""

    text: str
    span: Span


@dataclass(frozen=True, slots=True)
class Block:
    """A code block. An indented one has no language."""

    language: str
    lines: tuple[Line, ...]
    span: Span


@dataclass(frozen=True, slots=True)
class Heading:
    """A heading; `filled`: whether its section has any content."""

    level: int
    title: str
    anchor: str
    filled: bool
    span: Span


@dataclass(frozen=True, slots=True)
class Link:
    """The target of a link."""

    target: str
    span: Span


@dataclass(frozen=True, slots=True)
class Page:
    """A parsed page."""

    file: str
    headings: tuple[Heading, ...]
    blocks: tuple[Block, ...]
    links: tuple[Link, ...]
    undefined: tuple[Link, ...]
    """The labels of references such as `[text][label]` that have no definition."""


class _Markdown(MarkdownIt):
    def normalizeLink(self, url: str) -> str:  # noqa: N802 - the library's name
        """Keep a target as it is written, so that it can be found in its line."""
        return url


# Without `text_join`, an escaped bracket stays apart from the text around it.
_MARKDOWN = _Markdown("commonmark", {"store_labels": True}).enable("table").disable("text_join")


def read_page(text: str, file: str) -> Page:
    """Parse a page. Any text is valid Markdown."""
    env: dict[str, Any] = {}
    tokens = _MARKDOWN.parse(text, env)
    source = _Source(file, re.split(r"\r\n?|\n", text))
    blocks = [_read_block(token, source) for token in tokens if token.type in {"fence", "code_block"}]
    inlines = [token for token in tokens if token.type == "inline"]
    links = [link for inline in inlines for link in _list_links(inline, source)]
    definitions = env.get("references", {}).values()
    links += [Link(found["href"], source.find(found["href"], found["map"])) for found in definitions]
    undefined = [link for inline in inlines for link in _list_undefined(inline, source)]
    return Page(file, tuple(_list_headings(tokens, source)), tuple(blocks), tuple(links), tuple(undefined))


@dataclass(frozen=True, slots=True)
class _Source:
    """The lines of a page. The parser only says in which lines a block is."""

    file: str
    lines: Sequence[str]

    def find(self, text: str, lines: Sequence[int] | None, before: str = "", after: Span | None = None) -> Span:
        """Return the first place in a block's lines, and `after` another, at which a text follows `before`.

        If the text is written otherwise, such as with escapes, return the line in which the search began.
        """
        first, end = lines or (0, 1)
        skipped = 0
        if after:
            first = after.line - 1
            skipped = after.column
        for index in range(first, end):
            start = self.lines[index].find(before + text, skipped if index == first else 0)
            if start >= 0:
                column = start + len(before) + 1
                return Span(self.file, index + 1, column, index + 1, column + len(text))
        return self.find_end(first, self.lines[first].lstrip())

    def find_end(self, index: int, text: str) -> Span:
        """Return the place of the text with which a line ends; the first line has the index 0."""
        length = len(self.lines[index])
        return Span(self.file, index + 1, max(length - len(text), 0) + 1, index + 1, length + 1)


def _read_block(token: Token, source: _Source) -> Block:
    first = token.map[0] if token.map else 0
    texts = token.content.removesuffix("\n").split("\n") if token.content else []
    start = first + 1 if token.type == "fence" else first
    lines = [Line(text, source.find_end(index, text)) for index, text in enumerate(texts, start)]
    language = _LANGUAGE.match(token.info)
    span = source.find_end(first, token.markup + token.info) if token.type == "fence" else lines[0].span
    return Block(language[1] if language else "", tuple(lines), span)


def _list_headings(tokens: Sequence[Token], source: _Source) -> Iterator[Heading]:
    """Yield the headings with the anchors that GitHub gives them; repeated ones get a number."""
    seen: Counter[str] = Counter()
    for index, token in enumerate(tokens):
        if token.type != "heading_open":
            continue
        inline = tokens[index + 1]
        title = "".join(child.content for child in inline.children or () if child.type != "html_inline")
        plain = _NOT_IN_ANCHORS.sub("", title.strip().lower()).replace(" ", "-")
        anchor = f"{plain}-{seen[plain]}" if seen[plain] else plain
        seen[plain] += 1
        # Sub-sections count as content.
        following = tokens[index + 3 : index + 4]
        filled = any(other.type != "heading_open" or other.tag > token.tag for other in following)
        yield Heading(int(token.tag[1]), title, anchor, filled, source.find(inline.content, token.map))


def _list_links(inline: Token, source: _Source) -> Iterator[Link]:
    """Yield the links and images that have their target in parentheses."""
    span = None
    for child in inline.children or ():
        target = child.attrs.get("href", child.attrs.get("src"))
        if isinstance(target, str) and child.markup != "autolink" and "label" not in child.meta:
            span = source.find(target, inline.map, before="](", after=span)
            yield Link(target, span)


def _list_undefined(inline: Token, source: _Source) -> Iterator[Link]:
    """Yield the references that stayed text. Brackets after a word, as in `items[0][1]`, are none."""
    text = "".join(child.content if child.type == "text" else "\ufffc" for child in inline.children or ())
    span = None
    for match in _REFERENCE.finditer(text):
        label = match[2] or match[1]
        span = source.find(label, inline.map, before="][" if match[2] else "[", after=span)
        yield Link(label, span)
