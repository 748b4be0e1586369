"""Remove values from the spans of databases, as Datadog's Agent does before it counts or stores them.

https://github.com/DataDog/datadog-agent, `pkg/trace/agent/obfuscate.go` and `pkg/obfuscate/redis.go`
"""

from functools import lru_cache
from typing import Any

from sightline_datadog.names import MAX_RESOURCE_LENGTH
from sightline_local.intake.sql_obfuscation import obfuscate_sql

_STATEMENT_TAGS = ("sql.query", "db.statement", "db.query.text")
_TWO_WORD_COMMANDS = frozenset({"CLIENT", "CLUSTER", "COMMAND", "CONFIG", "DEBUG", "SCRIPT"})
_MAX_COMMANDS = 3
_CUT = "..."
_obfuscate_short = lru_cache(maxsize=4096)(obfuscate_sql)
_obfuscate_long = lru_cache(maxsize=2)(obfuscate_sql)


def obfuscate_span(span_type: str, resource: str, tags: dict[str, Any]) -> str:
    """Return the resource of a span as it is stored, and replace the statements in its `tags`."""
    if span_type in {"sql", "cassandra"}:
        resource = _obfuscate(resource)
        for key in _STATEMENT_TAGS:
            if tags.get(key):
                tags[key] = _obfuscate(str(tags[key]))
    elif span_type in {"redis", "valkey"}:
        resource = _name_commands(resource)
    if resource.isascii():
        return resource[:MAX_RESOURCE_LENGTH]
    return resource.encode()[:MAX_RESOURCE_LENGTH].decode(errors="ignore")


def _obfuscate(statement: str) -> str:
    if len(statement) > MAX_RESOURCE_LENGTH:
        return _obfuscate_long(statement)
    return _obfuscate_short(statement)


def _name_commands(pipeline: str) -> str:
    """Return the names of the first Redis commands, of which each has a line."""
    names: list[str] = []
    is_cut = False
    for line in pipeline.split("\n"):
        words = line.split(maxsplit=2)
        if not words:
            continue
        name = " ".join(words[: 2 if words[0].upper() in _TWO_WORD_COMMANDS else 1]).upper()
        is_cut = name.endswith(_CUT)  # by the tracer
        if not is_cut:
            names.append(name)
        if len(names) == _MAX_COMMANDS:
            is_cut = True
            break
    return " ".join([*names, _CUT] if is_cut else names)
