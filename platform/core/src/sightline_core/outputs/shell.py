"""Commands that users copy into a shell."""

import shlex
from pathlib import PurePath


def command(*words: str | PurePath) -> str:
    """Return a command line of one line, which a POSIX shell splits into exactly these words.

    A path that begins with a dash is no option there.
    """
    return " ".join(map(_quote, words))


def _quote(word: str | PurePath) -> str:
    text = str(word)
    if isinstance(word, PurePath) and text.startswith("-"):
        text = f"./{text}"
    if text.isprintable():
        return shlex.quote(text)
    # Characters that a terminal would not show are written as escapes: $'…' (POSIX.1-2024, 2.2.4).
    return "$'" + "".join(map(_escape, text)) + "'"


def _escape(char: str) -> str:
    if char in "\\'":
        return f"\\{char}"
    return char if char.isprintable() else "".join(f"\\{byte:03o}" for byte in char.encode(errors="surrogateescape"))
