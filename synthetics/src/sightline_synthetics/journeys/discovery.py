"""Finds the journeys in the Python files of a directory. A failure concerns only its own file."""

from __future__ import annotations

import inspect
import signal
import threading
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, Span, page
from sightline_core.python_files import PythonFiles
from sightline_synthetics.codes import UNUSABLE
from sightline_synthetics.journeys.model import FIXTURES, UNSUPPORTED_FIXTURES, Journey, journey

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

IMPORT_TIMEOUT_S = 30


class JourneyFiles(PythonFiles):
    """The journeys of a directory. Call its methods within `importing`."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory, "_sightline_journeys")

    def find_journeys(self) -> tuple[list[Journey], list[Diagnostic]]:
        """Import every file whose name does not start with `_` or a dot."""
        journeys: dict[tuple[str, Span | None], Journey] = {}
        findings: list[Diagnostic] = []
        for file in sorted(self.directory.glob("[!_.]*.py")):
            if file.name == "conftest.py":
                continue
            with _limit_time(IMPORT_TIMEOUT_S):
                found, problems = self.read_file(file)
            findings += problems
            # A file may import the journey of another one.
            for item in found:
                journeys.setdefault((item.name, item.span), item)
        return list(journeys.values()), findings

    def read_file(self, file: Path) -> tuple[list[Journey], list[Diagnostic]]:
        """Return what a file declares with `@journey`, and its plain tests: `def test_log_in(page)` is `log-in`."""
        try:
            module = self.import_file(file.stem, file)
        except (Exception, SystemExit) as error:  # noqa: BLE001 - the user's code may raise anything
            start = self.locate(file, 1)
            message = f"cannot import {start.file}: {type(error).__name__}: {error}"
            return [], [_report(message, self.locate_exception(error) or start)]
        journeys, findings = [], []
        for name, value in vars(module).items():
            if isinstance(value, Journey):
                journeys.append(self._place(value, file))
            elif name.startswith("Test") and inspect.isclass(value):
                methods = [method for key, method in vars(value).items() if _is_browser_test(key, method)]
                findings += [_report_method(method, self._locate_function(method, file)) for method in methods]
            elif _is_browser_test(name, value) and not _is_switched_off(value) and not _is_switched_off(module):
                try:
                    declare = journey(name.removeprefix("test_").replace("_", "-").lower()[:40].strip("-"))
                    journeys.append(self._place(declare(value), file))
                except (TypeError, ValueError) as error:
                    findings.append(_report(str(error), self._locate_function(value, file)))
        return journeys, findings

    def _place(self, found: Journey, file: Path) -> Journey:
        certificate = found.client_certificate
        return replace(
            found,
            file=file,
            span=self._locate_function(found.steps, file),
            ca_file=found.ca_file and file.parent / found.ca_file,
            client_certificate=certificate and (file.parent / certificate[0], file.parent / certificate[1]),
        )

    def _locate_function(self, function: Callable[..., object], file: Path) -> Span:
        code = getattr(inspect.unwrap(function), "__code__", None)
        return self.locate(Path(code.co_filename), code.co_firstlineno) if code else self.locate(file, 1)


def _is_browser_test(name: str, value: object) -> bool:
    if not name.startswith("test_") or not inspect.isfunction(value):
        return False
    return not inspect.signature(value).parameters.keys().isdisjoint({*FIXTURES, *UNSUPPORTED_FIXTURES})


def _is_switched_off(holder: object) -> bool:
    """Whether pytest would skip a test or a module, or expect it to fail."""
    marks = getattr(holder, "pytestmark", [])
    for mark in marks if isinstance(marks, list) else [marks]:
        conditional = mark.name in {"skipif", "xfail"} and (not mark.args or any(mark.args))
        if mark.name == "skip" or conditional:
            return True
    return False


def _report_method(method: Callable[..., object], span: Span) -> Diagnostic:
    message = f"`{method.__qualname__}` is not run, because it is in a class"
    return replace(_report(message, span), severity=Severity.WARNING, help="move the test out of the class")


@contextmanager
def _limit_time(seconds: int) -> Iterator[None]:
    """Raise TimeoutError in a block that takes longer; only in the main thread, and if it has no other timer."""
    if threading.current_thread() is not threading.main_thread() or signal.getitimer(signal.ITIMER_REAL)[0]:
        yield
        return

    def interrupt(*_: object) -> None:
        raise TimeoutError(f"the import takes more than {seconds} s")

    before = signal.signal(signal.SIGALRM, interrupt)
    signal.alarm(seconds)
    try:
        yield
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, before)


def _report(message: str, span: Span) -> Diagnostic:
    return Diagnostic(UNUSABLE, Severity.ERROR, message, span, url=page(UNUSABLE))
