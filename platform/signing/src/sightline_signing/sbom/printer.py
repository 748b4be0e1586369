"""Differences and vulnerabilities as text."""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.outputs.markdown import code, flat, table
from sightline_core.outputs.tables import format_table
from sightline_signing.sbom.diff import KINDS, Change, Comparison

if TYPE_CHECKING:
    from sightline_signing.sbom.scanner import Vulnerability

_MAX_HASHES_SHOWN = 2


def describe_comparisons(comparisons: Sequence[Comparison]) -> Iterator[str]:
    """Yield the lines for a terminal."""
    for comparison in comparisons:
        yield f"{flat(comparison.artifact)}: {_summarise(comparison)}"
        yield from _format_rows([_make_row(change) for change in comparison.changes], "  ")


def describe_in_markdown(comparisons: Sequence[Comparison]) -> Iterator[str]:
    """Yield the lines for a pull request or release notes."""
    for comparison in comparisons:
        yield from (f"### {code(comparison.artifact)}", "", f"{_summarise(comparison).capitalize()}.", "")
        if comparison.changes:
            rows = [
                [kind, *(code(cell.replace("\\", "/")) if cell else "" for cell in cells)]
                for kind, *cells in map(_make_row, comparison.changes)
            ]
            yield from table(("change", "package", "version", "details"), rows)
            yield ""


def describe_vulnerabilities(vulnerabilities: Sequence[Vulnerability]) -> Iterator[str]:
    """Yield the lines of the open vulnerabilities, and then of those that a VEX statement suppresses."""
    yield from _format_rows(
        [
            [item.severity, item.id, f"{item.package} {item.version}", _describe_fix(item), item.status]
            for item in vulnerabilities
            if not item.suppressed
        ]
    )
    if suppressed := [item for item in vulnerabilities if item.suppressed]:
        yield "suppressed by VEX:"
        rows = [
            [item.severity, item.id, f"{item.package} {item.version}", item.status, item.why] for item in suppressed
        ]
        yield from _format_rows(rows, "  ")


def _describe_fix(vulnerability: Vulnerability) -> str:
    return f"fixed in {', '.join(vulnerability.fixed_in)}" if vulnerability.fixed_in else "no fix"


def _summarise(comparison: Comparison) -> str:
    counts = Counter(change.kind for change in comparison.changes)
    parts = [f"only in the {comparison.only_in} release"] if comparison.only_in else []
    return ", ".join(parts + [f"{counts[kind]} {kind}" for kind in KINDS if counts[kind]]) or "no differences"


def _make_row(change: Change) -> list[str]:
    version = " -> ".join(dict.fromkeys(filter(None, [change.old, change.new])))
    details = [f"in {path}" for path in change.locations]
    for sign, values in (("-", change.removed), ("+", change.added)):
        if change.kind == "hash changed":
            more = [f"{sign}{len(values) - _MAX_HASHES_SHOWN} more"] if len(values) > _MAX_HASHES_SHOWN else []
            details += [f"{sign}{value[:19]}" for value in values[:_MAX_HASHES_SHOWN]] + more
        else:
            details += [value if change.kind == "added" else f"{sign}{value}" for value in values]
    return [change.kind, change.package, version, ", ".join(details)]


def _format_rows(rows: Sequence[Sequence[str]], indent: str = "") -> list[str]:
    shortened = [[flat(cell, 400) for cell in row] for row in rows]
    return format_table(shortened, indent=indent, max_width=48)
