"""The part of Go's text/template that queries need: `{{.window}}`, literals, comments and trimmed spaces.

Sloth evaluates every query as a template. Pipelines, functions and control structures are not supported.
"""

import json
import re
from functools import lru_cache

_ACTION = re.compile(r"\{\{(- )?(.*?)( -)?\}\}", re.DOTALL)
_FIELD = re.compile(r"\s*\.([A-Za-z_]\w*)\s*")
_COMMENT = re.compile(r"/\*.*\*/", re.DOTALL)
_STRING = re.compile(r'\s*("(?:[^"\\\n]|\\.)*"|`[^`]*`)\s*')
_WINDOW = re.compile(r"\{\{ *\.window *\}\}")
_SPACE = " \t\r\n"

Part = str | tuple[str]
_NAMED: Part = ("window",)


class TemplateError(ValueError):
    """A template is invalid, or one of its values is missing."""


@lru_cache(maxsize=4096)
def parse(text: str) -> tuple[Part, ...]:
    """Return the parts of a template: texts as strings, and names of values as tuples.

    Raises:
        TemplateError: the template is invalid, or uses unsupported actions.
    """
    pieces = _WINDOW.split(text)
    if not any("{{" in piece for piece in pieces):
        # A faster way for queries that only contain `{{.window}}`, as nearly all do.
        return tuple(part for piece in pieces for part in (_NAMED, piece) if part)[1:]
    parts: list[Part] = []
    at, trim = 0, False
    while (start := text.find("{{", at)) >= 0:
        before = text[at:start]
        action = _ACTION.match(text, start)
        if action is None:
            raise TemplateError("unclosed action")
        # In `{{"}}"}}`, the first match ends inside of the literal.
        if (
            literal := re.compile(r'\{\{(- )?\s*("(?:[^"\\\n]|\\.)*"|`[^`]*`)\s*( -)?\}\}').match(text, start)
        ) is not None:
            action = literal
        before = before.lstrip(_SPACE) if trim else before
        parts.append(before.rstrip(_SPACE) if action[1] else before)
        trim = action[3] is not None
        part = _parse_action(action[2])
        if part is not None:
            parts.append(part)
        at = action.end()
    rest = text[at:]
    parts.append(rest.lstrip(_SPACE) if trim else rest)
    return tuple(part for part in parts if part != "")


def _parse_action(body: str) -> Part | None:
    if (field := _FIELD.fullmatch(body)) is not None:
        return (field[1],)
    if _COMMENT.fullmatch(body):
        return None
    if (string := _STRING.fullmatch(body)) is not None:
        if string[1][0] == "`":
            return string[1][1:-1]
        try:
            return str(json.loads(string[1]))
        except ValueError as error:
            raise TemplateError(f"invalid string in a template: {string[1]}") from error
    if not body.strip():
        raise TemplateError("missing value for command")
    raise TemplateError(
        f"unsupported template action `{{{{{body}}}}}`: only `{{{{.window}}}}` and literals are supported"
    )


def fill(parts: tuple[Part, ...], values: dict[str, str], *, strict: bool = True) -> str:
    """Return the text of a template.

    Raises:
        TemplateError: a value is missing, and `strict` is set.
    """
    out: list[str] = []
    for part in parts:
        if isinstance(part, str):
            out.append(part)
        elif part[0] in values:
            out.append(values[part[0]])
        elif strict:
            raise TemplateError(f'map has no entry for key "{part[0]}"')
        else:
            out.append("<no value>")
    return "".join(out)
