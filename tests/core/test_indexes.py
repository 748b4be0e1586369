"""Indexes give the answers of a loop over all items."""

from itertools import combinations_with_replacement

import pytest

from sightline_core.diagnostic_printer import render
from sightline_core.diagnostics import Diagnostic, Severity, Span, split_lines
from sightline_core.formats import formats
from sightline_core.formats.report import Report
from sightline_core.lookup_indexes import RangeIndex, TermIndex, UniqueNames
from sightline_core.suggestions import KnownNames, did_you_mean


def test_terms_find_each_item_once_and_in_order() -> None:
    """Candidates are those of the rarest condition."""
    index = TermIndex(["ab", "bc", "abb", "d"], list)
    assert list(index.find_any("cba")) == ["ab", "bc", "abb"]
    assert list(index.find_candidates([["b"], ["c", "d"]])) == ["bc", "d"]
    assert list(index.find_candidates([["b"], ["x"]])) == []
    assert len(list(index.find_candidates([]))) == 4


def test_ranges_may_be_nested_equal_or_adjacent() -> None:
    """Both ends are included."""
    ranges = [(7, 8), (1, 6), (2, 2), (3, 4), (3, 4), (4, 5)]
    index = RangeIndex(ranges, lambda ends: ends)
    for start, end in combinations_with_replacement(range(10), 2):
        assert index.find_overlapping(start, end) == [
            (low, high) for low, high in ranges if low <= end and high >= start
        ]


def test_numbered_names_skip_those_that_are_taken() -> None:
    """A name may look like a numbered one."""
    assert list(map(UniqueNames().claim, ["a", "a-2", "a", "a", "a-3"])) == ["a", "a-2", "a-3", "a-4", "a-3-2"]


def test_a_typo_is_found_among_many_similar_names() -> None:
    """At the start, in the middle and at the end."""
    names = KnownNames(f"service-{number}-{goal}" for number in range(150) for goal in ("latency", "errors"))
    for typo in ("srevice-77-latency", "service_77_latency", "Service-77-latnecy"):
        assert did_you_mean(typo, names) == "service-77-latency"
        assert len(names.shortlist(typo)) == 16
    assert did_you_mean("checkout", names) is None
    assert names.listing.endswith(" and 284 more")


@pytest.mark.parametrize("name", ["text", "junit", "sarif"])
def test_a_file_is_split_once_for_all_findings(name: str) -> None:
    """Splitting it for each would take minutes for 10,000 findings."""
    findings = [Diagnostic("X001", Severity.ERROR, "wrong", Span("a", line, 1, line, 2)) for line in range(1, 6)]
    sources = {"a": "x\n" * 5}
    split_lines.cache_clear()
    assert render(findings, sources) if name == "text" else formats()[name].render(Report(findings, sources))
    assert split_lines.cache_info().misses == 1
