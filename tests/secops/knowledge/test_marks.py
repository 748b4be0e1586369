"""Marks follow from parameters, and no record makes the search for them fail."""

import copy

import pytest

from sightline_secops.knowledge.marks import MARKS, find_marks
from tests.secops.knowledge.examples import EXAMPLES

ODD_VALUES: tuple[object, ...] = (
    None,
    True,
    -1,
    float("nan"),
    10**400,
    "",
    "*",
    "%",
    "²",
    [],
    [None, [{}], 1],
    {},
    {"value": [], 1: 2},
)


@pytest.mark.parametrize(("source", "action", "record", "marks"), EXAMPLES)
def test_marks(source, action, record, marks):
    """A record has exactly its marks, the riskiest first."""
    assert find_marks(source, action, record) == tuple(marks.split())


def test_every_mark_has_an_example():
    """No mark is listed that is never found."""
    assert {mark for *_, marks in EXAMPLES for mark in marks.split()} == set(MARKS)


def list_places(value):
    for key in list(value) if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield value, key
        yield from list_places(value[key])


@pytest.mark.slow
def test_any_value_may_have_any_type():
    """Each value of each example is replaced by values of every other type."""
    for source, action, example, _ in EXAMPLES:
        record = copy.deepcopy(example)
        for parent, key in list_places(record):
            original = parent[key]
            for odd in ODD_VALUES:
                parent[key] = odd
                assert set(find_marks(source, action, record)) <= set(MARKS)
            parent[key] = original


def test_deep_nesting_is_searched_without_recursion():
    """Python's limit of recursion is 1,000."""
    parameters: dict[str, object] = {"enable": False}
    for _ in range(5000):
        parameters = {"inner": parameters}
    assert find_marks("cloudtrail", "guardduty:UpdateDetector", {"requestParameters": parameters}) == ("detection-off",)
