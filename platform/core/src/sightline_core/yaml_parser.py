"""Reads YAML with the positions of all keys and values.

It uses libyaml, which is fifteen times faster than PyYAML's own loader.
"""

import datetime as dt
import re
from collections.abc import Iterator
from typing import Any

import yaml

from sightline_core.diagnostics import Diagnostic, Related, Severity, Span, page
from sightline_core.garbage_collector import pause_collection
from sightline_core.yaml_errors import (
    BAD_KEY,
    BAD_VALUE,
    DUPLICATE_KEY,
    MAX_DEPTH,
    MAX_NODES,
    SYNTAX,
    explain_syntax_error,
    locate_syntax_error,
)

Path = tuple[str | int, ...]
Parts = tuple[Any, Span, dict[Path, Span], dict[Path, Span], dict[Path, str | None]]
"""The fields of `Located`: value, position, and by path the positions of values and keys, and the style of scalars."""


@pause_collection()
def compose_all(text: str, file: str) -> tuple[list[Parts], list[Diagnostic]]:
    """Read all documents of a text; see `yaml_document.load_all`."""
    documents: list[Parts] = []
    lines = _Lines(text)
    builder = _Builder(file, lines)
    loader = yaml.CSafeLoader(text)
    try:
        _check_depth(text, file, lines)
        while loader.check_node():
            node = loader.get_node()
            if node is None or (isinstance(node, yaml.ScalarNode) and node.value == "" and node.tag.endswith(":null")):
                continue
            documents.append(builder.document(node))
    except yaml.MarkedYAMLError as error:
        builder.findings.append(_syntax_error(error, text, file, lines))
    except (yaml.YAMLError, RecursionError) as error:
        builder.findings.append(Diagnostic.error(SYNTAX, f"invalid YAML: {error}", Span(file, 1, 1, 1, 1)))
    except _TooLargeError as error:
        builder.findings.append(Diagnostic.error(BAD_VALUE, str(error), error.span))
    finally:
        loader.dispose()
    return documents, builder.findings


_OTHER_BREAKS = re.compile("[\x85\u2028\u2029]|\r(?!\n)")
_BREAKS = re.compile("\r\n|[\r\n\x85\u2028\u2029]")


class _Lines:
    """Converts positions of YAML 1.1, where some rare characters end a line, to those in editors."""

    def __init__(self, text: str) -> None:
        self._starts: list[tuple[int, int]] | None = None
        if not _OTHER_BREAKS.search(text):
            return
        line, begin, self._starts = 1, 0, [(1, 0)]
        for match in _BREAKS.finditer(text):
            if match[0].endswith("\n"):
                line, begin = line + 1, match.end()
            self._starts.append((line, match.end() - begin))

    def at(self, mark: yaml.Mark) -> tuple[int, int]:
        """Return the line and column, which start at 1."""
        if self._starts is None:
            return mark.line + 1, mark.column + 1
        line, before = self._starts[min(mark.line, len(self._starts) - 1)]
        return line, before + mark.column + 1


_TOO_LARGE = "too many nested or repeated values"
_MAX_LIBYAML_DEPTH = 5_000
_BRACKETS = re.compile(r"[\[\]{}]")


def _check_depth(text: str, file: str, lines: _Lines) -> None:
    """Raise if the text is nested so deeply that libyaml, which is recursive, would crash.

    The exact depth needs a parser, so it is only determined if the text has enough brackets or dashes.
    """
    if not _may_be_deep(text):
        return
    depth = 0
    for event in yaml.parse(text, Loader=yaml.CSafeLoader):
        if isinstance(event, yaml.CollectionStartEvent):
            depth += 1
        elif isinstance(event, yaml.CollectionEndEvent):
            depth -= 1
        if depth > _MAX_LIBYAML_DEPTH:
            mark: Any = event.start_mark
            line, column = lines.at(mark) if mark else (1, 1)
            raise _TooLargeError(_TOO_LARGE, Span(file, line, column, line, column + 1))


def _may_be_deep(text: str) -> bool:
    if text.count("[") + text.count("{") > _MAX_LIBYAML_DEPTH:
        depth = 0
        for match in _BRACKETS.finditer(text):
            depth += 1 if match[0] in "[{" else -1
            if depth > _MAX_LIBYAML_DEPTH:
                return True
    dashes = sum(text.count(marker) for marker in ("- ", "? ", "-\t", "?\t"))
    return dashes > _MAX_LIBYAML_DEPTH and max(map(len, text.splitlines()), default=0) > _MAX_LIBYAML_DEPTH


_MERGE = "tag:yaml.org,2002:merge"
_MAX_UNCHECKED_NODES = 50_000
_MAX_EXPANSION = 10
"""Above `_MAX_UNCHECKED_NODES`, how many values aliases may make of each value in the text."""


class _TooLargeError(Exception):
    def __init__(self, message: str, span: Span) -> None:
        super().__init__(message)
        self.span = span


