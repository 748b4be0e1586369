"""Writes numbers with their nouns or units."""

from collections.abc import Sequence

_MAX_NAMES = 5


def count_of(number: int, noun: str) -> str:
    """Return a number with its noun, in the singular or plural: `1 file`, `2 files`."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def format_size(size: int) -> str:
    """Return a number of bytes in the largest unit that divides it: `16 MiB`, `256 KiB`, `1,000 bytes`."""
    for unit, unit_size in (("MiB", 2**20), ("KiB", 2**10)):
        if size and size % unit_size == 0:
            return f"{size // unit_size:,} {unit}"
    return f"{size:,} bytes"


def join_names(names: Sequence[str], limit: int | None = None) -> str:
    """Return the first few names, and the number of the others."""
    limit = limit or _MAX_NAMES
    more = f" and {len(names) - limit} more" if len(names) > limit else ""
    return f"{', '.join(names[:limit])}{more}"
