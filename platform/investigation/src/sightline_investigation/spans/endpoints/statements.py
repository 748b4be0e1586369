"""Reads from SQL without values which table it is about, and whether it only reads."""

import re

_NAME = r'[`"\[]?[^\W\d][\w$]*[`"\]]?'
_TABLE = re.compile(rf"\b(?:FROM|INTO|UPDATE)\s+(?:ONLY\s+)?({_NAME}(?: ?\. ?{_NAME})*)", re.IGNORECASE)
_BRACKETS = re.compile(r"([()])")
_SELECT = re.compile(r"[(\s]*(SELECT|WITH)\b", re.IGNORECASE)
_WRITE = re.compile(r"[()]\s*(INSERT\s+INTO|DELETE\s+FROM|MERGE\s+INTO|UPDATE\s.+?\sSET)\b", re.IGNORECASE)


def find_table(statement: str) -> str | None:
    """Return the first table of the outermost query that has one, without quotes."""
    found = []
    depth = 0
    for text in _BRACKETS.split(statement):
        depth += (text == "(") - (text == ")")
        if match := _TABLE.search(text):
            found.append((depth, match[1]))
    if not found:
        return None
    _, name = min(found, key=lambda pair: pair[0])
    return re.sub(r'[`"\[\] ]', "", name)


def reads_table(statement: str) -> bool:
    """Return whether it selects from a table, and changes none. `SELECT nextval(?)` reads no table."""
    return bool(_SELECT.match(statement) and find_table(statement) and not _WRITE.search(statement))
