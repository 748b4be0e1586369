"""Reads from a journey's source what its recorded calls do not show: constants, branches and `assert`."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

VARYING = frozenset({"random", "secrets", "uuid", "datetime", "faker", "pyotp"})
"""Modules whose results differ from run to run."""
_VARYING_NAMES = frozenset({"time.time", "time.time_ns", "time.monotonic", "time.strftime", "os.environ", "os.getenv"})
_BRANCHES = {ast.If: "if", ast.IfExp: "if", ast.While: "while", ast.Match: "match"}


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


def read_source(text: str) -> Source:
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
    varying = {name.partition(".")[0] for name in names} & VARYING | names & _VARYING_NAMES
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
