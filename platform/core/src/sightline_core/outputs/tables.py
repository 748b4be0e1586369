"""Formats tables for a terminal. Those for Markdown are in `markdown`."""

import sys
from collections.abc import Container, Iterable

from sightline_core.outputs.log import visible


def format_table(
    rows: Iterable[Iterable[object]], *, right: Container[int] = (), indent: str = "", max_width: int = sys.maxsize
) -> list[str]:
    """Return one line for each row, in aligned columns and without control characters.

    Args:
        rows: the header, if any, and the rows; all have the same number of cells.
        right: the indexes of the columns that are aligned to the right.
        indent: the beginning of each line.
        max_width: the maximum width of a column. A longer cell is not cut, and shifts the rest of its own row.
    """
    return [(indent + "  ".join(row)).rstrip() for row in pad_cells(rows, right=right, max_width=max_width)]


def pad_cells(
    rows: Iterable[Iterable[object]], *, right: Container[int] = (), max_width: int = sys.maxsize
) -> list[tuple[str, ...]]:
    """Return the rows with each cell padded to the width of its column. The arguments are those of `format_table`."""
    columns = []
    for index, column in enumerate(zip(*rows, strict=True)):
        cells = [visible(str(cell)) for cell in column]
        width = min(max(map(len, cells)), max_width)
        columns.append([cell.rjust(width) if index in right else cell.ljust(width) for cell in cells])
    return list(zip(*columns, strict=True))
