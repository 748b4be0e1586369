"""The output of commands: results on stdout, messages on stderr.

No information is in colours alone. Whatever users wrote, the log of a CI job has no commands in these lines.
"""

import contextlib
import os
import sys
from collections.abc import Mapping, Sequence
from typing import TextIO

from sightline_core.diagnostic_printer import render, summary
from sightline_core.diagnostics import Diagnostic
from sightline_core.outputs import log

_CODES = {
    "bold": "1",
    "dim": "2",
    "red": "1;31",
    "green": "32",
    "yellow": "33",
    "blue": "34",
    "cyan": "36",
}


class Console:
    """The output streams of a command.

    Args:
        stdout: the stream for results.
        stderr: the stream for messages.
        color_out: whether results may have colours.
        color_err: whether messages may have colours.
        interactive: whether stderr is a terminal, in which lines can be replaced.
        results_visible: whether stdout is a terminal, so that the user sees the results.
        quiet: whether to print only warnings and errors.
        width: the maximum number of columns.
    """

    def __init__(
        self,
        stdout: TextIO,
        stderr: TextIO,
        *,
        color_out: bool = False,
        color_err: bool = False,
        interactive: bool = False,
        results_visible: bool = False,
        quiet: bool = False,
        width: int = 80,
    ) -> None:
        self._stdout = stdout
        self._stderr = stderr
        self.color_out = color_out
        self.color_err = color_err
        self.interactive = interactive
        self.results_visible = results_visible
        self.quiet = quiet
        self.width = width

    @classmethod
    def detect(cls, environ: Mapping[str, str] | None = None, *, quiet: bool = False) -> Console:
        """Return a console with settings from the streams and NO_COLOR, FORCE_COLOR, TERM, COLUMNS and CI."""
        env = os.environ if environ is None else environ
        # CI is no sign of colours: GitHub's log viewer shows them, but others do not.
        forced = bool(env.get("FORCE_COLOR"))
        forbidden = bool(env.get("NO_COLOR")) or env.get("TERM") == "dumb"

        def wants(stream: TextIO) -> bool:
            return not forbidden and (forced or stream.isatty())

        width = env.get("COLUMNS", "")
        return cls(
            sys.stdout,
            sys.stderr,
            color_out=wants(sys.stdout),
            color_err=wants(sys.stderr),
            interactive=sys.stderr.isatty() and "CI" not in env,
            results_visible=sys.stdout.isatty(),
            quiet=quiet,
            width=int(width) if width.isdigit() and int(width) >= 40 else _terminal_width(),
        )

    def out(self, text: str, *, end: str = "\n") -> None:
        """Print a line of the result to stdout; with `end=""` a document that has its own lines, exactly as it is."""
        self._print(log.line(text) + end if end else text)

    def out_lines(self, text: str) -> None:
        """Print several lines of the result to stdout."""
        self._print(log.lines(text) + "\n")

    def note(self, text: str) -> None:
        """Print a message of one line, unless `quiet`."""
        if not self.quiet:
            self._write_line(log.line(text))

    def notes(self, text: str) -> None:
        """Print a message of several lines, unless `quiet`."""
        if not self.quiet:
            self._write_line(log.lines(text))

    def step(self, text: str) -> None:
        """Print the start of a step, unless `quiet`."""
        if not self.quiet:
            self._write_line(self.paint("==> ", "blue") + self.paint(log.line(text), "bold"))

    def warn(self, text: str) -> None:
        """Print a warning."""
        self._write_line(self.paint("warning: ", "yellow") + log.line(text))

    def error(self, text: str) -> None:
        """Print an error."""
        self._write_line(self.paint("error: ", "red") + log.line(text))

    def redraw(self, text: str) -> None:
        """Replace the last line if stderr is a terminal; otherwise print nothing."""
        if self.interactive and not self.quiet:
            self._write(f"\r\x1b[2K{log.line(text)}")

    def paint(self, text: str, style: str, *, product: bool = False) -> str:
        """Colour `text` if the stream has colours; `style` is bold, dim, red, green, yellow, blue or cyan."""
        takes = self.color_out if product else self.color_err
        return f"\x1b[{_CODES[style]}m{text}\x1b[0m" if takes else text

    def findings(self, diagnostics: Sequence[Diagnostic], sources: Mapping[str, str]) -> None:
        """Print all findings and their number."""
        if diagnostics:
            frames = render(diagnostics, sources, color=self.color_err, width=self.width)
            self._write_line(frames + summary(diagnostics))

    def _print(self, text: str) -> None:
        self._stdout.write(text)
        self._stdout.flush()

    def _write_line(self, text: str) -> None:
        self._write(("\r\x1b[2K" if self.interactive else "") + text + "\n")

    def _write(self, text: str) -> None:
        # A closed terminal must not stop the command.
        with contextlib.suppress(OSError):
            self._stderr.write(text)
            self._stderr.flush()


def _terminal_width() -> int:
    try:
        columns = os.get_terminal_size(sys.__stderr__.fileno() if sys.__stderr__ else 2).columns
    except OSError, ValueError:
        return 80
    return columns if columns >= 40 else 80
