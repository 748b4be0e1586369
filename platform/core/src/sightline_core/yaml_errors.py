"""The codes of findings about YAML, and the usual causes of syntax errors, which the parser does not name."""

import re
import unicodedata
from typing import TYPE_CHECKING

from sightline_core.codes import Code

if TYPE_CHECKING:
    import yaml

SYNTAX = Code(
    "CORE001",
    "invalid YAML",
    "The file breaks the rules of YAML at this place, so the rest of it was not read.",
    fix=(
        "Check the place and the line before it: tabs, missing quotes and missing colons are the usual "
        "causes. Quote strings that contain `: ` or ` #`."
    ),
)
DUPLICATE_KEY = Code(
    "CORE002",
    "duplicate key",
    "A mapping has the same key twice. Other YAML readers silently keep one of the values.",
    fix="Remove one of the two. Both places are shown.",
)
BAD_KEY = Code(
    "CORE003",
    "invalid key",
    "A key of a mapping must be a string, not a list or a mapping.",
    fix="Write the name of a field. Anchors, aliases and merge keys (`<<: *name`) are supported.",
)
BAD_VALUE = Code(
    "CORE004",
    "invalid value, or too many nested values",
    "A value does not match its YAML tag, or the file has more nested or repeated values than the "
    "reader allows. Aliases of aliases can expand without end.",
    fix="Remove the tag, and write lists and mappings out instead of repeating them by aliases.",
)

MAX_DEPTH = 100
MAX_NODES = 1_000_000

_DASHES, _KEY = r"^(?:\s*-(?= ))*\s*", r"[^\s:#'\"-][^:#]*:(?= )"
_START = rf"{_DASHES}(?:{_KEY})?\s*"
"""The beginning of a line, up to the value. Each character can match in one way, so that long lines cost no time."""

_TEMPLATE = "render the template first, such as with `helm template`"
_CAUSES = tuple(
    (re.compile(pattern), help_)
    for pattern, help_ in (
        (r"^(<{7}|={7}|>{7})( |$)", "resolve the merge conflict"),
        (r"^\s*```", "remove the lines of the Markdown code fence"),
        (r"^ *\t", "indent with spaces, not with tabs"),
        (r"^\s*(?:\{%|\{\{-?\s*(?:/\*|\$|(?:if|else|end|range|with|define|include|template|block)\b))", _TEMPLATE),
        (_START + r"\{\{-?\s*\$?\.(?:Values|Release|Chart|Capabilities)\b", _TEMPLATE),
        (_START + r"\{\{", "put the value in quotes: YAML reads `{{` as a mapping"),
        (_START + r"(?P<first>[@`%*&!])", "put the value in quotes: unquoted text cannot start with `{first}`"),
        (rf"{_DASHES}{_KEY}\s*[^\s'\"|>\[{{].*:( |$)", "put the value in quotes, because it contains `: `"),
        (r"(?<!\$)[\[{][^'\"\[{]*\$\{\w+\}", "put the variable in quotes, because it is inside braces or brackets"),
    )
)
_BY_PROBLEM = {
    "could not find expected ':'": "write `key: value`, with a space after the colon",
    "found unexpected end of stream": "close the quotes",
    "found unknown escape character": r"write `\\` for a backslash, or use single quotes",
    "did not find expected hexdecimal number": r"write `\\` for a backslash, or use single quotes",
}
_OTHER = "check the indentation, quotes and tabs before this position"


def locate_syntax_error(error: yaml.MarkedYAMLError) -> yaml.Mark | None:
    """Return the position of the mistake: the parser names the next line if a key has no colon."""
    if error.problem == "could not find expected ':'" and error.context_mark:
        return error.context_mark
    return error.problem_mark or error.context_mark


def explain_syntax_error(text: str, number: int, error: yaml.MarkedYAMLError) -> str:
    """Return how to correct the mistake in a line, whose number starts at 1."""
    lines = text.split("\n")
    is_json = text.lstrip()[:1] in {"/", "{", "["}  # in YAML, such lines are texts, such as of a script
    for before, line in enumerate(lines[:number] if is_json else (), 1):
        if line.lstrip().startswith(("//", "/*")):
            return f"remove the comment in line {before}, or start it with `#` in a YAML file"
    line = lines[number - 1] if number <= len(lines) else ""  # at the end, the parser names the line after the text
    for column, character in enumerate(line, 1):
        if character != " " and unicodedata.category(character) in {"Zs", "Cf"}:
            name = unicodedata.name(character, "a character").lower()
            return f"replace the invisible character U+{ord(character):04X} ({name}) in column {column} by a space"
    for pattern, help_ in _CAUSES:
        if match := pattern.search(line):
            return help_.format(**match.groupdict()) if "{first}" in help_ else help_
    # Such a key is read as text, and the parser only fails at the next one.
    for before, line in enumerate(lines[:number], 1):
        if re.match(r"\s*[\w-]+:\N{NO-BREAK SPACE}", line):
            return f"replace the no-break space (U+00A0) after the colon in line {before} by a space"
    return _BY_PROBLEM.get(error.problem or "", _OTHER)
