"""Escapes users' texts for Markdown, so that they cannot contain markup, HTML or mentions.

They become code spans or code blocks, in which GitHub shows everything as it is. The rules are those of CommonMark
(https://spec.commonmark.org/0.31.2/, code spans 6.1, fenced code 4.5, HTML blocks 4.6).
"""

import re
from collections.abc import Iterable, Sequence
from html import escape

from sightline_core.outputs.log import visible
from sightline_core.outputs.tables import pad_cells

_TICKS = re.compile("`+")
MAX_NAME_LENGTH = 160
"""The longest name, in characters; longer ones are cut."""


def flat(text: str, longest: int = MAX_NAME_LENGTH) -> str:
    """Return a text on one line, cut to a length."""
    line = visible(" ".join(text.split()))
    return line if len(line) <= longest else line[: longest - 1] + "…"


def code(text: str, longest: int = MAX_NAME_LENGTH) -> str:
    """Return a text as a code span of Markdown."""
    line = flat(text, longest) or " "
    ticks = "`" * (_max_ticks(line) + 1)
    # Backticks inside need a space next to the outer ones. Markdown removes it.
    pad = " " if "`" in line else ""
    return f"{ticks}{pad}{line}{pad}{ticks}"


def html_code(text: str, longest: int = MAX_NAME_LENGTH) -> str:
    """Return a text as HTML code, for `<summary>`, which does not support Markdown."""
    return f"<code>{escape(flat(text, longest))}</code>"


def fenced(lines: Iterable[str], language: str) -> str:
    """Return lines as a code block, with a fence that is longer than any in the lines."""
    shown = [visible(line) for line in lines]
    fence = "`" * max(3, max(map(_max_ticks, shown), default=0) + 1)
    return "\n".join([f"{fence}{language}", *shown, fence])


def table(header: Sequence[str], rows: Iterable[Iterable[str]], *, aligned: bool = False) -> list[str]:
    """Return the lines of a table whose cells are Markdown; `aligned` pads them, to be read in a terminal as well."""
    # In a table, a bar ends the cell even inside a code span.
    cells = [tuple(visible(cell).replace("|", r"\|") for cell in row) for row in (header, *rows)]
    rule = "|---" * len(header) + "|"
    if aligned:
        cells = pad_cells(cells)
        rule = _format_row("-" * len(cell) for cell in cells[0])
    return [_format_row(cells[0]), rule, *map(_format_row, cells[1:])]


def _format_row(cells: Iterable[str]) -> str:
    return f"| {' | '.join(cells)} |"


def _max_ticks(text: str) -> int:
    return max(map(len, _TICKS.findall(text)), default=0)
