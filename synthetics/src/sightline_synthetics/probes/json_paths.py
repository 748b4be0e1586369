"""Paths into JSON documents, such as `items[0].name`: the part of JSONPath that names one value."""

import re
from typing import Any

MISSING: Any = object()
_STEP = re.compile(r"""\.([^.\[\]*\s]+)|\[(-?[0-9]{1,9})\]|\["([^"]*)"\]|\['([^']*)'\]""")


def shorten_path(path: str) -> str:
    """Return the path without `$.` at its start."""
    return path[1:].removeprefix(".") if path == "$" or path.startswith(("$.", "$[")) else path


def parse_path(path: str) -> list[str | int] | None:
    """Return the keys and indexes of a path without `$.`; None if it is invalid."""
    text = path if not path or path.startswith("[") else f".{path}"
    steps: list[str | int] = []
    position = 0
    while position < len(text):
        match = _STEP.match(text, position)
        if match is None:
            return None
        steps.append(int(match[2]) if match[2] else match[1] or match[3] or match[4] or "")
        position = match.end()
    return steps


def find_value(document: Any, path: str) -> Any:
    """Return the value at a valid path, or `MISSING`."""
    for step in parse_path(path) or ():
        if isinstance(step, int):
            if not isinstance(document, list) or not -len(document) <= step < len(document):
                return MISSING
        elif not isinstance(document, dict) or step not in document:
            return MISSING
        document = document[step]
    return document
