"""Removes the reports of an earlier run before a command starts, so that a failed run leaves no older verdict.

An option takes part by its type, `ReportPath`. Only a regular file with the text of such a report is removed, because
the path may be a mistake, as in `--junit tests.yaml`.
"""

import os
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import pairwise, takewhile
from pathlib import Path

import click

_MAX_SEARCHED_BYTES = 64 * 2**20


class ReportPath(click.Path):
    """The type of an option that names the file or the folder of a report.

    Args:
        mark: a regular expression that is found in each file of the report.
        list_files: returns the files of a folder's report; None if the option names a file.
    """

    def __init__(self, mark: str, list_files: Callable[[Path], Iterable[Path]] | None = None) -> None:
        is_folder = list_files is not None
        super().__init__(file_okay=not is_folder, dir_okay=is_folder, path_type=str if is_folder else Path)
        self._mark = mark
        self._list_files = list_files or (lambda file: [file])

    def find_reports(self, path: Path, inputs: Iterable[str]) -> list[Path]:
        """Return the files of the report at a path; none if the run reads it, as it does a baseline."""
        files = list(self._list_files(path))
        if {*map(os.path.realpath, inputs)} & {*map(os.path.realpath, [path, *files])}:
            return []
        return [file.resolve() for file in files if self._is_report(file)]

    def _is_report(self, file: Path) -> bool:
        from sightline_core.atomic_files import find_descriptor

        with suppress(OSError):
            if file.is_file() and find_descriptor(file) is None:
                with file.open("rb") as handle:
                    return re.search(self._mark.encode(), handle.read(_MAX_SEARCHED_BYTES)) is not None
        return False


JUNIT_FILE = ReportPath('<testsuites name="sightline')
PLAN_FILE = ReportPath(r'\A\{\s*"(format|version)": "sightline[-/]\w+-plan\b')


@contextmanager
def remove_earlier_reports(root: click.Group, argv: Sequence[str]) -> Iterator[None]:
    """Empty the reports that a command line names, and after the block, delete those that it did not write.

    They are not deleted at once, so that a new report keeps the owner and permissions of the old one.
    """
    files = _find_named_reports(root, argv)
    for file in files:
        from sightline_core.atomic_files import write_bytes

        with suppress(OSError):  # the command reports a file that it cannot write
            write_bytes(file, b"")
    try:
        yield
    finally:
        for file in files:
            with suppress(OSError):
                if not file.stat().st_size:
                    file.unlink()


def _find_named_reports(root: click.Group, argv: Sequence[str]) -> list[Path]:
    # Not by click's parser, which stops at the first mistake.
    words = list(takewhile(lambda word: word != "--", argv))
    if {"-h", "--help"} & {*words}:
        return []
    command: click.Command | None = root
    while isinstance(command, click.Group) and words and not words[0].startswith("-"):
        command = command.get_command(click.Context(command), words.pop(0))
    pairs = list(pairwise(part for word in words for part in _split_option(word)))
    inputs: list[str] = []
    outputs: list[tuple[ReportPath, Path]] = []
    for option in command.params if command else ():
        values = [value for name, value in pairs if name in option.opts]
        if isinstance(option.type, ReportPath):
            default = [option.default] if isinstance(option.default, str) else []
            outputs += [(option.type, Path(path)) for path in values or default if path]
        elif isinstance(option.type, click.Path):
            inputs += values
    return [file for kind, path in outputs for file in kind.find_reports(path, inputs)]


def _split_option(word: str) -> list[str]:
    """Return the name and the value of `--out=a` or `-oa`, and any other word as it is."""
    if word.startswith("--"):
        return word.split("=", 1)
    return [word[:2], word[2:]] if word.startswith("-") and word[2:] else [word]
