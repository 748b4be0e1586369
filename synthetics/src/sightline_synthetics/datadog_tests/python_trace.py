"""Parses and traces a journey's Python, for what Playwright's calls do not show: constants, branches and `assert`."""

import ast
import linecache
import sys
import sysconfig
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from types import FrameType
from typing import Any

_VARYING = frozenset({"random", "secrets", "uuid", "datetime", "faker", "pyotp"})
"""Modules whose results differ from run to run."""
_VARYING_NAMES = frozenset({"time.time", "time.time_ns", "time.monotonic", "time.strftime", "os.environ", "os.getenv"})
_BRANCHES = {ast.If: "if", ast.IfExp: "if", ast.While: "while", ast.Match: "match"}

_LIBRARIES = tuple({sysconfig.get_path(name) for name in ("stdlib", "platstdlib", "purelib", "platlib")})
_OURS = ("sightline_", "playwright")
_WITHOUT_EFFECT = frozenset({
    "_collections_abc", "abc", "annotationlib", "base64", "codecs", "collections", "contextlib", "copy", "dataclasses",
    "decimal", "encodings", "enum", "functools", "importlib", "json", "logging", "os", "pathlib", "re", "string",
    "textwrap", "typing", "urllib.parse", "warnings", "_py_warnings", "weakref", "_weakrefset", "_frozen_importlib",
})  # fmt: skip


@dataclass(frozen=True, slots=True)
class Source:
    """The facts of a file.

    Args:
        constants: its strings and numbers, as text.
        varying: what it uses whose results differ from run to run, such as `uuid`.
        branches: the keywords of the statements that decide something, by line.
        asserts: the conditions of `assert`, by the line on which they start.
        imports: the names that it imports, and their modules.
    """

    constants: frozenset[str] = frozenset()
    varying: frozenset[str] = frozenset()
    branches: Mapping[int, str] = field(default_factory=dict)
    asserts: Mapping[int, ast.expr] = field(default_factory=dict)
    imports: frozenset[str] = frozenset()


def _read_source(text: str) -> Source:
    """Return the facts of a file that Python has imported."""
    nodes = list(ast.walk(ast.parse(text)))
    docstrings = {id(node.value) for node in nodes if isinstance(node, ast.Expr)}
    constants = {
        str(node.value)
        for node in nodes
        if isinstance(node, ast.Constant) and isinstance(node.value, str | int | float) and id(node) not in docstrings
    }
    # `dict(name=…)` and `params(limit=…)` write text too.
    constants |= {node.arg for node in nodes if isinstance(node, ast.keyword) and node.arg}
    asserts = {node.test.lineno: node.test for node in nodes if isinstance(node, ast.Assert)}
    names = {name for node in nodes for name in _list_names(node)}
    varying = {name.partition(".")[0] for name in names} & _VARYING | names & _VARYING_NAMES
    imports = names | {name.rpartition(".")[0] for name in names if "." in name}
    return Source(frozenset(constants), frozenset(varying), dict(_list_branches(nodes)), asserts, frozenset(imports))


def _list_names(node: ast.AST) -> list[str]:
    if isinstance(node, ast.Import):
        return [alias.name for alias in node.names]
    if isinstance(node, ast.ImportFrom):
        return [f"{node.module}.{alias.name}" if node.module else alias.name for alias in node.names]
    if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id in {"time", "os"}:
        return [f"{node.value.id}.{node.attr}"]
    return []


def _list_branches(nodes: list[ast.AST]) -> Iterator[tuple[int, str]]:
    for node in nodes:
        if isinstance(node, ast.If | ast.IfExp | ast.While):
            yield node.test.lineno, _BRANCHES[type(node)]
        elif isinstance(node, ast.Match):
            yield node.subject.lineno, _BRANCHES[type(node)]
        elif isinstance(node, ast.Try) and node.handlers:
            yield node.lineno, "try"
        elif isinstance(node, ast.With) and any("suppress(" in ast.unparse(item) for item in node.items):
            yield node.body[0].lineno, "suppress"


class PythonTrace:
    """Reports the branches, `assert` statements and calls of other libraries that run in this thread.

    Args:
        on_unseen: gets the frame, what it is, and why the compiled test differs.
        on_assert: gets the frame and the condition, before it is evaluated.
    """

    def __init__(
        self, on_unseen: Callable[[FrameType, str, str], None], on_assert: Callable[[FrameType, ast.expr], None]
    ) -> None:
        self.sources: dict[str, Source] = {}
        self._on_unseen = on_unseen
        self._on_assert = on_assert
        self._previous: Any = None

    def start(self) -> None:
        """Trace the functions that are called from now on."""
        self._previous = sys.gettrace()
        sys.settrace(self._enter)

    def stop(self) -> None:
        """Give the thread back to the previous tracer."""
        sys.settrace(self._previous)

    def _enter(self, frame: FrameType, _event: str, _argument: object) -> Any:
        if is_journey_code(frame):
            self._read(frame.f_code.co_filename)
            return self._follow
        if frame.f_back is not None and is_journey_code(frame.f_back):
            module = str(frame.f_globals.get("__name__", ""))
            package = module.partition(".")[0]
            is_harmless = module.startswith(_OURS) or not _WITHOUT_EFFECT.isdisjoint({module, package})
            if not is_harmless and not frame.f_code.co_filename.startswith("<") and frame.f_code.co_name != "__del__":
                effect = "gives other results in each run" if package in _VARYING else "may do or check something"
                instead = "; a whole UUID that is typed or sent becomes a variable" if package == "uuid" else ""
                self._on_unseen(frame.f_back, package, f"this library {effect}, and does not run at Datadog{instead}")
        return None

    def _read(self, file: str) -> None:
        """Read a file, those beside it that it imports, and those of its fixtures: its values may come from them."""
        if file in self.sources:
            return
        linecache.checkcache(file)
        try:
            source = _read_source("".join(linecache.getlines(file)))
        except SyntaxError:  # it has been edited since it was imported
            source = Source()
        self.sources[file] = source
        helpers = [Path(file).parent / f"{module.replace('.', '/')}.py" for module in source.imports]
        for helper in (*helpers, *(folder / "conftest.py" for folder in Path(file).parents)):
            if helper.is_file():
                self._read(str(helper))

    def _follow(self, frame: FrameType, event: str, _argument: object) -> Any:
        source = self.sources.get(frame.f_code.co_filename)
        if event == "line" and source is not None:
            if keyword := source.branches.get(frame.f_lineno):
                self._on_unseen(frame, keyword, "only the path that this run took is compiled")
            if condition := source.asserts.get(frame.f_lineno):
                self._on_assert(frame, condition)
        return self._follow


def is_journey_code(frame: FrameType) -> bool:
    """Whether a frame runs a journey or one of its helpers, and no library."""
    return _is_journey_file(frame.f_code.co_filename, str(frame.f_globals.get("__name__")))


def find_journey_frame(frame: FrameType | None) -> FrameType | None:
    """Return the innermost frame of the journey's code, from `frame` outwards."""
    while frame is not None and not is_journey_code(frame):
        frame = frame.f_back
    return frame


@cache
def _is_journey_file(file: str, module: str) -> bool:
    if file.startswith("<") or module == "__main__":
        return False
    if Path(file).parent.parts[-2:] == ("synthetics", "journeys"):  # the shop's, also where they are installed
        return True
    return not file.startswith(_LIBRARIES) and not module.startswith(_OURS)
