"""Prints findings with the source lines at their position, as rustc does."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from textwrap import wrap

from sightline_core.diagnostics import Diagnostic, Severity, Span, ordered, page, split_lines
from sightline_core.outputs import log
from sightline_core.outputs.log import visible
from sightline_core.quantities import count_of

_COLOURS = {
    Severity.ERROR: "\x1b[1;31m",
    Severity.WARNING: "\x1b[1;33m",
    Severity.INFO: "\x1b[1;36m",
}
_FRAME = "\x1b[1;34m"
_OFF = "\x1b[0m"
_CONTEXT = 1


def render(
    diagnostics: Iterable[Diagnostic],
    sources: Mapping[str, str],
    *,
    color: bool = False,
    width: int = 80,
) -> str:
    """Return the findings as text, sorted by position, each followed by a blank line.

    Args:
        diagnostics: the findings.
        sources: the text of the files by name; without it, no source lines are shown.
        color: whether to add colours.
        width: the maximum number of columns.
    """
    drawn = [_draw(item, sources, color=color, width=width) for item in ordered(diagnostics)]
    return "".join(f"{frame}\n\n" for frame in drawn)


def summary(diagnostics: Sequence[Diagnostic]) -> str:
    """Return the numbers of findings, such as `2 errors, 1 warning` or `no findings`."""
    counts = Counter(item.severity for item in diagnostics)
    words = {Severity.ERROR: "error", Severity.WARNING: "warning", Severity.INFO: "info"}
    parts = [count_of(counts[severity], word) for severity, word in words.items() if counts[severity]]
    return ", ".join(parts) or "no findings"


def _draw(item: Diagnostic, sources: Mapping[str, str], *, color: bool, width: int) -> str:
    paint = (lambda text, code: f"{code}{text}{_OFF}") if color else (lambda text, _code: text)
    head = paint(f"{item.severity}[{item.code}]", _COLOURS[item.severity])
    lines = [f"{head}: {visible(item.message)}"]
    places = [(item.span, visible(item.label), "^")] if item.span else []
    places += [(related.span, visible(related.label), "-") for related in item.related]
    gutter = max((len(str(_last_shown(span, sources))) for span, _, _ in places), default=1)
    pad = " " * gutter
    for index, (span, label, mark) in enumerate(places):
        arrow = "-->" if index == 0 else ":::"
        lines.append(f"{pad}{paint(arrow, _FRAME)} {visible(str(span))}")
        for number, text in _excerpt(span, label, mark, sources, width - gutter - 3):
            shown = str(number or "").rjust(gutter)
            lines.append(paint(f"{shown} |", _FRAME) + (f" {text}" if text else ""))
    see = page(item.code) if item.url else ""
    for word, text in (("help", item.help), ("note", item.note), ("see", see)):
        if text:
            first = f"{pad} = {word}: "
            room = max(width - len(first), 20)
            folded = [text] if word == "see" else wrap(visible(text), room, break_long_words=False)
            lines.append(first + f"\n{' ' * len(first)}".join(folded))
    return log.lines("\n".join(lines))


def _last_shown(span: Span, sources: Mapping[str, str]) -> int:
    lines = split_lines(sources.get(span.file, ""))
    total = len(lines) if lines[-1] else len(lines) - 1
    return max(min(span.line + _CONTEXT, total), span.line)


def _excerpt(span: Span, label: str, mark: str, sources: Mapping[str, str], width: int) -> list[tuple[int | None, str]]:
    text = sources.get(span.file)
    if text is None:
        return [(None, label)] if label else []
    source = split_lines(text)
    if span.line > len(source):
        return []
    numbers = range(max(span.line - _CONTEXT, 1), min(span.line + _CONTEXT, len(source)) + 1)
    cut = _Cut(source[span.line - 1], span, width)
    rows: list[tuple[int | None, str]] = [(None, "")]
    for number in numbers:
        line = _shown(source[number - 1])
        if number == span.line:
            rows.append((number, cut.text))
            rows.append((None, " " * cut.start + mark * cut.length + (f" {label}" if label else "")))
        elif line or number < span.line:
            rows.append((number, line if len(line) <= width else line[: width - 1] + "…"))
    return rows


@lru_cache(maxsize=16)  # minified JSON has all findings in one long line
def _shown(line: str) -> str:
    return visible(line.replace("\t", " ")).rstrip()


class _Cut:
    """The visible part of a long source line, and the position of the caret in it."""

    def __init__(self, line: str, span: Span, width: int) -> None:
        line = _shown(line)
        start = span.column - 1
        end = span.end_column - 1 if span.end_line == span.line else len(line)
        length = max(end - start, 1)
        if len(line) > width:
            left = max(min(start - width // 4, len(line) - width), 0)
            piece = line[left : left + width]
            piece = ("…" + piece[1:]) if left else piece
            line = piece[:-1] + "…" if left + width < len(line) else piece
            start -= left
            length = max(min(length, width - start), 1)
        self.text, self.start, self.length = line, start, length
