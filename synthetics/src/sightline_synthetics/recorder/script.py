"""Reads a script of `playwright codegen`, without running it."""

import ast
import re
from dataclasses import dataclass, field
from typing import Any

from sightline_core.errors import SightlineError

_PAGE = re.compile(r"page[0-9]*")
_HELP = "use a file of `playwright codegen --target python` or `--target python-pytest`"
_OWN_MODULES = ("playwright", "pytest", "asyncio")
_KEPT_OPTIONS = frozenset(
    {"color_scheme", "geolocation", "locale", "permissions", "service_workers", "timezone_id", "user_agent", "viewport"}
)
"""The options of the context that describe the visitor. The others have credentials, or files of another machine."""


@dataclass(slots=True)
class Script:
    """What was recorded, without the code that starts and stops the browser. `notes` say what was left out."""

    statements: list[ast.stmt] = field(default_factory=list)
    imports: list[ast.stmt] = field(default_factory=list)
    device: str = ""
    options: dict[str, Any] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)


def read_script(text: str, file: str) -> Script:
    """Return the recording in the text of a file.

    Raises:
        SightlineError: it is not Python, or has not exactly one recording.
    """
    try:
        module = _Synchronous().visit(ast.parse(text, file))
    except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
        where = f"{file}:{getattr(error, 'lineno', None) or 1}"
        raise SightlineError("not a Python file", where=where, why=getattr(error, "msg", ""), help=_HELP) from None
    script = Script()
    recordings = []
    for node in module.body:
        name = node.name if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef) else ""
        if name == "run" or name.startswith("test_"):
            recordings.append(node)
        elif name == "browser_context_args":
            for options in (last.value for last in node.body if isinstance(last, ast.Return)):
                if isinstance(options, ast.Dict):
                    keys = [getattr(key, "value", None) for key in options.keys]
                    _read_options(script, list(zip(keys, options.values, strict=True)))
        elif isinstance(node, ast.Import | ast.ImportFrom):
            source = getattr(node, "module", None) or node.names[0].name
            script.imports += [] if source.startswith(_OWN_MODULES) or source in {"re", "__future__"} else [node]
        elif name != "main" and not re.match(r"with sync_playwright|asyncio\.run|['\"]", ast.unparse(node)):
            script.notes.append(f"line {node.lineno} is outside the recording, and was left out")
    if len(recordings) != 1:
        message = "the file has several tests" if recordings else "no recording in the file"
        fix = "put it into the directory of the journeys, where each test is one" if recordings else _HELP
        raise SightlineError(message, where=file, help=fix)
    _read_body(script, recordings[0].body)
    return script


def split_call(node: ast.AST) -> tuple[ast.expr, str, ast.Call] | None:
    """Return the object, the method and the call of `object.method(…)`, also if it is a statement or is assigned."""
    call = node.value if isinstance(node, ast.Expr | ast.Assign) else node
    if isinstance(call, ast.Call) and isinstance(call.func, ast.Attribute):
        return call.func.value, call.func.attr, call
    return None


def read_text(node: ast.AST | None) -> str | None:
    """Return the value of a string literal."""
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else None


def _read_body(script: Script, body: list[ast.stmt]) -> None:
    pages = {"page"}
    for statement in body:
        subject, method, call = split_call(statement) or (None, "", None)
        owner = subject.id if isinstance(subject, ast.Name) else ""
        if call and method == "new_context":
            _read_options(script, [(keyword.arg, keyword.value) for keyword in call.keywords])
        elif method in {"route_from_har", "storage_state"}:
            script.notes.append(f"`{method}` was left out: a journey asks the real site, and has its own `login`")
        elif not (
            method == "launch"
            or (method == "close" and owner in {"browser", "context"})
            or isinstance(statement, ast.Pass)
            or (method == "new_page" and ast.unparse(statement).startswith("page = "))
        ):
            names = [node for node in ast.walk(statement) if isinstance(node, ast.Name) and _PAGE.fullmatch(node.id)]
            pages |= {name.id for name in names if isinstance(name.ctx, ast.Store)}
            # The target python-pytest uses a new tab without opening it.
            for unknown in sorted({name.id for name in names} - pages):
                script.statements += ast.parse(f"{unknown} = context.new_page()").body
                pages.add(unknown)
            script.statements.append(statement)
    # Closing the windows is how a recording ends.
    while script.statements and re.fullmatch(r"page[0-9]*\.close\(\)", ast.unparse(script.statements[-1])):
        script.statements.pop()


def _read_options(script: Script, options: list[tuple[Any, ast.expr]]) -> None:
    for name, value in options:
        if name is None:
            if isinstance(value, ast.Subscript):
                script.device = read_text(value.slice) or ""
            continue
        try:
            if name in _KEPT_OPTIONS:
                script.options[name] = ast.literal_eval(value)
                continue
        except ValueError, TypeError:
            pass
        script.notes.append(f"the option `{name}` was left out; see `login`, `ca_file` and `context` of `@journey`")


class _Synchronous(ast.NodeTransformer):
    """Turns the target python-async into the target python."""

    def visit_Await(self, node: ast.Await) -> Any:
        return self.visit(node.value)

    def visit_AsyncWith(self, node: ast.AsyncWith) -> Any:
        self.generic_visit(node)
        return ast.copy_location(ast.With(node.items, node.body), node)
