"""Finds the functions with `@journey` in a directory. A failure concerns only its own file."""

import inspect
import signal
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.python_files import PythonFiles
from sightline_core.shutdown import handle_signals
from sightline_synthetics.codes import UNUSABLE
from sightline_synthetics.journeys.model import Journey

IMPORT_TIMEOUT_S = 30


class JourneyFiles(PythonFiles):
    """The journeys of a directory. Call its methods within `importing`."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory, "_sightline_journeys")

    def find_journeys(self, files: Iterable[Path]) -> tuple[list[Journey], list[Diagnostic]]:
        """Import these files."""
        journeys: dict[tuple[str, Span | None], Journey] = {}
        findings: list[Diagnostic] = []
        for file in files:
            with limit_time(IMPORT_TIMEOUT_S):
                declared, problems = self.read_file(file)
            findings += problems
            # A file may import the journey of another one.
            for item in declared:
                journeys.setdefault((item.name, item.span), item)
        return list(journeys.values()), findings

    def read_file(self, file: Path) -> tuple[list[Journey], list[Diagnostic]]:
        """Return what a file declares with `@journey`."""
        try:
            module = self.import_file(file.stem, file)
        except (Exception, SystemExit) as error:  # noqa: BLE001 - the user's code may raise anything
            return [], [self.report_import(file, error)]
        declared = [value for value in vars(module).values() if isinstance(value, Journey)]
        return [self.place(value, value.steps, file) for value in declared], []

    def report_import(self, file: Path, error: BaseException) -> Diagnostic:
        """Return the finding of a file whose import has raised an exception."""
        start = self.locate(file, 1)
        message = f"cannot import {start.file}: {type(error).__name__}: {error}"
        return report_unusable(message, self.locate_exception(error) or start)

    def place(self, journey: Journey, function: Callable[..., object], file: Path) -> Journey:
        """Return a journey with the place of its function, and with paths from its file."""
        certificate = journey.client_certificate
        return replace(
            journey,
            file=file,
            span=self._locate_function(function, file),
            ca_file=journey.ca_file and file.parent / journey.ca_file,
            client_certificate=certificate and (file.parent / certificate[0], file.parent / certificate[1]),
        )

    def _locate_function(self, function: Callable[..., object], file: Path) -> Span:
        code = getattr(inspect.unwrap(function), "__code__", None)
        return self.locate(Path(code.co_filename), code.co_firstlineno) if code else self.locate(file, 1)


@contextmanager
def limit_time(seconds: int) -> Iterator[None]:
    """Raise TimeoutError in a block that takes longer; only in the main thread, and if it has no other timer."""
    if threading.current_thread() is not threading.main_thread() or signal.getitimer(signal.ITIMER_REAL)[0]:
        yield
        return

    def interrupt(*_: object) -> None:
        raise TimeoutError(f"the import takes more than {seconds} s")

    with handle_signals([signal.SIGALRM], interrupt):
        signal.alarm(seconds)
        try:
            yield
        finally:
            signal.alarm(0)


def report_unusable(message: str, span: Span | None, fix: str = "") -> Diagnostic:
    """Return the error of something that cannot be loaded."""
    return Diagnostic.error(UNUSABLE, message, span, fix)
