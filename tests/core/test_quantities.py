"""Numbers with their nouns."""

import pytest

from sightline_core.quantities import count_of, format_size


@pytest.mark.parametrize(("number", "text"), [(0, "0 files"), (1, "1 file"), (2, "2 files")])
def test_only_one_is_singular(number: int, text: str) -> None:
    """As people write it."""
    assert count_of(number, "file") == text


def test_sizes_have_the_largest_unit_that_divides_them():
    assert list(map(format_size, (0, 1025, 1536 * 1024, 2**24))) == ["0 bytes", "1,025 bytes", "1,536 KiB", "16 MiB"]
