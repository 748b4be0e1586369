"""Tables for a terminal and in Markdown."""

from sightline_core.outputs import markdown
from sightline_core.outputs.tables import format_table


def test_columns_are_aligned_without_trailing_spaces():
    rows = [("NAME", "N", "NOTE"), ("a", 100, "")]
    assert format_table(rows, right=[1], indent=" ") == [" NAME    N  NOTE", " a     100"]


def test_no_rows_give_no_lines():
    assert format_table([]) == []


def test_a_long_cell_shifts_only_its_row():
    assert format_table([("abcdef", 1), ("a", 2)], max_width=3) == ["abcdef  1", "a    2"]


def test_control_characters_are_replaced():
    assert format_table([("a\nb\x1b", 1), ("c", 2)]) == ["a b\ufffd  1", "c     2"]


def test_a_markdown_cell_cannot_end_itself_or_its_row():
    assert markdown.table(("a", "b"), [("x|y", "1\n2")]) == ["| a | b |", "|---|---|", r"| x\|y | 1 2 |"]


def test_markdown_can_be_aligned():
    assert markdown.table(["a"], [["x|y"]], aligned=True) == ["| a    |", "| ---- |", r"| x\|y |"]
