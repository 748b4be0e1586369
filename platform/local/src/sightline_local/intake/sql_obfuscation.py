"""Rewrite SQL as Datadog's Agent does by default, so that a resource has the same name here and there.

The Agent does not parse: it splits a statement into tokens, replaces values by `?`, and joins the rest with spaces.
It knows no dialects, so it reads the `#>` of PostgreSQL as a comment of MySQL.
https://github.com/DataDog/datadog-agent, `pkg/obfuscate`: `sql.go` without an `ObfuscationMode`
"""

import re
from collections.abc import Iterable, Iterator
from functools import cache

NON_PARSABLE = "Non-parsable SQL query"

_NUMBER = r"[-$]?(?:0[xX][0-9a-fA-F]*|(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]*)?)|-(?=>)"
_PLACEHOLDER = r"\$?\?|%\([^)]*\)[^\W\d]|%[^\W\d]|\{[^}]*\}"
_DOLLAR_QUOTED = r"\$(?P<tag>[^$]*)\$.*?\$(?P=tag)\$"
_OPERATOR = r"::|:=|:(?=[\s\]$])|:[\w@#][\w@#.]*|!?~\*?|<=>|[<>!]=|<>|/(?!\*)|%(?!\()|[-=,;()+*&|^\[\].<>]|!(?![*&])"
_KEYWORDS = {"NULL": "value", "TRUE": "value", "FALSE": "value", "AS": "as", "SAVEPOINT": "savepoint"}


def obfuscate_sql(statement: str) -> str:
    """Return a statement without its values, comments and aliases, or `NON_PARSABLE`. Takes linear time."""
    is_call = statement.startswith("{")  # JDBC's `{call name(?)}`; elsewhere, braces enclose a value
    for backslash_escapes in (True, False):  # `'C:\'` is complete only in standard SQL
        try:
            tokens = _read_tokens(statement, _compile(is_call=is_call, backslash_escapes=backslash_escapes))
            return "".join(_merge_values(_hide_values(tokens))).lstrip(" ") or NON_PARSABLE
        except ValueError:
            continue
    return NON_PARSABLE


@cache
def _compile(*, is_call: bool, backslash_escapes: bool) -> re.Pattern[str]:
    def quoted(mark: str) -> str:
        inside = rf"[^{mark}\\]++|\\." if backslash_escapes else f"[^{mark}]++"
        return f"{mark}(?:{inside}|{mark}{mark})*+{mark}"

    kinds = {
        "brace": "[{}]" if is_call else "(?!)",
        "comment": r"(?:--|//|#)[^\n]*|/\*.*?\*/|[Aa][Ss]\s*\[[\w\s.]*\]",  # the last is SQL Server's alias
        "word": r"(?:[^\W\d]|@)[\w@#.*$]*",
        "value": "|".join((quoted("'"), _NUMBER, _PLACEHOLDER, _DOLLAR_QUOTED)),
        "quoted": quoted('"'),
        "backticks": quoted("`"),
        "operator": _OPERATOR,
        "mistake": r"\S",
    }
    return re.compile("|".join(f"(?P<{kind}>{pattern})" for kind, pattern in kinds.items()), re.DOTALL)


def _read_tokens(statement: str, pattern: re.Pattern[str]) -> Iterator[tuple[str, str]]:
    """Yield the kind and text of each token; an operator is its own kind. Raise ValueError at a mistake."""
    for match in pattern.finditer(statement):
        kind = str(match.lastgroup)
        text = match[0]
        if kind == "word":
            kind = _KEYWORDS.get(text.upper(), kind)
        elif kind == "operator":
            kind = text
        elif kind in {"quoted", "backticks"} and text[1:-1].strip():
            text = text[1:-1].replace(text[-1] * 2, text[-1])
        elif kind == "mistake":
            raise ValueError(text)
        yield kind, text


def _hide_values(tokens: Iterable[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """Replace the text of values by `?`, and that of comments, aliases and semicolons by nothing."""
    previous = ""
    for kind, text in tokens:
        if previous == "as" or kind == "comment":
            yield "comment", ""
        elif kind == "value" or previous == "savepoint" or (kind == "quoted" and previous in {"=", ":="}):
            yield "value", "?"
        elif kind == ";":
            yield "value", ""
        else:
            yield kind, "" if kind == "as" else text
        previous = "" if previous == "as" else kind


def _merge_values(tokens: Iterable[tuple[str, str]]) -> Iterator[str]:
    """Yield the texts with their spaces, but only the first of a list of values, and of a list of rows.

    As in the Agent, whatever follows the second row is left out too, up to a subquery.
    """
    previous = ""
    values = rows = 0
    for kind, text in tokens:
        if (previous == "(" and kind == "value") or (kind == "(" and rows):
            rows += 1
        if rows > 1 and previous == "(" and kind in {"word", "backticks"}:
            values = rows = 0
            yield f" ( {text}"
        elif kind == "value":
            values += 1
            if text and values == 1:
                yield " ?"
        elif rows <= 1 and not (values and kind == ","):
            if kind not in {",", "(", ")"}:
                values = rows = 0
            if text:
                yield text if kind == "," else f" {text}"
        previous = kind
