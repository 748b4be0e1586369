"""The output formats of findings. Each module here is one."""

import pkgutil
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING, Protocol, cast

from sightline_core.errors import SightlineError
from sightline_core.formats.report import Report

if TYPE_CHECKING:
    from sightline_core.console import Console


class Format(Protocol):
    """An output format; if `QUIET`, its output has all information, and no findings are printed to stderr."""

    NAME: str
    QUIET: bool

    def render(self, report: Report) -> str:
        """Return the output; may be empty."""


@cache
def formats() -> dict[str, Format]:
    """Return all formats by name."""
    modules = [import_module(f"{__name__}.{module.name}") for module in pkgutil.iter_modules(__path__)]
    return {module.NAME: cast("Format", module) for module in modules if hasattr(module, "NAME")}


def emit(report: Report, name: str, console: Console, code: int) -> int:
    """Print a report in a format, and return the exit code.

    It is `code`, except that SARIF has 0 instead of 1: the next step of a workflow uploads the file, and would not run
    after a failed step.
    """
    format_ = formats()[name]
    if not format_.QUIET:
        console.findings(report.findings, report.sources)
        console.notes(report.summary)
    output = format_.render(report)
    if output:
        console.out(output, end="")
    return 0 if name == "sarif" and code == 1 else code


@contextmanager
def answering(name: str, console: Console, *, silent: bool = False) -> Iterator[None]:
    """Print an exception in the format, too, and raise it again; `silent` if it is printed otherwise (`--json`)."""
    try:
        yield
    except SightlineError as error:
        output = formats()[name].render(Report([error.diagnostic()], {}))
        if output and not silent:
            console.out(output, end="")
        raise
