"""Imports the Python files of a directory and builds their dashboards. A failure concerns only its own file."""

import json
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.python_files import PythonFiles
from sightline_datadog.documents import Document, Kind
from sightline_datadog.ownership import KEY

SAMPLES = Path(__file__).resolve().with_name("boards")
"""The directory of the shop's dashboard."""

UNUSABLE = Code(
    "DASH004",
    "dashboard cannot be built",
    "The file cannot be imported, has only one of `KEY` and `build`, or has the key of another file; or `build()` "
    "fails or does not return JSON. The other dashboards are still compiled and pushed.",
    fix="Fix the code at the marked place. If the file is not a dashboard, start its name with `_`.",
)


@dataclass(frozen=True, slots=True)
class Board:
    """An imported dashboard; `span` is the place of `build`."""

    key: str
    build: Callable[[], Any]
    span: Span


class Loader(PythonFiles):
    """Loads the dashboards of a directory; `sources` has the text of each file that a finding may point to."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory, "_sightline_boards")

    def find_boards(self) -> tuple[list[Board], list[Diagnostic]]:
        """Import every module whose name does not start with `_` or a dot. Call it within `importing`."""
        by_key: dict[str, list[Board]] = {}
        findings = []
        for entry in sorted(self.directory.iterdir()):
            file = entry if entry.suffix == ".py" else entry / "__init__.py"
            if entry.name.startswith(("_", ".")) or not (file == entry or file.is_file()):
                continue
            imported = self._import_board(entry.stem, file)
            if isinstance(imported, Board):
                by_key.setdefault(imported.key, []).append(imported)
            elif imported is not None:
                findings.append(imported)
        for key, (first, *others) in by_key.items():
            message = f"duplicate dashboard key `{key}`, also in {first.span.file}"
            findings += [
                Diagnostic.error(UNUSABLE, message, board.span, "give each file its own `KEY`") for board in others
            ]
        return [boards[0] for boards in by_key.values() if len(boards) == 1], findings

    def build(self, board: Board) -> Document | Diagnostic:
        """Return the document of a dashboard, or why there is none. Call it within `importing`."""
        subject = f"dashboard {board.key}: `build()`"
        try:
            body = board.build()
        except (Exception, SystemExit) as error:  # noqa: BLE001 - the user's code may raise anything
            return self._report_exception(f"{subject} failed", error, board.span)
        if not isinstance(body, Mapping):
            message = f"{subject} returned {type(body).__name__}, not a dict"
            return Diagnostic.error(
                UNUSABLE, message, board.span, "return the dashboard's body, with `title` and `widgets`"
            )
        try:
            # Also turns tuples into lists, and copies what the next `build()` might change.
            plain = json.loads(json.dumps(dict(body), allow_nan=False, ensure_ascii=False).encode())
        except (TypeError, ValueError, RecursionError) as error:
            help_text = "use dicts, lists, strings and finite numbers; pass groups of widgets to `place`"
            return Diagnostic.error(UNUSABLE, f"{subject} did not return JSON: {error}", board.span, help_text)
        return Document(Kind.DASHBOARD, board.key, plain, board.span)

    def _import_board(self, name: str, file: Path) -> Board | Diagnostic | None:
        start = self.locate(file, 1)
        try:
            module = self.import_file(name, file)
        except (Exception, SystemExit) as error:  # noqa: BLE001 - the user's code may raise anything
            return self._report_exception(f"cannot import {start.file}", error, start)
        key, build = getattr(module, "KEY", None), getattr(module, "build", None)
        if key is None and build is None:
            return None
        if key is None or not callable(build):
            message = f"{start.file} has no {'`KEY`' if key is None else 'function `build`'}"
            return Diagnostic.error(
                UNUSABLE, message, start, "add it; if the file is not a dashboard, start its name with `_`"
            )
        if not isinstance(key, str) or not re.fullmatch(KEY, key) or not key.isprintable():
            return Diagnostic.error(
                UNUSABLE, f"invalid dashboard key {key!r}", start, "set `KEY` to a string without spaces"
            )
        code = getattr(build, "__code__", None)
        span = self.locate(file, code.co_firstlineno) if code and code.co_filename == str(file) else start
        return Board(key, build, span)

    def _report_exception(self, what: str, error: BaseException, fallback: Span) -> Diagnostic:
        """Return an exception as a finding at the innermost line of the user's code."""
        return Diagnostic.error(
            UNUSABLE, f"{what}: {type(error).__name__}: {error}", self.locate_exception(error) or fallback
        )
