"""Variables such as `${env}` in users' files."""

import json
import re
from collections.abc import Mapping
from typing import Any

VARIABLE = re.compile(r"\$\{([A-Za-z_][A-Za-z0-9_]*)\}")
_LITERAL = re.compile(r"true|false|-?(0|[1-9][0-9]{0,17})(\.[0-9]+)?([eE][+-]?[0-9]{1,2})?")


def parse_value(text: str) -> Any:
    """Return the number or the boolean that a variable's text spells; any other text as it is."""
    return json.loads(text) if _LITERAL.fullmatch(text) else text


def substitute(value: Any, variables: Mapping[str, str]) -> Any:
    """Return a JSON value whose strings have the values of their variables. Other `${…}` stays as it is."""
    if not variables:
        return value
    if isinstance(value, str):
        return VARIABLE.sub(lambda match: variables.get(match[1], match[0]), value)
    if isinstance(value, dict):
        return {name: substitute(item, variables) for name, item in value.items()}
    return [substitute(item, variables) for item in value] if isinstance(value, list) else value
