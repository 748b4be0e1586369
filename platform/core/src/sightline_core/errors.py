"""Errors of the environment, such as missing files or unreachable servers."""

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.outputs import log

__all__ = ["SightlineError"]

ENVIRONMENT = Code(
    "CORE005",
    "error of the environment",
    "A file, a server, a setting or the network prevented the command from finishing. This code "
    "appears in JSON output only; the exit code is 2.",
    fix="Follow the help of the error.",
)


class SightlineError(Exception):
    """An error of the environment, such as a missing file or a timeout.

    `message` says what failed; `where` is the file, URL or command; `why` is the cause; `help` says what to do. The
    command `sightline` prints them and exits with code 2.
    """

    def __init__(self, message: str, *, where: str = "", why: str = "", help: str = "") -> None:  # noqa: A002 - the same name as in `Diagnostic`
        super().__init__(message)
        self.message = message
        self.where = where
        self.why = why
        self.help = help

    def describe(self) -> str:
        """Return what failed and why, for a sentence."""
        return ": ".join(filter(None, (self.message, self.why)))

    def diagnostic(self) -> Diagnostic:
        """Return the error as a finding, for the JSON envelope: `label` is where, `note` is why."""
        url = page(ENVIRONMENT)
        return Diagnostic(ENVIRONMENT, Severity.ERROR, self.message, None, self.where, self.help, self.why, url)

    def frame(self) -> str:
        """Return the error as text. Only the cause and the help can have several lines, such as a program's output."""
        lines = [f"error: {log.visible(self.message)}"]
        if self.where:
            lines.append(f"  --> {log.visible(self.where)}")
        for word, text in (("why", self.why), ("help", self.help)):
            if text:
                lines.append(f"  = {word}: " + log.lines(text.strip()).replace("\n", "\n    "))
        return "\n".join(lines)
