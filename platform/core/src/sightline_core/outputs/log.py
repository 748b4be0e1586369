"""Terminals, and the logs of CI jobs, in which some texts are commands.

GitHub's runner reads `::` at the beginning of a line and `##[` anywhere, in standard output and standard error; Azure's
agent reads `##vso[`, and GitLab's runner marks sections with a carriage return and escape codes:
https://github.com/actions/runner/blob/main/src/Runner.Common/ActionCommand.cs
https://github.com/microsoft/azure-pipelines-agent/blob/master/src/Microsoft.VisualStudio.Services.Agent/Command.cs
https://docs.gitlab.com/ci/jobs/job_logs/#custom-collapsible-sections
"""

import codecs
import json
import re
from io import TextIOWrapper
from typing import TextIO

_KEPT = frozenset("\t\u200c\u200d")
"""Tabs, and the joiners in letters and emoji."""
_IGNORED = (
    "[\u00ad\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u3164\ufe00-\ufe0f\uffa0\U000e0100-\U000e01ef]*"
)
"""Characters that GitHub's runner overlooks: it compares texts by .NET's rules for languages."""
_MARKER = re.compile(f"#(?={_IGNORED}#{_IGNORED}[A-Za-z]*{_IGNORED}\\[)")
# `::: ` is how frames mark a further position, and no command.
_COMMAND = re.compile(f"^((?:\\s|{_IGNORED[:-1]})*:)(?={_IGNORED}:(?!: ))")
_COMMANDS = re.compile(_COMMAND.pattern, re.MULTILINE)
_ODD = re.compile("[^\x20-\x7e\n]+")
_COLOUR = re.compile(r"(\x1b\[(?:[012]|3[2346]|1;3[1346])m)")
"""The colours of `Console.paint` and `render`."""


def visible(text: str) -> str:
    """Return a user's text on one line, without escape codes and commands.

    Characters that are invisible or change the output, such as control characters, are replaced.
    """
    if not text.isprintable():
        text = "".join(map(_visible, text))
    return _MARKER.sub("# ", text) if "#" in text else text


def has_commands(text: str) -> bool:
    """Whether a line of this text would be a command in the log of a CI job."""
    return ("##" in text and _MARKER.search(text) is not None) or ("::" in text and _COMMANDS.search(text) is not None)


def escape_markers(quoted: str) -> str:
    """Return JSON, or YAML whose strings with commands are in double quotes, with the same value but no `##[`."""
    return _MARKER.sub("\\\\u0023", quoted) if "##" in quoted else quoted


def json_text(text: str) -> str:
    """Return JSON in which characters that `line` would replace are escaped. It has the same value."""
    return escape_markers(_ODD.sub(lambda match: _escaped(match[0]), text))


def line(text: str) -> str:
    """Return a painted text on one line, without commands. Only the colours of this product are kept."""
    if not text.isprintable():
        text = "".join(part if index % 2 else visible(part) for index, part in enumerate(_COLOUR.split(text)))
    return _COMMAND.sub(r"\1 ", _MARKER.sub("# ", text))


def lines(text: str) -> str:
    """Return the lines of a painted text, each as `line` returns it."""
    return "\n".join(map(line, text.split("\n")))


def write_any_character(stream: TextIO) -> None:
    """Let a stream write characters that its encoding lacks as the escapes of JSON."""
    codecs.register_error("sightline-escapes", _escape_unknown)
    if isinstance(stream, TextIOWrapper):
        stream.reconfigure(errors="sightline-escapes")


def _escape_unknown(error: UnicodeError) -> tuple[str | bytes, int]:
    if not isinstance(error, UnicodeEncodeError):
        raise error
    return json.dumps(error.object[error.start : error.end])[1:-1], error.end


def _visible(char: str) -> str:
    if char.isprintable() or char in _KEPT:
        return char
    return " " if char.isspace() else "\ufffd"


def _escaped(part: str) -> str:
    if part.isprintable():
        return part
    return "".join(char if _visible(char) == char else json.dumps(char)[1:-1] for char in part)
