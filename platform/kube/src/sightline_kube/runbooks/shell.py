"""Splits shell scripts into commands. It supports just enough syntax to find all programs that are run."""

import re
import shlex
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_kube.runbooks.markdown import Block, Line

LANGUAGES = frozenset({"console", "sh", "bash", "shell"})

_SEPARATORS = frozenset({"|", "||", "&", "&&", ";", "(", ")", ";;", "|&"})
_REDIRECTION = re.compile(r"[<>]+&?|&>+")
_OPENERS = frozenset({"do", "then", "else", "elif", "if", "while", "until", "!", "{", "time", "command", "exec"})
_CLOSERS = frozenset({"done", "fi", "esac", "}", "for", "case", "in", "function"})
_ASSIGNMENT = re.compile(r"[A-Za-z_]\w*\+?=.*", re.DOTALL)
_SUBSTITUTION = re.compile(r"\$\(((?:[^()]|\([^()]*\))*)\)")
_BACKTICKS = re.compile(r"(?<!\\)`([^`]*)`")
_PLACEHOLDER = re.compile(r"<[A-Za-z][\w .-]*>")
_HEREDOC = re.compile(r"<<-?\s*(['\"]?)(\w+)\1")

HIDDEN = "\0"
"""Replaces substitutions and placeholders, whose value is unknown."""


@dataclass(frozen=True, slots=True)
class Command:
    """A command: the program, then its arguments."""

    words: tuple[str, ...]
    span: Span


@dataclass(frozen=True, slots=True)
class Unreadable:
    """A line with invalid syntax."""

    why: str
    span: Span


def read_script(block: Block) -> Iterator[Command | Unreadable]:
    """Yield the commands of a block, including those in `$(…)`.

    In a `console` block, commands begin with `$ `; if no line does, all lines are commands.
    """
    if block.language in LANGUAGES:
        for text, span in _join_lines(_list_command_lines(block)):
            yield from _calls(text, span)


def _list_command_lines(block: Block) -> Iterator[Line]:
    if block.language != "console" or not any(line.text.startswith("$ ") for line in block.lines):
        yield from block.lines
        return
    continued = False
    for line in block.lines:
        if line.text.startswith("$ "):
            continued = True
            yield type(line)(line.text[2:], line.span.narrowed(2, max(len(line.text), 3)))
        elif continued:
            yield line
        continued = continued and line.text.endswith("\\")


def _join_lines(lines: Iterable[Line]) -> Iterator[tuple[str, Span]]:
    """Join lines that continue after a backslash or in open quotes, and drop here-documents."""
    text, span, ends = "", None, ""
    for line in lines:
        if ends:
            ends = "" if line.text.strip() == ends else ends
            continue
        text, span = text + line.text, span or line.span
        if text.endswith("\\"):
            text = f"{text[:-1]} "
        elif _has_open_quote(text):
            text += "\n"
        else:
            if here := _HEREDOC.search(text):
                ends, text = here[2], _HEREDOC.sub("", text)
            yield text, span
            text, span = "", None
    if text and span:
        yield text, span


def _has_open_quote(text: str) -> bool:
    try:
        shlex.split(text, comments=True)
    except ValueError as error:
        return "quotation" in str(error)
    return False


def _calls(text: str, span: Span) -> Iterator[Command | Unreadable]:
    for match in (*_SUBSTITUTION.finditer(text), *_BACKTICKS.finditer(text)):
        yield from _calls(match[1], span)
    plain = _PLACEHOLDER.sub(HIDDEN, _BACKTICKS.sub(HIDDEN, _SUBSTITUTION.sub(HIDDEN, text)))
    lexer = shlex.shlex(plain, posix=True, punctuation_chars=True)
    lexer.whitespace_split, lexer.commenters = True, ""
    try:
        # Comments are handled below: shlex would also see one in `a#b`.
        words = [*lexer]
    except ValueError as error:
        yield Unreadable(str(error).lower(), span)
        return
    call: list[str] = []
    skip = False
    for word in [*words, ";"]:
        if word.startswith("#"):
            break
        if word in _SEPARATORS:
            yield from _call(call, span)
            call, skip = [], False
        elif skip:
            skip = False
        elif _REDIRECTION.fullmatch(word):
            skip = True
            if call and call[-1].isdigit():
                call.pop()
        else:
            call.append(word)
    if call:
        yield from _call(call, span)


def _call(words: list[str], span: Span) -> Iterator[Command]:
    while words and (words[0] in _OPENERS or _ASSIGNMENT.fullmatch(words[0])):
        words = words[1:]
    if words and words[0] not in _CLOSERS:
        yield Command(tuple(words), span)
