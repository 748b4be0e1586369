"""Reads server configurations in HCL or JSON, from one or several files, with positions in the manifests."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import PurePath
from typing import Any

from sightline_core.diagnostics import Span, split_lines
from sightline_core.typed_values import Path, dig, items, mapping
from sightline_core.yaml_document import Located, load_all
from sightline_kube.manifests import Manifest
from sightline_vault.model.hcl import HclSyntaxError, parse

SECTIONS = frozenset({"listener", "storage", "ha_storage", "backend", "seal", "telemetry", "service_registration"})
"""The sections by which a server configuration is recognised."""


@dataclass(frozen=True, slots=True, eq=False)
class Part:
    """One file of a configuration.

    `manifest` is the object that contains it. `locate` returns the position of a path in the configuration. `broken`
    is the syntax error, empty if there is none.
    """

    manifest: Manifest
    value: Mapping[str, Any]
    locate: Callable[[Path], Span]
    broken: str = ""

    def at(self, *path: str | int) -> Span:
        """Return the position of a path, or of its nearest parent."""
        return self.locate(path)


@dataclass(frozen=True, slots=True)
class Block:
    """One section with a label, such as `listener "tcp"`."""

    part: Part
    label: str
    body: Mapping[str, Any]
    path: Path

    def get(self, *path: str | int) -> Any:
        """Return the value at a path, None if it does not exist."""
        return dig(self.body, path)

    def at(self, *path: str | int) -> Span:
        """Return the position of a value."""
        return self.part.at(*self.path, *path)

    def several(self, name: str) -> Iterator[tuple[Mapping[str, Any], Span]]:
        """Yield the sub-sections with this name, and their positions."""
        sections = self.body.get(name)
        if isinstance(sections, dict):
            yield sections, self.at(name)
        for index, section in enumerate(items(sections)):
            if isinstance(section, dict):
                yield section, self.at(name, index)


@dataclass(frozen=True, slots=True)
class Configuration:
    """The configuration of one server: all its files, with the one that has the storage first."""

    parts: tuple[Part, ...]

    @property
    def head(self) -> Span:
        """The position for findings about missing settings."""
        return self.parts[0].at()

    @property
    def broken(self) -> bool:
        """Whether a file has a syntax error, so settings that seem to be missing may be in it."""
        return any(part.broken for part in self.parts)

    @property
    def manifest(self) -> Manifest:
        """The object that contains the first file."""
        return self.parts[0].manifest

    def blocks(self, *names: str) -> Iterator[Block]:
        """Yield all labelled sections with these names, in any form that Vault supports."""
        for part in self.parts:
            for name in names:
                section = part.value.get(name)
                listed: list[tuple[Path, Any]] = [((name,), section)]
                if isinstance(section, list):
                    listed = [((name, index), entry) for index, entry in enumerate(section)]
                for path, entry in listed:
                    yield from _find_blocks(part, path, entry)

    def sections(self, name: str) -> Iterator[tuple[Mapping[str, Any], Span]]:
        """Yield all sections with this name that have no label, such as `telemetry`."""
        for part in self.parts:
            value = part.value.get(name)
            for index, section in enumerate(items(value) or [value]):
                if isinstance(section, dict):
                    yield section, part.at(name, index)

    def value(self, name: str) -> tuple[Any, Span | None]:
        """Return a top-level value and its position; both are None if it does not exist."""
        for part in self.parts:
            if name in part.value:
                return part.value[name], part.at(name)
        return None, None

    @property
    def raft(self) -> Block | None:
        """The section of the Raft storage."""
        return next((block for block in self.blocks("storage", "backend", "ha_storage") if block.label == "raft"), None)

    @property
    def joins(self) -> list[tuple[Mapping[str, Any], Span]]:
        """The `retry_join` sections of the Raft storage, and their positions."""
        return [*self.raft.several("retry_join")] if self.raft else []


def is_true(value: Any) -> bool:
    """Return whether Vault treats a value as true. It also accepts strings and numbers (`parseutil.ParseBool`)."""
    return value is True or (value not in (None, False) and str(value).lower() in {"1", "t", "true"})


def read_part(manifest: Manifest, text: str, place: Callable[[int], Span]) -> Part | None:
    """Parse a text in a manifest; return None if it is not a server configuration.

    `place` returns the position of a line (from 1) of the text in the manifest.
    """
    if text.lstrip().startswith("{"):
        documents, _ = load_all(text, "configuration")
        value = documents[0].value if documents else None
        if not isinstance(value, dict) or not SECTIONS & value.keys():
            return None
        return Part(manifest, value, lambda path: place(documents[0].key_span(path).line))
    try:
        document = parse(text)
    except HclSyntaxError as error:
        if not any(f"{section} " in text for section in ("listener", "storage")):
            return None
        line = error.line
        return Part(manifest, {}, lambda _: place(line), str(error))
    if not SECTIONS & document.value.keys():
        return None
    return Part(manifest, document.value, lambda path: place(_nearest(document.lines, path)))


def combine(parts: list[Part]) -> list[Configuration]:
    """Combine files to configurations: one for each file with a storage, and the other files are part of all."""
    whole = [part for part in parts if {"storage", "backend"} & part.value.keys()]
    rest = tuple(part for part in parts if not {"storage", "backend"} & part.value.keys())
    if not whole:
        return [Configuration(rest)] if rest else []
    return [Configuration((part, *rest)) for part in whole]


def _find_blocks(part: Part, path: Path, section: Any) -> Iterator[Block]:
    for label, body in mapping(section).items():
        if isinstance(body, dict):
            yield Block(part, label, body, (*path, label))
        for index, entry in enumerate(items(body)):
            if isinstance(entry, dict):
                yield Block(part, label, entry, (*path, label, index))


def _nearest(lines: Mapping[Path, int], path: Path) -> int:
    while path and path not in lines:
        path = path[:-1]
    return lines.get(path, 1)


def read_file(text: str, file: str) -> Part | None:
    """Parse a configuration file that is not in a manifest; return None if it is not one."""
    lines = text.split("\n")

    def place(line: int) -> Span:
        content = lines[line - 1] if line <= len(lines) else ""
        start = len(content) - len(content.lstrip()) + 1
        return Span(file, line, start, line, max(start, len(content) + 1))

    document = Located({}, place(1), {}, {}, {})
    return read_part(Manifest(document, (), "", "File", PurePath(file).name), text, place)


def locate_lines(text: str, span: Span, source: str) -> Callable[[int], Span]:
    """Return a function that returns the position of a line of `text` in a YAML file.

    `text` is the value at `span` in the file, whose content is `source`. Only in a block scalar is there a position for
    each line; otherwise it is `span`.
    """
    written, lines = split_lines(source), text.split("\n")

    def place(line: int) -> Span:
        at = span.line + line
        wanted = lines[line - 1] if line <= len(lines) else ""
        if span.line == span.end_line or at > len(written) or not wanted.strip():
            return span
        column = written[at - 1].find(wanted.strip())
        if written[at - 1].strip() != wanted.strip() or column < 0:
            return span
        end = column + 1 + len(wanted.strip())
        return replace(span, line=at, column=column + 1, end_line=at, end_column=end)

    return place