class _Builder:
    """Converts nodes to values, and records their positions."""

    def __init__(self, file: str, lines: _Lines) -> None:
        self.file = file
        self.lines = lines
        self.findings: list[Diagnostic] = []

    def document(self, node: yaml.Node) -> Parts:
        self._resolver = yaml.constructor.SafeConstructor()  # it keeps every node that it has seen
        self._values: dict[Path, Span] = {}
        self._keys: dict[Path, Span] = {}
        self._scalars: dict[Path, str | None] = {}
        self._count = 0
        self._written: set[int] = set()
        value = self._build(node, (), ())
        return value, self._span(node), self._values, self._keys, self._scalars

    def _span(self, node: yaml.Node) -> Span:
        return Span(self.file, *self.lines.at(node.start_mark), *self.lines.at(node.end_mark))

    def _build(self, node: yaml.Node, path: Path, above: tuple[int, ...]) -> Any:
        span = self._values[path] = self._span(node)
        self._grow(node, above)
        if isinstance(node, yaml.ScalarNode):
            return self._scalar(node, path, span)
        if isinstance(node, yaml.SequenceNode):
            return [self._build(item, (*path, index), (*above, id(node))) for index, item in enumerate(node.value)]
        return self._mapping(node, path, above)

    def _grow(self, node: yaml.Node, above: tuple[int, ...]) -> None:
        self._count += 1
        self._written.add(id(node))
        # Aliases can make a small file expand without end ("billion laughs").
        expands = self._count > _MAX_UNCHECKED_NODES and self._count > _MAX_EXPANSION * len(self._written)
        if len(above) > MAX_DEPTH or self._count > MAX_NODES or expands or id(node) in above:
            raise _TooLargeError(_TOO_LARGE, self._span(node))

    def _report(self, code: str, message: str, node: yaml.Node, **more: Any) -> None:
        self.findings.append(Diagnostic(code, Severity.ERROR, message, self._span(node), url=page(code), **more))

    def _mapping(self, node: yaml.Node, path: Path, above: tuple[int, ...]) -> dict[str, Any]:
        result: dict[str, Any] = {}
        inside = (*above, id(node))
        for key_node, value_node in node.value:
            if key_node.tag == _MERGE:
                continue
            if not isinstance(key_node, yaml.ScalarNode):
                self._report(BAD_KEY, "a key must be a string", key_node, label="a list or a mapping")
                continue
            here = (*path, key_node.value)
            if key_node.value in result:
                first = (Related(self._keys[here], "first here"),)
                message = f"duplicate key `{key_node.value}`"
                self._report(DUPLICATE_KEY, message, key_node, help="remove one of the two", related=first)
                continue
            self._keys[here] = self._span(key_node)
            result[key_node.value] = self._build(value_node, here, inside)
        for key_node, value_node in self._merged(node, inside):
            if key_node.value not in result:
                here = (*path, key_node.value)
                self._keys[here] = self._span(key_node)
                result[key_node.value] = self._build(value_node, here, inside)
        return result

    def _merged(self, node: yaml.Node, above: tuple[int, ...]) -> Iterator[tuple[yaml.Node, yaml.Node]]:
        """Yield the keys and values that a mapping gets by `<<`, in the order of precedence."""
        for key_node, value_node in node.value:
            if key_node.tag != _MERGE:
                continue
            for source in value_node.value if isinstance(value_node, yaml.SequenceNode) else [value_node]:
                if not isinstance(source, yaml.MappingNode):
                    self._report(BAD_VALUE, "`<<` must be a mapping or a list of mappings", source)
                    continue
                self._grow(source, above)
                yield from (
                    pair for pair in source.value if isinstance(pair[0], yaml.ScalarNode) and pair[0].tag != _MERGE
                )
                yield from self._merged(source, (*above, id(source)))

    def _scalar(self, node: yaml.ScalarNode, path: Path, span: Span) -> Any:
        one_line = span.line == span.end_line and node.style not in {"|", ">"}
        width = span.end_column - span.column - (2 if node.style in {"'", '"'} else 0)
        self._scalars[path] = (node.style or "plain") if one_line and width == len(node.value) else None
        try:
            value = self._resolver.construct_object(node)
        except (yaml.YAMLError, ValueError) as error:
            self._report(BAD_VALUE, f"invalid value: {getattr(error, 'problem', None) or error}", node)
            return node.value
        if isinstance(value, dt.date | bytes):
            return node.value
        return value


def _syntax_error(error: yaml.MarkedYAMLError, text: str, file: str, lines: _Lines) -> Diagnostic:
    mark = locate_syntax_error(error)
    line, column = lines.at(mark) if mark else (1, 1)
    span = Span(file, line, column, line, column + 1)
    problem = error.problem or error.context or "unreadable"
    if "maximum nesting depth" in problem:  # libyaml's own limit, since 0.2.6
        return Diagnostic.error(BAD_VALUE, _TOO_LARGE, span)
    return Diagnostic(
        SYNTAX,
        Severity.ERROR,
        "invalid YAML",
        span,
        problem.strip(),
        help=explain_syntax_error(text, line, error),
        url=page(SYNTAX),
    )
